/**
 * Runs a sample of the built-in scenarios at full length, and compares them with their record.
 *
 * The minor version selects the sample, because only a new minor version may change the events of a run. A
 * sample that changed with every commit would blame an outdated entry on an unrelated change.
 */

import { hash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readSavedRun, runAndSave } from "../../build/catalogue/saved-runs.ts";
import { CATALOGUE_RECORD } from "../../scenarios/format/catalogue-record.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";

const BUDGET_CPU_SECONDS = 40;
const MINOR_VERSION = BOKISIM_VERSION.split(".", 2).join(".");

function sample(): string[] {
  const rank = (name: string): string => hash("sha256", `${MINOR_VERSION} ${name}`);
  const names: string[] = [];
  let leftSeconds = BUDGET_CPU_SECONDS;
  for (const name of Object.keys(CATALOGUE_RECORD).sort((a, b) => (rank(a) < rank(b) ? -1 : 1))) {
    const { cpuSeconds } = CATALOGUE_RECORD[name];
    if (cpuSeconds > leftSeconds) continue;
    names.push(name);
    leftSeconds -= cpuSeconds;
  }
  return names;
}

const withoutSpace = (text: string): string => text.replaceAll(/\s/g, "");

test.each(sample())("%s has its recorded exit status and number of events", { timeout: 600_000 }, (name) => {
  const directory = mkdtempSync(join(tmpdir(), "bokisim-catalogue-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  runAndSave(name, directory);
  const run = readSavedRun(directory);
  const { status, events } = CATALOGUE_RECORD[name];
  const advice = `${name} differs from scenarios/catalogue-record.json. The cause can be an earlier commit, because
the sample changes with the minor version. If the scenario or its model was meant to change, run this command,
read the headline that it prints, and commit the files:

    npm run catalogue -- ${name} && npm run docs -- catalogue
`;
  expect(run, advice).toMatchObject({ status, events });
  expect(run.cpuSeconds).toBeGreaterThan(0);
  const printed = readFileSync(join(directory, "stdout.txt"), "utf8");
  expect(withoutSpace(printed)).toContain(withoutSpace(run.headline));
});
