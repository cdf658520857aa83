/** The chart on the first screen must show the effect that the scenario was built to have. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { simulate } from "../../api/index.ts";
import { variantCharts } from "../../reports/charts/all.ts";
import { renderHtml } from "../../reports/render/html.ts";

const TARGETS = { boki: "storages", raft: "nodes" };
const EFFECTS = [
  ["Latency distribution", () => undefined],
  ["Throughput over time", (of) => ({ pause: of })],
  ["Latency over time", (of) => ({ delay: { of, by: "2ms" } })],
];

test.each(EFFECTS)("the page starts with the chart: %s", async (title, faultOf) => {
  const plans = fc.tuple(fc.constantFrom("boki", "raft"), fc.integer({ min: 400, max: 900 }), fc.nat(1_000));
  const property = fc.asyncProperty(plans, async ([system, rate, seed]) => {
    const fault = faultOf(TARGETS[system]);
    const scenario = {
      name: "lead",
      system,
      seed,
      duration: "800ms",
      workload: [{ name: "w", arrival: { poisson: { rate: `${rate}/s` } }, mix: { append: "100%" } }],
      faults: fault ? [{ at: "600ms", for: "300ms", ...fault }] : [],
    };
    const result = await simulate({ text: JSON.stringify(scenario), file: "lead.yaml" }, { jobs: 1 });
    const titles = [...renderHtml(result).matchAll(/data-chart="\d+" aria-label="(.*?)"/g)].map(
      ([, each]) => each,
    );
    expect(titles[0]).toContain(title);
    // Every chart is on the page once, whether it is folded away or not.
    expect(titles.sort()).toEqual(
      variantCharts(result, result.variants[0])
        .map((each) => each.title)
        .sort(),
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 4, endOnFailure: true, unbiased: true });
});
