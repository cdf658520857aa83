/**
 * `npm run bench`: runs the benchmark suites and prints one table.
 *
 *     npm run bench -- [--quick] [--only NAME]... [--node EXECUTABLE]... [--baseline COMMIT|FOLDER] [--json FILE]
 *
 * A suite is a module that exports `run` (bench/suite.ts) and is listed below.
 */

import { spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import Table from "cli-table3";
import { install } from "../test/package/installed.ts";
import { run as boki } from "./boki.ts";
import { run as bail } from "./commands/bail.ts";
import { run as capacity } from "./commands/capacity.ts";
import { run as commands } from "./commands/commands.ts";
import { run as growth } from "./commands/growth.ts";
import { run as regression } from "./commands/regression.ts";
import { run as reuse } from "./commands/reuse.ts";
import { run as echo } from "./echo.ts";
import { run as explore } from "./explore.ts";
import { run as floor } from "./floor.ts";
import { run as fuzz } from "./fuzz.ts";
import { run as hold } from "./hold.ts";
import { run as idleFunctions } from "./idle-functions.ts";
import { run as limits } from "./limits.ts";
import { run as linearizability } from "./linearizability.ts";
import { run as memory } from "./memory.ts";
import { run as mm1 } from "./mm1.ts";
import { run as nightcore } from "./nightcore.ts";
import { run as nodes } from "./nodes.ts";
import { run as phold } from "./phold.ts";
import { run as pholdRaw } from "./phold-raw.ts";
import { run as play } from "./play.ts";
import { run as recordedDay } from "./recorded-day.ts";
import { run as socialNetwork } from "./social-network.ts";
import type { Row, Suite } from "./suite.ts";
import { run as testing } from "./testing.ts";
import { run as transactions } from "./transactions.ts";

const suites: Record<string, Suite> = {
  hold,
  "phold-raw": pholdRaw,
  mm1,
  floor,
  phold,
  echo,
  boki,
  nodes,
  nightcore,
  "social-network": socialNetwork,
  "idle-functions": idleFunctions,
  "recorded-day": recordedDay,
  limits,
  memory,
  linearizability,
  transactions,
  fuzz,
  testing,
  explore,
  commands,
  regression,
  capacity,
  bail,
  reuse,
  growth,
  play,
};

const { values } = parseArgs({
  options: {
    quick: { type: "boolean", default: false },
    only: { type: "string", multiple: true, default: Object.keys(suites) },
    node: { type: "string", multiple: true, default: [] },
    baseline: { type: "string" },
    json: { type: "string" },
  },
});

const unknown = values.only.find((name) => !Object.hasOwn(suites, name));
if (unknown !== undefined) {
  console.error(`Unknown suite ${unknown}. Choose from ${Object.keys(suites).join(", ")}.`);
  process.exit(2);
}

const baseline = values.baseline === undefined ? undefined : await installedBaseline(values.baseline);

/** Returns the folder in which the baseline is installed. */
async function installedBaseline(name: string): Promise<string> {
  if (existsSync(join(name, "node_modules/bokisim"))) return resolve(name);
  if (spawnSync("git", ["rev-parse", "--verify", `${name}^{commit}`]).status !== 0) {
    console.error(
      `--baseline must be a commit, or a folder in which bokisim is installed. ${name} is neither.`,
    );
    process.exit(2);
  }
  console.error(`installing ${name} ...`);
  const { directory, remove } = await install(name);
  process.on("exit", remove);
  return directory;
}

const rows: Row[] = [];
for (const name of values.only) {
  console.error(`${name} ...`);
  rows.push(...(await suites[name]!({ quick: values.quick, otherNodes: values.node, baseline })));
}

const table = new Table({
  head: ["measure", "program", "million / CPU s", "compared", "check"],
  colAligns: ["left", "left", "right", "left", "left"],
  // No colours, because the table is often redirected to a file.
  style: { head: [], border: [], compact: true },
});
for (const { measure, program, perSecond, unit, compared, check } of rows) {
  const rate = perSecond === undefined ? "" : shownRate(perSecond, unit);
  table.push([measure, program, rate, compared, check]);
}
console.log(table.toString());

/**
 * Formats a rate in millions, as the column header says. Low rates are printed in full with their own unit.
 */
function shownRate(perSecond: number, unit: string): string {
  return perSecond < 10_000
    ? `${perSecond.toFixed(0)} ${unit} / CPU s`
    : `${(perSecond / 1e6).toFixed(2)} ${unit}`;
}

// Only an incorrect result or a missed limit fails the run. Ratios to peers depend on the machine.
if (rows.some(({ check }) => /^(WRONG|BELOW|ABOVE)/.test(check))) process.exitCode = 1;

if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(rows, undefined, 2)}\n`);
