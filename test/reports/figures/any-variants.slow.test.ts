/** Variants need not form a tidy grid. Whatever they are, a figure has each of them exactly once. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { gridCurves, measuredPartsBars } from "../../../reports/charts/default-figures.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { operation, plotted, result, save, scratch, variant } from "./saved.ts";

const name = fc
  .tuple(
    fc.constantFrom("Raft", "Boki", "base", "constructor", "1.10", "a, b"),
    fc.constantFrom("", ", 1", ", 2", " 8 clients", ", rate=5k/s", ", off", "-x"),
  )
  .map((parts) => parts.join(""));

const settings = fc.record(
  {
    system: fc.constantFrom("raft", "boki"),
    "workload.w.arrival.poisson.rate": fc.constantFrom("1k/s", "1000/s", "5k/s", "0/s", [
      { from: "0s", rate: "1/s" },
    ]),
    "workload.w.arrival.closedLoop.clients": fc.integer({ min: 0, max: 3 }),
    "boki.globalCut": fc.constantFrom(0, "100us", "1ms", "off", null),
    variables: fc.record({ size: fc.constantFrom("1KiB", 4, "50%") }),
  },
  { requiredKeys: [] },
);

const variants = fc.uniqueArray(
  fc.record({
    name,
    settings,
    perSecond: fc.integer({ min: 1, max: 5 }),
    isStalled: fc.nat(5).map((n) => n === 0),
  }),
  { minLength: 2, maxLength: 8, selector: (each) => each.name },
);

test("any variants give a figure and a report, in which no two share a place", async () => {
  await fc.assert(
    fc.asyncProperty(
      variants,
      fc.constantFrom([], ["--type", "bars"], ["--type", "curves"]),
      async (given, type) => {
        const all = given.map(({ name, settings, perSecond, isStalled }, i) => {
          const own = operation("request", { perSecond, p50: 1e6 + i, p99: 2e6 + i });
          return variant(name, settings, isStalled && i > 0 ? [] : [own]);
        });
        const saved = result(all, "workload: [{name: w, arrival: {poisson: {rate: 2k/s}}}]");
        for (const chart of [gridCurves(saved), measuredPartsBars(saved)]) if (chart) await chartSvg(chart);
        const directory = scratch();
        save(directory, "any", "result.json", saved);
        const { rows, out } = await plotted(directory, ["any", "--y", "p50", ...type]);
        for (const { variant: own, operations } of all) {
          const values = rows.filter((row) => row.variant === own && row.y[0] !== null).map(({ y }) => y[0]);
          const isExcused = values.length === 0 && /Left out/.test(out) && out.includes(own);
          if (!isExcused) expect(values, own).toEqual(operations.map(({ pooled }) => pooled.p50Nanos.value));
        }
        if (out.startsWith("Bars"))
          expect(new Set(rows.map(({ series, group }) => `${series}\n${group}`)).size).toBe(rows.length);
      },
    ),
    { numRuns: 60, endOnFailure: true },
  );
});
