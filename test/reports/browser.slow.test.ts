/** Tests the report page in Debian's chromium, driven over a pipe. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, chromium, type Page } from "playwright-core";
import { parse, View } from "vega";
import { compile } from "vega-lite";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { comparisonCharts, variantCharts } from "../../reports/charts/all.ts";
import { textWidthPixels } from "../../reports/render/font.ts";
import { renderHtml } from "../../reports/render/html.ts";
import {
  emptyResult,
  failedResult,
  namedVariantsResult,
  quantityVariantsResult,
  quickstartResult,
} from "./fixture.ts";

const BROWSER_PATH = "/usr/bin/chromium";
const BROWSER_FLAGS = [
  "--headless",
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

const present = existsSync(BROWSER_PATH);
if (!present) {
  console.log(`Browser tests skipped: ${BROWSER_PATH} does not exist (apt-get install chromium).`);
}

/** The charts that are outside the sections of the variants. */
const shownCharts = (result: ScenarioResult) =>
  result.variants.length === 1 ? variantCharts(result, result.variants[0]!) : comparisonCharts(result);

describe.skipIf(!present)("the page in a browser", () => {
  let browser: Browser;
  const directory = mkdtempSync(join(tmpdir(), "bokisim-browser-"));

  beforeAll(async () => {
    browser = await chromium.launch({ executablePath: BROWSER_PATH, args: BROWSER_FLAGS });
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true });
  });

  /** Opens a result's page from a file, waits until it is drawn, and collects errors and network requests. */
  async function open(result: ScenarioResult, colorScheme: "light" | "dark" = "light") {
    const file = join(directory, "report.html");
    writeFileSync(file, renderHtml(result));
    const page = await browser.newPage({ viewport: { width: 1_280, height: 900 }, colorScheme });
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
    return { page, troubles };
  }

  /** Opens the collapsed sections that are visible, and waits for their charts. */
  async function unfold(page: Page, title = "") {
    for (const summary of await page.locator("details.more > summary:visible", { hasText: title }).all())
      await summary.click();
    await expect
      .poll(() => page.locator("figure:not([data-state]):visible").count(), { timeout: 60_000 })
      .toBe(0);
  }

  /** Counts the visible charts that are drawn at a usable size. */
  const drawnCharts = (page: Page): Promise<{ drawn: number; all: number }> =>
    page.evaluate(`(() => {
      const figures = [...document.querySelectorAll("figure[data-chart]")]
        .filter((each) => !each.closest("details:not([open])"));
      const drawn = figures.filter((each) => each.querySelector("svg.marks")?.getBoundingClientRect().height > 80);
      return { drawn: drawn.length, all: figures.length };
    })()`);

  test.each([
    ["one variant", quickstartResult(), "light"],
    ["a failure", failedResult(), "dark"],
    ["no operation", emptyResult(), "light"],
    ["variants along a quantity", quantityVariantsResult(5), "dark"],
    ["different variants", namedVariantsResult(), "light"],
    ["50 variants", quantityVariantsResult(50), "dark"],
  ] as const)(
    "draws every chart of %s without an error and without the network",
    async (_, result, scheme) => {
      const { page, troubles } = await open(result, scheme);
      await unfold(page);
      const count = shownCharts(result).length;
      expect(await drawnCharts(page)).toEqual({ drawn: count, all: count });
      expect(troubles).toEqual([]);
      // Nothing overflows to the right.
      expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
      await page.close();
    },
  );

  test("keeps numbers visible next to a name of any length", async () => {
    const result = namedVariantsResult();
    const [first, ...others] = result.variants;
    const { page } = await open({
      ...result,
      variants: [{ ...first!, variant: "L".repeat(300) }, ...others],
    });
    expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
    const hidden = `[...document.querySelectorAll(".scroll")].filter((each) => each.scrollWidth > each.clientWidth).length`;
    expect(await page.evaluate(hidden)).toBe(0);
    await page.close();
  });

  test("shows a tooltip with the number under the pointer", async () => {
    const { page } = await open(quickstartResult());
    await unfold(page, "Stations");
    const bar = page
      .locator('figure[aria-label^="Utilisation by station"] path[aria-roledescription="bar"]')
      .first();
    await bar.hover();
    const tooltip = page.locator("#vg-tooltip-element.visible");
    await tooltip.waitFor();
    const text = await tooltip.textContent();
    expect(text).toContain("storage-3/io");
    expect(text).toContain("75.3% ±1.5");
    await page.close();
  });

  test("offers to save each chart and shows its data as a table", async () => {
    const { page } = await open(quickstartResult());
    const figure = page.locator("figure").first();
    expect(await figure.locator(".vega-actions a").allTextContents()).toEqual([
      "Save as PNG",
      "Save as SVG",
      "Save data as CSV",
      "Save as Vega-Lite",
    ]);
    await figure.locator("details.data > summary").click();
    await expect.poll(() => figure.locator("details.data tr").count()).toBeGreaterThan(100);
    await page.close();
  });

  test("saves a chart as SVG with its font, as CSV, and as a specification that redraws it", async () => {
    const { page, troubles } = await open(quickstartResult(), "dark");
    await unfold(page, "Messages");
    const saved = async (entry: string): Promise<{ readonly name: string; readonly text: string }> => {
      const menu = page.locator('figure[aria-label^="Messages by kind"] .vega-actions');
      const [download] = await Promise.all([
        page.waitForEvent("download"),
        menu.locator("a", { hasText: entry }).dispatchEvent("click"),
      ]);
      return {
        name: download.suggestedFilename(),
        text: readFileSync(await download.path(), "utf8"),
      };
    };
    const svg = await saved("Save as SVG");
    expect(svg.name).toBe("messages.svg");
    expect(svg.text).toContain("@font-face{font-family:Inter");
    const csv = await saved("Save data as CSV");
    expect(csv.name).toBe("messages.csv");
    expect(csv.text.split("\n").slice(0, 2)).toEqual([
      "kind,messages per second,bytes per second",
      "replicate,138360,150400000",
    ]);
    const { name, text } = await saved("Save as Vega-Lite");
    expect(name).toBe("messages.vl.json");
    const { spec } = compile(JSON.parse(text));
    expect(await new View(parse(spec), { renderer: "none" }).toSVG()).toContain(">replicate<");
    expect(troubles).toEqual([]);
    await page.close();
  });

  test("draws a variant's charts when its section is expanded", async () => {
    const result = namedVariantsResult();
    const { page, troubles } = await open(result);
    await page.locator("details.variant > summary").first().click();
    await unfold(page);
    const count = variantCharts(result, result.variants[0]!).length;
    await page.waitForFunction(
      `document.querySelectorAll("details.variant[open] figure svg.marks").length === ${count}`,
    );
    expect(troubles).toEqual([]);
    await page.close();
  });

  test("follows a switch between the light and dark themes", async () => {
    const { page, troubles } = await open(quickstartResult(), "light");
    const titleColour = () =>
      page.evaluate('document.querySelector("svg.marks .role-title-text text").getAttribute("fill")');
    const onLight = await titleColour();
    await page.emulateMedia({ colorScheme: "dark" });
    await page.waitForFunction('document.documentElement.dataset.ground === "dark"');
    await expect.poll(titleColour).not.toBe(onLight);
    expect(troubles).toEqual([]);
    await page.close();
  });

  test("uses the embedded font, whose text widths match those used for images", async () => {
    const { page } = await open(quickstartResult());
    const texts = [
      "storage-1/io",
      "1,204.5 us · 13.0%",
      "virtual time (s)",
      "Utilisation of each station",
      "±3 µs – 4 −5",
    ];
    // Passed as a string, because these tests are compiled without DOM types.
    const [known, ...widths] = (await page.evaluate(`(() => {
      const context = document.createElement("canvas").getContext("2d");
      context.font = "40px Inter";
      const isThere = [...document.fonts].some(({ family, status }) => family === "Inter" && status === "loaded");
      return [isThere ? 1 : 0, ...${JSON.stringify(texts)}.map((text) => context.measureText(text).width)];
    })()`)) as number[];
    expect(known).toBe(1);
    for (const [i, text] of texts.entries()) {
      const ratio = textWidthPixels(text, 40) / widths[i]!;
      expect(Math.abs(ratio - 1), text).toBeLessThan(0.04);
    }
    await page.close();
  });
});
