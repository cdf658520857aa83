/** Measures one command line, including its start-up. */

import { spawnSync } from "node:child_process";
import { median } from "../suite.ts";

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

/** `args` starts with the launcher. Throws unless the command ends with the expected status. */
export function spentBy(args: readonly string[], cwd: string, expected = 0): Spent {
  const preload = `--import=data:text/javascript,${encodeURIComponent(REPORT_USAGE)}`;
  const startMillis = performance.now();
  const { status, stderr, output } = spawnSync(process.execPath, [preload, ...args], {
    cwd,
    encoding: "utf8",
    stdio: ["ignore", "ignore", "pipe", "pipe"],
  });
  const wallSeconds = (performance.now() - startMillis) / 1_000;
  if (status !== expected)
    throw new Error(`bokisim ${args.slice(1).join(" ")} ended with status ${status}: ${stderr}`);
  const { userCPUTime, systemCPUTime, maxRSS }: NodeJS.ResourceUsage = JSON.parse(output[3]!);
  return { wallSeconds, cpuSeconds: (userCPUTime + systemCPUTime) / 1e6, residentBytes: maxRSS * 1_024 };
}

export const medianOf = (spent: readonly Spent[], field: keyof Spent): number =>
  median(spent.map((each) => each[field]));
