import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { ApplicationMessage } from "../../../models/applications/messages.ts";
import { proxy } from "../../../models/baselines/proxy.ts";
import { installFaults } from "../../../sim/faults/injector.ts";
import type { Address, Machine } from "../../../sim/machine.ts";
import type { LinkProfile } from "../../../sim/network/network.ts";
import { Simulation } from "../../../sim/simulation.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";

/** An upstream that responds to each request after 1 ms, with one request at a time per connection. */
const upstream: Machine<undefined, { most: number; open: Set<number> }, ApplicationMessage, number> = {
  start: () => ({ most: 0, open: new Set() }),
  receive(state, from, message, out) {
    if (message.kind !== "httpRequest") return;
    if (state.open.has(message.connection))
      throw new Error(`two requests on connection ${message.connection}`);
    state.open.add(message.connection);
    state.most = Math.max(state.most, state.open.size);
    waiting.set(`${out.self} ${message.exchange}`, { from, message });
    out.setTimer(message.exchange, MILLISECOND);
  },
  timeout(state, timer, out) {
    const { from, message } = waiting.get(`${out.self} ${timer}`)!;
    const { exchange, connection, input } = message;
    state.open.delete(connection);
    out.send(
      from,
      {
        kind: "httpResponse",
        exchange,
        connection,
        status: 200,
        outputBytes: 9,
        output: input.request,
        value: "result",
      },
      connection,
    );
  },
};
type Request = Extract<ApplicationMessage, { kind: "httpRequest" }>;
const waiting = new Map<string, { from: Address; message: Request }>();

type Call = { at: number; target: number; async?: boolean };
type Answer = [atNanos: number, request: number, status: number, output: number];

function client(to: Address, calls: readonly Call[]) {
  const machine: Machine<undefined, { answers: Answer[]; values: unknown[] }, ApplicationMessage, number> = {
    start(_config, out) {
      calls.forEach(({ at }, i) => {
        out.setTimer(i, at);
      });
      return { answers: [], values: [] };
    },
    receive(state, _from, message, out) {
      if (message.kind !== "httpResponse") return;
      state.answers.push([out.now, message.exchange, message.status, message.output]);
      state.values.push(message.value);
    },
    timeout(_state, i, out) {
      const input = { request: i + 1, variables: [] };
      const { target, async = false } = calls[i]!;
      out.send(
        to,
        { kind: "httpRequest", exchange: i + 1, connection: i, target, input, inputBytes: 1, async },
        i,
      );
    },
  };
  return machine;
}

const LINK: LinkProfile = {
  name: "link",
  latency: { kind: "constant", value: 1_000 },
  connections: 64,
  pinned: true,
};

function build(calls: readonly Call[], delayNanos?: number, connections = 2, concurrency?: number) {
  const simulation = new Simulation({ seed: 1, mode: "fast", routing: () => LINK });
  const add = (name: string, machine: Machine<never, never, never>, config: unknown) =>
    simulation.addProcess({ name, role: name, machine: machine as never, config });
  const upstreams = ["a", "b"].map((name) => add(name, upstream as never, undefined));
  const through = add("proxy", proxy as never, {
    upstreams: upstreams.map((address) => ({ address, connections })),
    routes: [[0], [0, 1], []],
    concurrency,
    delay: delayNanos === undefined ? undefined : { kind: "constant", value: delayNanos },
  });
  const caller = add("client", client(through, calls) as never, undefined);
  return {
    simulation,
    answers: () => (simulation.stateOf(caller) as { answers: Answer[] }).answers,
    values: () => (simulation.stateOf(caller) as { values: unknown[] }).values,
    most: () => upstreams.map((address) => (simulation.stateOf(address) as { most: number }).most),
  };
}

describe("a proxy", () => {
  test("forwards a call after its delay, and returns the response", () => {
    for (const delay of [undefined, 5_000]) {
      const { simulation, answers } = build([{ at: 0, target: 0 }], delay);
      simulation.start();
      simulation.run(SECOND);
      expect(answers()).toEqual([[4_000 + MILLISECOND + (delay ?? 0), 1, 200, 1]]);
    }
  });

  test("uses a method's upstreams round-robin, with one call at a time per connection", () => {
    const calls = Array.from({ length: 8 }, () => ({ at: 0, target: 1 }));
    const { simulation, answers, most } = build(calls);
    simulation.start();
    simulation.run(SECOND);
    expect(most()).toEqual([2, 2]);
    expect(answers()).toHaveLength(8);
  });

  test("passes on the function's return value", () => {
    const { simulation, values } = build([{ at: 0, target: 0 }]);
    simulation.start();
    simulation.run(SECOND);
    expect(values()).toEqual(["result"]);
  });

  test("counts an asynchronous call until it ends, and retries one that is throttled", () => {
    const calls = [
      { at: 0, target: 0, async: true },
      { at: 100_000, target: 0, async: true },
      { at: 200_000, target: 0 },
      { at: 500 * MILLISECOND, target: 0 },
      // The second call executes now, one second after it was throttled.
      { at: SECOND + 500_000, target: 0 },
    ];
    const { simulation, answers } = build(calls, undefined, 2, 1);
    simulation.start();
    simulation.run(5 * SECOND);
    expect(answers().map(([, , status]) => status)).toEqual([200, 200, 429, 200, 429]);
    expect(answers()[1]![0]).toBeLessThan(200_000);
  });

  test("frees the concurrency of calls that a crash interrupts", () => {
    const { simulation, answers } = build(
      [
        { at: 0, target: 0 },
        { at: 500 * MILLISECOND, target: 0 },
      ],
      undefined,
      2,
      1,
    );
    const fault = { kind: "crash", of: { names: ["a"] } } as const;
    installFaults(simulation, { timed: [{ atNanos: 500_000, forNanos: 5 * MILLISECOND, fault }] });
    simulation.start();
    simulation.run(SECOND);
    expect(answers().map(([, , status]) => status)).toEqual([500, 200]);
  });

  test("responds with 404 to a method without an upstream", () => {
    const { simulation, answers } = build([
      { at: 0, target: 2 },
      { at: 0, target: 7 },
    ]);
    simulation.start();
    simulation.run(SECOND);
    expect(answers().map(([, , status]) => status)).toEqual([404, 404]);
  });

  test("responds to each call exactly once, whenever its upstreams crash", () => {
    fc.assert(
      fc.property(
        fc.array(fc.record({ at: fc.nat(20 * MILLISECOND), target: fc.nat(1) }), { maxLength: 30 }),
        fc.array(fc.record({ at: fc.nat(20 * MILLISECOND), of: fc.constantFrom("a", "b") }), {
          maxLength: 3,
        }),
        fc.option(fc.nat(MILLISECOND), { nil: undefined }),
        (calls, crashes, delay) => {
          const { simulation, answers } = build(calls, delay, 3);
          installFaults(simulation, {
            timed: crashes.map(({ at, of }) => ({
              atNanos: at,
              forNanos: 5 * MILLISECOND,
              fault: { kind: "crash", of: { names: [of] } },
            })),
          });
          simulation.start();
          simulation.run(2 * SECOND);
          const numbers = answers().map(([, request]) => request);
          expect(numbers.toSorted((a, b) => a - b)).toEqual(calls.map((_, i) => i + 1));
          for (const [, request, status, output] of answers()) {
            expect([200, 500]).toContain(status);
            expect(output).toBe(request);
          }
        },
      ),
      { seed: 9, numRuns: 100 },
    );
  });
});
