/** What faults did, told from the moments of completions. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  type Completions,
  type FaultSpan,
  firstAtOrAfter,
  impactOf,
  longestOutage,
  percentile,
  stretchOf,
} from "../../../experiments/faults/impact.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { exponential } from "../../../sim/random/ziggurat.ts";

const MILLISECOND = 1_000_000;
const SECOND = 1_000 * MILLISECOND;

/** One completion every so often, at the latency that a function of time gives; none where that is undefined. */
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
  test("is the end of an outage, to the completion", () => {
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

  test("is not brought forward by the burst of what had to wait", () => {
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

  test("is that for good: a second dip counts", () => {
    const completions = steady(6 * SECOND, EVERY, (now) =>
      isIn(now, 2 * SECOND, 2.5 * SECOND) || isIn(now, 3 * SECOND, 3.5 * SECOND) ? undefined : 1,
    );
    const fault = { fromNanos: 2 * SECOND, untilNanos: 2.5 * SECOND };
    expect(impactOf(completions, fault, SECOND, 6 * SECOND).recovery).toEqual({
      kind: "recovered",
      nanos: 1.5 * SECOND,
    });
    // Before the next fault the first dip was over.
    expect(impactOf(completions, fault, SECOND, 3 * SECOND).recovery).toEqual({
      kind: "recovered",
      nanos: 0.5 * SECOND,
    });
  });

  test("is nothing where throughput never fell, whatever latency did", () => {
    const completions = steady(4 * SECOND, EVERY, (now) => (now > 2 * SECOND ? 50 : 1) * MILLISECOND);
    const fault = { fromNanos: 2 * SECOND, untilNanos: 3 * SECOND };
    const { recovery, before, during } = impactOf(completions, fault, SECOND, 4 * SECOND);
    expect(recovery).toEqual({ kind: "recovered", nanos: 0 });
    expect([before?.p99Nanos, during.p50Nanos]).toEqual([MILLISECOND, 50 * MILLISECOND]);
  });

  test("has not come where throughput stays below nine tenths, and has at nine tenths", () => {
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

  test("cannot be told without a level before, or without time after", () => {
    const completions = steady(4 * SECOND, EVERY, () => 1);
    const fault = { fromNanos: 2 * SECOND, untilNanos: undefined };
    expect(impactOf(completions, fault, 2 * SECOND, 4 * SECOND)).toMatchObject({
      before: null,
      recovery: { kind: "untold" },
    });
    expect(impactOf(completions, fault, SECOND, 2.05 * SECOND).recovery).toEqual({ kind: "untold" });
    // A thousand completions take a hundred seconds here.
    const seldom = steady(4 * SECOND, 100 * MILLISECOND, () => 1);
    expect(impactOf(seldom, fault, SECOND, 4 * SECOND).recovery).toEqual({ kind: "untold" });
  });

  test("is found in spite of chance: independent completions recover with the outage, whatever the seed", () => {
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
        // A tenth of a window is the resolution.
        expect(Math.abs(nanos - millis * MILLISECOND)).toBeLessThanOrEqual(11 * MILLISECOND);
      }),
      { numRuns: 100 },
    );
  });
});

describe.each([50, 500, 5_000])("%i independent completions a second, for a minute", (perSecond) => {
  function impactWith(seed: number, outageNanos: number) {
    const stream = streamFor(seed, "completions");
    const atNanos: number[] = [];
    for (let now = 0; now < 60 * SECOND; now += (SECOND / perSecond) * exponential(stream))
      if (!isIn(now, 2 * SECOND, 2 * SECOND + outageNanos)) atNanos.push(Math.floor(now));
    const completions = { operation: "request", atNanos, latenciesNanos: atNanos.map(() => 1) };
    return impactOf(completions, { fromNanos: 2 * SECOND, untilNanos: 2.01 * SECOND }, 0, 60 * SECOND);
  }
  const seeds = Array.from({ length: perSecond > 500 ? 4 : 40 }, (_, i) => i);

  test("show nothing of a fault that does nothing", () => {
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

test("a fault that takes no time and is felt counts until it is over", () => {
  const completions = steady(4 * SECOND, EVERY, (now) =>
    isIn(now, 2 * SECOND, 2.3 * SECOND) ? undefined : 1,
  );
  const fault = { fromNanos: 2 * SECOND, untilNanos: 2 * SECOND };
  const { during } = impactOf(completions, fault, SECOND, 4 * SECOND);
  expect(during).toMatchObject({ untilNanos: 2.3 * SECOND, completed: 0 });
});

describe("the latency of an operation", () => {
  const pause = { fromNanos: 2 * SECOND, untilNanos: 2.04 * SECOND };
  /** One begins every 50 us. Half of those that the pause meets complete just after it. */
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

  test("counts for the fault if it was under way then, though it completed afterwards", () => {
    const { during, after, latencies } = impactOf(completions, pause, SECOND, 3 * SECOND);
    expect(latencies?.during).toMatchObject({ maxNanos: 42 * MILLISECOND });
    expect(latencies?.during.p99Nanos).toBeGreaterThan(40 * MILLISECOND);
    expect(latencies?.after).toEqual({ p50Nanos: MILLISECOND, p99Nanos: MILLISECOND, maxNanos: MILLISECOND });
    // Readers of result.json rely on these being of what completed.
    expect([during.maxNanos, after?.maxNanos]).toEqual([MILLISECOND, 42 * MILLISECOND]);
  });

  test("does not count for an earlier fault without an end if the next one held it up", () => {
    const earlier = { fromNanos: 1.5 * SECOND, untilNanos: undefined };
    expect(impactOf(completions, earlier, SECOND, pause.fromNanos).latencies).toMatchObject({
      during: { maxNanos: MILLISECOND },
      after: null,
    });
  });
});

test("stretches that follow each other have every completion once", () => {
  const times = fc
    .array(fc.nat(1_000), { minLength: 1, maxLength: 200 })
    .map((list) => list.sort((a, b) => a - b));
  fc.assert(
    fc.property(times, fc.array(fc.nat(1_001), { maxLength: 5 }), (atNanos, cuts) => {
      const completions = { operation: "append", atNanos, latenciesNanos: atNanos.map((each) => each % 7) };
      const ends = [0, ...cuts.sort((a, b) => a - b), 1_001];
      const parts = ends.slice(1).map((end, i) => stretchOf(completions, ends[i]!, end));
      expect(parts.reduce((sum, { completed }) => sum + completed, 0)).toBe(atNanos.length);
      expect(Math.max(...parts.map(({ maxNanos }) => maxNanos ?? 0))).toBe(
        Math.max(...completions.latenciesNanos),
      );
    }),
  );
});

test("the longest outage is the greatest gap, the ends counted", () => {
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

test("a percentile is the least value that the share of all is at or below", () => {
  expect(percentile([], 0.5)).toBe(null);
  expect(percentile([1], 0.99)).toBe(1);
  expect(percentile([1, 2, 3, 4], 0.5)).toBe(2);
  const hundred = Array.from({ length: 100 }, (_, i) => i + 1);
  expect([percentile(hundred, 0.99), percentile(hundred, 1)]).toEqual([99, 100]);
});

test("the first at or after a moment is found among equal ones", () => {
  expect([0, 1, 2, 3, 4].map((value) => firstAtOrAfter([1, 1, 3, 3], value))).toEqual([0, 0, 2, 2, 4]);
});

describe("slowness", () => {
  /** A third of the completions takes 40 times as long while it lasts. */
  const slowed = (from: number, until: number, share = 3) => {
    let i = 0;
    return steady(4 * SECOND, EVERY, (now) =>
      isIn(now, from, until) && i++ % share === 0 ? 40 * MILLISECOND : MILLISECOND,
    );
  };
  const fault = { fromNanos: 2 * SECOND, untilNanos: 2.5 * SECOND };
  const slownessOf = (completions: Completions, span: FaultSpan = fault) =>
    impactOf(completions, span, SECOND, 4 * SECOND).slow;

  test("lasts to the last completion that took longer than usual, though throughput never fell", () => {
    const slow = slownessOf(slowed(2 * SECOND, 2.6 * SECOND))!;
    expect(slow.nanos / SECOND).toBeCloseTo(0.6, 3);
    expect(slow.share).toBeCloseTo(1 / 3, 2);
    expect(slow).toMatchObject({ p50Nanos: MILLISECOND, p99Nanos: 40 * MILLISECOND });
  });

  test.each([
    ["latencies stay as they were", slowed(0, 0)],
    ["one in a hundred is slow", slowed(2 * SECOND, 2.5 * SECOND, 100)],
    ["they rise long after the fault", slowed(3 * SECOND, 3.5 * SECOND)],
  ])("is none where %s", (_, completions) => {
    expect(slownessOf(completions)).toBeNull();
  });

  test("is told from what was usual, not from what an earlier fault had slowed down", () => {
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
    // Too short a time to know what is usual.
    expect(slowAfter(2 * SECOND - 99 * EVERY)).toBeNull();
  });

  describe("on machines that stall for up to 10 ms anyway", () => {
    /** Each burst: when it begins, how many completions it holds up, and their latency. */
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

    test("is not such a stall, and does not last until one", () => {
      expect(slownessOf(stalled([2.1, 200, 10], [2.4, 40, 7]))).toBeNull();
      expect(secondsOf(stalled([2, 1_000, 7], [2.4, 40, 7]))).toBeCloseTo(0.05, 3);
    });

    test.each([
      ["comes as the fault begins", [2, 40, 7], 0],
      ["comes with a change of view", [2.31, 40, 7], 0.31],
      ["is slower", [2.4, 40, 30], 0.4],
      ["lasts longer", [2.4, 1_000, 7], 0.4],
    ] as const)("is a burst that %s", (_, burst, seconds) => {
      expect(secondsOf(stalled(burst))).toBeCloseTo(seconds + (burst[1] * EVERY) / SECOND, 3);
    });
  });

  test("can begin late, as long as the fault lasts", () => {
    expect(slownessOf(slowed(2.4 * SECOND, 2.5 * SECOND))!.nanos / SECOND).toBeCloseTo(0.5, 3);
  });
});

test("a gap that a stall can make is an outage only where the fault begins or ends, or a view changes", () => {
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

  test("is a gap that is longer than gaps were before", () => {
    const outageOf = (nanos: number) => impactOf(stopped(nanos), fault, SECOND, 4 * SECOND).outageNanos;
    expect(outageOf(300 * MILLISECOND)).toBe(300 * MILLISECOND);
    expect(outageOf(EVERY)).toBe(0);
  });
});

test("whether an operation recovered cannot be told when the fault ended just before the end", () => {
  const completions = steady(4 * SECOND, EVERY, (now) => (now > 2 * SECOND ? undefined : 1));
  const recoveryWith = (untilNanos: number) =>
    impactOf(completions, { fromNanos: 2 * SECOND, untilNanos }, SECOND, 4 * SECOND).recovery;
  expect(recoveryWith(3.95 * SECOND)).toEqual({ kind: "untold" });
  expect(recoveryWith(3 * SECOND)).toEqual({ kind: "notRecovered" });
});
