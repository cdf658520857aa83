/** Failure rates and their causes come before the verdict. */

import { fileURLToPath } from "node:url";
import pc from "picocolors";
import { expect, test } from "vitest";
import { loadSystems } from "../../api/index.ts";
import { isOverloaded } from "../../experiments/run/health.ts";
import { runScenario } from "../../experiments/run/run.ts";
import { operationColumns } from "../../reports/documents/run/operations.ts";
import { summaryOf } from "../../reports/documents/run/summary.ts";
import { renderHtml } from "../../reports/render/html.ts";
import { renderTable } from "../../reports/render/table.ts";
import { textTable } from "../../reports/render/text-table.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const run = (faults: string) => {
  const text = `
name: failures
system: nightcore
application: apps/guestbook.yaml
warmup: 100ms
duration: 600ms
cluster: { nodes: 2 }
workload: [{ name: clients, arrival: { poisson: { rate: 1k/s } } }]
faults: ${faults}
expect: [request.p50 < 1s]
`;
  return runScenario(loadAny(text, `${import.meta.dirname}/../../scenarios/failures.yaml`), {
    jobs: 1,
    checked: false,
  });
};

const runText = (text: string) => runScenario(loadAny(text, "failures.yaml"), { jobs: 1, checked: false });
const terminal = (result) => renderTable(result, { colour: false, details: false });

test("a crash is named first, and a latency expectation reports its missing samples", async () => {
  const result = await run("[{ at: 400ms, crash: engine-1 }]");
  const { failures, expectations } = result.variants[0]!;
  expect(failures![0]).toMatchObject({ operation: "request", aborted: 0, faults: ["crash engine-1"] });
  expect(expectations[0]!.missingShare).toBeGreaterThan(0.1);
  expect(result.held).toBe(true);
  expect(summaryOf(result).verdict).toBe("warning");
  expect(summaryOf(result).sentences[0]).toContain("crash engine-1");
  expect(summaryOf(result).sentences.join()).toContain("held, but");
});

test("reports do not repeat the failure count as a warning", async () => {
  const result = await run("[{ at: 200ms, for: 200ms, crash: engine-1 }]");
  const warning = result.variants[0]!.warnings.find((each) => each.endsWith("requests failed."));
  expect(warning).toBeDefined();
  expect(terminal(result) + renderHtml(result)).not.toContain(warning);
});

test("a healthy run has no failures", async () => {
  const result = await run("[]");
  expect(result.variants[0]!.failures).toBeUndefined();
  expect(summaryOf(result).verdict).toBe("held");
});

test.each(["{ every: 10s, for: 1s, crash: engine-1 }", "{ at: 0s, crash: any running worker }"])(
  "a fault that never fired qualifies the verdict: %s",
  async (fault) => {
    const result = await run(`[${fault}]`);
    expect(result.held).toBe(true);
    expect(summaryOf(result).verdict).toBe("warning");
    expect(summaryOf(result).sentences[0]).toMatch(/held, but .* never fired/);
  },
);

test("operations that hang for less than a second count as failures, and not as overload", async () => {
  const result = await runText(`
name: hanging
warmup: 50ms
duration: 400ms
workload: [{ name: writers, arrival: { poisson: { rate: 1k/s } } }]
faults: [{ at: 250ms, crash: storage-1 }]
`);
  const variant = result.variants[0]!;
  expect(variant.failures![0]).toMatchObject({ operation: "append", failed: 0, faults: ["crash storage-1"] });
  expect(variant.failures![0]!.unanswered).toBeGreaterThan(0);
  expect(variant.shortfall).toBeDefined();
  expect(isOverloaded(variant)).toBe(false);
  expect(isOverloaded({ ...variant, failures: [{ ...variant.failures![0]!, faults: [] }] })).toBe(true);
});

test("aborts are not an overload, and an empty sample has no latency", async () => {
  await loadSystems([fileURLToPath(new URL("aborting-system.ts", import.meta.url))]);
  const result = await runText(`
name: aborts
system: aborting
warmup: 50ms
duration: 500ms
workload: [{ name: clients, arrival: { constantRate: { rate: 1k/s } } }]
`);
  const variant = result.variants[0]!;
  expect(variant.failures).toMatchObject([{ total: 500, failed: 500, aborted: 500, backlog: 0 }]);
  expect(variant.shortfall).toBeUndefined();
  expect(variant.warnings).toEqual([]);
  expect(operationColumns(result).find(({ name }) => name === "p50Nanos")!.values).toEqual([null]);
  expect(terminal(result)).not.toMatch(/\b0(\.0+)? [num]?s\b/);
});

test("wide confidence intervals do not make a table wider than the terminal", () => {
  const cell = { text: "44.50 ms", interval: "1.23 to 1607" };
  const columns = ["a", "b", "c", "d", "e"].map((title) => ({ title, kind: "number" as const }));
  const text = textTable({ title: "", columns, rows: [columns.map(() => cell)] }, pc.createColors(false));
  expect(Math.max(...text.split("\n").map((line) => line.length))).toBeLessThanOrEqual(110);
  expect(text).toContain(cell.interval);
});

test("a crashed thread pool has the same utilisation in the table and over time", async () => {
  const { stations, series } = (await run("[{ at: 300ms, for: 200ms, crash: engine-1 }]")).variants[0]!;
  const named = ({ station }) => station === "node-1/Feed";
  const measured = series.stations.find(named)!.utilisation.slice(100e6 / series.intervalNanos);
  const mean = measured.reduce((sum, each) => sum + each) / measured.length;
  expect(stations.find(named)!.utilisation.mean / mean).toBeCloseTo(1, 1);
});
