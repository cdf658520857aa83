import { expect, test } from "vitest";
import { simulate } from "../../api/index.ts";
import { comparisonCharts, variantCharts } from "../../reports/charts/all.ts";
import { chartSvg } from "../../reports/render/svg.ts";

const text = `
name: lost-node
system: nightcore
application: apps/hotelreservation.yaml
warmup: 200ms
duration: 1s
workload: [{ name: guests, arrival: { poisson: { rate: 300/s } } }]
faults: [{ at: 400ms, for: 400ms, crash: engine-1 }]
variants:
  - { name: two, set: { cluster.nodes: 2 } }
  - { name: three, set: { cluster.nodes: 3 } }
`;

test("charts over time show the requests that a crash loses, during the crash", async () => {
  const result = await simulate({ text, file: "scenarios/lost-node.yaml" }, { jobs: 1 });
  const [two] = result.variants;
  const { failed } = two.operations.find(({ operation }) => operation === "request");
  expect(failed).toBeGreaterThan(20);

  const compared = comparisonCharts(result).find(({ name }) => name === "compare-failures-over-time");
  const rows = compared.rows.filter(({ variant }) => variant === "two");
  const total = (part) =>
    part.reduce((sum, { from, until, perSecond }) => sum + (until - from) * perSecond, 0);
  expect(total(rows)).toBeCloseTo(failed, 0);
  expect(total(rows.filter(({ time }) => time > 0.4 && time < 0.8))).toBeGreaterThan(0.9 * failed);

  const charts = variantCharts(result, two);
  for (const name of ["throughput", "fault-1-throughput"]) {
    const chart = charts.find((each) => each.name === name);
    expect(chart.rows.some((row) => row.failed > 0)).toBe(true);
    expect(await chartSvg(chart)).toContain("mark-area");
  }
});
