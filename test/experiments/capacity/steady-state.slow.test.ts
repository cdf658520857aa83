/** Capacity and `warmup: auto` on a deployment whose worker pools take seconds to grow, and with a crash. */

import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { findCapacity } from "../../../experiments/capacity/capacity.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { capacityTable } from "../../../reports/documents/studies/capacity.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { SECOND } from "../../../sim/units.ts";

const FILE = fileURLToPath(new URL("growing.yaml", import.meta.url));
const TEXT = `name: growing
system: nightcore
application: thumbnails.yaml
duration: 2s
cluster: { nodes: 2 }
workers: { min: 2, max: 16 }
workload: [{ name: users, arrival: { poisson: { rate: 150/s } } }]
`;
const search = (set, more = {}) =>
  findCapacity(TEXT, FILE, "0", {
    slo: ["p90<200ms"],
    precision: 0.1,
    seeds: 1,
    jobs: 1,
    set,
    ...more,
  });
/** Whether the report would compare the variant with a copy of itself. */
const hasRatio = (result) =>
  JSON.stringify(capacityTable({ ...result, variants: [...result.variants, ...result.variants] })).includes(
    "1.00x",
  );

describe("with worker pools that grow for seconds", () => {
  test("the capacity is that of the full pools, unless the warm-up is fixed and too short", async () => {
    // 32 workers that each take 101 ms.
    const saturation = 32 / 0.101;
    const result = await search([]);
    const [{ perSecond, unsettled, warmupNanos }] = result.variants;
    expect(unsettled).toBeUndefined();
    expect(warmupNanos).toBeGreaterThan(SECOND);
    expect(perSecond.mean).toBeGreaterThan(0.75 * saturation);
    expect(perSecond.mean).toBeLessThan(1.05 * saturation);
    expect(hasRatio(result)).toBe(true);
    const short = await search(["warmup=200ms"]);
    expect(short.variants[0].perSecond?.mean ?? 0).toBeLessThan(0.6 * saturation);
    expect(short.variants[0]).toMatchObject({ warmupNanos: 0.2 * SECOND, unsettled: { reason: "warmup" } });
    expect(hasRatio(short)).toBe(false);
  });

  test("warmup: auto outlasts the growth even if the duration is shorter", async () => {
    const scenario = loadAny(TEXT, FILE, {
      set: ["warmup=auto", "duration=1s"],
    });
    const { warmupNanos, settled, variants } = await runScenario(scenario, { jobs: 1, checked: false });
    expect(settled.find(({ of }) => of === "workers").endNanos).toBeGreaterThan(2 * SECOND);
    expect(warmupNanos).toBeGreaterThan(SECOND);
    expect(variants[0].operations[0].p50Nanos.mean).toBeLessThan(0.12 * SECOND);
  });
});

describe("with a crash", () => {
  const crash = ["warmup=5s", "duration=5s", "faults=[{ at: 6s, for: 2s, crash: engine-1 }]"];

  test("no load meets the target, because the failures do not depend on the load", async () => {
    const [{ perSecond, failures, searches }] = (await search(crash, { seeds: 2 })).variants;
    expect(perSecond).toBe(null);
    expect(searches.map(({ kind }) => kind)).toEqual(["never", "never"]);
    expect(failures.faults).toHaveLength(1);
    expect(failures.loads.at(-1).perSecond / failures.loads[0].perSecond).toBeGreaterThan(3);
    for (const { failedShare } of failures.loads) expect(failedShare).toBeGreaterThan(0.05);
  });
});
