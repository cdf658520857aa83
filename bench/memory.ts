/**
 * Measures the memory needed for ten million records in the paper's deployment, with the engines' record
 * caches enabled. It runs in a separate process with a limited heap, so that the result reflects live data
 * and not lazy garbage collection.
 */

import { spawnSync } from "node:child_process";
import { START_UP_NANOS } from "../models/boki/deployment/cluster.ts";
import { CLUSTER_DEFAULTS } from "../models/boki/protocol/config.ts";
import type { WorkloadConfig } from "../models/boki/workload/config.ts";
import { MILLISECOND, type Nanos } from "../sim/units.ts";
import { appendsOf, deploy, PUBLISHED, producers } from "./boki.ts";
import type { Options, Row } from "./suite.ts";

const HEAP_MEBIBYTES = 3_200;
const LIMIT_GIBIBYTES = 4;

export async function run(options: Options): Promise<Row[]> {
  const records = options.quick ? 1_000_000 : 10_000_000;
  const { stdout, stderr, status } = spawnSync(
    process.execPath,
    [`--max-old-space-size=${HEAP_MEBIBYTES}`, import.meta.filename, String(records)],
    { encoding: "utf8" },
  );
  const [appended, residentBytes] = stdout.split(" ").map(Number);
  const measure = `Memory of ${(records / 1e6).toFixed(0)} million records of 1 KiB`;
  const row = { measure, program: "bokisim", perSecond: undefined, unit: "" };
  if (status !== 0 || residentBytes === undefined) {
    return [{ ...row, compared: "", check: `ABOVE: did not fit: ${stderr.slice(-200)}` }];
  }
  const gibibytes = residentBytes / 1024 ** 3;
  const check = `${gibibytes < LIMIT_GIBIBYTES ? "ok" : "ABOVE"}: ${appended} appended, limit ${LIMIT_GIBIBYTES} GiB`;
  return [{ ...row, compared: `${gibibytes.toFixed(2)} GiB peak resident`, check }];
}

/** Appends with 256 closed-loop clients. Prints the number of records and the peak resident size in bytes. */
function measureHere(records: number): void {
  const workload: WorkloadConfig = {
    ...producers(256, MILLISECOND),
    arrival: { kind: "closedLoop", clients: 256, think: { kind: "constant", value: 0 } },
    tagsPerRecord: 1,
  };
  const deployment = deploy({ boki: PUBLISHED, cluster: CLUSTER_DEFAULTS }, workload);
  const { simulation } = deployment;
  simulation.start();
  let largestBytes = 0;
  for (let at: Nanos = START_UP_NANOS; appendsOf(deployment) < records; at += 100 * MILLISECOND) {
    simulation.run(at);
    largestBytes = Math.max(largestBytes, process.memoryUsage().rss);
  }
  console.log(`${appendsOf(deployment)} ${largestBytes}`);
}

if (process.argv[1] === import.meta.filename) measureHere(Number(process.argv[2]));
