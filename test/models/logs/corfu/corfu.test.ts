import { describe, expect, test } from "vitest";
import { NETWORK_DEFAULTS } from "../../../../models/boki/protocol/config.ts";
import type { AuxiliaryState } from "../../../../models/logs/auxiliary.ts";
import { corfu } from "../../../../models/logs/corfu/corfu.ts";
import type { Projection } from "../../../../models/logs/corfu/projection.ts";
import type { CorfuSequencerState } from "../../../../models/logs/corfu/sequencer.ts";
import { DISK_DEFAULTS } from "../../../../models/system/constants/hardware.ts";
import type { Script } from "../../../../models/system/load/arrivals.ts";
import { createPhases } from "../../../../models/system/phases.ts";
import type { TimedFault } from "../../../../sim/faults/fault.ts";
import { followPath } from "../../../../sim/trace/critical-path.ts";
import { MICROSECOND, MILLISECOND } from "../../../../sim/units.ts";
import { type RunOptions, runLog } from "../log-run.ts";
import { QUICK } from "./runs.ts";

const HOP = 100 * MICROSECOND;
const always = <Value>(value: Value) => ({ kind: "constant", value }) as const;

/** CPU work and transmission are free, and each message takes one hop. */
const FREE = {
  free: true,
  network: { ...NETWORK_DEFAULTS, coresPerHost: 8, latency: always(HOP) },
} as const;

function client(name: string, mix: Record<string, number>, stopNanos = 50 * MILLISECOND) {
  const arrival = { kind: "closedLoop", clients: 1, think: always(HOP) } as const;
  return { name, arrival, mix, startNanos: 0, stopNanos };
}
function once(name: string, operation: string, atNanos: number) {
  const arrival: Script = { kind: "script", operations: [{ atNanos, operation }] };
  return { name, arrival, mix: { [operation]: 1 }, startNanos: 0, stopNanos: 1_000 * MILLISECOND };
}
const crash = (name: string, atNanos: number, forNanos: number): TimedFault => ({
  atNanos,
  forNanos,
  fault: { kind: "crash", of: { names: [name] } },
});
const run = (options: RunOptions<typeof corfu.settings>) =>
  runLog(corfu, { ...FREE, ...options, settings: { ...QUICK, chains: 1, replicas: 2, ...options.settings } });
const newestOf = ({ simulation, topology }: ReturnType<typeof run>) =>
  (simulation.stateOf(topology.auxiliary) as AuxiliaryState<Projection>).projections.at(-1)!;

describe("the latency of an operation is", () => {
  const latenciesOf = ({ simulation }: ReturnType<typeof run>) =>
    simulation.recorder.results().map(({ name, count, sumNanos, maxNanos }) => {
      expect(count).toBeGreaterThan(10);
      // All operations have the same latency.
      return [name, sumNanos / count, maxNanos];
    });

  test.each([1, 2, 3])("2 + 2R hops for an append to R = %i replicas in memory", (replicas) => {
    const expected = (2 + 2 * replicas) * HOP;
    const settings = { replicas, durable: false };
    expect(latenciesOf(run({ settings, clients: [client("a", { append: 1 })] }))).toEqual([
      ["append", expected, expected],
    ]);
  });

  test("longer by R sequential disk writes if the units are durable", () => {
    const disk = { ...DISK_DEFAULTS, syncLatency: always(30 * MICROSECOND), bytesPerSecond: 1e18 };
    const expected = 8 * HOP + 3 * 30 * MICROSECOND;
    expect(
      latenciesOf(run({ disk, settings: { replicas: 3 }, clients: [client("a", { append: 1 })] })),
    ).toEqual([["append", expected, expected]]);
  });

  test("2 hops for a tail", () => {
    expect(latenciesOf(run({ clients: [client("a", { tail: 1 })] }))).toEqual([["tail", 2 * HOP, 2 * HOP]]);
  });
});

