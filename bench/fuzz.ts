/**
 * Measures fuzzing throughput on one thread, in runs per CPU second with all checks enabled. It covers the
 * default cases of `bokisim fuzz`, and cases fixed at 9 nodes and 200 operations.
 */

import { runBatch } from "../experiments/fuzz/batch.ts";
import type { Campaign } from "../models/system/fuzz/case.ts";
import { median } from "../sim/metrics/sum.ts";
import { cpuSecondsOf, type Options, type Row, roundsOf } from "./suite.ts";

const GENERAL: Campaign = { system: "boki", seed: 1, mutation: "none", calm: false, given: {} };
const NINE_NODES_GIVEN = {
  population: { engines: 3, storages: 3, sequencers: 3 },
  settings: {},
  network: {},
  operations: 200,
};
const NINE_NODES: Campaign = { ...GENERAL, given: NINE_NODES_GIVEN };

const CONTENDERS = [
  ["9 nodes, 200 operations, no faults", { ...NINE_NODES, calm: true }],
  ["9 nodes, 200 operations, faults", NINE_NODES],
  ["default cases, no faults", { ...GENERAL, calm: true }],
  ["default cases, faults", GENERAL],
] as const satisfies readonly (readonly [string, Campaign])[];

export async function run(options: Options): Promise<Row[]> {
  const runs = options.quick ? 100 : 400;
  const rates: number[][] = CONTENDERS.map(() => []);
  const failed = CONTENDERS.map(() => 0);
  // The first round warms up the JIT compiler.
  for (let round = 0; round <= roundsOf(options); round++) {
    for (const [i, [, campaign]] of CONTENDERS.entries()) {
      const cpuSeconds = cpuSecondsOf(() => {
        failed[i]! += runBatch(campaign, round * runs, runs).failed.length;
      });
      if (round > 0) rates[i]!.push(runs / cpuSeconds);
    }
  }
  return CONTENDERS.map(([measure], i) => ({
    measure: `campaign: ${measure}`,
    program: "bokisim",
    perSecond: median(rates[i]!),
    unit: "runs",
    compared: "every 100th run is repeated",
    check: failed[i] === 0 ? "ok: no run failed" : `WRONG: ${failed[i]} runs failed`,
  }));
}
