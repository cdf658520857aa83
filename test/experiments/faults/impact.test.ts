/** The impact of faults, computed from completion times. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  type Completions,
  type FaultSpan,
  firstAtOrAfter,
  impactOf,
  longestOutage,
  percentile,
  periodStats,
} from "../../../experiments/faults/impact.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { exponential } from "../../../sim/random/ziggurat.ts";

const MILLISECOND = 1_000_000;
const SECOND = 1_000 * MILLISECOND;

/**
 * Generates evenly spaced completions. `latencyAt` gives each latency, or undefined to skip the completion.
 */
function steady(
  untilNanos: number,
  everyNanos: number,
  latencyAt: (nanos: number) => number | undefined,
): Completions {
  const atNanos: number[] = [];
  const latenciesNanos: number[] = [];
  for (let now = everyNanos; now <= untilNanos; now += everyNanos) {
    const latency = latencyAt(now);
    if (latency === undefined) continue;
    atNanos.push(now);
    latenciesNanos.push(latency);
  }
  return { operation: "append", atNanos, latenciesNanos };
}

const EVERY = 50_000;
const isIn = (now: number, from: number, until: number) => now >= from && now < until;

describe("recovery", () => {
  test("is the first completion after an outage", () => {
    const outage = [2 * SECOND, 3.2 * SECOND] as const;
    const completions = steady(6 * SECOND, EVERY, (now) => (isIn(now, ...outage) ? undefined : MILLISECOND));
    const fault = { fromNanos: 2 * SECOND, untilNanos: 2.1 * SECOND };
    const { recovery, during, after, before } = impactOf(completions, fault, SECOND, 6 * SECOND);
    expect(recovery).toEqual({ kind: "recovered", nanos: 1.2 * SECOND });
    expect(before).toMatchObject({ fromNanos: SECOND, untilNanos: 2 * SECOND, throughputPerSecond: 20_000 });
    expect(during).toMatchObject({
      fromNanos: 2 * SECOND,
      untilNanos: 3.2 * SECOND,
      completed: 0,
      p50Nanos: null,
    });
    expect(after).toMatchObject({
      fromNanos: 3.2 * SECOND,
      untilNanos: 6 * SECOND,
      throughputPerSecond: 20_000,
    });
  });

  test("is not advanced by a catch-up burst", () => {
    const completions = steady(6 * SECOND, EVERY, (now) =>
      isIn(now, 2 * SECOND, 3 * SECOND) ? undefined : 1,
    );
    const burst = Array.from({ length: 20_000 }, () => 3 * SECOND - MILLISECOND);
    const atNanos = [...completions.atNanos, ...burst].sort((a, b) => a - b);
    const all = { ...completions, atNanos, latenciesNanos: atNanos.map(() => 1) };
    const { recovery } = impactOf(all, { fromNanos: 2 * SECOND, untilNanos: undefined }, SECOND, 6 * SECOND);
    expect(recovery.kind).toBe("recovered");
    expect(recovery).toMatchObject({ nanos: expect.closeTo(SECOND, -8) });
  });

  test("must be permanent: a second dip delays it", () => {
    const completions = steady(6 * SECOND, EVERY, (now) =>
      isIn(now, 2 * SECOND, 2.5 * SECOND) || isIn(now, 3 * SECOND, 3.5 * SECOND) ? undefined : 1,
    );
    const fault = { fromNanos: 2 * SECOND, untilNanos: 2.5 * SECOND };
    expect(impactOf(completions, fault, SECOND, 6 * SECOND).recovery).toEqual({
      kind: "recovered",
      nanos: 1.5 * SECOND,
    });
    // With an earlier horizon, only the first dip counts.
    expect(impactOf(completions, fault, SECOND, 3 * SECOND).recovery).toEqual({
      kind: "recovered",
      nanos: 0.5 * SECOND,
    });
  });

  test("is immediate if throughput never fell, even if latency rose", () => {
    const completions = steady(4 * SECOND, EVERY, (now) => (now > 2 * SECOND ? 50 : 1) * MILLISECOND);
    const fault = { fromNanos: 2 * SECOND, untilNanos: 3 * SECOND };
    const { recovery, before, during } = impactOf(completions, fault, SECOND, 4 * SECOND);
    expect(recovery).toEqual({ kind: "recovered", nanos: 0 });
    expect([before?.p99Nanos, during.p50Nanos]).toEqual([MILLISECOND, 50 * MILLISECOND]);
  });

  test("requires 90% of the baseline throughput", () => {
    const keeping = (share: number) => {
      let kept = 0;
      return steady(6 * SECOND, EVERY, (now) => {
        if (now < 2 * SECOND) return 1;
        kept += share;
        if (kept < 1) return undefined;
        kept -= 1;
        return 1;
      });
    };
    const fault = { fromNanos: 2 * SECOND, untilNanos: undefined };
    expect(impactOf(keeping(0.85), fault, SECOND, 6 * SECOND).recovery).toEqual({ kind: "notRecovered" });
    expect(impactOf(keeping(0.95), fault, SECOND, 6 * SECOND).recovery.kind).toBe("recovered");
  });

  test("is undetermined without a baseline, or without enough time after the fault", () => {
    const completions = steady(4 * SECOND, EVERY, () => 1);
    const fault = { fromNanos: 2 * SECOND, untilNanos: undefined };
    expect(impactOf(completions, fault, 2 * SECOND, 4 * SECOND)).toMatchObject({
      before: null,
      recovery: { kind: "untold" },
    });
    expect(impactOf(completions, fault, SECOND, 2.05 * SECOND).recovery).toEqual({ kind: "untold" });
    // At this rate, a window of 1,000 completions takes 100 s.
    const seldom = steady(4 * SECOND, 100 * MILLISECOND, () => 1);
    expect(impactOf(seldom, fault, SECOND, 4 * SECOND).recovery).toEqual({ kind: "untold" });
  });

  test("is found at the end of the outage for Poisson completions with any seed", () => {
    fc.assert(
      fc.property(fc.string(), fc.integer({ min: 150, max: 900 }), (seed, millis) => {
        const stream = streamFor(seed, "completions");
        const atNanos: number[] = [];
        for (let now = 0; now < 4 * SECOND; now += EVERY * exponential(stream)) {
          if (!isIn(now, 2 * SECOND, 2 * SECOND + millis * MILLISECOND)) atNanos.push(Math.floor(now));
        }
        const completions = { operation: "append", atNanos, latenciesNanos: atNanos.map(() => 1) };
        const fault = { fromNanos: 2 * SECOND, untilNanos: undefined };
        const { recovery } = impactOf(completions, fault, SECOND, 4 * SECOND);
        expect(recovery.kind).toBe("recovered");
        const { nanos } = recovery as Extract<typeof recovery, { kind: "recovered" }>;
        // The resolution is a tenth of a window.
        expect(Math.abs(nanos - millis * MILLISECOND)).toBeLessThanOrEqual(11 * MILLISECOND);
      }),
      { numRuns: 100 },
    );
  });
});

