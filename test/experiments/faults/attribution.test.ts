/** Fault attribution, from synthetic requests to the report's text and the `recovery` expectation. */

import { describe, expect, test } from "vitest";
import type { Demand } from "../../../experiments/bottlenecks/demand.ts";
import { attribute, type Period } from "../../../experiments/faults/attribution.ts";
import { type Miss, missesOf } from "../../../experiments/faults/unserved.ts";
import { evaluateExpectation } from "../../../experiments/run/expectations.ts";
import { costsTable, faultSentences } from "../../../reports/documents/fault-summary.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";

const END_MILLIS = 10_000;
const EVERY_MILLIS = 4;
const MEASURED = { fromNanos: SECOND, untilNanos: END_MILLIS * MILLISECOND };

const fault = (name: string, fromMillis: number, untilMillis?: number): Period => ({
  fault: name,
  kind: "pause",
  struck: [],
  fromNanos: fromMillis * MILLISECOND,
  untilNanos: untilMillis === undefined ? null : untilMillis * MILLISECOND,
});

/**
 * Returns the outcome of the request that starts at a given time: its latency in milliseconds, or a failure.
 */
type Fate = (millis: number, i: number) => number | Miss["outcome"];

/** Evaluates the faults under a load of 250 requests per second. */
function judged(periods: Period[], fate: Fate, demand: Demand[] = [{ ...MEASURED, perSecond: 250 }]) {
  const served: { atNanos: number; latencyNanos: number }[] = [];
  const missed: Miss[] = [];
  for (let i = 0; i * EVERY_MILLIS < END_MILLIS; i++) {
    const startNanos = i * EVERY_MILLIS * MILLISECOND;
    const outcome = fate(i * EVERY_MILLIS, i);
    if (typeof outcome === "number")
      served.push({ atNanos: startNanos + outcome * MILLISECOND, latencyNanos: outcome * MILLISECOND });
    else
      missed.push({
        outcome,
        startNanos,
        ...(outcome !== "unanswered" && { endNanos: startNanos + SECOND }),
      });
  }
  served.sort((a, b) => a.atNanos - b.atNanos);
  const completions = {
    operation: "request",
    atNanos: served.map(({ atNanos }) => atNanos),
    latenciesNanos: served.map(({ latencyNanos }) => latencyNanos),
  };
  const healthy = { fromNanos: SECOND, untilNanos: periods[0]!.fromNanos };
  const misses = missesOf(completions, missed, healthy, MEASURED.untilNanos);
  const results = attribute(periods, [{ completions, misses, demand }], MEASURED);
  const faults = {
    periods: results.map((each) => ({ replication: 0, ...each })),
    viewChanges: [],
    outages: [],
    closeUps: [],
  };
  const expectation = {
    expression: "",
    operation: undefined,
    metric: "recovery",
    comparison: "<",
    value: 0,
  } as const;
  return {
    said: faultSentences(faults, SECOND),
    rows: costsTable(faults).rows.map((row) => row.slice(0, 2)),
    recoveryNanos: evaluateExpectation(expectation, [], faults).measured,
  };
}

const healthy: Fate = () => 3;
/** Fails one request in five, which is too few to show in a window's throughput. */
const missing =
  (outcome: Miss["outcome"], fromMillis: number, untilMillis: number, others = healthy): Fate =>
  (millis, i) =>
    millis >= fromMillis && millis < untilMillis && i % 5 === 0 ? outcome : others(millis, i);
const pausing =
  (...pauses: (readonly [number, number])[]): Fate =>
  (millis) =>
    3 + (pauses.find(([from, until]) => millis >= from && millis < until)?.[1] ?? millis) - millis;

describe("unsuccessful requests", () => {
  test.each([
    ["failed", "failed"],
    ["unknown", "had an unknown outcome"],
    ["unanswered", "got no response"],
  ] as const)("are attributed to the fault and delay its recovery: %s", (outcome, words) => {
    const { said, recoveryNanos } = judged([fault("a", 3_000, 3_300)], missing(outcome, 3_000, 3_300));
    expect(said).toEqual([`a (at 3 s, for 300 ms): request ${words} 15 times and recovered after 280.0 ms.`]);
    expect(recoveryNanos).toBe(280 * MILLISECOND);
  });

  test("count if they were in flight when the fault began", () => {
    const { said } = judged([fault("a", 3_001, 3_002)], missing("failed", 3_000, 3_001));
    expect(said[0]).toContain("request failed once.");
  });

  test("count only if they exceed the baseline failure rate", () => {
    const usually: Fate = (_, i) => (i % 50 === 1 ? "failed" : 3);
    const faults = [fault("a", 3_000, 4_000)];
    expect(judged(faults, usually).rows).toEqual([["a", "none"]]);
    expect(judged(faults, missing("failed", 3_000, 4_000, usually)).said[0]).toContain(
      "times (baseline: 5) and recovered after 1.0",
    );
  });

  test("are attributed to their fault even if they time out after the next one", () => {
    const { rows } = judged(
      [fault("a", 3_000, 3_300), fault("b", 3_500, 3_600)],
      missing("failed", 3_000, 3_300),
    );
    expect(rows).toEqual([
      ["a", "request"],
      ["b", "none"],
    ]);
  });

  test("prevent recovery if they continue to the end of the run", () => {
    const { said, recoveryNanos } = judged([fault("a", 3_000)], (millis, i) =>
      millis >= 3_000 && i % 50 === 0 ? "failed" : 3,
    );
    expect(said[0]).toContain("failed 35 times and had not recovered by the end");
    expect(recoveryNanos).toBeNull();
  });
});

