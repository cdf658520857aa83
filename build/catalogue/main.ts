/**
 * Runs built-in scenarios, and records their outcomes and costs in scenarios/catalogue-record.json.
 *
 *     npm run catalogue                    all scenarios
 *     npm run catalogue -- raft paxos      only these
 *     npm run catalogue -- --missing       only those that the record lacks
 *     npm run catalogue -- --refresh       simulates nothing, and reads the saved runs again
 *     npm run catalogue -- --out FOLDER    keeps the runs there instead of in out/catalogue
 */

import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { catalogue } from "../../scenarios/format/catalogue.ts";
import { CATALOGUE_RECORD, type RecordedRun } from "../../scenarios/format/catalogue-record.ts";
import { ROOT, read } from "../docs/markdown.ts";
import { expectedStatus, readSavedRun, runAndSave } from "./saved-runs.ts";

const RECORD_FILE = "scenarios/catalogue-record.json";

const { values, positionals } = parseArgs({
  options: {
    missing: { type: "boolean", default: false },
    refresh: { type: "boolean", default: false },
    out: { type: "string", default: join(ROOT, "out/catalogue") },
  },
  allowPositionals: true,
});
const names = catalogue().map(({ name }) => name);
const unknown = positionals.filter((name) => !names.includes(name));
if (unknown.length > 0) {
  console.error(`No built-in scenario is named ${unknown.join(" or ")}. \`bokisim list\` shows the names.`);
  process.exit(2);
}

for (const name of positionals.length > 0 ? positionals : names) {
  if (values.missing && name in CATALOGUE_RECORD) continue;
  const directory = resolve(values.out, name);
  if (!values.refresh) runAndSave(name, directory);
  const run = readSavedRun(directory);
  if (run === undefined) {
    fail(`${name}: not updated, because ${directory} has no complete run.`);
    continue;
  }
  record(name, run);
  console.log(
    `${name}: status ${run.status}, ${run.events} events, ${run.cpuSeconds} CPU s\n  ${run.headline}`,
  );
  if (run.status !== expectedStatus(name)) fail(`${name}: the status should be ${expectedStatus(name)}.`);
}
console.log("\nRun `npm run docs -- catalogue` to update the catalogue page.");

/** Writes after each scenario, so that an interruption loses little. Drops the entries of removed scenarios. */
function record(name: string, run: RecordedRun): void {
  const runs: Record<string, RecordedRun> = { ...JSON.parse(read(RECORD_FILE)), [name]: run };
  const sorted = Object.fromEntries(names.map((each) => [each, runs[each]]));
  writeFileSync(join(ROOT, RECORD_FILE), `${JSON.stringify(sorted, undefined, 2)}\n`);
}

function fail(message: string): void {
  console.error(message);
  process.exitCode = 1;
}
