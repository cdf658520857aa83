/** The system that docs/guides/custom-protocol.md begins with breaks as it says, its mended form does not, and the scenario runs. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runBatch } from "../../experiments/fuzz/batch.ts";
import { runReplication } from "../../experiments/run/replication.ts";
import { fuzzTargetOf, useSystem } from "../../models/registry.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { renderTimeline } from "../../reports/documents/timeline.ts";
import { drawCase } from "../../scenarios/cases/generate-case.ts";
import { shrinkCase } from "../../scenarios/cases/shrink.ts";
import { tellCase } from "../../scenarios/cases/timeline.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const page = readFileSync("docs/guides/custom-protocol.md", "utf8");
const block = (before: string): string =>
  page
    .split(before)[1]!
    .split("```")[1]!
    .replace(/^\w+\n/, "");
const program = block("<!-- program: copies.mts -->");
const READ = "const version = yield* newest(topology);\n";

const folder = mkdtempSync(join(tmpdir(), "bokisim-own-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));

/** As a system of this thread, in the place of the one before. */
async function use(file: string, text: string): Promise<void> {
  writeFileSync(join(folder, file), text);
  useSystem((await import(join(folder, file))).default);
}

const campaign: Campaign = { system: "register", seed: 1, mutation: "none", calm: false, given: {} };

describe("a system of one's own", () => {
  test("is broken by a run of the campaign, which three operations show", async () => {
    await use("copies.mts", program);
    const [failed] = runBatch(campaign, 0, 2_000, true).failed;
    expect(failed!.first.name).toBe("atomic");
    const system = fuzzTargetOf(campaign);
    const drawn = drawCase(system, campaign, failed!.run);
    const { case: smallest } = shrinkCase(system, drawn, "atomic", { attempts: 2_000 });
    const { timeline } = tellCase(system, smallest);
    expect(timeline.slice(-3).map(({ what }) => what.split(" ")[0])).toEqual(["write", "read", "read"]);
    expect(page).toContain(renderTimeline(timeline));
  });

  test("runs and is measured", async () => {
    const scenario = loadAny(block("## Measure it"), "three-copies.yaml");
    const { operations } = runReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
    expect(operations.map(({ operation }) => operation).sort()).toEqual(["read", "write"]);
  });

  test("is broken no more once it is mended as the page says", async () => {
    const at = program.lastIndexOf(READ) + READ.length;
    await use("mended.mts", program.slice(0, at) + block("<!-- mended -->") + program.slice(at));
    expect(runBatch(campaign, 0, 2_000).failed).toEqual([]);
  });
});
