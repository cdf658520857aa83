/**
 * Tests the pages of commands other than `run` in Debian's chromium. browser.slow.test.ts covers the run report.
 */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, describe, expect, test } from "vitest";
import { explanationHtml } from "../../reports/documents/inspection/explain-page.ts";
import { spaceTimeHtml } from "../../reports/documents/inspection/space-time-page.ts";
import { renderCapacityPage } from "../../reports/documents/studies/capacity-page.ts";
import { renderComparisonPage } from "../../reports/documents/studies/comparison-page.ts";
import { renderSweepPage } from "../../reports/export/sweep-files.ts";
import { renderHtml } from "../../reports/render/html.ts";
import type { SpaceTime } from "../../scenarios/tracing/space-time.ts";
import { EXPLANATION } from "./explanation-fixture.ts";
import { comparedFaultsResult, faultsResult } from "./faults-fixture.ts";
import { namedVariantsResult, quantityVariantsResult, quickstartResult } from "./fixture.ts";
import { capacityOf, capacityVariant, comparisonOf, QUESTION, SWEEP } from "./questions-fixture.ts";

const BROWSER_PATH = "/usr/bin/chromium";
const present = existsSync(BROWSER_PATH);
const directory = mkdtempSync(join(tmpdir(), "bokisim-explain-page-"));
afterAll(() => rmSync(directory, { recursive: true }));

let browser: Browser | undefined;
afterAll(() => browser?.close());

const DIAGRAM: SpaceTime = {
  format: "bokisim-space-time-1",
  bokisimVersion: "0",
  scenario: "small",
  file: "small.yaml",
  variant: "base",
  seed: 1,
  digest: "0",
  fromNanos: 1_000_000,
  untilNanos: 1_200_000,
  operation: { name: "append", percentile: 99, latencyNanos: 200_000 },
  nodes: ["worker-1.1", "engine-1"],
  messages: [
    { kind: "append", from: 0, to: 1, sentNanos: 1_010_000, arrivedNanos: 1_090_000, onPath: true },
    { kind: "opResult", from: 1, to: 0, sentNanos: 1_120_000, arrivedNanos: null, onPath: false },
  ],
  steps: [{ node: 1, input: "append", fromNanos: 1_090_000, untilNanos: 1_120_000, onPath: true }],
  operations: [
    { name: "append", node: 0, fromNanos: 1_000_000, untilNanos: 1_200_000, outcome: "ok", broken: true },
  ],
  marks: [{ name: "R1", atNanos: 1_180_000, broken: true }],
  faults: [{ fault: "pause engine-1", node: 1, fromNanos: 1_150_000, untilNanos: 1_200_000 }],
};

/** Opens a page from a file and collects errors and network requests. */
async function opened(
  html: string,
  colorScheme: "light" | "dark",
  use: (page: Page) => Promise<void>,
  width = 1_280,
) {
  const file = join(directory, "page.html");
  writeFileSync(file, html);
  browser ??= await chromium.launch({
    executablePath: BROWSER_PATH,
    args: ["--headless", "--no-sandbox", "--disable-gpu", "--disable-background-networking"],
  });
  const page = await browser.newPage({ viewport: { width, height: 800 }, colorScheme });
  try {
    const troubles: string[] = [];
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning") troubles.push(message.text());
    });
    page.on("pageerror", (error) => troubles.push(String(error)));
    page.on("request", (request) => {
      if (!/^(file|data|blob):/.test(request.url())) troubles.push(`requested ${request.url()}`);
    });
    await page.goto(pathToFileURL(file).href);
    await page.waitForSelector("body[data-state=ready]");
    await use(page);
    expect(troubles).toEqual([]);
  } finally {
    await page.close();
  }
}

describe.skipIf(!present)("the page of an explanation", () => {
  test.each(["light", "dark"] as const)("draws its charts in %s, offline, with tooltips", (colorScheme) =>
    opened(explanationHtml(EXPLANATION), colorScheme, async (page) => {
      expect(await page.locator("figure svg.marks").count()).toBe(2);
      expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
      const bars = page.locator('figure[aria-label^="From the median"] path[aria-roledescription="bar"]');
      await bars.nth(1).hover();
      const tooltip = page.locator("#vg-tooltip-element.visible");
      await tooltip.waitFor();
      const text = await tooltip.textContent();
      expect(text).toContain("wait for the global cut");
      expect(text).toContain("+1.278 ms");
    }),
  );
});

