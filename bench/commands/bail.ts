/**
 * Measures how much CPU time `fuzz --bail` saves for a bug that appears in the first 20 runs. The whole campaign is that of
 * `--baseline`, or else of the same package. The two commands run side by side.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { install } from "../../test/package/installed.ts";
import type { Options, Row } from "../suite.ts";
import { LAUNCHER, medianOf, type Spent, spentBy } from "./measure.ts";

const BUGS = ["--mutation 9", "--system raft --mutation votesForAnybody"];

export async function run({ quick, baseline }: Options): Promise<Row[]> {
  const { directory, remove } = await install();
  const rows: Row[] = [];
  for (const bug of BUGS) {
    const bailing: Spent[] = [];
    const whole: Spent[] = [];
    for (let round = 0; round < (quick ? 1 : 3); round++) {
      const pair = await Promise.all([
        measure(directory, `${bug} --bail`),
        measure(baseline ?? directory, bug),
      ]);
      bailing.push(pair[0]);
      whole.push(pair[1]);
    }
    const [own, base] = [medianOf(bailing, "cpuSeconds"), medianOf(whole, "cpuSeconds")];
    rows.push({
      measure: `bokisim fuzz ${bug} --bail`,
      program: "package",
      perSecond: undefined,
      unit: "times",
      compared: `CPU time ${own.toFixed(1)} s, against ${base.toFixed(1)} s without --bail`,
      check: `ok: status 1, ${(own / base).toFixed(2)} x the CPU time`,
    });
  }
  remove();
  return rows;
}

async function measure(folder: string, options: string): Promise<Spent> {
  const cwd = mkdtempSync(join(tmpdir(), "bokisim-bench-"));
  const spent = await spentBy([join(folder, LAUNCHER), "fuzz", ...options.split(" "), "--quiet"], cwd, [1]);
  rmSync(cwd, { recursive: true });
  return spent;
}
