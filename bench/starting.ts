/**
 * Measures the time of whole commands, including start-up. It compares the installed package with a checkout,
 * which must strip types as it loads. CPU time is summed over all threads and child processes.
 */

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { install } from "../test/package/installed.ts";
import { median, type Options, type Row, roundsOf } from "./suite.ts";

const ROOT = join(import.meta.dirname, "..");
const HISTORY = join(ROOT, "docs/histories/register-stale-read.json");

const COMMANDS = [
  { args: ["--help"], status: 0 },
  { args: ["check", HISTORY, "--model", "register"], status: 1 },
  { args: ["run", "quickstart", "--out", "quickstart"], status: 0 },
];

interface Spent {
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
}

export async function run(options: Options): Promise<Row[]> {
  const installed = await install();
  const programs = [
    { program: "package", file: join(installed.directory, "node_modules/bokisim/cli/launch.cjs") },
    { program: "checkout", file: join(ROOT, "cli/launch.cjs") },
  ];
  const rows: Row[] = [];
  for (const { args, status } of COMMANDS) {
    const spent = programs.map((): Spent[] => []);
    // Round -1 fills the compile caches.
    for (let round = -1; round < roundsOf(options); round++) {
      for (const [i, { file }] of programs.entries()) {
        const each = spentBy([file, ...args], installed.directory, status);
        if (round >= 0) spent[i]!.push(each);
      }
    }
    for (const [i, { program }] of programs.entries()) {
      const cpuSeconds = median(spent[i]!.map((each) => each.cpuSeconds));
      const wallSeconds = median(spent[i]!.map((each) => each.wallSeconds));
      rows.push({
        measure: `bokisim ${args.slice(0, args[0] === "run" ? 2 : 1).join(" ")}`,
        program,
        perSecond: 1 / cpuSeconds,
        unit: "times",
        compared: `${cpuSeconds.toFixed(2)} s CPU time, ${wallSeconds.toFixed(2)} s wall time`,
        check: `ok: status ${status}`,
      });
    }
  }
  installed.remove();
  return rows;
}

/** Uses bash's `time`, which includes all threads and child processes. */
function spentBy(args: readonly string[], cwd: string, expected: number): Spent {
  const script = "TIMEFORMAT='%3R %3U %3S'; time \"$@\" > /dev/null 2> /dev/null";
  const { status, stderr } = spawnSync("bash", ["-c", script, "bash", process.execPath, ...args], {
    cwd,
    encoding: "utf8",
  });
  if (status !== expected) throw new Error(`bokisim ${args.slice(1).join(" ")} ended with status ${status}`);
  const [wall, user, system] = stderr.trim().split(" ").map(Number);
  return { cpuSeconds: user! + system!, wallSeconds: wall! };
}
