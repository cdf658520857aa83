/** Uses the page of `bokisim play` in Debian's chromium, as a visitor would. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { withFields } from "../../play/edits.ts";
import { EXAMPLES } from "../../play/examples.ts";
import { TOUR } from "../../play/tour.ts";
import { PROGRAM, SCENARIO } from "../models/system/program.ts";
import { folderWith } from "../package/folder.ts";
import { digestOfRun, isMissing, linkTo, writePage } from "./pages.ts";

const BROWSER_PATH = "/usr/bin/chromium";
const RAFT = EXAMPLES.find(({ id }) => id === "raft").text;

describe.skipIf(isMissing(BROWSER_PATH, "chromium"))("the play page", { timeout: 300_000 }, () => {
  let browser = null;
  beforeAll(async () => {
    browser = await chromium.launch({
      executablePath: BROWSER_PATH,
      args: ["--headless", "--no-sandbox", "--disable-gpu", "--disable-background-networking"],
    });
  });
  afterAll(() => browser?.close());

  /** The test fails on any error, dialog or network request. */
  async function open(url, options = {}) {
    const page = await browser.newPage({ viewport: { width: 1_280, height: 720 }, ...options });
    page.setDefaultTimeout(100_000);
    const errors = [];
    page.on("console", (message) => errors.push(message.text()));
    page.on("pageerror", (error) => errors.push(String(error)));
    page.on("dialog", (dialog) => errors.push(`showed ${dialog.message()}`));
    page.on("request", (request) => {
      if (!/^(file|data|blob):/.test(request.url())) errors.push(`requested ${request.url()}`);
    });
    onTestFinished(async () => {
      await page.close();
      expect(errors).toEqual([]);
    });
    await page.goto(url);
    await page.waitForSelector(".node");
    return page;
  }

  const click = (page, name) => page.getByRole("button", { name, exact: true }).click();
  const inCluster = (page, name) => page.locator(".cluster").getByRole("button", { name });
  // A message in flight is a button too, and its name contains those of two nodes.
  const nodeOf = (page, name) => inCluster(page, name).and(page.locator(".node"));
  const seconds = async (page) => Number.parseFloat(await page.textContent("#clock"));
  const until = (condition) => expect.poll(condition, { timeout: 100_000 }).toBe(true);

  /** Jumps to the end of the run, and returns its digest. */
  async function finish(page) {
    await page.getByRole("slider", { name: "Time", exact: true }).press("End");
    return page.textContent("#digest");
  }

  async function download(page, cwd) {
    const [file] = await Promise.all([page.waitForEvent("download"), click(page, "Download scenario")]);
    await file.saveAs(join(cwd, "downloaded.yaml"));
    return parse(readFileSync(join(cwd, "downloaded.yaml"), "utf8"));
  }

  test("the log recovers from a click that crashes the primary, and bokisim run repeats the run", async () => {
    const cwd = folderWith({});
    const page = await open(await writePage(cwd));
    await until(async () => (await seconds(page)) > 1);
    await nodeOf(page, "sequencer-1, primary").click();
    await click(page, "Crash");
    await nodeOf(page, /^sequencer-1, .*down/).waitFor();
    await nodeOf(page, /^sequencer-[234], primary/).waitFor();
    // The time of the click decides which operation the sentence names.
    await page.locator("#costs", { hasText: /was unavailable .* recovered after/ }).waitFor();
    await page.locator(".chart text", { hasText: "new view" }).first().waitFor();
    const digest = await finish(page);
    expect((await download(page, cwd)).faults).toEqual([{ at: expect.any(String), crash: "sequencer-1" }]);
    expect(await digestOfRun(cwd, "downloaded.yaml")).toBe(digest);
  });

  test("a user's protocol can be broken, healed and resized with the keyboard, and shared as a link", async () => {
    const scenario = withFields(SCENARIO, [[["duration"], "10s"]]);
    const cwd = folderWith({ "mine.yaml": scenario, "mine.mts": PROGRAM });
    const url = await writePage(cwd, "mine.yaml", "--load", "mine.mts");
    const page = await open(url, { colorScheme: "dark", reducedMotion: "reduce" });
    const press = (name) => page.locator("#node").getByRole("button", { name, exact: true }).press("Enter");
    await page.keyboard.press("Space");
    await page.locator("#toggle", { hasText: "Play" }).waitFor();
    await nodeOf(page, "server-1").press("Enter");
    for (const [begin, condition, end] of [
      ["Pause", "paused", "Resume"],
      ["Slow", "slow", "Speed up"],
      ["Cut off", "cut off", "Reconnect"],
    ]) {
      await press(begin);
      await nodeOf(page, `server-1, ${condition}`).waitFor();
      await page.locator("h1").click();
      const before = await seconds(page);
      await page.keyboard.press("ArrowRight");
      await until(async () => (await seconds(page)) > before);
      await press(end);
      await nodeOf(page, /^server-1$/).waitFor();
    }
    await page.getByRole("slider", { name: "servers" }).press("ArrowRight");
    await nodeOf(page, "server-2").waitFor();
    await page.getByText("previous run").first().waitFor();
    const digest = await finish(page);
    const { faults, settings } = await download(page, cwd);
    expect(faults.map((fault) => Object.keys(fault))).toEqual(
      ["pause", "slowCpu", "partition"].map((kind) => ["at", kind, "for"]),
    );
    expect(settings).toEqual({ servers: 2 });
    expect(await digestOfRun(cwd, "downloaded.yaml", "--load", "mine.mts")).toBe(digest);
    await click(page, "Copy link");
    expect(await finish(await open(page.url()))).toBe(digest);
  });

  test("every stop of the tour loads, and the last opens the debugger at a violation", async () => {
    const page = await open(await writePage(folderWith({})));
    await click(page, "Take the tour");
    await page.locator("#journey [aria-current=true]", { hasText: "cut" }).waitFor();
    await page.locator(".transit.followed").waitFor();
    for (const { title } of TOUR.slice(1)) {
      await click(page, "Next");
      await page.locator("#tour", { hasText: title }).waitFor();
    }
    await page.locator("dialog", { hasText: "Violated A3" }).waitFor();
    await page.locator("dialog .state-picture .as-alert").waitFor();
    await page.keyboard.press("ArrowLeft");
    await page.locator("dialog .state-picture .as-alert").waitFor({ state: "detached" });
    await click(page, "Close the debugger");
    const violatedAt = await seconds(page);
    await click(page, "Back");
    await until(async () => (await seconds(page)) < violatedAt);
    expect(await page.locator("#error").count()).toBe(0);
  });

  test("a selected record is highlighted with its cut, and a selected message shows its content", async () => {
    const page = await open(await writePage(folderWith({})));
    await click(page, "Take the tour");
    await page.locator("#journey").waitFor();
    await page.locator("#toggle", { hasText: "Play" }).waitFor();
    const highlighted = async () => [...new Set(await page.locator(".cell.highlighted").allTextContents())];
    const cell = (name) => page.locator(".state-picture").getByRole("button", { name, exact: true }).first();
    expect(await highlighted()).toEqual(["B2", "3, 3, 2", "#2", "7"]);
    await cell("C1").click();
    await expect.poll(highlighted).toEqual(["C1", "2, 2, 2", "#1", "5"]);
    await page.locator(".explanation", { hasText: "has seqnum 5" }).waitFor();
    await cell("1, 1, 0").press("Enter");
    await expect.poll(highlighted).toEqual(["A0", "B0", "1, 1, 0", "#0", "0", "1"]);
    await page.locator(".transit text", { hasText: "indexData" }).first().waitFor();
    await inCluster(page, /^indexData from/)
      .last()
      .click();
    await page.locator("#message", { hasText: /indexData.*positions: \[6, 7\]/ }).waitFor();
  });

  test("a user's picture shows text as text, cannot change the run, and is hidden while it throws", async () => {
    const markup = `<img src=x onerror="alert(1)">`;
    const presentation = `presentation: {
      picture: picture({ server }, (up, down) => {
        const [{ name, state }] = up.server;
        state.forgets = true;
        state.value = -1;
        return [{ heading: ${JSON.stringify(markup)}, label: name, cells: [${JSON.stringify(markup)}, down.server.length] }];
      }),
    },`;
    const program = `import { picture } from "bokisim/system";\n${PROGRAM.replace("defineSystem({", `defineSystem({ ${presentation}`)}`;
    const scenario = withFields(SCENARIO, [
      [["duration"], "100s"],
      [["check"], "off"],
    ]);
    const cwd = folderWith({ "mine.yaml": scenario, "mine.mts": program });
    const page = await open(await writePage(cwd, "mine.yaml", "--load", "mine.mts"));
    expect(await page.locator(".state-picture .cell").allTextContents()).toEqual([markup, "0"]);
    await nodeOf(page, "server-1").click();
    await page.locator("#node summary").click();
    await page.locator("#node .tree", { hasText: "forgets: false" }).waitFor();
    await click(page, "Crash");
    await page.locator(".state-picture", { hasText: "No state picture" }).waitFor();
    await click(page, "Restart");
    await page.locator(".state-picture h4", { hasText: markup }).waitFor();
    expect(await page.locator("#error, #play img[src=x]").count()).toBe(0);
  });

  test("a link that version 0.13.0 wrote opens its scenario, with its fault", async () => {
    const stored = (name) =>
      readFileSync(join(import.meta.dirname, "../compatibility/0.13.0/play", name), "utf8");
    const cwd = folderWith({});
    const page = await open(new URL(stored("link.txt").trim(), await writePage(cwd)).href);
    await nodeOf(page, /^sequencer-1, .*down/).waitFor();
    expect(await download(page, cwd)).toEqual(parse(stored("downloaded.yaml")));
  });

  test("a link's text stays text, and the editor explains what is wrong with a scenario", async () => {
    const markup = `<img src=x onerror="alert(1)"></script>`;
    const url = await writePage(folderWith({}));
    const page = await open(linkTo(url, "raft", withFields(RAFT, [[["summary"], markup]])));
    expect(await page.textContent("header .summary")).toBe(markup);
    await click(page, "Edit YAML");
    const apply = async (text) => {
      await page.getByRole("textbox", { name: "Scenario" }).fill(text);
      await click(page, "Apply");
    };
    await apply(withFields(RAFT, [[["duration"], markup]]));
    await page.locator("#error", { hasText: /raft\.yaml:4:\d+ +duration: .*<img/ }).waitFor();
    await apply(withFields(RAFT, [[["duration"], "10h"]]));
    await page.locator("#error", { hasText: /too large.*bokisim run/ }).waitFor();
    await apply(withFields(RAFT, [[["settings", "nodes"], 7]]));
    await nodeOf(page, "node-7").waitFor();
    expect(await page.locator("#error, #play img[src=x]").count()).toBe(0);
  });
});
