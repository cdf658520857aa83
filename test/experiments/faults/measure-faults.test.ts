/** When the second before a fault can replace the twin run, which would double the cost of a replication. */

import { expect, test, vi } from "vitest";
import { measureFaults } from "../../../experiments/faults/measure-faults.ts";
import { load } from "../../../experiments/library.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../../sim/units.ts";

const END = 5 * SECOND;
const FAULT = { fromNanos: 1_500 * MILLISECOND, untilNanos: 2_500 * MILLISECOND };
const LATENCY = 100 * MICROSECOND;

const scenario = load({
  file: "steady.yaml",
  text: JSON.stringify({
    name: "steady",
    warmup: "0s",
    duration: "5s",
    workload: [
      { name: "clients", arrival: { closedLoop: { clients: 4 } }, mix: { append: 99, readPrev: 1 } },
    ],
  }),
});

/** When an operation that begins during the fault ends. */
const ENDS = {
  unaffected: (start) => start + LATENCY,
  slowed: (start) => start + 30 * LATENCY,
  blocked: () => FAULT.untilNanos + LATENCY,
};

function timeline(operation, perSecond, effect = "unaffected") {
  const starts = Array.from({ length: (END / SECOND) * perSecond }, (_, i) => (i * SECOND) / perSecond);
  const isDuring = (start) => FAULT.fromNanos <= start && start < FAULT.untilNanos;
  const atNanos = starts.map((start) => ENDS[isDuring(start) ? effect : "unaffected"](start));
  return { operation, atNanos, latenciesNanos: atNanos.map((end, i) => end - starts[i]), misses: [] };
}

test.each([
  { reads: 100, effect: "unaffected", twins: 0 },
  { reads: 100, effect: "blocked", twins: 0 },
  // 100 samples say too little about the tail to confirm a slowdown.
  { reads: 100, effect: "slowed", twins: 1 },
  { reads: 250, effect: "slowed", twins: 0 },
  { reads: 10, effect: "blocked", twins: 1 },
])("$reads reads per second that are $effect need $twins twin runs", ({ reads, effect, twins }) => {
  const runTwin = vi.fn(() => [timeline("append", 5_000), timeline("readPrev", reads)]);
  const { service } = measureFaults({
    scenario,
    replication: 0,
    periods: [{ fault: "pause", kind: "pause", struck: ["storage-1"], isTemporary: true, ...FAULT }],
    timelines: [timeline("append", 5_000, "blocked"), timeline("readPrev", reads, effect)],
    runTwin,
    measured: { fromNanos: 0, untilNanos: END },
    faultStartsNanos: [FAULT.fromNanos],
    faultEndsNanos: [FAULT.untilNanos],
    viewChangesNanos: [],
    stallNanos: 0,
  });
  expect(runTwin).toHaveBeenCalledTimes(twins);
  expect(service.map(({ faults }) => faults.length > 0)).toEqual([true, effect !== "unaffected"]);
  expect(service.map(({ outageNanos }) => Math.round(outageNanos / SECOND))).toEqual([
    1,
    effect === "blocked" ? 1 : 0,
  ]);
});