describe.each([50, 500, 5_000])("%i Poisson completions per second for a minute", (perSecond) => {
  function impactWith(seed: number, outageNanos: number) {
    const stream = streamFor(seed, "completions");
    const atNanos: number[] = [];
    for (let now = 0; now < 60 * SECOND; now += (SECOND / perSecond) * exponential(stream))
      if (!isIn(now, 2 * SECOND, 2 * SECOND + outageNanos)) atNanos.push(Math.floor(now));
    const completions = { operation: "request", atNanos, latenciesNanos: atNanos.map(() => 1) };
    return impactOf(completions, { fromNanos: 2 * SECOND, untilNanos: 2.01 * SECOND }, 0, 60 * SECOND);
  }
  const seeds = Array.from({ length: perSecond > 500 ? 4 : 40 }, (_, i) => i);

  test("show no impact from a harmless fault", () => {
    for (const seed of seeds)
      expect(impactWith(seed, 0)).toMatchObject({
        recovery: { kind: "recovered", nanos: 0 },
        outageNanos: 0,
      });
  });

  test("show an outage of 5 s", () => {
    for (const seed of seeds) {
      const { recovery, outageNanos } = impactWith(seed, 5 * SECOND);
      expect(recovery).toEqual({ kind: "recovered", nanos: expect.closeTo(5 * SECOND, -9) });
      expect(outageNanos).toBeCloseTo(5 * SECOND, -9);
    }
  });
});

