/** The example of docs/guides/state-machines.md runs unchanged and violates no invariant. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runBatch } from "../../experiments/fuzz/batch.ts";
import { runReplication } from "../../experiments/replication/replication.ts";
import { useSystem } from "../../models/registry.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const page = readFileSync("docs/guides/state-machines.md", "utf8");
const blockOf = (language: string): string => page.split(`\`\`\`${language}\n`)[1]!.split("```")[0]!;

const folder = mkdtempSync(join(tmpdir(), "bokisim-machine-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));

test("the example state machine has at most 40 lines, runs, and passes a fuzzing campaign", async () => {
  const program = blockOf("ts");
  expect(program.split("\n").length).toBeLessThanOrEqual(40);
  writeFileSync(join(folder, "flights.mts"), program);
  useSystem((await import(join(folder, "flights.mts"))).default);

  const scenario = loadAny(blockOf("yaml"), "flights.yaml", { set: ["duration=500ms"] });
  const { operations, violations } = runReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
  expect(violations).toEqual([]);
  expect(operations.map(({ operation }) => operation).sort()).toEqual([
    "book",
    "comeBack",
    "free",
    "freeStale",
  ]);
  const campaign = { system: "flights", seed: 1, mutation: "none", calm: false, given: {} };
  expect(runBatch(campaign, 0, 20).failed).toEqual([]);
});
