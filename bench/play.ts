/**
 * Measures the default page of `bokisim play` in Debian's chromium, without a GPU. It needs Linux, for `taskset`
 * and for the memory of the browser's processes.
 */

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, chromium, type Page } from "playwright-core";
import { median } from "../sim/metrics/sum.ts";
import { type Options, type Row, roundsOf } from "./suite.ts";

const BROWSER_PATH = "/usr/bin/chromium";
const COMMAND = join(import.meta.dirname, "../cli/bokisim.ts");
const MINUTE_MILLIS = 60_000;

const row = (measure: string, compared: string, check = ""): Row => ({
  measure: `play: ${measure}`,
  program: "chromium",
  perSecond: undefined,
  unit: "",
  compared,
  check,
});

const atMost = (value: number, limit: number): string => `${value <= limit ? "ok" : "ABOVE"}: limit ${limit}`;

export async function run(options: Options): Promise<Row[]> {
  if (!existsSync(BROWSER_PATH)) return [row("everything", "", "not installed")];
  const folder = mkdtempSync(join(tmpdir(), "bokisim-bench-"));
  try {
    execFileSync(process.execPath, [COMMAND, "play", "--out", folder]);
    const file = join(folder, "play.html");
    const megabytes = statSync(file).size / 1e6;
    const starts: number[] = [];
    for (let round = 0; round < roundsOf(options); round++) starts.push(await withPage(file, secondsToStart));
    return [
      row("file size", `${megabytes.toFixed(2)} MB`, atMost(megabytes, 4)),
      row("until the cluster runs", `${median(starts).toFixed(2)} s`, atMost(median(starts), 2)),
      ...(await onOneCore(() => withPage(file, playback))),
      ...(await withPage(file, (page, browser) => memory(page, browser, options.quick ? 2 : 10))),
    ];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Each page gets a new browser, so that it finds no compiled code in a cache. */
async function withPage<T>(file: string, use: (page: Page, browser: Browser) => Promise<T>): Promise<T> {
  const args = ["--headless", "--no-sandbox", "--disable-gpu", "--js-flags=--expose-gc"];
  const browser = await chromium.launch({ executablePath: BROWSER_PATH, args });
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
    page.setDefaultTimeout(2 * MINUTE_MILLIS);
    // The browser's own start-up must not count as the page's.
    await page.waitForTimeout(2_000);
    await page.addInitScript(markStart);
    await page.goto(pathToFileURL(file).href, { waitUntil: "commit" });
    return await use(page, browser);
  } finally {
    await browser.close();
  }
}

/** The browser inherits the affinity of this process. */
async function onOneCore<T>(work: () => Promise<T>): Promise<T> {
  const taskset = (...args: string[]): string =>
    execFileSync("taskset", ["-cp", ...args, String(process.pid)], { encoding: "utf8" });
  const cores = taskset().trim().split(" ").at(-1)!;
  taskset(String(Number.parseInt(cores, 10)));
  try {
    return await work();
  } finally {
    taskset(cores);
  }
}

/** Waits until the page's clock has passed a time, and returns the seconds since the navigation. */
async function secondsUntil(page: Page, simulatedSeconds: number): Promise<number> {
  const millis = await page.waitForFunction(
    (seconds) =>
      Number.parseFloat(document.querySelector("#clock")?.textContent ?? "") > seconds && performance.now(),
    simulatedSeconds,
  );
  return Number(await millis.jsonValue()) / 1e3;
}

/** Runs in the page, and marks the moment at which its clock first advances. */
function markStart(): void {
  const observer = new MutationObserver(() => {
    if (!(Number.parseFloat(document.querySelector("#clock")?.textContent ?? "") > 0)) return;
    performance.mark("running");
    observer.disconnect();
  });
  observer.observe(document, { subtree: true, childList: true, characterData: true });
}

async function secondsToStart(page: Page): Promise<number> {
  // Playwright injects a large script to poll the page, which would delay the page's start.
  await page.waitForTimeout(3_000);
  await secondsUntil(page, 0);
  return page.evaluate(() => performance.getEntriesByName("running")[0]!.startTime / 1e3);
}

/** Clicks inside the page, and returns the milliseconds until a frame has an element. */
function millisOfClick(page: Page, clicked: string, awaited: string): Promise<number> {
  return page.evaluate(
    async ([clicked, awaited]) => {
      const startMillis = performance.now();
      document.querySelector(clicked!)!.dispatchEvent(new MouseEvent("click", { bubbles: true }));
      do await new Promise(requestAnimationFrame);
      while (document.querySelector(awaited!) === null);
      return performance.now() - startMillis;
    },
    [clicked, awaited],
  );
}

const selectPrimary = (page: Page): Promise<number> =>
  millisOfClick(page, ".node[aria-label*=primary]", "#node");
const crashSelected = (page: Page): Promise<number> => millisOfClick(page, "#node button", ".node.down");

async function playback(page: Page): Promise<Row[]> {
  const fromSeconds = await secondsUntil(page, 1);
  const ratio = 15 / ((await secondsUntil(page, 16)) - fromSeconds);
  const selections: number[] = [];
  for (let round = 0; round < 10; round++) {
    selections.push(await selectPrimary(page));
    await millisOfClick(page, ".node[aria-pressed=true]", ".side:not(:has(#node))");
    await page.waitForTimeout(130);
  }
  await selectPrimary(page);
  await secondsUntil(page, 20);
  const slowest = Math.max(...selections);
  return [
    row("speed on one core", `${ratio.toFixed(2)} x real time`, ratio > 0.97 ? "ok" : "BELOW real time"),
    row("slowest of 10 selections, one core", `${slowest.toFixed(0)} ms`, atMost(slowest, 200)),
    row("crash at 20 s, one core", `${(await crashSelected(page)).toFixed(0)} ms`),
  ];
}

/**
 * Crashes the primary and replays that run over and over. The peak depends on when the browser collects garbage,
 * so only the memory after a collection can reveal a leak.
 */
async function memory(page: Page, browser: Browser, minutes: number): Promise<Row[]> {
  const session = await browser.newBrowserCDPSession();
  async function resident(): Promise<number> {
    const { processInfo } = await session.send("SystemInfo.getProcessInfo");
    const renderers = processInfo.filter(({ type }) => type === "renderer");
    return Math.round(Math.max(...renderers.map(({ id }) => megabytesOf(id))));
  }
  async function retained(): Promise<number> {
    const collect = "gc({ type: 'major', execution: 'sync', flavor: 'last-resort' })";
    await page.evaluate(collect);
    for (const worker of page.workers()) await worker.evaluate(collect);
    await page.waitForTimeout(2_000);
    return resident();
  }
  let peak = 0;
  async function playToEnd(): Promise<void> {
    do {
      await page.waitForTimeout(1_000);
      peak = Math.max(peak, await resident());
    } while ((await page.textContent("#toggle")) !== "Replay");
  }

  await secondsUntil(page, 3);
  await selectPrimary(page);
  await crashSelected(page);
  await playToEnd();
  const first = await retained();
  const endMillis = performance.now() + minutes * MINUTE_MILLIS;
  while (performance.now() < endMillis) {
    await page.click("#toggle");
    await playToEnd();
  }
  const last = await retained();
  const check = atMost(last, Math.round(1.25 * first));
  return [
    row(`memory after one run, and ${minutes} min later`, `${first} MB, ${last} MB`, check),
    row("peak memory, with garbage", `${peak} MB`),
  ];
}

function megabytesOf(pid: number): number {
  const kibibytes = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  return (Number(kibibytes ?? 0) * 1024) / 1e6;
}
