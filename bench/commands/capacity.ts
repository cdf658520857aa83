/**
 * Measures a capacity search that must extend its warm-up several times, because the worker pools grow for seconds.
 * With `--baseline`, both versions run at once on one core.
 *
 * The runs that a search needs depend on its seed, so each round has other seeds and the figures are means.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CapacityResult } from "../../experiments/capacity/result.ts";
import { mean } from "../../sim/metrics/sum.ts";
import { install } from "../../test/package/installed.ts";
import type { Options, Row } from "../suite.ts";
import { LAUNCHER, onOneCore, spentBy } from "./measure.ts";

const APPLICATION = `name: previews
functions:
  page: { language: go, methods: { show: { steps: [{ cpu: 1ms }, { call: render.run }] } } }
  render: { language: go, methods: { run: { steps: [{ cpu: { lognormal: { median: 6ms, sigma: 0.5 } } }, { sleep: 20ms }] } } }
requests: { show: { call: page.show } }
mixes: { readers: { show: 100% } }
`;
const SCENARIO = `name: previews
system: nightcore
application: application.yaml
duration: 1s
cluster: { nodes: 1, coresPerNode: 4 }
workload: [{ name: readers, arrival: { poisson: { rate: 50/s } } }]
`;
const SEARCH = ["capacity", "scenario.yaml", "--slo", "p99<100ms", "--precision", "5%"];
const ONE_JOB = ["--jobs", "1", "--no-cache", "--json", "--quiet"];
const FIRST_SEEDS = [1, 11];
/** The capacities of two versions differ by the search's precision and by noise. */
const DIFFERENCE_MAX = 0.1;

interface Measured {
  readonly cpuSeconds: number;
  readonly runs: number;
  readonly events: number;
  readonly perSecond: number;
}

export async function run({ quick, baseline }: Options): Promise<Row[]> {
  const { directory, remove } = await install();
  const folders = baseline === undefined ? [directory] : [directory, baseline];
  const rounds: Measured[][] = [];
  for (const seed of quick ? FIRST_SEEDS.slice(0, 1) : FIRST_SEEDS)
    rounds.push(await Promise.all(folders.map((folder) => measure(folder, seed))));
  remove();
  const [own, base] = folders.map((_, i) => meanOf(rounds.map((round) => round[i]!)));
  if (base === undefined) return [rowOf("package", own!, "")];
  const verdict = Math.abs(own!.perSecond / base.perSecond - 1) <= DIFFERENCE_MAX ? "ok" : "WRONG capacity";
  const check = `${verdict}: ${(own!.cpuSeconds / base.cpuSeconds).toFixed(2)} x the CPU time`;
  return [rowOf("package", own!, check), rowOf("baseline", base, "")];
}

async function measure(folder: string, seed: number): Promise<Measured> {
  const cwd = mkdtempSync(join(tmpdir(), "bokisim-bench-"));
  writeFileSync(join(cwd, "application.yaml"), APPLICATION);
  writeFileSync(join(cwd, "scenario.yaml"), SCENARIO);
  const args = [join(folder, LAUNCHER), ...SEARCH, "--seed", String(seed), ...ONE_JOB];
  const { cpuSeconds, stdout } = await spentBy(args, cwd, [0], onOneCore());
  rmSync(cwd, { recursive: true });
  const { effort, variants }: CapacityResult = JSON.parse(stdout);
  return { cpuSeconds, ...effort!, perSecond: variants[0]!.perSecond!.mean };
}

function meanOf(rounds: readonly Measured[]): Measured {
  const of = (field: keyof Measured): number => mean(rounds.map((each) => each[field]));
  return { cpuSeconds: of("cpuSeconds"), runs: of("runs"), events: of("events"), perSecond: of("perSecond") };
}

function rowOf(program: string, { cpuSeconds, runs, events, perSecond }: Measured, check: string): Row {
  return {
    measure: "bokisim capacity, growing pools",
    program,
    perSecond: events / cpuSeconds,
    unit: "events",
    compared: `CPU time ${cpuSeconds.toFixed(1)} s, ${runs.toFixed(1)} runs, capacity ${perSecond.toFixed(0)}/s`,
    check,
  };
}
