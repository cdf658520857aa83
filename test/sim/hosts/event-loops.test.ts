import fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { OUTBOX_MAX } from "../../../sim/hosts/outbox.ts";
import type { CostModel } from "../../../sim/machine.ts";
import type { ProcessOptions } from "../../../sim/processes/process.ts";
import { restoreSimulation, saveSimulation } from "../../../sim/snapshot.ts";
import {
  add,
  bursts,
  constant,
  costs,
  kindsOf,
  link,
  logging,
  logOf,
  note,
  runWithPause,
  simulate,
} from "../kit.ts";

const TAKE_IN = 100;
const COPY = 1;
const WRITE = 10;
const WAKE = 7;
const [SERVER, A, B] = [0, 1, 2];

/**
 * Builds a server that forwards each job to two peers. The argument gives the number of jobs that arrive at
 * each time.
 */
function relay(
  times: Readonly<Record<number, number>>,
  model: Partial<CostModel> = {},
  more: Partial<ProcessOptions> = {},
  options: Parameters<typeof simulate>[0] = {},
) {
  const simulation = simulate(options);
  const machine = logging({
    receive({ kind }, out) {
      for (const peer of [A, B]) out.send(peer, note(kind));
    },
  });
  add(simulation, "server", machine, {
    host: simulation.addHost({ name: "host", cores: 1 }),
    costs: costs({
      receiveNanos: () => TAKE_IN,
      sendNanos: () => COPY + WRITE,
      writeNanos: () => WRITE,
      ...model,
    }),
    ...more,
  });
  for (const name of ["a", "b"]) add(simulation, name, logging({}));
  add(simulation, "source", bursts(SERVER, times));
  return simulation;
}

function arrivals(simulation: ReturnType<typeof relay>): number[][] {
  simulation.start();
  simulation.run(100_000);
  return [A, B].map((peer) => logOf(simulation, peer).map(([time]) => time));
}

const STEP = TAKE_IN + 2 * COPY;
/** The first of four jobs finds the thread idle. The other three wait, and form one turn of the loop. */
const FIRST_ENDS = STEP + 2 * WRITE;
const TURN_ENDS = FIRST_ENDS + 3 * STEP;

