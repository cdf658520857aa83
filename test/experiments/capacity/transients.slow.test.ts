/**
 * Whole searches on scripted systems whose capacity over time is known. The probes have noise but no time series, so
 * the search must notice a transient from their outcomes alone.
 */

import fc from "fast-check";
import seedrandom from "seedrandom";
import { expect, test } from "vitest";
import { searchVariant } from "../../../experiments/capacity/variant-search.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { SECOND } from "../../../sim/units.ts";

const text = "name: x\nduration: 1s\nworkload: [{ name: w, arrival: { poisson: { rate: 10/s } } }]";
const base = loadAny(text, "x.yaml", { set: [] });
const fields = [{ path: "workload.w.arrival.poisson.rate", perSecond: 10 }];

/** Each shape gives the part of the initial difference that remains, from the fraction of the transient that is over. */
const SHAPES = {
  step: (over) => (over < 1 ? 1 : 0),
  ramp: (over) => Math.max(0, 1 - over),
  decay: (over) => Math.exp(-4 * over),
};

const systems = fc.record({
  steady: fc.constantFrom(0.5, 1, 3, 10),
  /** The capacity at time 0, as a multiple of the steady one. */
  initial: fc.constantFrom(0, 0.2, 0.5, 2, 4),
  shape: fc.constantFrom(...Object.values(SHAPES)),
  /** At these low rates the check waits for 10 s. It cannot notice a start that stays level for longer. */
  seconds: fc.integer({ min: 1, max: 9 }),
  noise: fc.constantFrom(0, 0.02, 0.06),
  precision: fc.constantFrom(0.02, 0.05),
  isWarmupFixed: fc.boolean(),
  firstSeed: fc.nat(),
});

async function search({ steady, initial, shape, seconds, noise, precision, isWarmupFixed, firstSeed }) {
  let lateProbes = 0;
  const probe = async ({ warmupNanos }, { factor, seed, settlingFromNanos }) => {
    if (settlingFromNanos !== undefined) lateProbes++;
    const error = 1 + noise * (2 * seedrandom(`${seed} ${warmupNanos}`)() - 1);
    const capacity = steady * (1 + (initial - 1) * shape(warmupNanos / SECOND / seconds));
    return {
      factor,
      held: factor <= error * capacity,
      utilisation: 0.8,
      broken: [],
      settling: [],
      summary: { perSecond: 10 * factor },
      point: { operations: [{ operation: "append" }] },
    };
  };
  const subject = {
    text,
    file: "x.yaml",
    base,
    settings: [],
    fields,
    conditions: [],
    warmupNanos: SECOND / 5,
    probe,
  };
  const state = { subject, isWarmupFixed, firstSeed, results: [] };
  const progress = { probed() {}, searched() {} };
  await searchVariant(state, { precision, seeds: 1, jobs: 1 }, progress, new AbortController().signal);
  return { ...state, factor: state.results[0].factor, lateProbes };
}

test("a search finds the steady capacity, or says that its fixed warm-up is too short", async () => {
  const property = fc.asyncProperty(systems, async (system) => {
    const { factor, unsettled } = await search(system);
    if (system.isWarmupFixed && unsettled?.reason === "warmup") return;
    expect(unsettled).toBeUndefined();
    // The check tolerates 10%, and cannot tell a smaller change from the noise of two runs.
    const tolerance = 0.1 + 3 * system.noise + system.precision;
    expect(Math.abs(Math.log(factor / system.steady))).toBeLessThan(tolerance);
  });
  await fc.assert(property, { numRuns: 40 });
});

test("noise is not taken for a transient, and costs few runs", async () => {
  const searches = [];
  for (const system of fc.sample(systems, 30))
    searches.push(await search({ ...system, initial: 1, noise: 0.1 }));
  expect(searches.filter(({ unsettled, subject }) => unsettled || subject.warmupNanos > SECOND / 5)).toEqual(
    [],
  );
  expect(searches.reduce((sum, { lateProbes }) => sum + lateProbes, 0) / searches.length).toBeLessThan(3);
});

