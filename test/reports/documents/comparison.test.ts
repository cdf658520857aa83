import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { distinctWarnings } from "../../../experiments/warnings/merge.ts";
import { textsOf } from "../../../models/system/run/warning.ts";
import { comparedValues } from "../../../reports/charts/compared-values.ts";
import { renderComparison, verdicts } from "../../../reports/documents/studies/comparison.ts";
import { writeComparison } from "../../../reports/documents/studies/comparison-page.ts";
import { comparisonOf } from "../questions-fixture.ts";
import { expectWellFormed } from "../well-formed.ts";

test("the chart shows both values and the confidence interval of their difference", async () => {
  const sure = comparedValues(comparisonOf({ mean: -0.23, low: -0.27, high: -0.19 }));
  expect(sure.title).toBe('Append p99 is 23% lower with "B" than with "A"');
  expect(sure.rows.slice(0, 2).map(({ variant, label }) => [variant, label])).toEqual([
    ["A", "2.000 ms"],
    ["B", "2.000 ms, −23% · −27% to −19%"],
  ]);
  const unsure = comparedValues(comparisonOf({ mean: 0.004, low: -0.003, high: 0.011 }));
  expect(unsure.title).toBe("No significant difference in append p99 (2 replications)");
  expect(unsure.rows[1]!.label).toBe("2.000 ms · no significant difference");
});

test("the chart marks a variant that lost requests, and its title does not rank the variants", () => {
  const result = comparisonOf({ mean: -0.23, low: -0.27, high: -0.19 });
  const counts = { total: 1_000, failed: 0, aborted: 0, unknown: 0, unanswered: 127, backlog: 0 };
  const requestFailures = { operation: "call writers", ...counts, httpStatuses: [], faults: [] };
  const chart = comparedValues({
    ...result,
    variants: [result.variants[0]!, { ...result.variants[1]!, requestFailures }],
  });
  expect(chart.rows.map(({ label }) => String(label).includes("12.7%"))).toEqual([false, true]);
  expect(chart.rows[1]!.opacity).toBeLessThan(1);
  expect(chart.title).not.toContain("lower");
});

test("an old result's warning that differs only in its figures appears once for all runs and variants", () => {
  const runs = [
    { warnings: ["1 append was in flight for 990 ms.", "call w1 drifted."] },
    { warnings: ["1,200 appends were in flight for 1.2 s.", "call w2 drifted."] },
  ];
  const warnings = textsOf(distinctWarnings(runs));
  expect(warnings).toHaveLength(3);
  const result = comparisonOf({ mean: -0.23, low: -0.27, high: -0.19 });
  const shown = verdicts({ ...result, variants: result.variants.map((each) => ({ ...each, warnings })) });
  expect(shown.filter((each) => each.includes("in flight"))).toHaveLength(1);
});

describe("a verdict", () => {
  test("states the ratio of the values to within 3%, however large it is", () => {
    fc.assert(
      fc.property(
        fc.integer({ min: -500, max: 500 }).filter((each) => Math.abs(each) > 5),
        (exponent) => {
          const ratio = 10 ** (exponent / 100);
          const [sentence] = verdicts(
            comparisonOf({ mean: ratio - 1, low: 0.99 * ratio - 1, high: 1.01 * ratio - 1 }),
          );
          const [, digits, unit, word] = /is ([\d.,]+)(%| times) (lower|higher|as high)/.exec(sentence!)!;
          const amount = Number(digits!.replaceAll(",", ""));
          const sign = word === "lower" ? -1 : 1;
          const stated = unit === "%" ? 1 + (sign * amount) / 100 : amount ** sign;
          expect(Math.abs(stated / ratio - 1)).toBeLessThan(0.03);
        },
      ),
      { numRuns: 300, endOnFailure: true },
    );
  });

  test("does not round a bound of its interval to zero", () => {
    expect(verdicts(comparisonOf({ mean: -0.0012, low: -0.0023, high: -0.00009 }))).toEqual([
      'Append p99 is 0.1% lower with "B" than with "A" (95% CI 0.009% to 0.2%).',
    ]);
  });

  test("gives the size, direction and interval of a difference, or says that it is not significant", () => {
    const result = comparisonOf(
      { mean: -0.23, low: -0.27, high: -0.19 },
      { mean: 0.004, low: -0.003, high: 0.011 },
      { mean: 0.052, low: 0.043, high: 0.061 },
      { mean: 20.37, low: 19.5, high: 21.2 },
    );
    expect(verdicts(result)).toEqual([
      'Append p99 is 23% lower with "B" than with "A" (95% CI 19% to 27%).',
      'Append p99 is 5.2% higher with "D" than with "A" (95% CI 4.3% to 6.1%).',
      'Append p99 is 21.4 times as high with "E" as with "A" (95% CI 20.5 to 22.2).',
      'No significant difference in append p99 between "C" and "A" (2 replications; 95% CI −0.3% to +1.1%).',
    ]);
    expect(renderComparison(result, false)).toMatch(/are\s+within\s+the\s+requested\s+±2%/);
    expect(renderComparison({ ...result, stopped: true }, false)).toMatch(
      /Stopped\s+early\s+after\s+2\s+replications\./,
    );
  });
});

test("an overloaded variant's latencies come with a warning", () => {
  const { variants, ...result } = comparisonOf({ mean: 13.7, low: 11.8, high: 15.6 });
  const overloaded = variants.map((each, i) => (i === 1 ? { ...each, overloaded: 2 } : each));
  expect(verdicts({ ...result, variants: overloaded })[0]).toContain('overloaded with "B"');
});

test("a comparison is written as JSON, a page and charts", async () => {
  const directory = mkdtempSync(join(tmpdir(), "bokisim-comparison-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const result = comparisonOf({ mean: -0.23, low: -0.27, high: -0.19 }, { mean: 0, low: -0.1, high: 0.1 });
  const page = readFileSync(await writeComparison(result, directory), "utf8");
  expect(page).toContain("&lt;cuts&gt;: append p99");
  expect(page).toContain("Append p99 is 23% lower with &quot;B&quot;");
  expect(JSON.parse(readFileSync(join(directory, "comparison.json"), "utf8"))).toEqual(result);
  expect(readdirSync(join(directory, "charts")).sort()).toEqual([
    "by-replication.svg",
    "compared.svg",
    "differences.svg",
  ]);
  for (const name of ["by-replication", "compared", "differences"]) {
    const svg = readFileSync(join(directory, "charts", `${name}.svg`), "utf8");
    expectWellFormed(svg);
    for (const words of [">B<", ">C<"]) expect(svg).toContain(words);
  }
});
