/** The checkers under skewed clocks: they accept a correct engine, and still find the bugs that concern time. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { createRuntimeInvariants } from "../../../models/nightcore/invariants/invariants.ts";
import { NIGHTCORE_DEFAULTS } from "../../../models/nightcore/protocol/config.ts";
import type { Observation } from "../../../models/nightcore/protocol/observations.ts";
import { nightcore } from "../../../models/nightcore/system.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";

const SKEWS = [
  { offsetNanos: 5 * MILLISECOND, driftPpm: 0 },
  { offsetNanos: -50 * MILLISECOND, driftPpm: 0 },
  // The clock reads less than zero.
  { offsetNanos: -60 * SECOND, driftPpm: 0 },
  { offsetNanos: 0, driftPpm: 500 },
  { offsetNanos: 0, driftPpm: 300_000 },
  { offsetNanos: 0, driftPpm: -300_000 },
];

/** Runs a generated case in which the first engine's clock is skewed during the middle of its requests. */
function violatedIn(run: number, mutation: string, skew: (typeof SKEWS)[number]): string[] {
  const subject = drawCase(nightcore, { system: "nightcore", seed: 1, mutation, calm: true, given: {} }, run);
  const spanNanos = Math.max(
    ...subject.requests.map((each) => each.atNanos + nightcore.fuzz.lengthOf!(each)),
  );
  const fault = { kind: "clock", of: { names: ["engine-1"] }, ...skew } as const;
  const timed = [
    { number: 1, atNanos: Math.floor(spanNanos / 4), forNanos: Math.ceil(spanNanos / 2), fault },
  ];
  const verdict = runCase(nightcore, { ...subject, faults: { timed }, healNanos: spanNanos });
  expect(verdict.faults).toBe(1);
  return Object.keys(verdict.counts);
}

const RUNS = Array.from({ length: 20 }, (_, run) => run);

test.each(SKEWS)(
  "no invariant is violated with an offset of $offsetNanos ns and a drift of $driftPpm ppm",
  (skew) => {
    expect(RUNS.flatMap((run) => violatedIn(run, "none", skew))).toEqual([]);
  },
  60_000,
);

test.each([
  ["queueingTwice", "I11"],
  ["successAsFailure", "I13"],
  ["rateLate", "I13"],
  ["throttleInverted", "I14"],
])(
  "%s still violates %s with a skewed clock",
  (mutation, invariant) => {
    expect(RUNS.some((run) => violatedIn(run, mutation, SKEWS[1]!).includes(invariant))).toBe(true);
  },
  60_000,
);

test.each(["offset: 5ms", "offset: -20ms", "drift: 500ppm"])(
  "nightcore-boki keeps its invariants with %s",
  (skew) => {
    const file = "scenarios/functions-on-log.yaml";
    const text = `${readFileSync(file, "utf8")}\nfaults:\n  - { at: 100ms, for: 100ms, clock: { of: engine-1, ${skew} } }\n`;
    const scenario = loadAny(text, file, { set: ["duration=300ms", "warmup=50ms", "expect=[]", "check=on"] });
    expect(runReplication({ scenario, seed: 1, replication: 0, mode: "fast" }).violationCounts).toEqual({});
  },
  60_000,
);

test("I11 is violated by each timestamp that is not the reading of the engine's clock", () => {
  const call = { node: 1, fn: 0, call: 1, client: 1 } as const;
  const correct = { receivedMicros: 9_000, dispatchedMicros: 2_000, finishedMicros: 3_000 };
  function violationsOf(times: typeof correct): string[] {
    const queueingMicros = times.dispatchedMicros - times.receivedMicros;
    const { receivedMicros } = correct;
    const steps: readonly (readonly [number, Observation])[] = [
      [0, { kind: "workerConnected", ...call }],
      [9, { kind: "callArrived", ...call, parent: 0, internal: false }],
      [
        2,
        { kind: "callDispatched", ...call, receivedMicros, at: "queue", running: 1, workers: 1, pending: 0 },
      ],
      [3, { kind: "callFinished", ...call, ok: true, ...times, queueingMicros }],
    ];
    let clockNanos = 0;
    const invariants = createRuntimeInvariants({
      // These observations include no concurrency limit.
      settings: { ...NIGHTCORE_DEFAULTS, limitOnDrain: false },
      functions: ["f"],
      clockOf: () => clockNanos,
    });
    for (const [step, [millis, observation]] of steps.entries()) {
      clockNanos = millis * MILLISECOND;
      invariants.observe(0, observation, step);
    }
    return invariants.violations.map(({ invariant }) => invariant);
  }
  expect(violationsOf(correct)).toEqual([]);
  for (const name of Object.keys(correct))
    expect(violationsOf({ ...correct, [name]: 2_500 })).toEqual(["I11"]);
});
