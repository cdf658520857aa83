/** Measures one command line, including its start-up. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { median } from "../../sim/metrics/sum.ts";

/** The path of the command in a folder in which bokisim is installed. */
export const LAUNCHER = "node_modules/bokisim/cli/launch.cjs";

export interface Spent {
  readonly wallSeconds: number;
  /** Summed over all threads. */
  readonly cpuSeconds: number;
  /** The peak size of the process. */
  readonly residentBytes: number;
}

/** Makes the command write its resource usage, which covers all its threads, to file descriptor 3. */
const REPORT_USAGE = `
import { writeSync } from "node:fs";
import { isMainThread } from "node:worker_threads";
if (isMainThread) process.on("exit", () => writeSync(3, JSON.stringify(process.resourceUsage())));
`;

/**
 * `args` starts with the launcher. Throws unless the command ends with an expected status. `prefix` is a command
 * that starts Node, such as `taskset`.
 */
export async function spentBy(
  args: readonly string[],
  cwd: string,
  expected: readonly number[] = [0],
  prefix: readonly string[] = [],
): Promise<Spent & { readonly stdout: string }> {
  const preload = `--import=data:text/javascript,${encodeURIComponent(REPORT_USAGE)}`;
  const [program, ...rest] = [...prefix, process.execPath, preload, ...args];
  const startMillis = performance.now();
  const child = spawn(program!, rest, { cwd, stdio: ["ignore", "pipe", "pipe", "pipe"] });
  const read = (descriptor: number): Promise<string> => text(child.stdio[descriptor] as Readable);
  const [[status], stdout, stderr, usage] = await Promise.all([
    once(child, "close"),
    read(1),
    read(2),
    read(3),
  ]);
  const wallSeconds = (performance.now() - startMillis) / 1_000;
  if (!expected.includes(status))
    throw new Error(`bokisim ${args.slice(1).join(" ")} ended with status ${status}: ${stderr}`);
  const { userCPUTime, systemCPUTime, maxRSS }: NodeJS.ResourceUsage = JSON.parse(usage);
  return {
    wallSeconds,
    cpuSeconds: (userCPUTime + systemCPUTime) / 1e6,
    residentBytes: maxRSS * 1_024,
    stdout,
  };
}

/** Returns the prefix that pins commands to one and the same core. It needs Linux. */
export function onOneCore(): string[] {
  const core = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))![1]!;
  return ["taskset", "-c", core];
}

export const medianOf = (spent: readonly Spent[], field: keyof Spent): number =>
  median(spent.map((each) => each[field]));