test("an append's latency consists of getting a token and writing the chain", () => {
  const { keyOf, phaseOf, dependencyOf } = createPhases(corfu.phases!, () => undefined);
  const phases = new Set<string>();
  let appends = 0;
  runLog(corfu, {
    clients: [client("a", { append: 1 }), client("b", { append: 1 })],
    prepare(simulation) {
      const roleOf = (process: number) => simulation.processes[process]!.role;
      const tracer = simulation.trace({
        keyOf,
        onOperation(operation) {
          const { pieces, complete } = followPath(tracer, operation, (process, kind, name) =>
            dependencyOf(roleOf(process), kind, name),
          );
          expect(complete).toBe(true);
          appends++;
          for (const { input, part } of pieces) {
            const role = roleOf(tracer.processOf(input));
            phases.add(phaseOf(role, tracer.kindOf(input), tracer.nameOf(input), part));
          }
        },
      });
    },
  });
  expect(appends).toBeGreaterThan(50);
  expect([...phases].sort()).toEqual(["chain write", "disk write", "token from the sequencer"]);
});

describe("a hole left by a failed client", () => {
  const failsAfter = (hops: number) =>
    run({
      clients: [once("a", "append", 0), once("b", "read", 2 * MILLISECOND)],
      settings: { durable: false },
      faults: { timed: [crash("client-a", (hops + 0.5) * HOP, MILLISECOND)] },
    });

  test("is filled with junk if nothing was written", () => {
    const { simulation, outputs, violated } = failsAfter(1);
    expect(outputs("read")).toEqual([{ position: 0, content: "junk" }]);
    // The reader gets the tail, reads, waits, reads again, fills the hole, and reads the result.
    const { maxNanos } = simulation.recorder.results().find(({ name }) => name === "read")!;
    expect(maxNanos).toBeGreaterThan(QUICK.fillWait);
    expect(maxNanos).toBeLessThan(QUICK.fillWait + 16 * HOP);
    expect(violated).toEqual([]);
  });

  test("is completed if the first replica has the record", () => {
    const [read] = failsAfter(2).outputs("read") as { content: unknown }[];
    expect(read!.content).toEqual(expect.any(Number));
  });
});

describe("reconfiguration replaces", () => {
  const FOREVER = 1_000 * MILLISECOND;

  test("a failed sequencer with another, which starts above all acknowledged positions", () => {
    const result = run({
      clients: [client("a", { append: 1 })],
      faults: { timed: [crash("sequencer-1", 10 * MILLISECOND, FOREVER)] },
    });
    const { epoch, sequencer, next } = newestOf(result);
    expect([epoch, result.simulation.processes[sequencer]!.name]).toEqual([1, "sequencer-2"]);
    expect(next).toBeGreaterThan(5);
    expect((result.simulation.stateOf(sequencer) as CorfuSequencerState).next).toBeGreaterThan(next + 10);
    expect(result.violated).toEqual([]);
  });

  test("the only sequencer with itself, after it restarts", () => {
    const result = run({
      settings: { sequencers: 1 },
      clients: [client("a", { append: 1 })],
      faults: { timed: [crash("sequencer-1", 10 * MILLISECOND, 10 * MILLISECOND)] },
    });
    const { sequencer, next } = newestOf(result);
    expect((result.simulation.stateOf(sequencer) as CorfuSequencerState).next).toBeGreaterThan(next + 10);
    expect(result.violated).toEqual([]);
  });

  test("a failed storage unit with a spare, which catches up and then serves all positions", () => {
    const result = run({
      clients: [client("a", { append: 1, read: 1 })],
      faults: { timed: [crash("storage-1", 10 * MILLISECOND, FOREVER)] },
    });
    const { epoch, ranges } = newestOf(result);
    const names = ranges.map(({ from, chains }) => [
      from,
      chains.map((chain) => chain.map((unit) => result.simulation.processes[unit]!.name)),
    ]);
    // One reconfiguration removes the failed unit, and a second follows when the spare has caught up.
    expect([epoch, names]).toEqual([2, [[0, [["storage-2", "storage-3"]]]]]);
    expect(result.violated).toEqual([]);
  });
});

describe("settings conflict", () => {
  test("if the operation timeout is too short", () => {
    const conflicts = (given: object) =>
      corfu.conflicts!({ ...QUICK, ...given } as never).map(({ field, related }) => [field, related]);
    expect(conflicts({})).toEqual([]);
    expect(conflicts({ operationTimeout: QUICK.requestTimeout })).toEqual([
      ["operationTimeout", ["requestTimeout"]],
    ]);
    expect(conflicts({ fillWait: QUICK.operationTimeout })).toEqual([["operationTimeout", ["fillWait"]]]);
  });
});
