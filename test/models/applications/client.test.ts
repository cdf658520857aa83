import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { RequestSpec } from "../../../models/applications/application.ts";
import { client } from "../../../models/applications/client/client.ts";
import type { Load } from "../../../models/applications/client/load.ts";
import type { ClientConfig, ClientState } from "../../../models/applications/client/state.ts";
import type { ApplicationMessage, HttpStatus } from "../../../models/applications/messages.ts";
import { clientCosts } from "../../../models/boki/deployment/costs.ts";
import { generatorWaitNanos } from "../../../models/system/run/wait-counters.ts";
import type { ProcessOptions } from "../../../sim/processes/process.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { MICROSECOND, MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import { addProbe, agree, bareNetwork, LATENCY_NANOS, type Received, receivedBy } from "./probe.ts";
import { fixed, times } from "./structured.ts";

const REQUEST: RequestSpec = {
  name: "read",
  entry: "direct",
  draws: [],
  code: [],
  method: 0,
  inputBytes: fixed(10),
};

interface Setup {
  readonly load: Load;
  readonly requests?: readonly RequestSpec[];
  readonly mix?: readonly number[];
  readonly service?: Distribution;
  readonly answer?: (message: ApplicationMessage) => ApplicationMessage | undefined;
  readonly targets?: number;
  /** The entry for each kind of request, if they do not all use every target. */
  readonly entries?: readonly (readonly number[])[];
  readonly stopNanos?: Nanos;
  readonly startNanos?: Nanos;
  readonly process?: Pick<ProcessOptions, "costs" | "wakeLatency">;
}

const NONE: Distribution = { kind: "constant", value: 0 };

function createTest(setup: Setup) {
  const { load, requests = [REQUEST], mix = requests.map(() => 1), service = NONE, answer = agree } = setup;
  const { targets = 1, entries, stopNanos, startNanos = 0 } = setup;
  const simulation = bareNetwork({ history: true });
  const config: ClientConfig = {
    application: { requests, mix, variables: ["x", "y"] },
    load,
    entries: requests.map((_, i) => ({
      targets: entries?.[i] ?? Array.from({ length: targets }, (__, target) => 1 + target),
      number: 5 + i,
    })),
    startNanos,
    stopNanos,
    index: 0,
    clients: 1,
  };
  simulation.addProcess({ name: "client", role: "client", machine: client, config, ...setup.process });
  for (let i = 0; i < targets; i++) addProbe(simulation, `target ${i}`, { service, answer });
  simulation.start();
  type Arrived = Received & { message: Extract<ApplicationMessage, { kind: "httpRequest" }> };
  return {
    simulation,
    state: () => simulation.stateOf(0) as ClientState,
    /** Returns the requests that a target received, with their send times. */
    sent: (target = 0) =>
      (receivedBy(simulation, 1 + target) as Arrived[])
        .filter(({ message }) => message.kind === "httpRequest")
        .map(({ atNanos, message }) => ({ atNanos: atNanos - LATENCY_NANOS, message })),
    results: (name = "request") => simulation.recorder.results().find((each) => each.name === name),
  };
}

const CLOSED: Load = { kind: "closedLoop", clients: 1, think: NONE };

describe("a closed loop", () => {
  test("makes each client wait for its response and think before the next request", () => {
    const load: Load = { kind: "closedLoop", clients: 3, think: { kind: "constant", value: MILLISECOND } };
    const { simulation, sent, results } = createTest({ load, startNanos: MILLISECOND });
    simulation.run(100 * MILLISECOND);
    const round = MILLISECOND + 2 * LATENCY_NANOS;
    expect(sent().map(({ atNanos }) => atNanos)).toEqual(
      sent().map((_, i) => MILLISECOND + Math.floor(i / 3) * round),
    );
    expect(results()!.count).toBe(3 * 90);
    expect(results()!.sumNanos / results()!.count).toBe(2 * LATENCY_NANOS);
  });

  test("stops at its stop time", () => {
    const { simulation, sent } = createTest({ load: CLOSED, stopNanos: 10 * MILLISECOND });
    simulation.run(50 * MILLISECOND);
    expect(sent().at(-1)!.atNanos).toBeLessThan(10 * MILLISECOND);
    expect(sent()).toHaveLength(100);
  });
});

