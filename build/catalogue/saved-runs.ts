/** Runs a built-in scenario as a user would, and derives its entry of the record from the saved output. */

import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { summaryOf } from "../../reports/documents/run/summary.ts";
import type { RecordedRun } from "../../scenarios/format/catalogue-record.ts";
import { ROOT } from "../docs/markdown.ts";

/** Holds the facts that the result lacks. It is written last, so it also marks a run as complete. */
const PROCESS_FILE = "process.json";
const RESULT_FILE = "report/result.json";

type ProcessFacts = Pick<RecordedRun, "status" | "cpuSeconds">;

/** Each of these has a variant that fails on purpose, as the comment in its file explains. */
const FAILING_SCENARIOS: readonly string[] = ["lost-engine", "power-loss"];

export const expectedStatus = (name: string): number => (FAILING_SCENARIOS.includes(name) ? 1 : 0);

/** Replaces the saved run in `directory`. A command that crashes or is interrupted leaves none. */
export function runAndSave(name: string, directory: string): void {
  mkdirSync(directory, { recursive: true });
  for (const file of [PROCESS_FILE, RESULT_FILE]) rmSync(join(directory, file), { force: true });
  const preload = new URL("./report-cpu-time.ts", import.meta.url).href;
  // Each further thread would compile the models again, so the CPU time would depend on the number of cores.
  const options = ["--jobs", "1", "--no-cache", "--quiet", "--out", join(directory, "report")];
  const { status, stdout, output, error } = spawnSync(
    process.execPath,
    ["--import", preload, "cli/bokisim.ts", "run", name, ...options],
    { cwd: ROOT, encoding: "utf8", stdio: ["ignore", "pipe", "inherit", "pipe"] },
  );
  if (error !== undefined) throw error;
  writeFileSync(join(directory, "stdout.txt"), stdout);
  if (status !== 0 && status !== 1) return;
  const facts: ProcessFacts = { status, cpuSeconds: Number(output[3]) };
  writeFileSync(join(directory, PROCESS_FILE), JSON.stringify(facts));
}

/** Returns undefined unless `directory` has a complete run. The current code renders the headline. */
export function readSavedRun(directory: string): RecordedRun | undefined {
  if (![PROCESS_FILE, RESULT_FILE].every((file) => existsSync(join(directory, file)))) return undefined;
  const { status, cpuSeconds }: ProcessFacts = JSON.parse(
    readFileSync(join(directory, PROCESS_FILE), "utf8"),
  );
  const result: ScenarioResult = JSON.parse(readFileSync(join(directory, RESULT_FILE), "utf8"));
  return {
    status,
    headline: summaryOf(result).sentences[0]!,
    events: result.variants.reduce((sum, { events }) => sum + events, 0),
    cpuSeconds: Math.round(cpuSeconds * 10) / 10,
  };
}