test("the period of an instantaneous fault lasts until recovery", () => {
  const completions = steady(4 * SECOND, EVERY, (now) =>
    isIn(now, 2 * SECOND, 2.3 * SECOND) ? undefined : 1,
  );
  const fault = { fromNanos: 2 * SECOND, untilNanos: 2 * SECOND };
  const { during } = impactOf(completions, fault, SECOND, 4 * SECOND);
  expect(during).toMatchObject({ untilNanos: 2.3 * SECOND, completed: 0 });
});

describe("the latency of an operation", () => {
  const pause = { fromNanos: 2 * SECOND, untilNanos: 2.04 * SECOND };
  /** An operation starts every 50 us. Half of those in flight during the pause complete just after it. */
  const all = Array.from({ length: (3 * SECOND) / EVERY }, (_, i) => {
    const begin = i * EVERY;
    const isHeld = i % 2 === 0 && isIn(begin + MILLISECOND, pause.fromNanos, pause.untilNanos);
    return { begin, end: (isHeld ? pause.untilNanos : begin) + MILLISECOND };
  }).sort((a, b) => a.end - b.end);
  const completions = {
    operation: "append",
    atNanos: all.map(({ end }) => end),
    latenciesNanos: all.map(({ begin, end }) => end - begin),
  };

  test("counts towards a fault if the operation was in flight during it, even if it completed later", () => {
    const { during, after, latencies } = impactOf(completions, pause, SECOND, 3 * SECOND);
    expect(latencies?.during).toMatchObject({ maxNanos: 42 * MILLISECOND });
    expect(latencies?.during.p99Nanos).toBeGreaterThan(40 * MILLISECOND);
    expect(latencies?.after).toEqual({ p50Nanos: MILLISECOND, p99Nanos: MILLISECOND, maxNanos: MILLISECOND });
    // `during` and `after` group by completion time, and readers of result.json rely on that.
    expect([during.maxNanos, after?.maxNanos]).toEqual([MILLISECOND, 42 * MILLISECOND]);
  });

  test("does not count towards an earlier permanent fault if the next fault delayed it", () => {
    const earlier = { fromNanos: 1.5 * SECOND, untilNanos: undefined };
    expect(impactOf(completions, earlier, SECOND, pause.fromNanos).latencies).toMatchObject({
      during: { maxNanos: MILLISECOND },
      after: null,
    });
  });
});

test("consecutive periods contain every completion exactly once", () => {
  const times = fc
    .array(fc.nat(1_000), { minLength: 1, maxLength: 200 })
    .map((list) => list.sort((a, b) => a - b));
  fc.assert(
    fc.property(times, fc.array(fc.nat(1_001), { maxLength: 5 }), (atNanos, cuts) => {
      const completions = { operation: "append", atNanos, latenciesNanos: atNanos.map((each) => each % 7) };
      const ends = [0, ...cuts.sort((a, b) => a - b), 1_001];
      const parts = ends.slice(1).map((end, i) => periodStats(completions, ends[i]!, end));
      expect(parts.reduce((sum, { completed }) => sum + completed, 0)).toBe(atNanos.length);
      expect(Math.max(...parts.map(({ maxNanos }) => maxNanos ?? 0))).toBe(
        Math.max(...completions.latenciesNanos),
      );
    }),
  );
});