describe("a request", () => {
  test("is sampled from the mix with its variables, and carries the target's number for its kind", () => {
    const drawn = (name: string, variable: number): RequestSpec => ({
      ...REQUEST,
      name,
      draws: [{ variable, value: { kind: "uniform", low: 1, high: 4 } }],
      inputBytes: times(10, variable),
    });
    const requests = [drawn("rare", 0), drawn("often", 1), drawn("never", 1)];
    const { simulation, sent, results } = createTest({ load: CLOSED, requests, mix: [1, 3, 0] });
    simulation.run(SECOND);
    const messages = sent().map(({ message }) => message);
    expect(messages.length).toBe(10_000);
    const rare = messages.filter(({ target }) => target === 5);
    expect(rare.length / messages.length).toBeCloseTo(0.25, 1);
    expect(new Set(messages.map(({ target }) => target))).toEqual(new Set([5, 6]));
    expect(rare.every(({ input }) => input.variables[1] === 0)).toBe(true);
    expect(new Set(rare.map(({ input }) => input.variables[0]))).toEqual(new Set([1, 2, 3]));
    expect(rare.every(({ input, inputBytes }) => inputBytes === 10 * input.variables[0]!)).toBe(true);
    expect(results("request rare")!.count).toBe(rare.length);
    expect(new Set(messages.map(({ input }) => input.request)).size).toBe(messages.length);
  });

  test("can carry its client's index, which stays the same", () => {
    const requests: RequestSpec[] = [
      { ...REQUEST, draws: [{ variable: 0, value: { kind: "client", count: 2 } }] },
    ];
    const load: Load = { kind: "closedLoop", clients: 3, think: { kind: "constant", value: MILLISECOND } };
    const { simulation, sent } = createTest({ load, requests });
    simulation.run(2 * MILLISECOND);
    expect(sent().map(({ message }) => message.input.variables[0])).toEqual([0, 1, 0, 0, 1, 0]);
    const open = createTest({ load: { kind: "constantRate", rate: 1_000, connections: 9 }, requests });
    open.simulation.run(5 * MILLISECOND);
    expect(open.sent().map(({ message }) => message.input.variables[0])).toEqual([0, 1, 0, 1]);
  });

  test.each<[HttpStatus, string]>([
    [200, "ok"],
    [404, "failed"],
    [429, "failed"],
    [500, "failed"],
    [503, "failed"],
    [504, "unknown"],
  ])("with status %d ends as %s", (status, outcome) => {
    const answer = (message: ApplicationMessage) => ({ ...agree(message)!, status }) as ApplicationMessage;
    const { simulation } = createTest({ load: CLOSED, answer, stopNanos: 1 });
    simulation.run(MILLISECOND);
    expect(simulation.recorder.history.map(({ type }) => type)).toEqual(["invoke", outcome]);
  });

  test("whose connection breaks ends as unknown, and the connection is reopened", () => {
    const service: Distribution = { kind: "constant", value: MILLISECOND };
    const { simulation, sent, state } = createTest({
      load: { kind: "closedLoop", clients: 4, think: NONE },
      targets: 2,
      service,
    });
    simulation.run(MILLISECOND);
    simulation.crash(1);
    simulation.run(2 * MILLISECOND);
    expect(state().connections.map(({ broken }) => broken)).toEqual([true, false, true, false]);
    expect(simulation.recorder.results()[0]!.unknown).toBe(2);
    simulation.boot(1);
    simulation.run(SECOND);
    expect(sent(0)[0]!.atNanos).toBeCloseTo(101 * MILLISECOND, -6);
    expect(sent(0).length / sent(1).length).toBeCloseTo(0.9, 1);
    expect(simulation.recorder.results()[0]!.unknown).toBe(2);
  });

  test.each<Load>([
    { kind: "closedLoop", clients: 6, think: { kind: "constant", value: 3 * MILLISECOND } },
    { kind: "poisson", rate: 1_000, connections: 6 },
    { kind: "constantRate", rate: 1_000, connections: 6 },
    { kind: "timetable", rate: 1_000, connections: 6, threads: 2 },
  ])("of a $kind load is still sent after all connections have broken twice", (load) => {
    const { simulation, sent, state, results } = createTest({ load, targets: 2 });
    simulation.run(100 * MILLISECOND);
    const busyBefore = sent(0).length + sent(1).length;
    for (const at of [100, 150]) {
      simulation.run(at * MILLISECOND);
      simulation.crash(1);
      simulation.crash(2);
      simulation.run((at + 20) * MILLISECOND);
      simulation.boot(1, 2);
    }
    simulation.run(500 * MILLISECOND);
    const { connections, waiting } = state();
    expect(connections.map(({ broken }) => broken)).toEqual(connections.map(() => false));
    expect(waiting.items).toHaveLength(waiting.head);
    const used = [0, 1].map((target) => new Set(sent(target).map(({ message }) => message.connection)));
    expect(used).toEqual([new Set([0, 1, 2]), new Set([0, 1, 2])]);
    expect(sent(0).length + sent(1).length).toBeGreaterThan(busyBefore);
    expect(results()!.count + results()!.unknown).toBeGreaterThan(250);
  });

  test("that returns another request's output is counted", () => {
    const answer = (message: ApplicationMessage) =>
      ({ ...agree(message)!, output: -7 }) as ApplicationMessage;
    const { simulation } = createTest({ load: CLOSED, answer, stopNanos: 1 });
    simulation.run(MILLISECOND);
    expect(simulation.recorder.counts().get("client.strangeOutput")).toBe(1);
  });
});