/** Systems whose pools grow linearly for `seconds`. Some lose 40% of their capacity at `slowsAt` seconds. */
const growing = fc.record({
  steady: fc.constantFrom(1, 3, 10),
  seconds: fc.integer({ min: 3, max: 9 }),
  slowsAt: fc.constantFrom(Number.POSITIVE_INFINITY, 4, 8),
  precision: fc.constantFrom(0.02, 0.05),
});

/** The probes show when the pools were large enough. With `sign`, they also show a slowdown in that way. */
async function searchGrowing({ steady, seconds, slowsAt, precision }, perSecond, sign) {
  const runs = [];
  const probe = async ({ warmupNanos }, { factor, seed, settlingFromNanos }) => {
    const at = warmupNanos / SECOND;
    const held = factor <= steady * Math.min(1, at / seconds) * (at < slowsAt ? 1 : 0.6);
    const hasSlowed = settlingFromNanos / SECOND < slowsAt && slowsAt <= at;
    const grownNanos = (factor / steady) * seconds * SECOND;
    runs.push({ factor, seed, at });
    return {
      factor,
      held,
      utilisation: (0.8 * factor) / steady,
      broken: [],
      settling: [
        { operation: "append", of: "p50", endNanos: 0 },
        ...(held ? [{ operation: "f", of: "workers", endNanos: grownNanos }] : []),
      ],
      summary: { perSecond: perSecond * factor },
      point: { operations: [{ operation: "append" }] },
      ...(hasSlowed && !held && sign),
    };
  };
  const subject = {
    text,
    file: "x.yaml",
    base,
    settings: [],
    fields: [{ ...fields[0], perSecond }],
    conditions: [],
    warmupNanos: SECOND / 5,
    probe,
  };
  const state = { subject, isWarmupFixed: false, firstSeed: 1, results: [] };
  const progress = { probed() {}, searched() {} };
  await searchVariant(state, { precision, seeds: 1, jobs: 1 }, progress, new AbortController().signal);
  expect(state.unsettled).toBeUndefined();
  return { factor: state.results[0].factor, warmup: state.subject.warmupNanos / SECOND, runs };
}

test("growing pools are waited for without repeating a run, and the last check tries both sides", async () => {
  const property = fc.asyncProperty(growing, async (system) => {
    const { factor, warmup, runs } = await searchGrowing({ ...system, slowsAt: Infinity }, 10_000);
    expect(Math.abs(Math.log(factor / system.steady))).toBeLessThan(0.05 + system.precision);
    expect(new Set(runs.map((run) => JSON.stringify(run))).size).toBe(runs.length);
    const lastCheck = runs.slice(runs.findLastIndex(({ at }) => at === warmup) + 1);
    expect(lastCheck.map((run) => run.factor > factor)).toEqual([true, false]);
  });
  await fc.assert(property, { numRuns: 15, seed: 1 });
});

test("a slowdown after a slow start is found, even if no run shows a sign of it", async () => {
  const signs = fc.constantFrom(
    undefined,
    { isBehind: true },
    { broken: [{ expression: "failed", operation: null }] },
    { settling: [{ operation: "append", of: "p50", endNanos: null, isRising: true }] },
  );
  const property = fc.asyncProperty(growing, signs, fc.boolean(), async (system, sign, isLate) => {
    // The usual wait is 10 s. Pools that take 9 s extend the warm-up to 10 s, and so the check to 20 s.
    const given = isLate ? { ...system, seconds: 9, slowsAt: 11 + system.slowsAt } : system;
    const { factor } = await searchGrowing(given, 10, sign);
    const steady = system.steady * (Number.isFinite(given.slowsAt) ? 0.6 : 1);
    expect(Math.abs(Math.log(factor / steady))).toBeLessThan(0.1 + system.precision);
  });
  await fc.assert(property, { numRuns: 40, seed: 1 });
});