test("the longest outage is the longest gap, including those at the ends of the period", () => {
  fc.assert(
    fc.property(fc.array(fc.nat(1_000), { maxLength: 50 }), (list) => {
      const atNanos = list.sort((a, b) => a - b);
      const completions = { operation: "append", atNanos, latenciesNanos: atNanos };
      const inside = [100, ...atNanos.filter((each) => each >= 100 && each < 900), 900];
      const gaps = inside.slice(1).map((each, i) => each - inside[i]!);
      const { fromNanos, lengthNanos } = longestOutage(completions, 100, 900);
      expect(lengthNanos).toBe(Math.max(...gaps));
      expect(inside).toContain(fromNanos);
    }),
  );
});

test("percentiles use the nearest-rank method", () => {
  expect(percentile([], 0.5)).toBe(null);
  expect(percentile([1], 0.99)).toBe(1);
  expect(percentile([1, 2, 3, 4], 0.5)).toBe(2);
  const hundred = Array.from({ length: 100 }, (_, i) => i + 1);
  expect([percentile(hundred, 0.99), percentile(hundred, 1)]).toEqual([99, 100]);
});

test("the binary search returns the first of equal elements", () => {
  expect([0, 1, 2, 3, 4].map((value) => firstAtOrAfter([1, 1, 3, 3], value))).toEqual([0, 0, 2, 2, 4]);
});

describe("slowness", () => {
  /** A third of the completions take 40 times as long during the slowdown. */
  const slowed = (from: number, until: number, share = 3) => {
    let i = 0;
    return steady(4 * SECOND, EVERY, (now) =>
      isIn(now, from, until) && i++ % share === 0 ? 40 * MILLISECOND : MILLISECOND,
    );
  };
  const fault = { fromNanos: 2 * SECOND, untilNanos: 2.5 * SECOND };
  const slownessOf = (completions: Completions, span: FaultSpan = fault) =>
    impactOf(completions, span, SECOND, 4 * SECOND).slow;

  test("lasts until the last slow completion, even if throughput never fell", () => {
    const slow = slownessOf(slowed(2 * SECOND, 2.6 * SECOND))!;
    expect(slow.nanos / SECOND).toBeCloseTo(0.6, 3);
    expect(slow.share).toBeCloseTo(1 / 3, 2);
    expect(slow).toMatchObject({ p50Nanos: MILLISECOND, p99Nanos: 40 * MILLISECOND });
  });

  test.each([
    ["latencies are unchanged", slowed(0, 0)],
    ["only 1% of operations are slow", slowed(2 * SECOND, 2.5 * SECOND, 100)],
    ["latencies rise long after the fault", slowed(3 * SECOND, 3.5 * SECOND)],
  ])("is absent if %s", (_, completions) => {
    expect(slownessOf(completions)).toBeNull();
  });

  test("is measured against a baseline that excludes earlier faults", () => {
    const { atNanos, ...completions } = slowed(2 * SECOND, 2.5 * SECOND);
    const latenciesNanos = completions.latenciesNanos.map((latency, i) =>
      isIn(atNanos[i]!, 1.2 * SECOND, 1.6 * SECOND) ? 900 * MILLISECOND : latency,
    );
    const slowAfter = (calmNanos = SECOND) =>
      impactOf({ ...completions, atNanos, latenciesNanos }, fault, SECOND, 4 * SECOND, [
        { fromNanos: calmNanos, untilNanos: 2 * SECOND },
      ]).slow;
    expect(slowAfter()).toBeNull();
    expect(slowAfter(1.6 * SECOND)).toMatchObject({ usualP99Nanos: MILLISECOND });
    // This interval has too few completions for a baseline.
    expect(slowAfter(2 * SECOND - 99 * EVERY)).toBeNull();
  });

  describe("on hosts that stall for up to 10 ms without faults", () => {
    /** Each burst has a start time, a number of delayed completions, and their latency. */
    const stalled = (...bursts: (readonly [seconds: number, count: number, milliseconds: number])[]) => ({
      ...steady(4 * SECOND, EVERY, (now) => {
        const burst = bursts.find(([seconds, count]) =>
          isIn(now, seconds * SECOND, seconds * SECOND + count * EVERY),
        );
        return (burst?.[2] ?? 1) * MILLISECOND;
      }),
      stallNanos: 10 * MILLISECOND,
      viewChangesNanos: [2.3 * SECOND],
    });
    const secondsOf = (completions: Completions) => slownessOf(completions)!.nanos / SECOND;

    test("is neither caused nor extended by an ordinary stall", () => {
      expect(slownessOf(stalled([2.1, 200, 10], [2.4, 40, 7]))).toBeNull();
      expect(secondsOf(stalled([2, 1_000, 7], [2.4, 40, 7]))).toBeCloseTo(0.05, 3);
    });

    test.each([
      ["coincides with the start of the fault", [2, 40, 7], 0],
      ["coincides with a view change", [2.31, 40, 7], 0.31],
      ["is slower than a stall", [2.4, 40, 30], 0.4],
      ["lasts longer than a stall", [2.4, 1_000, 7], 0.4],
    ] as const)("includes a burst that %s", (_, burst, seconds) => {
      expect(secondsOf(stalled(burst))).toBeCloseTo(seconds + (burst[1] * EVERY) / SECOND, 3);
    });
  });

  test("can begin at any time during the fault", () => {
    expect(slownessOf(slowed(2.4 * SECOND, 2.5 * SECOND))!.nanos / SECOND).toBeCloseTo(0.5, 3);
  });
});