describe("an open loop", () => {
  test("at a constant rate keeps its rate regardless of the responses", () => {
    const service: Distribution = { kind: "constant", value: 3 * MILLISECOND };
    const load: Load = { kind: "constantRate", rate: 1_000, connections: 10 };
    const { simulation, sent } = createTest({ load, service });
    simulation.run(50 * MILLISECOND);
    expect(sent().map(({ atNanos }) => atNanos)).toEqual(sent().map((_, i) => (i + 1) * MILLISECOND));
  });

  test("uses its connections round-robin", () => {
    const load: Load = { kind: "constantRate", rate: 1_000, connections: 6 };
    const { simulation, sent } = createTest({ load, targets: 2 });
    simulation.run(50 * MILLISECOND);
    expect(
      sent(0)
        .slice(0, 6)
        .map(({ message }) => message.connection),
    ).toEqual([0, 1, 2, 0, 1, 2]);
    expect(sent(0)[1]!.atNanos - sent(0)[0]!.atNanos).toBe(2 * MILLISECOND);
  });

  test("queues requests that find no free connection, and measures them from their arrival", () => {
    const service: Distribution = { kind: "constant", value: 2 * MILLISECOND - 2 * LATENCY_NANOS };
    const load: Load = { kind: "constantRate", rate: 1_000, connections: 1 };
    const { simulation, results, sent } = createTest({ load, service });
    simulation.run(20.5 * MILLISECOND);
    // Request n arrives at n ms, is sent at 2n - 1 and returns at 2n + 1.
    expect(sent().map(({ atNanos }) => atNanos)).toEqual(sent().map((_, i) => (2 * i + 1) * MILLISECOND));
    expect(results()!.maxNanos).toBe(10 * MILLISECOND);
  });

  test("with Poisson arrivals has exponential gaps", () => {
    const load: Load = { kind: "poisson", rate: 2_000, connections: 50 };
    const { simulation, sent } = createTest({ load });
    simulation.run(10 * SECOND);
    const moments = sent().map(({ atNanos }) => atNanos);
    const gaps = moments.map((at, i) => at - (moments[i - 1] ?? 0));
    const mean = moments.at(-1)! / gaps.length;
    expect(mean / (SECOND / 2_000)).toBeCloseTo(1, 1);
    // For exponential gaps the standard deviation equals the mean, and a fraction 1/e exceeds the mean.
    const deviation = Math.sqrt(gaps.reduce((sum, gap) => sum + (gap - mean) ** 2, 0) / gaps.length);
    expect(deviation / mean).toBeCloseTo(1, 1);
    expect(gaps.filter((gap) => gap > mean).length / gaps.length).toBeCloseTo(1 / Math.E, 1);
  });

  test("with explicit times sends at those times, including repeated ones", () => {
    const atNanos = [1, 3, 3, 3, 8].map((millis) => millis * MILLISECOND);
    const load: Load = { kind: "moments", atNanos, connections: 2 };
    const service: Distribution = { kind: "constant", value: MILLISECOND - 2 * LATENCY_NANOS };
    const { simulation, sent, results } = createTest({ load, service });
    simulation.run(50 * MILLISECOND);
    // The third simultaneous request finds both connections busy.
    expect(sent().map((each) => each.atNanos / MILLISECOND)).toEqual([1, 3, 3, 4, 8]);
    expect(results()).toMatchObject({ count: 5, maxNanos: 2 * MILLISECOND });
  });

  test("follows the steps of its rate", () => {
    const rate = [
      { fromNanos: 0, perSecond: 100 },
      { fromNanos: SECOND, perSecond: 1_000 },
      { fromNanos: 2 * SECOND, perSecond: 0 },
      { fromNanos: 3 * SECOND, perSecond: 500 },
    ];
    const { simulation, sent } = createTest({
      load: { kind: "constantRate", rate, connections: 50 },
      startNanos: SECOND,
    });
    simulation.run(5 * SECOND + MILLISECOND);
    const perSecond = [0, 0, 0, 0, 0];
    for (const { atNanos } of sent()) perSecond[Math.floor((atNanos - 1) / SECOND)]!++;
    expect(perSecond).toEqual([0, 100, 1_000, 0, 500]);
  });
});

