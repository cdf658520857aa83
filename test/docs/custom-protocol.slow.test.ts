/**
 * Follows the tutorial in docs/guides/custom-protocol.md: finds the bug, runs the scenario, applies the fix.
 */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runBatch } from "../../experiments/fuzz/batch.ts";
import { runReplication, startReplication } from "../../experiments/replication/replication.ts";
import { standardSystem } from "../../models/public/standardize.ts";
import { fuzzTargetOf, useSystem } from "../../models/registry.ts";
import type { Campaign } from "../../models/system/fuzz/case.ts";
import { renderTimeline } from "../../reports/documents/inspection/timeline.ts";
import { drawCase } from "../../scenarios/cases/generate-case.ts";
import { shrinkCase } from "../../scenarios/cases/shrink.ts";
import { runWithTimeline } from "../../scenarios/cases/timeline.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { drawPicture } from "../../scenarios/tracing/draw-picture.ts";

const page = readFileSync("docs/guides/custom-protocol.md", "utf8");
const block = (before: string): string =>
  page
    .split(before)[1]!
    .split("```")[1]!
    .replace(/^\w+\n/, "");
const program = block("<!-- program: register.mts -->");
const END_OF_READ = "        return ok(version.value);\n";

const folder = mkdtempSync(join(tmpdir(), "bokisim-own-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));

/** Registers the program as a system, replacing the previous version. */
async function use(file: string, text: string): Promise<void> {
  writeFileSync(join(folder, file), text);
  useSystem(standardSystem((await import(join(folder, file))).default));
}

const campaign: Campaign = { system: "register", seed: 1, mutation: "none", calm: false, given: {} };

describe("the ABD register of the tutorial", () => {
  test("is not linearizable, and the shrunk case has the timeline on the page", async () => {
    await use("register.mts", program);
    const [failed] = runBatch(campaign, 0, 500, true).failed;
    expect(failed!.first.name).toBe("linearizable");
    const system = fuzzTargetOf(campaign);
    const drawn = drawCase(system, campaign, failed!.run);
    const { case: smallest } = shrinkCase(system, drawn, "linearizable", { attempts: 4_000 });
    const { timeline } = runWithTimeline(system, smallest);
    expect(timeline.map(({ what }) => what.split(" ")[0])).toEqual(["write", "fault:", "read", "read"]);
    expect(page).toContain(renderTimeline(timeline));
  });

  test("runs the scenario on the page", async () => {
    const scenario = loadAny(block("## Measure it"), "three-replicas.yaml");
    const { operations } = runReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
    expect(operations.map(({ operation }) => operation).sort()).toEqual(["read", "write"]);
  });

  test("has the state picture on the page, which shows the replica that is cut off falling behind", async () => {
    const pictured = program.replace("  invariants: {", (rest) => block("<!-- picture -->") + rest);
    await use("pictured.mts", `import { picture } from "bokisim/system";\n${pictured}`);
    const scenario = loadAny(block("## Measure it"), "three-replicas.yaml");
    const { running, advance } = startReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
    advance(1.19e9);
    const { rows } = drawPicture(fuzzTargetOf(campaign).presentation.picture, running.simulation);
    expect(rows.map(({ label }) => label)).toEqual(["replica-1", "replica-2", "replica-3"]);
    expect(rows[1].cells[0].colour).toBeLessThan(rows[0].cells[0].colour - 50);
  });

  test("passes the same campaign with read write-back", async () => {
    const at = program.indexOf(END_OF_READ);
    await use("fixed.mts", program.slice(0, at) + block("<!-- fix -->") + program.slice(at));
    expect(runBatch(campaign, 0, 500).failed).toEqual([]);
  });
});
