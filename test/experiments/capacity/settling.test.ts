/** The decisions of the steady-state check, on scripted probes. */

import { expect, test } from "vitest";
import { limitOf } from "../../../experiments/capacity/fixes.ts";
import { checkSettled } from "../../../experiments/capacity/settling.ts";
import { searchVariant } from "../../../experiments/capacity/variant-search.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { SECOND } from "../../../sim/units.ts";

const text = "name: x\nduration: 1s\nworkload: [{ name: w, arrival: { poisson: { rate: 10k/s } } }]";
const fields = [{ path: "workload.w.arrival.poisson.rate", perSecond: 10_000 }];
const subject = {
  text,
  file: "x.yaml",
  base: loadAny(text, "x.yaml", { set: [] }),
  settings: [],
  fields,
  warmupNanos: SECOND,
};

const latency = (endNanos, isRising = false) => [{ operation: "append", of: "p50", endNanos, isRising }];
const [steady, rising, falling] = [latency(0), latency(null, true), latency(null)];

/** `probeAt` gets the warm-up in seconds and the load factor. The search had found a factor of 1. */
async function reasonFor(probeAt, highestPassed = steady, outcome = {}) {
  const result = {
    kind: "found",
    factor: 1,
    probes: [{ factor: 1, held: true, settling: highestPassed }],
    ...outcome,
  };
  const found = await checkSettled(subject, result, async ({ warmupNanos }, { factor }) => ({
    factor,
    summary: { perSecond: 10_000 * factor },
    ...probeAt(warmupNanos / SECOND, factor),
  }));
  return found?.unsettled.reason;
}

test.each([
  ["passes by chance, without a transient", () => ({ held: true, settling: steady }), undefined],
  ["is overloaded", () => ({ held: false, settling: rising }), undefined],
  ["keeps changing", () => ({ held: false, settling: falling }), "never"],
  [
    "passes once its backlog has drained",
    (wait) => (wait < 8 ? { held: false, settling: falling } : { held: true, settling: latency(4 * SECOND) }),
    "warmup",
  ],
])("a load just above the capacity that %s", async (_, probeAt, reason) => {
  expect(await reasonFor(probeAt)).toBe(reason);
});

test("a transient that ends with the warm-up at the capacity is found at a higher load", async () => {
  // Growing pools take longer at a higher load, so the search ends where they take as long as its warm-up.
  const probeAt = (wait, factor) => ({
    held: factor < wait && factor < 1.5,
    settling: factor < 1.1 ? steady : latency(factor * SECOND),
  });
  expect(await reasonFor(probeAt)).toBe("warmup");
});

test("rising latency means no steady state only if it also occurs well below the capacity", async () => {
  expect(await reasonFor(() => ({ held: false, settling: rising }), rising)).toBe("never");
  const nearSaturation = (_, factor) => ({ held: factor < 1, settling: factor < 1 ? steady : rising });
  expect(await reasonFor(nearSaturation, rising)).toBeUndefined();
});

test("a tiny capacity is also checked at a load with enough operations to show a transient", async () => {
  const probeAt = (_, factor) => ({ held: true, settling: factor < 0.2 ? [] : latency(2 * SECOND) });
  expect(await reasonFor(probeAt, steady, { factor: 0.02 })).toBe("warmup");
  expect(
    await reasonFor(() => ({ held: false, settling: rising }), steady, { factor: 0.02 }),
  ).toBeUndefined();
});

test("if no load passed, a lower load is checked in case the first one overloads the system", async () => {
  const probeAt = (_, factor) => ({
    held: factor < 0.1,
    settling: factor < 0.1 ? latency(2 * SECOND) : rising,
  });
  expect(await reasonFor(probeAt, steady, { kind: "never", probes: [] })).toBe("warmup");
});

test.each([
  ["ends within the warm-up", { startUp: 0.5, grows: true, change: -1 }, 1],
  ["leaves a backlog", { startUp: 1.5, grows: true, change: -1 }, 2],
  ["ends in an overload", { startUp: 1.5, grows: true, change: 1 }, 1],
  ["adds no workers", { startUp: 1.5, grows: false, change: -1 }, 1],
])("the bottleneck after a start-up that %s", async (_, { startUp, grows, change }, warmup) => {
  const pools = grows ? [{ operation: "f", of: "workers", endNanos: SECOND / 2, isRising: false }] : [];
  const probe = async ({ warmupNanos }, { factor }) => ({
    factor,
    held: factor < 1.3,
    utilisation: 0.9,
    broken: [],
    findings: [],
    settling: [...latency(startUp * SECOND), ...pools],
    point: { operations: [{ p50Nanos: 10 * SECOND + change * warmupNanos }] },
    summary: { perSecond: 10_000 * factor },
    stations: { full: null, next: null, bottleneck: `after ${warmupNanos / SECOND} s` },
  });
  const state = {
    subject: { ...subject, conditions: [], probe },
    isWarmupFixed: false,
    firstSeed: 1,
    results: [],
  };
  const { signal } = new AbortController();
  await searchVariant(state, { seeds: 3, precision: 0.02, jobs: 1 }, { probed() {}, searched() {} }, signal);
  expect(state.subject.warmupNanos).toBe(SECOND);
  expect((await limitOf(state, 13_000, signal)).bottleneck).toBe(`after ${warmup} s`);
});