test("recovery from a fault just before the end of the run is undetermined", () => {
  const late = [fault("a", 9_500)];
  expect(judged(late, missing("unanswered", 9_500, END_MILLIS)).said).toEqual([
    "a (from 9.5 s to the end): request got no response 25 times. The period after the fault is too short to measure the recovery time.",
  ]);
  expect(judged(late, healthy)).toMatchObject({
    said: ["a (from 9.5 s to the end): impact unknown, because the period after it is too short."],
    rows: [["a", "unknown"]],
  });
});

describe("faults are evaluated together", () => {
  test.each([
    ["one begins during the other", fault("a", 3_000, 4_000), fault("b", 3_200, 3_500)],
    ["they begin at the same time", fault("a", 3_000, 3_000), fault("b", 3_000, 3_500)],
    ["requests are still stalled by the first", fault("a", 3_000, 3_100), fault("b", 3_800, 3_900)],
    ["the first is permanent and has just begun", fault("a", 3_000), fault("b", 3_010, 3_020)],
  ])("if %s", (_, ...periods) => {
    const { said, rows, recoveryNanos } = judged(periods, pausing([3_000, 4_000]));
    expect(rows).toEqual([["a + b", "request"]]);
    expect(said[0]).toMatch(/request was unavailable for 1\.00\d s.*These faults overlap/);
    expect(recoveryNanos).toBeGreaterThan(0.9 * SECOND);
  });

  test("but not long after a permanent fault, whose failures have become the baseline", () => {
    const { rows } = judged(
      [fault("a", 2_000), fault("b", 4_000, 4_500)],
      missing("failed", 2_000, END_MILLIS),
    );
    expect(rows).toEqual([
      ["a", "request"],
      ["b", "none"],
    ]);
  });

  test("only for the occurrences of a recurring fault that overlap", () => {
    const periods = [fault("a", 2_000, 2_100), fault("b", 4_000, 5_000), fault("a", 4_500, 4_600)];
    expect(judged(periods, pausing([4_000, 5_000])).rows?.map(([name]) => name)).toEqual(["a", "a + b"]);
  });
});

test("a fault's impact is unknown if the load changed with it or in the second before", () => {
  const stepping = (atMillis: number, perSecond: number) =>
    judged([fault("a", 3_000, 4_000)], (millis) => (millis < atMillis ? 3 : 9), [
      { fromNanos: 0, untilNanos: atMillis * MILLISECOND, perSecond },
      { ...MEASURED, fromNanos: atMillis * MILLISECOND, perSecond: 250 },
    ]);
  for (const atMillis of [2_500, 3_000])
    expect(stepping(atMillis, 100)).toMatchObject({
      said: [
        "a (at 3 s, for 1 s): impact unknown, because the load changed at the same time or just before.",
      ],
      recoveryNanos: 0,
    });
  expect(stepping(1_900, 100).rows).toEqual([["a", "none"]]);
  expect(stepping(3_000, 250).rows).toEqual([["a", "request"]]);
});

test("the baseline p99 of a frequent fault comes from the times between its occurrences", () => {
  const pauses = Array.from({ length: 20 }, (_, i) => [2_000 + 300 * i, 2_050 + 300 * i] as const);
  const { said } = judged(
    pauses.map((each) => fault("a", ...each)),
    pausing(...pauses),
  );
  expect(said[0]).toContain("instead of 3.000 ms");
});

test("latency that stays high to the end is not a recovery, even at full throughput", () => {
  const slowUntil = (untilMillis: number): string =>
    judged([fault("a", 3_000)], (millis) => (millis >= 3_000 && millis < untilMillis ? 9 : 3)).said[0]!;
  expect(slowUntil(END_MILLIS)).toContain("had not recovered");
  expect(slowUntil(4_000)).toContain("recovered after 1.005 s");
});