describe("an event loop", () => {
  test("writes to its peers sequentially", () => {
    expect(arrivals(relay({ 0: 1 }))).toEqual([[STEP + WRITE], [STEP + 2 * WRITE]]);
  });

  test("handles the waiting jobs first, and then writes once to each peer", () => {
    const simulation = relay({ 0: 4 });
    const [toA, toB] = [TURN_ENDS + WRITE, TURN_ENDS + 2 * WRITE];
    expect(arrivals(simulation)).toEqual([
      [STEP + WRITE, toA, toA, toA],
      [FIRST_ENDS, toB, toB, toB],
    ]);
    const thread = simulation.stations().find(({ station }) => station === "server/main")!;
    expect(thread.counts.busyNanos).toBe(4 * STEP + 4 * WRITE);
  });

  test("writes a turn's messages for a peer to one connection, and the next turn's to the next", () => {
    const simulation = relay({ 0: 4, 1000: 1 }, {}, {}, { link: link(0, { connections: 8 }) });
    const slot = vi.spyOn(simulation.network, "connectionOf");
    arrivals(simulation);
    const toA = simulation.network.link(simulation.processes[SERVER]!, simulation.processes[A]!);
    const used = slot.mock.results.filter((_, i) => slot.mock.calls[i]![0] === toA).map(({ value }) => value);
    expect(used.map((each) => (each - used[0] + 8) % 8)).toEqual([0, 1, 1, 1, 2]);
  });

  test("ends its turn even if more jobs arrive", () => {
    const [toA] = arrivals(relay({ 0: 4, [FIRST_ENDS + 1]: 50 }));
    expect(toA![1]).toBe(TURN_ENDS + WRITE);
  });

  test("does not postpone its writes for the whole of a backlog", () => {
    const simulation = relay({ 0: 3 * OUTBOX_MAX });
    const [toA] = arrivals(simulation);
    expect(toA![1]).toBe(FIRST_ENDS + (OUTBOX_MAX / 2) * STEP + WRITE);
    expect(kindsOf(simulation, B)).toEqual(kindsOf(simulation, SERVER));
    expect(toA).toHaveLength(3 * OUTBOX_MAX);
  });

  test("sends a message with its step if it has no write cost or its connection is pinned", () => {
    const each = TAKE_IN + 2 * (COPY + WRITE);
    const atOnce = [1, 2, 3].map((steps) => steps * each);
    expect(arrivals(relay({ 0: 3 }, { writeNanos: () => 0 }))).toEqual([atOnce, atOnce]);
    expect(arrivals(relay({ 0: 3 }, {}, {}, { link: link(0, { pinned: true }) }))).toEqual([atOnce, atOnce]);
  });

  test("loses no message and keeps each connection's order, under any pauses and simultaneous events", () => {
    const jobs = fc.uniqueArray(fc.nat(600), { minLength: 1, maxLength: 6 });
    fc.assert(
      fc.property(jobs, fc.nat(800), fc.nat(400), fc.boolean(), (times, from, length, shuffleTies) => {
        const jitter = { cpuJitter: { kind: "uniform", low: 0, high: 2 } } as const;
        const simulation = relay(Object.fromEntries(times.map((time) => [time, 2])), {}, jitter, {
          shuffleTies,
        });
        runWithPause(simulation, SERVER, from, length);
        const taken = kindsOf(simulation, SERVER);
        expect(taken).toHaveLength(2 * times.length);
        for (const peer of [A, B]) expect(kindsOf(simulation, peer)).toEqual(taken);
      }),
      { numRuns: 100 },
    );
  });

  test("loses its unwritten messages in a crash", () => {
    const simulation = relay({ 0: 4, 1000: 1 });
    simulation.start();
    simulation.run(FIRST_ENDS + 2 * STEP - 1);
    simulation.crash(SERVER);
    simulation.boot(SERVER);
    simulation.run(10_000);
    expect(kindsOf(simulation, A)).toEqual(["job 0.0", "job 1000.0"]);
  });

  test("keeps its unwritten messages in a snapshot", () => {
    const [one, other] = [relay({ 0: 4 }), relay({ 0: 4 })];
    one.start();
    one.run(FIRST_ENDS + 2 * STEP - 1);
    restoreSimulation(other, saveSimulation(one));
    for (const simulation of [one, other]) simulation.run(10_000);
    expect(kindsOf(other, B)).toHaveLength(4);
    expect(other.digest.toString()).toBe(one.digest.toString());
  });

  test("records in a trace how long a message waited for its write, and which step sent it", () => {
    const simulation = relay({ 0: 4 });
    const tracer = simulation.trace();
    arrivals(simulation);
    const message = [...tracer.inputs()].find(({ name, process }) => name === "job 0.1" && process === B)!;
    const wait = tracer.input(message.cause);
    expect(wait).toMatchObject({
      kind: "handOff",
      nanos: { sent: FIRST_ENDS + STEP, onThread: TURN_ENDS + WRITE, ended: message.nanos.sent },
    });
    expect(tracer.input(wait.cause)).toMatchObject({ kind: "message", name: "job 0.1", process: SERVER });
  });

  test("cannot be a shared pool", () => {
    const pools = [{ name: "io", threads: 2, shared: true }];
    expect(() => relay({}, {}, { pools })).toThrow(/cannot be event loops/);
  });
});

describe("a message that a Linux kernel thread writes", () => {
  const WRITER = 3;
  const ends = 50 + WAKE + TAKE_IN + 2 * (COPY + WRITE);
  const toPipes = (writerNanos: number) =>
    relay(
      { 50: 1 },
      { writerNanos: () => writerNanos },
      { wakeLatency: constant(WAKE) },
      { link: link(0, { pinned: true }) },
    );

  test("is delayed by a wake-up and that thread's CPU time", () => {
    expect(arrivals(toPipes(WRITER))[0]).toEqual([ends + WAKE + WRITER]);
    expect(arrivals(toPipes(0))[0]).toEqual([ends]);
  });

  test("has the same delay on a faulty link", () => {
    const simulation = toPipes(WRITER);
    simulation.network.setFault(simulation.processes[SERVER]!, simulation.processes[B]!, { blocked: true });
    expect(arrivals(simulation)).toEqual([[ends + WAKE + WRITER], []]);
  });
});
