import { describe, expect, test } from "vitest";
import type { Effects, Machine } from "../../../sim/machine.ts";
import { restoreSimulation, saveSimulation } from "../../../sim/snapshot.ts";
import { add, constant, costs, simulate } from "../kit.ts";

type Timer = string | { kind: string; [field: string]: unknown };
type Out = Effects<never, Timer>;
type State = { fired: unknown[]; peers: number[] };

const DISK = { readLatency: constant(1), syncLatency: constant(50), bytesPerSecond: 1e12 };

describe.each([
  ["fast", false],
  ["fast", true],
  ["checked", false],
  ["checked", true],
] as const)("timers with data in %s mode, with costs: %s", (mode, hasCosts) => {
  function build(start: (out: Out) => void, timeout = (_state: State, _out: Out) => {}) {
    const priced: unknown[] = [];
    const machine: Machine<undefined, State, never, Timer> = {
      start(_config, out) {
        start(out);
        return { fired: [], peers: [1] };
      },
      receive() {},
      timeout(state, timer, out) {
        state.fired.push([out.now, timer]);
        if (state.fired.length === 1) timeout(state, out);
      },
    };
    const simulation = simulate({ mode });
    const host = simulation.addHost({ name: "host", cores: 1, disk: DISK });
    const timerNanos = (name: unknown) => priced.push(name) * 0;
    add(simulation, "node", machine, { host, ...(hasCosts && { costs: costs({ timerNanos }) }) });
    function fired() {
      simulation.run(1_000);
      return (simulation.stateOf(0) as { fired: unknown[] }).fired;
    }
    return { simulation, priced, fired };
  }

  test("equal contents replace and cancel a timer, and different contents do not", () => {
    const { simulation, fired } = build((out) => {
      out.setTimer({ kind: "votes", tx: 1, round: 2 }, 10);
      out.setTimer({ round: 2, note: undefined, tx: 1, kind: "votes" }, 20);
      out.setTimer({ kind: "votes", tx: "1", round: 2 }, 30);
      out.setTimer({ kind: "votes", tx: 3 }, 40);
      out.cancelTimer({ tx: 3, kind: "votes" });
      out.sync({ kind: "logged", of: [{ tx: 4 }, null, "\0"] });
      out.setTimer("votes", 60);
      out.setTimerAtTick({ kind: "tick" }, 100, 70);
    });
    simulation.start();
    expect(fired()).toEqual([
      [20, { kind: "votes", tx: 1, round: 2 }],
      [30, { kind: "votes", tx: "1", round: 2 }],
      [50, { kind: "logged", of: [{ tx: 4 }, null, "\0"] }],
      [60, "votes"],
      [70, { kind: "tick" }],
    ]);
  });

  test("a timer keeps the data that it had when it was set", () => {
    const { simulation, fired } = build(
      (out) => out.setTimer("first", 1),
      (state, out) => {
        out.setTimer({ kind: "retry", peers: state.peers }, 5);
        state.peers.push(2);
      },
    );
    simulation.start();
    expect(fired()[1]).toEqual([6, { kind: "retry", peers: [1] }]);
  });

  test("a restored timer can be cancelled and keeps its data", () => {
    const create = () =>
      build(
        (out) => {
          for (const tx of [1, 2, 3]) out.setTimer({ kind: "votes", tx }, 10 * tx);
        },
        (_state, out) => out.cancelTimer({ kind: "votes", tx: 2 }),
      );
    const [original, copy] = [create(), create()];
    original.simulation.start();
    original.simulation.run(5);
    restoreSimulation(copy.simulation, saveSimulation(original.simulation));
    expect(copy.fired()).toEqual([1, 3].map((tx) => [10 * tx, { kind: "votes", tx }]));
  });

  test("cost models, traces and step followers see the kind", () => {
    const { simulation, priced, fired } = build((out) => out.setTimer({ kind: "votes", tx: 1 }, 10));
    const tracer = simulation.trace();
    const followed: unknown[] = [];
    simulation.followSteps(0, { before() {}, after: (_kind, name) => followed.push(name) });
    simulation.start();
    const { trace } = [...simulation.processes[0]!.timers.values()][0]!;
    fired();
    expect([tracer.nameOf(trace), followed, priced]).toEqual(["votes", ["votes"], hasCosts ? ["votes"] : []]);
  });

  test("data that JSON would change is rejected", () => {
    const cycle: Record<string, unknown> = {};
    cycle.self = cycle;
    const values = [new Date(0), new Map(), Number.NaN, 1n, () => 1, [undefined], cycle];
    for (const timer of [{ tx: 1 }, null, ...values.map((value) => ({ kind: "bad", value }))])
      expect(() => build((out) => out.setTimer(timer, 1)).simulation.start()).toThrow(TypeError);
  });
});
