/** Firefox has another JavaScript engine than Node and Chromium, so its mathematical functions may differ. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { withFault, withFields } from "../../play/edits.ts";
import { EXAMPLE_APPLICATION, EXAMPLES } from "../../play/examples.ts";
import { SECOND } from "../../sim/units.ts";
import { folderWith } from "../package/folder.ts";
import { startFirefox } from "./firefox.ts";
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
    const send = await startFirefox(BROWSER_PATH);
    for (const { id, file, text } of EXAMPLES) {
      // Boki's new view takes several seconds.
      const shortened = withFields(text, [[["duration"], id === "boki" ? "8s" : "4s"]]);
      const scenario = withFault(shortened, 2 * SECOND, { crash: CRASHED[id] });
      writeFileSync(join(cwd, file), scenario);
      const { context } = await send("browsingContext.create", { type: "tab" });
      await send("browsingContext.navigate", { context, url: linkTo(url, id, scenario), wait: "complete" });
      const query = {
        expression: 'document.querySelector("#digest")?.textContent',
        target: { context },
        awaitPromise: false,
      };
      const digest = await vi.waitUntil(async () => (await send("script.evaluate", query)).result.value, {
        timeout: 120_000,
        interval: 250,
      });
      expect(digest, id).toBe(await digestOfRun(cwd, file));
      await send("browsingContext.close", { context });
    }
  },
);
