import { expect, test } from "vitest";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const scenario = loadAny(
  `name: stop
duration: 300ms
warmup: 50ms
cluster: { engines: 3, workersPerEngine: 8 }
workload: [{ name: callers, arrival: { constantRate: { rate: 2k/s } } }]
`,
  "stop.yaml",
  { set: [] },
);
const spec = { scenario, seed: 1, replication: 0, mode: "fast" };
const whole = runReplication(spec);
const calls = whole.operations.find(({ operation }) => operation === "call callers");

test.each([
  [50, calls.p50Nanos],
  [99, calls.p99Nanos],
  [100, calls.maxNanos],
  ["mean", calls.meanNanos],
])("a run stops early only if it would miss its bound (%s)", (of, actualNanos) => {
  const bounded = (latencyNanos) =>
    runReplication({
      ...spec,
      stopAtMiss: [{ operation: "call callers", of, latencyNanos, arrivalsMax: 710 }],
    });
  expect(bounded(1.01 * actualNanos)).toEqual(whole);
  const stopped = bounded(0.3 * actualNanos);
  expect(stopped.stoppedAfterNanos).toBeLessThan(0.7 * scenario.durationNanos);
  expect(stopped.events).toBeLessThan(0.8 * whole.events);
});
