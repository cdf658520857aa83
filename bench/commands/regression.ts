/**
 * Compares the CPU time of six runs with that of `--baseline`. Both versions run at once on one core, so a change
 * in the machine's speed affects them equally.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { median } from "../../sim/metrics/sum.ts";
import { install } from "../../test/package/installed.ts";
import { type Options, type Row, roundsOf } from "../suite.ts";
import { LAUNCHER, medianOf, onOneCore, type Spent, spentBy } from "./measure.ts";

/** Boki, Nightcore, RPC servers, workflows, objects, and a `defineSystem` system with faults and invariants. */
const RUNS = [
  ["quickstart"],
  ["nightcore-quickstart", "--set", "duration=20s"],
  ["nightcore-against-rpc-hipstershop"],
  ["workflow-conflicts"],
  ["objects-index"],
  ["raft"],
];
const ONE_RUN = ["--set", "replications=1", "--jobs", "1", "--json", "--quiet"];
const RATIO_MAX = 1.05;

interface Measured extends Spent {
  readonly events: number;
}

export async function run(options: Options): Promise<Row[]> {
  if (options.baseline === undefined) {
    console.error("The suite regression was skipped, because it needs --baseline COMMIT.");
    return [];
  }
  const { directory, remove } = await install();
  const rows: Row[] = [];
  for (const args of RUNS) {
    const pairs: Measured[][] = [];
    // The first round fills the compile caches.
    for (let round = 0; round <= roundsOf(options); round++)
      pairs.push(await Promise.all([options.baseline, directory].map((folder) => measure(args, folder))));
    rows.push(rowOf(args[0]!, pairs.slice(1)));
  }
  remove();
  return rows;
}

async function measure(args: readonly string[], folder: string): Promise<Measured> {
  // A new folder has an empty cache. An older baseline has no --no-cache.
  const cwd = mkdtempSync(join(tmpdir(), "bokisim-bench-"));
  // One replication may miss the scenario's expectations, which gives status 1.
  const spent = await spentBy([join(folder, LAUNCHER), "run", ...args, ...ONE_RUN], cwd, [0, 1], onOneCore());
  rmSync(cwd, { recursive: true });
  const { variants }: ScenarioResult = JSON.parse(spent.stdout);
  return { ...spent, events: variants.reduce((sum, { events }) => sum + events, 0) };
}

function rowOf(scenario: string, pairs: readonly Measured[][]): Row {
  const [before, after] = [pairs.map((pair) => pair[0]!), pairs.map((pair) => pair[1]!)];
  const ratios = after.map(({ cpuSeconds }, i) => cpuSeconds / before[i]!.cpuSeconds);
  const [low, middle, high] = [Math.min(...ratios), median(ratios), Math.max(...ratios)].map((each) =>
    each.toFixed(3),
  );
  const seconds = [before, after].map((runs) => `${medianOf(runs, "cpuSeconds").toFixed(2)} s`);
  return {
    measure: `bokisim run ${scenario}`,
    program: "package",
    perSecond: after[0]!.events / medianOf(after, "cpuSeconds"),
    unit: "events",
    compared: `CPU time ${seconds.join(" to ")}, events ${(after[0]!.events / before[0]!.events).toFixed(2)} x`,
    check: `${median(ratios) > RATIO_MAX ? `ABOVE ${RATIO_MAX}` : "ok"}: ${middle} x (${low} to ${high})`,
  };
}