describe.skipIf(!present)("the page of a space-time diagram", () => {
  test.each(["light", "dark"] as const)("is drawn in %s, offline, and can be zoomed", (colorScheme) =>
    opened(spaceTimeHtml(DIAGRAM), colorScheme, async (page) => {
      const svg = page.locator("figure svg.marks");
      expect(await svg.count()).toBe(1);
      const heads = svg.locator('path[aria-roledescription="point"]:not([opacity="0"])');
      await heads.first().hover();
      const tooltip = page.locator("#vg-tooltip-element.visible");
      await tooltip.waitFor();
      expect(await tooltip.textContent()).toContain("80.00 us");
      const ticks = async () => (await svg.locator(".role-axis-label text").allTextContents()).join();
      const before = await ticks();
      const box = (await svg.boundingBox())!;
      await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
      await page.mouse.wheel(0, -400);
      await expect.poll(ticks).not.toBe(before);
    }),
  );
});

const COMPARISON = comparisonOf({ mean: -0.23, low: -0.27, high: -0.19 });
const CAPACITY = capacityOf(capacityVariant("A", 2_000, ["request"]), capacityVariant("B", 900, ["request"]));

describe.skipIf(!present)("the pages of experiments", () => {
  test.each([
    ["a comparison", renderComparisonPage(COMPARISON), 3, "append p99 in each", "1.900 ms"],
    ["a sweep", renderSweepPage(SWEEP, QUESTION), 4, "append p99 by", "2.100 ms ±1.271"],
    ["a capacity search", renderCapacityPage(CAPACITY), 2, "Latency by load", "500.0 us"],
  ] as const)("draw %s offline, with tooltips", (_, html, charts, chart, value) =>
    opened(html, "dark", async (page) => {
      expect(await page.locator("figure svg.marks").count()).toBe(charts);
      expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
      const points = page.locator(`figure[aria-label^="${chart}"] path[aria-roledescription="point"]`);
      await points
        .and(page.locator(`[aria-label*="${value}"]`))
        .first()
        .hover({ force: true });
      const tooltip = page.locator("#vg-tooltip-element.visible");
      await tooltip.waitFor();
      expect(await tooltip.textContent()).toContain(value);
    }),
  );
});

describe.skipIf(!present)("the first screen of 1280 by 800 pixels", () => {
  const wordy = { ...SWEEP, warnings: Array(30).fill("This warning is long enough to need a second line.") };
  const single = capacityOf(capacityVariant("A", 2_000, ["request"]));
  test.each([
    ["a healthy run", renderHtml(quickstartResult()), /append had a throughput/, /^Latency distribution/],
    ["a crash", renderHtml(faultsResult()), /did not recover/, /^Throughput over time/],
    ["variants under faults", renderHtml(comparedFaultsResult()), /did not recover/, /over time, by variant/],
    ["a comparison", renderComparisonPage(COMPARISON), /23% lower/, /^Append p99 is/],
    ["a sweep with many warnings", renderSweepPage(wordy, QUESTION), /ranges from/, /^append p99 by/],
    ["two capacities", renderCapacityPage(CAPACITY), /"B"/, /^Highest load/],
    ["one capacity", renderCapacityPage(single), /highest load is 2\.0+ k\/s/, /^Latency by load/],
  ] as const)("of %s has the answer and its chart", (_, html, sentence, title) =>
    opened(html, "light", async (page) => {
      const [first, figure] = [page.locator("main p").first(), page.locator("figure").first()];
      expect(await first.textContent()).toMatch(sentence);
      expect(await figure.getAttribute("aria-label")).toMatch(title);
      for (const each of [first, figure.locator("svg.marks")]) {
        const { x, y, width, height } = (await each.boundingBox())!;
        expect(x + width).toBeLessThanOrEqual(1_280);
        expect(y + height).toBeLessThanOrEqual(800);
      }
    }),
  );
});