test("a gap no longer than a stall is an outage only at the fault's start or end, or at a view change", () => {
  const outageMilliseconds = (...gaps: (readonly [seconds: number, milliseconds: number])[]) => {
    const all = steady(4 * SECOND, EVERY, () => MILLISECOND);
    const atNanos = all.atNanos.filter((now) =>
      gaps.every(
        ([seconds, length]) => !isIn(now, seconds * SECOND, seconds * SECOND + length * MILLISECOND),
      ),
    );
    const completions = { ...all, atNanos, stallNanos: 10 * MILLISECOND, viewChangesNanos: [3.5 * SECOND] };
    const span = { fromNanos: 2 * SECOND, untilNanos: 2.5 * SECOND };
    return Math.round(impactOf(completions, span, SECOND, 4 * SECOND).outageNanos! / MILLISECOND);
  };
  expect(outageMilliseconds([2.2, 9])).toBe(0);
  expect(outageMilliseconds([3.503, 9])).toBe(9);
  expect(outageMilliseconds([2.2, 12])).toBe(12);
  expect(outageMilliseconds([2, 5], [2.2, 9])).toBe(5);
  expect(outageMilliseconds([2.5, 5], [3, 9])).toBe(5);
});

describe("an outage", () => {
  const stopped = (nanos: number) =>
    steady(4 * SECOND, EVERY, (now) => (isIn(now, 2 * SECOND, 2 * SECOND + nanos) ? undefined : 1));
  const fault = { fromNanos: 2 * SECOND, untilNanos: 2.5 * SECOND };

  test("is a gap that is longer than those in the baseline", () => {
    const outageOf = (nanos: number) => impactOf(stopped(nanos), fault, SECOND, 4 * SECOND).outageNanos;
    expect(outageOf(300 * MILLISECOND)).toBe(300 * MILLISECOND);
    expect(outageOf(EVERY)).toBe(0);
  });
});

test("recovery is undetermined if the fault ended just before the end of the run", () => {
  const completions = steady(4 * SECOND, EVERY, (now) => (now > 2 * SECOND ? undefined : 1));
  const recoveryWith = (untilNanos: number) =>
    impactOf(completions, { fromNanos: 2 * SECOND, untilNanos }, SECOND, 4 * SECOND).recovery;
  expect(recoveryWith(3.95 * SECOND)).toEqual({ kind: "untold" });
  expect(recoveryWith(3 * SECOND)).toEqual({ kind: "notRecovered" });
});