describe("the authors' wrk2 client", () => {
  const load: Load = { kind: "timetable", rate: 1_000, connections: 8, threads: 4 };

  test("follows each connection's schedule, delayed by its timer resolution", () => {
    const { simulation, sent, results, state } = createTest({ load });
    simulation.run(20 * SECOND);
    const late: number[] = [];
    for (let connection = 0; connection < 8; connection++) {
      // Threads start 1 ms apart, and their connections 5 ms apart. The event loop opens each up to 1 ms late.
      const { firstNanos } = state().schedule.timetable[connection]!;
      const openedLate = firstNanos - ((connection >> 1) + (connection % 2) * 5) * MILLISECOND;
      expect(openedLate).toBeGreaterThanOrEqual(0);
      expect(openedLate).toBeLessThan(MILLISECOND);
      const own = sent().filter(({ message }) => message.connection === connection);
      own.forEach(({ atNanos }, k) => {
        late.push(atNanos - (firstNanos + k * 8 * MILLISECOND));
      });
    }
    expect(late).toHaveLength(sent().length);
    expect(Math.min(...late)).toBeGreaterThanOrEqual(0);
    expect(Math.max(...late)).toBeLessThan(1_560 * MICROSECOND);
    const mean = late.reduce((sum, each) => sum + each, 0) / late.length;
    // The published logs have 0.67 to 0.88 ms.
    expect(mean / MILLISECOND).toBeCloseTo(0.78, 1);
    expect(results()!.sumNanos / results()!.count - mean).toBeCloseTo(2 * LATENCY_NANOS, -3);
  });

  // Requests are due at 0, 10, 20 ms and so on. The second is in flight when the stall begins, and nine more
  // are due when it ends.
  test("catches up immediately after a stall, and measures each request from when it was due", () => {
    const { simulation, sent, state, results } = createTest({
      load: { kind: "timetable", rate: 100, connections: 1, threads: 1 },
    });
    simulation.run(15 * MILLISECOND);
    simulation.pause(1);
    simulation.run(115 * MILLISECOND);
    simulation.resume(1);
    simulation.run(700 * MILLISECOND);
    expect(results()!.maxNanos).toBeGreaterThan(90 * MILLISECOND);
    const { firstNanos, sent: made } = state().schedule.timetable[0]!;
    expect(made).toBe(Math.ceil((700 * MILLISECOND - firstNanos) / (10 * MILLISECOND)));
    const atOnce = sent().filter(
      ({ atNanos }) => atNanos >= 115 * MILLISECOND && atNanos < 117 * MILLISECOND,
    );
    expect(atOnce).toHaveLength(9);
  });

  test("keeps its rate when its timer's wake-up delay is as long as its period", () => {
    // One response in 20 takes longer than two periods.
    const service: Distribution = {
      kind: "mixture",
      weights: [0.95, 0.05],
      parts: [
        { kind: "constant", value: 500 * MICROSECOND },
        { kind: "constant", value: 6_000 * MICROSECOND },
      ],
    };
    const { simulation, sent, results } = createTest({
      load: { kind: "timetable", rate: 400, connections: 1, threads: 1 },
      service,
    });
    simulation.run(10 * SECOND);
    expect(sent().length / 10 / 400).toBeCloseTo(1, 2);
    expect(results()!.maxNanos).toBeLessThan(50 * MILLISECOND);
  });

  test("follows the steps of its rate", () => {
    const rate = [
      { fromNanos: 0, perSecond: 200 },
      { fromNanos: SECOND, perSecond: 1_000 },
    ];
    const { simulation, sent } = createTest({
      load: { kind: "timetable", rate, connections: 16, threads: 4 },
    });
    simulation.run(3 * SECOND);
    const count = (fromNanos: Nanos, toNanos: Nanos) =>
      sent().filter(({ atNanos }) => atNanos >= fromNanos && atNanos < toNanos).length;
    expect(Math.abs(count(0, SECOND) - 200)).toBeLessThan(17);
    expect(Math.abs(count(2 * SECOND, 3 * SECOND) - 1_000)).toBeLessThan(17);
  });
});

