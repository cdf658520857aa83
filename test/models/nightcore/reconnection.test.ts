/** Every engine gets back to the gateway, whichever messages about their connections the network has lost. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { buildReplication } from "../../../experiments/replication/build.ts";
import type { EngineState } from "../../../models/nightcore/engine/state.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { SECOND } from "../../../sim/units.ts";

const NODES = 2;
const APPLICATION = JSON.stringify({
  name: "echo",
  functions: { Echo: { language: "go", methods: { Run: { steps: [{ sleep: "1ms" }] } } } },
  requests: { echo: { call: "Echo.Run" } },
});

/** Returns how many engines have run a call after the faults, and after the keep-alive of a host without power. */
function enginesServing(system: string, faults: readonly object[]): number {
  const text = JSON.stringify({
    name: "reconnection",
    system,
    application: "app.yaml",
    warmup: "0s",
    duration: "12s",
    cluster: { nodes: NODES },
    network: { keepAlive: "1s" },
    nightcore: { balancing: "roundRobin", engineThreads: 2 },
    workload: [{ name: "users", arrival: { constantRate: { rate: "4/s" } } }],
    faults,
  });
  const scenario = loadAny(text, "reconnection.yaml", { set: [], applications: { "app.yaml": APPLICATION } });
  const { simulation, startUpNanos } = buildReplication({
    scenario,
    seed: 1,
    replication: 0,
    mode: "fast",
  }).running;
  const callsPerEngine = (): number[] =>
    simulation.processes
      .filter(({ role }) => role === "engine")
      .map(({ address }) => {
        const state = simulation.stateOf(address) as EngineState & { runtime?: EngineState };
        return (state.runtime ?? state).workers.reduce((sum, worker) => sum + (worker?.calls ?? 0), 0);
      });
  simulation.start();
  simulation.run(startUpNanos + 10 * SECOND);
  const before = callsPerEngine();
  simulation.run(startUpNanos + 12 * SECOND);
  return callsPerEngine().filter((calls, i) => calls > before[i]!).length;
}

const BETWEEN = { of: "engine-1", from: "gateway" };

describe.each(["nightcore", "nightcore-boki"])("on %s, an engine reconnects", (system) => {
  test.each<[string, object[]]>([
    [
      "if its handshake is lost",
      [
        { at: "450ms", reset: "engine-1" },
        { at: "540ms", for: "20ms", partition: "engine-1" },
      ],
    ],
    [
      "if neither end learns of a reset",
      [
        { at: "400ms", for: "500ms", partition: BETWEEN },
        { at: "450ms", reset: "engine-1" },
      ],
    ],
    [
      "if the gateway restarts behind a partition",
      [
        { at: "400ms", for: "500ms", partition: BETWEEN },
        { at: "450ms", for: "50ms", crash: "gateway" },
      ],
    ],
  ])("%s", (_name, faults) => {
    expect(enginesServing(system, faults)).toBe(NODES);
  });
});

test("every engine reconnects after any overlap of broken connections and lost messages", () => {
  const ends = fc.constantFrom(["engine-1", "gateway"], ["gateway", "engine-1"]);
  const share = fc.constantFrom("50%", "100%");
  const lasting = fc.oneof(
    fc.constantFrom({ crash: "gateway" }, { crash: "engine-1" }, { crash: { of: "engine-1", host: "off" } }),
    fc.constantFrom({ pause: "gateway" }, { pause: "engine-1" }, { partition: BETWEEN }),
    ends.map(([of, from]) => ({ partition: { of, from, shape: "oneWay" } })),
    fc
      .tuple(fc.constantFrom("loss", "corrupt", "duplicate"), ends, share)
      .map(([kind, [of, to], share]) => ({ [kind]: { of, to, share } })),
  );
  const millis = (max: number) => fc.integer({ min: 1, max: max / 10 }).map((tens) => `${10 * tens}ms`);
  const fault = fc.oneof(
    { weight: 1, arbitrary: fc.record({ at: millis(600), reset: fc.constant("engine-1") }) },
    {
      weight: 3,
      arbitrary: fc
        .tuple(millis(600), millis(600), lasting)
        .map(([at, time, what]) => ({ at, for: time, ...what })),
    },
  );
  fc.assert(
    fc.property(fc.array(fault, { minLength: 2, maxLength: 8 }), (faults) => {
      expect(enginesServing("nightcore", faults)).toBe(NODES);
    }),
    { numRuns: 60 },
  );
});
