import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { ProcessOptions } from "../../../sim/processes/process.ts";
import type { SimulationOptions } from "../../../sim/simulation-options.ts";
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
  runWithPause,
  simulate,
} from "../kit.ts";

const READ = 30;
const TAKE_IN = 100;
const WAKE = 7;

/** Builds a server with reader threads and one thread that handles the messages. */
function server(more: Partial<ProcessOptions> = {}, options: Partial<SimulationOptions> = {}, cores = 4) {
  const simulation = simulate({ link: link(0, { connections: 1 }), ...options });
  const address = add(simulation, "server", logging({}), {
    host: simulation.addHost({ name: "host", cores }),
    costs: costs({ receiveNanos: () => TAKE_IN, readNanos: () => READ }),
    pools: [
      { name: "io", threads: 1 },
      { name: "kernel", threads: 4, reads: true },
    ],
    ...more,
  });
  return { simulation, address };
}

describe("a process with reader threads", () => {
  test("reads a message on a separate core, and wakes two threads for it", () => {
    const { simulation, address } = server({ wakeLatency: constant(WAKE) });
    add(simulation, "source", bursts(address, { 50: 1 }));
    simulation.start();
    simulation.run(1_000);
    expect(logOf(simulation, address)).toEqual([[50 + WAKE + READ, "job 50.0"]]);
    const busy = Object.fromEntries(simulation.stations().map((row) => [row.station, row.counts.busyNanos]));
    expect(busy).toMatchObject({ "server/io": TAKE_IN, "server/kernel": READ, "host/cores": TAKE_IN + READ });
  });

  test("handles messages no faster than its main thread can, and keeps reading meanwhile", () => {
    const { simulation, address } = server();
    for (const name of ["a", "b", "c"]) add(simulation, name, bursts(address, { 0: 1 }));
    simulation.start();
    simulation.run(1_000);
    const times = logOf(simulation, address).map(([time]) => time);
    expect(times).toEqual([READ, READ + TAKE_IN, READ + 2 * TAKE_IN]);
  });

  test("on a single core reads only while its main thread is not running", () => {
    const { simulation, address } = server({}, {}, 1);
    add(simulation, "source", bursts(address, { 0: 1, 50: 1 }));
    simulation.start();
    simulation.run(1_000);
    // The second message arrives while the first is being handled, and is read afterwards.
    expect(logOf(simulation, address).map(([time]) => time)).toEqual([READ, 2 * READ + TAKE_IN]);
  });

  test("keeps each connection's order, under any pauses and simultaneous events", () => {
    const moments = fc.uniqueArray(fc.nat(600), { minLength: 1, maxLength: 6 });
    fc.assert(
      fc.property(moments, fc.nat(400), fc.nat(400), fc.boolean(), (times, from, length, shuffleTies) => {
        const { simulation, address } = server(
          { cpuJitter: { kind: "uniform", low: 0, high: 2 } },
          { shuffleTies },
          2,
        );
        const sources = ["a", "b", "c"].map((name) => {
          const sent = Object.fromEntries([...times].sort((a, b) => a - b).map((time) => [time, 2]));
          const machine = bursts(address, sent);
          return add(simulation, name, { ...machine, receive() {} });
        });
        runWithPause(simulation, address, from, length);
        const kinds = kindsOf(simulation, address);
        const expected = [...times]
          .sort((a, b) => a - b)
          .flatMap((time) => [`job ${time}.0`, `job ${time}.1`]);
        expect(kinds).toHaveLength(sources.length * expected.length);
        // Every source sends the same sequence, so the n-th copy of a message must follow the n-th copy of
        // its predecessor.
        expected.slice(1).forEach((kind, i) => {
          const places = (of: string) => kinds.flatMap((each, place) => (each === of ? [place] : []));
          const before = places(expected[i]!);
          expect(places(kind).every((place, n) => place > before[n]!)).toBe(true);
        });
      }),
      { numRuns: 100 },
    );
  });

  test("loses messages that are being read in a crash", () => {
    const { simulation, address } = server();
    add(simulation, "source", bursts(address, { 0: 1, 200: 1 }));
    simulation.start();
    simulation.run(10);
    simulation.crash(address);
    simulation.boot(address);
    simulation.run(1_000);
    expect(kindsOf(simulation, address)).toEqual(["job 200.0"]);
    expect(simulation.lostMessages).toBe(1);
  });

  test("keeps messages that are being read in a snapshot", () => {
    const create = () => {
      const made = server();
      add(made.simulation, "source", bursts(made.address, { 0: 3 }));
      return made;
    };
    const one = create();
    one.simulation.start();
    one.simulation.run(10);
    const saved = saveSimulation(one.simulation);
    const other = create();
    restoreSimulation(other.simulation, saved);
    for (const { simulation } of [one, other]) simulation.run(1_000);
    expect(kindsOf(other.simulation, other.address)).toHaveLength(3);
    expect(other.simulation.digest.toString()).toBe(one.simulation.digest.toString());
  });

  test("records in a trace when the read of each message began and ended", () => {
    const { simulation, address } = server({ wakeLatency: constant(WAKE) });
    add(simulation, "source", bursts(address, { 50: 1 }));
    const tracer = simulation.trace();
    simulation.start();
    simulation.run(1_000);
    const { nanos } = [...tracer.inputs()].find(({ name }) => name === "job 50.0")!;
    expect(nanos).toMatchObject({
      arrived: 50,
      toRead: 50,
      reached: 50 + WAKE + READ,
      onThread: 50 + WAKE + READ,
      started: 50 + READ + 2 * WAKE,
      ended: 50 + READ + 2 * WAKE + TAKE_IN,
    });
  });

  test("does not use them for messages to other pools", () => {
    const { simulation, address } = server({
      costs: costs({ receiveNanos: () => TAKE_IN, readNanos: () => READ, pool: () => 2 }),
      pools: [
        { name: "io", threads: 1 },
        { name: "kernel", threads: 4, reads: true },
        { name: "other", threads: 1 },
      ],
    });
    add(simulation, "source", bursts(address, { 0: 1 }));
    simulation.start();
    simulation.run(1_000);
    expect(logOf(simulation, address)).toEqual([[0, "job 0.0"]]);
  });

  test("bypasses them for a message if `skipsReader` is true", () => {
    const skipsReader = ({ kind }: { kind: string }) => kind === "job 0.1";
    const { simulation, address } = server({
      costs: costs({ receiveNanos: () => 0, readNanos: () => READ, skipsReader }),
    });
    add(simulation, "source", bursts(address, { 0: 2 }));
    simulation.start();
    simulation.run(1_000);
    expect(logOf(simulation, address)).toEqual([
      [0, "job 0.1"],
      [READ, "job 0.0"],
    ]);
  });

  test("pays for reads on the main thread if the readers are removed", () => {
    const { simulation, address } = server({ pools: [{ name: "io", threads: 1 }] });
    add(simulation, "source", bursts(address, { 0: 2 }));
    simulation.start();
    simulation.run(1_000);
    expect(logOf(simulation, address).map(([time]) => time)).toEqual([0, READ + TAKE_IN]);
  });

  test("needs another pool besides the readers", () => {
    expect(() => server({ pools: [{ name: "io", threads: 1, reads: true }] })).toThrow(
      "cannot be a pool of readers",
    );
  });
});