describe("requests that enter at different servers", () => {
  const CONNECTIONS = 6;
  const requests = [REQUEST, { ...REQUEST, name: "write" }];
  const load: Load = { kind: "poisson", rate: 2_000, connections: CONNECTIONS };
  // Reads go to the first two, writes to the third.
  const split = { load, requests, targets: 3, entries: [[1, 2], [3]], service: fixedTime(MILLISECOND) };

  function fixedTime(value: number): Distribution {
    return { kind: "constant", value };
  }

  test("each go to their own servers", () => {
    const { simulation, sent, results } = createTest({ ...split, stopNanos: SECOND });
    simulation.run(2 * SECOND);
    const kinds = [0, 1, 2].map((target) => new Set(sent(target).map(({ message }) => message.target)));
    expect(kinds).toEqual([new Set([5]), new Set([5]), new Set([6])]);
    expect(sent(0).length + sent(1).length).toBe(results("request read")!.count);
    expect(sent(2)).toHaveLength(results("request write")!.count);
    const used = [0, 1, 2].map((target) => new Set(sent(target).map(({ message }) => message.connection)));
    expect(used.map(({ size }) => size)).toEqual([CONNECTIONS / 2, CONNECTIONS / 2, CONNECTIONS]);
  });

  test("fail only at the crashed server, and resume when all connections are open", () => {
    const { simulation, sent, state, results } = createTest({ ...split, stopNanos: SECOND });
    simulation.run(200 * MILLISECOND);
    simulation.crash(1);
    simulation.run(210 * MILLISECOND);
    expect(state().connections.map(({ broken }) => broken)).toEqual([true, false, true, false, true, false]);
    expect(results("request write")!.unknown).toBe(0);
    simulation.crash(3);
    simulation.run(220 * MILLISECOND);
    expect(state().connections.every(({ broken }) => broken)).toBe(true);
    simulation.boot(1);
    // The third server is still down when the first connections are reopened.
    simulation.run(308 * MILLISECOND);
    expect(state().connections.every(({ broken }) => broken)).toBe(true);
    simulation.boot(3);
    const before = sent(0).length;
    simulation.run(2 * SECOND);
    expect(state().connections.some(({ broken }) => broken)).toBe(false);
    expect(sent(0).length).toBeGreaterThan(before);
    const { unknown, count } = results()!;
    expect(unknown).toBeLessThanOrEqual(2 * CONNECTIONS);
    expect(count).toBe(results("request read")!.count + results("request write")!.count);
    expect(simulation.recorder.pending()).toEqual([]);
  });
});

describe("a load generator in Go", () => {
  test("measures its wake-up for a response, but not its wake-up to send", () => {
    const wakeLatency: Distribution = { kind: "constant", value: 50 * MICROSECOND };
    const costs = { ...clientCosts(), sizeBytes: () => 0 };
    const { simulation } = createTest({
      load: { ...CLOSED, generator: "go" },
      process: { costs, wakeLatency },
    });
    simulation.run(20 * MILLISECOND);
    // Check the second request, because the client was already awake for the first.
    const [, , begun, ended] = simulation.recorder.history;
    expect(ended!.timeNanos - begun!.timeNanos).toBe(2 * LATENCY_NANOS + wakeLatency.value);
  });

  test("delays few responses during a collection, loses none, and counts the time that they waited", () => {
    fc.assert(
      fc.property(fc.integer({ min: 300, max: 512 }), fc.integer({ min: 1, max: 6 }), (clients, millis) => {
        const { simulation, results } = createTest({
          load: { ...CLOSED, clients, generator: "go" },
          service: { kind: "constant", value: millis * MILLISECOND },
          stopNanos: 1_500 * MILLISECOND,
        });
        simulation.run(2 * SECOND);
        expect(simulation.recorder.pending()).toEqual([]);
        // The server and the network take a fixed time, so any further latency is the generator's.
        const { count, sumNanos } = results()!;
        const waitedNanos = sumNanos - count * (millis * MILLISECOND + 2 * LATENCY_NANOS);
        const counted = generatorWaitNanos(Object.fromEntries(simulation.recorder.counts()));
        expect((counted * clients) / waitedNanos).toBeCloseTo(1, 1);
        expect(waitedNanos / count).toBeLessThan(0.08 * clients * 130 * MICROSECOND);
      }),
      { numRuns: 4, seed: 111 },
    );
  });
});