const OVER_WORDS = {
  ...SWEEP,
  over: [{ path: "system", values: ["raft", "corfu"] }],
  points: ["raft", "corfu"].map((name, i) => ({ values: [name], runs: SWEEP.points[i]!.runs })),
};
const OVERLOADED = {
  ...SWEEP,
  over: [{ path: "load", values: ["300/s", "900/s"] }],
  points: [300, 900].map((offeredPerSecond, i) => ({
    values: [`${offeredPerSecond}/s`],
    load: { offeredPerSecond, measured: [{ operation: "append", metric: "p99", nanos: 7e6 + i * 1e6 }] },
    runs: SWEEP.points[i]!.runs.map((run) => ({
      ...run,
      shortfall: { offeredPerSecond, servedPerSecond: 100 },
    })),
  })),
};

describe.skipIf(!present)("the tooltips of curves and bars", () => {
  const loads = renderSweepPage(OVERLOADED, QUESTION);
  test.each([
    ["a compared value", renderComparisonPage(COMPARISON), "Append p99 is", "bar", ["B", "−27% to −19%"]],
    ["a capacity", renderCapacityPage(CAPACITY), "Highest load", "bar", ["B", "900.0 /s"]],
    [
      "a setting that is a word",
      renderSweepPage(OVER_WORDS, QUESTION),
      "append p99 by",
      "bar",
      ["corfu", "2.600 ms ±1.271"],
    ],
    ["an overloaded point", loads, "Latency of append", "point", ["simulated", "2.600 ms ±1.271"]],
    ["a measured point", loads, "Latency of append", "point", ["measured", "8.000 ms"]],
    [
      "a variant's bar",
      renderHtml(namedVariantsResult()),
      "Latency by",
      "bar",
      ["remote index", "append", "p99"],
    ],
    ["a variant's point", renderHtml(quantityVariantsResult(3)), "Throughput by", "point", ["append", "k/s"]],
  ] as const)("describe %s", (_, html, chart, mark, texts) =>
    opened(html, "light", async (page) => {
      const described = texts.map((text) => `[aria-label*="${text}"]`).join("");
      // The centre of a mark lies under its line, its interval or the sign of its caveat.
      const marks = page.locator(
        `figure[aria-label^="${chart}"] path[aria-roledescription="${mark}"]${described}`,
      );
      await marks.first().hover({ force: true });
      const tooltip = await page.locator("#vg-tooltip-element.visible").textContent();
      for (const text of texts) expect(tooltip).toContain(text);
    }),
  );
});

const LONG = ["100us", "200us"].map(
  (cut) => `three storage nodes with a global cut every ${cut} and no cache at all`,
);

describe.skipIf(!present)("on a phone", () => {
  test.each([
    ["a comparison", renderComparisonPage(named(COMPARISON))],
    ["a sweep", renderSweepPage(SWEEP, QUESTION)],
    ["a capacity search", renderCapacityPage(named(CAPACITY))],
    ["a sweep over words", renderSweepPage(OVER_WORDS, QUESTION)],
    ["an overloaded sweep", renderSweepPage(OVERLOADED, QUESTION)],
    ["an explanation", explanationHtml(EXPLANATION)],
    ["a crash", renderHtml(comparedFaultsResult())],
  ] as const)("every text of %s is within its chart, and no title is under the menu", (_, html) =>
    opened(
      html,
      "light",
      async (page) => {
        expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
        expect(await page.evaluate(TEXTS_OUTSIDE)).toEqual([]);
      },
      390,
    ),
  );
});

/** Finds chart text that is clipped at an edge, and titles that extend under the chart's menu. */
const TEXTS_OUTSIDE = `[...document.querySelectorAll("figure[data-state=drawn]")].flatMap((figure) => {
  const chart = figure.querySelector("svg.marks").getBoundingClientRect();
  const menu = figure.querySelector("summary").getBoundingClientRect();
  const meets = (a, b) => a.left < b.right && a.right > b.left && a.top < b.bottom && a.bottom > b.top;
  return [...figure.querySelectorAll("svg.marks text")]
    .filter((text) => text.textContent !== "" && getComputedStyle(text).opacity !== "0")
    .filter((text) => {
      const box = text.getBoundingClientRect();
      return box.left < chart.left - 1 || box.right > chart.right + 1 || meets(box, menu);
    })
    .map((text) => figure.ariaLabel + ": " + text.textContent);
})`;

function named<Of extends { readonly variants: readonly { readonly variant: string }[] }>(result: Of): Of {
  return { ...result, variants: result.variants.map((each, i) => ({ ...each, variant: LONG[i]! })) };
}
