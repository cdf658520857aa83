/** Firefox has another JavaScript engine than Node and Chromium, so its mathematical functions may differ. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import puppeteer from "puppeteer-core";
import { expect, onTestFinished, test } from "vitest";
import { withFault, withFields } from "../../play/edits.ts";
import { EXAMPLE_APPLICATION, EXAMPLES } from "../../play/examples.ts";
import { SECOND } from "../../sim/units.ts";
import { folderWith } from "../package/folder.ts";
import { digestOfRun, isMissing, linkTo, writePage } from "./pages.ts";

const BROWSER_PATH = "/usr/bin/firefox-esr";
const CRASHED = { boki: "primary", nightcore: "engine-1", raft: "leader", paxos: "server-1" };

test.skipIf(isMissing(BROWSER_PATH, "firefox-esr"))(
  "in Firefox, every example has the digest of bokisim run",
  { timeout: 400_000 },
  async () => {
    const cwd = folderWith({
      [EXAMPLE_APPLICATION]: readFileSync(`scenarios/apps/${EXAMPLE_APPLICATION}`, "utf8"),
    });
    const url = await writePage(cwd);
    const browser = await puppeteer.launch({
      browser: "firefox",
      executablePath: BROWSER_PATH,
      timeout: 120_000,
    });
    onTestFinished(() => browser.close());
    for (const { id, file, text } of EXAMPLES) {
      // Boki's new view takes several seconds.
      const shortened = withFields(text, [[["duration"], id === "boki" ? "8s" : "4s"]]);
      const scenario = withFault(shortened, 2 * SECOND, { crash: CRASHED[id] });
      writeFileSync(join(cwd, file), scenario);
      const page = await browser.newPage();
      await page.goto(linkTo(url, id, scenario));
      const digest = await page.waitForSelector("#digest", { timeout: 120_000 });
      expect(await digest.evaluate(({ textContent }) => textContent), id).toBe(await digestOfRun(cwd, file));
      await page.close();
    }
  },
);
