/**
 * Measures the time of whole commands of the installed package, including start-up. It compares them with
 * `--baseline`, or else with a checkout, which must strip types as it loads.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { install } from "../../test/package/installed.ts";
import { type Options, type Row, roundsOf } from "../suite.ts";
import { LAUNCHER, medianOf, type Spent, spentBy } from "./measure.ts";

const ROOT = join(import.meta.dirname, "../..");
const HISTORY = join(ROOT, "docs/histories/register-stale-read.json");
const TINY = ["replications=1", "warmup=0ms", "duration=10ms"].flatMap((each) => ["--set", each]);

interface Measured {
  readonly name: string;
  readonly args: readonly string[];
  readonly status: number;
  /** A slow command gets three rounds and no warm-up, and `--quick` leaves it out. */
  readonly isSlow?: boolean;
}

const slow = (line: string, status = 0): Measured => ({
  name: line,
  args: line.split(" "),
  status,
  isSlow: true,
});

const COMMANDS: readonly Measured[] = [
  { name: "--help", args: ["--help"], status: 0 },
  { name: "check", args: ["check", HISTORY, "--model", "register"], status: 1 },
  // So short a run misses the scenario's expected throughput.
  { name: "run quickstart, 10 ms", args: ["run", "quickstart", ...TINY], status: 1 },
  slow("run quickstart"),
  slow("run objects-aux-data"),
  slow("run retry-storm"),
  slow("run raft"),
  slow("capacity nightcore-quickstart --slo p99<10ms"),
  slow("fuzz --runs 2000"),
  slow("fuzz --mutation 9 --runs 1000", 1),
];
const SLOW_ROUNDS = 3;

export async function run(options: Options): Promise<Row[]> {
  const installed = await install();
  const programs = [
    options.baseline === undefined
      ? { program: "checkout", file: join(ROOT, "cli/launch.cjs") }
      : { program: "baseline", file: join(options.baseline, LAUNCHER) },
    { program: "package", file: join(installed.directory, LAUNCHER) },
  ];
  const rows: Row[] = [];
  for (const { name, args, status, isSlow = false } of COMMANDS) {
    if (isSlow && options.quick) continue;
    const spent = programs.map((): Spent[] => []);
    // Round -1 fills the compile caches.
    for (let round = isSlow ? 0 : -1; round < (isSlow ? SLOW_ROUNDS : roundsOf(options)); round++) {
      // The order alternates, so that a drift of the machine's speed favours neither program.
      for (const i of round % 2 === 0 ? [0, 1] : [1, 0]) {
        // Every command starts with an empty cache. An older baseline has no --no-cache.
        rmSync(join(installed.directory, "out"), { recursive: true, force: true });
        const each = await spentBy([programs[i]!.file, ...args], installed.directory, [status]);
        if (round >= 0) spent[i]!.push(each);
      }
    }
    for (const [i, { program }] of programs.entries()) {
      const figure = (field: keyof Spent): string => {
        const [first, own] = [0, i].map((of) => medianOf(spent[of]!, field));
        return `${own!.toFixed(2)} s${i === 0 ? "" : ` (${(own! / first!).toFixed(2)} x)`}`;
      };
      rows.push({
        measure: `bokisim ${name}`,
        program,
        perSecond: undefined,
        unit: "times",
        compared: `CPU time ${figure("cpuSeconds")}, wall time ${figure("wallSeconds")}`,
        check: `ok: status ${status}`,
      });
    }
  }
  installed.remove();
  return rows;
}
