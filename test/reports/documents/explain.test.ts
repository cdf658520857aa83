/** Tests the text, charts and page of an explanation. */

import { describe, expect, test } from "vitest";
import { explanationResources, explanationWaterfall } from "../../../reports/charts/explanation.ts";
import {
  explainedRows,
  explanationSentence,
  renderExplanation,
} from "../../../reports/documents/inspection/explain.ts";
import { explanationHtml } from "../../../reports/documents/inspection/explain-page.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { EXPLANATION } from "../explanation-fixture.ts";
import { expectWellFormed } from "../well-formed.ts";

describe("the summary sentence", () => {
  test("names the phases that explain the difference, and their location", () => {
    expect(explanationSentence(EXPLANATION)).toBe(
      "The p99 append takes 1.800 ms longer than the median one. Main causes: “wait for the global cut” (71% of the difference, mostly at sequencer-1), “engine to storage” (35%).",
    );
  });

  test("is reversed if the operations are faster", () => {
    const { slow, usual } = EXPLANATION;
    expect(explanationSentence({ ...EXPLANATION, slow: usual, usual: slow })).toBe(
      "The median append takes 1.800 ms less than the p99 one.",
    );
  });
});

test("rows add up to the difference, by phase, resource or location", () => {
  for (const by of ["phase", "resource", "place"] as const) {
    const rows = explainedRows(EXPLANATION, by);
    expect(rows.reduce((sum, { differenceNanos }) => sum + differenceNanos, 0)).toBe(1_800_000);
    expect(rows.reduce((sum, { share }) => sum + share!, 0)).toBeCloseTo(1, 9);
  }
});

const SHORT = { colour: false, details: false };

test("the text has the summary, the phases and the sample sizes", () => {
  const text = renderExplanation(EXPLANATION, SHORT);
  expect(text).toContain("quickstart: p99 append vs. median");
  expect(text).toContain("Compares 123 operations near p99");
  expect(text).toMatch(/digest\s+00ff00ff00ff00ff\s+\(matches\s+the\s+result\)/);
  expect(text).toMatch(/wait for the local cut +400\.0 us +500\.0 us +−100\.0 us +−5\.6%/);
  expect(text).not.toMatch(/^ +place /m);
  const all = renderExplanation(EXPLANATION, { ...SHORT, details: true });
  expect(all).toMatch(/location +p99 +median +difference +share of difference/);
});

test("the text has the ten phases that differ most, or all of them with --details", () => {
  const pieces = Array.from({ length: 30 }, (_, i) => ({
    phase: `phase ${i}`,
    resource: "CPU" as const,
    place: "engine-1",
    slowNanos: 1_000 * (i + 1),
    usualNanos: 0,
  }));
  const rowsOf = (details: boolean): number =>
    renderExplanation({ ...EXPLANATION, pieces }, { ...SHORT, details }).match(/^ +phase \d+ /gm)!.length;
  expect(rowsOf(false)).toBe(10);
  expect(rowsOf(true)).toBe(30);
  expect(renderExplanation({ ...EXPLANATION, pieces }, SHORT)).toContain("and 20 smaller differences");
});

test("the text warns about incomplete paths", () => {
  const text = renderExplanation({ ...EXPLANATION, completeShare: 0.98 }, SHORT);
  expect(text).toContain("2.0% of these operations could not be traced");
});

test("the resource chart matches the table and renders without a warning", async () => {
  const chart = explanationResources(EXPLANATION);
  expectWellFormed(await chartSvg(chart));
  const bars = chart.rows.map(({ resource, series: of, nanos }) => [resource, of, nanos]);
  expect(bars).toEqual(
    explainedRows(EXPLANATION, "resource").flatMap(({ name, slowNanos, usualNanos }) => [
      [name, "median", usualNanos],
      [name, "p99", slowNanos],
    ]),
  );
});

describe("the waterfall", () => {
  const { rows } = explanationWaterfall(EXPLANATION);

  test("leads from one mean to the other without a gap", () => {
    expect(rows[0]).toMatchObject({ phase: "median append", startNanos: 0, endNanos: 1_100_000 });
    rows.slice(1, -1).forEach((row, i) => {
      expect(row.startNanos).toBe(rows[i]!.endNanos);
    });
    expect(rows.at(-2)!.endNanos).toBe(2_900_000);
    expect(rows.at(-1)).toMatchObject({ phase: "p99 append", startNanos: 0, endNanos: 2_900_000 });
  });

  test("distinguishes slower from faster phases", () => {
    expect(rows.map(({ kind }) => kind)).toEqual(["whole", "slower", "slower", "faster", "whole"]);
  });

  test("renders as SVG without a warning, and in a well-formed page", async () => {
    expectWellFormed(await chartSvg(explanationWaterfall(EXPLANATION)));
    const html = explanationHtml(EXPLANATION);
    expect(html).toContain("<h1>p99 append vs. median</h1>");
    expect(html).toContain("explain-append");
  });
});

test("the page explains an operation that takes no time", () => {
  const instant = (group) => ({ ...group, meanNanos: 0 });
  const explanation = {
    ...EXPLANATION,
    pieces: [],
    slow: instant(EXPLANATION.slow),
    usual: instant(EXPLANATION.usual),
  };
  expect(explanationResources(explanation)).toBeUndefined();
  expect(explanationHtml(explanation)).toContain("From the median to the p99");
});
