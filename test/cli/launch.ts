/** Runs bokisim, or another program, in a child process. command.ts runs bokisim in the test's process. */

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { join } from "node:path";
import { builtCommand } from "../package/built.ts";

const ROOT = join(import.meta.dirname, "../..");

export interface CommandResult {
  /** Null if a signal ended the process. */
  readonly status: number | null;
  readonly out: string;
  readonly err: string;
}

export interface LaunchOptions {
  /** Defaults to the root of the repository. */
  readonly cwd?: string;
  /** Overrides variables of the test's environment. The value `undefined` removes a variable. */
  readonly env?: NodeJS.ProcessEnv;
  /** The whole of standard input. */
  readonly input?: string;
}

/** Resolves with any exit status. `child` lets a test send signals and read output before the process ends. */
export type RunningCommand = Promise<CommandResult> & { readonly child: ChildProcessWithoutNullStreams };

export function launch(
  program: string,
  args: readonly string[],
  { cwd = ROOT, env, input }: LaunchOptions = {},
): RunningCommand {
  const child = spawn(program, args, { cwd, env: { ...process.env, NO_COLOR: "1", ...env } });
  // A program may exit without reading its input, which breaks the pipe.
  child.stdin.on("error", () => {}).end(input);
  const result = new Promise<CommandResult>((resolve, reject) => {
    let out = "";
    let err = "";
    child.stdout.setEncoding("utf8").on("data", (text) => (out += text));
    child.stderr.setEncoding("utf8").on("data", (text) => (err += text));
    child.on("error", reject);
    child.on("close", (status) => resolve({ status, out, err }));
  });
  return Object.assign(result, { child });
}

export const node = (args: readonly string[], options?: LaunchOptions): RunningCommand =>
  launch(process.execPath, args, options);

/** Runs the built command. Isolated test files have no build, and use `bokisimFromSource`. */
export const bokisim = (args: readonly string[], options?: LaunchOptions): RunningCommand =>
  node([builtCommand(), ...args], options);

/** Returns a function that runs the built command in a directory. */
export const bokisimIn =
  (cwd: string) =>
  (...args: string[]): RunningCommand =>
    bokisim(args, { cwd });

/** Runs the TypeScript source, which starts more slowly but has the same code hash as the test's imports. */
export const bokisimFromSource = (args: readonly string[], options?: LaunchOptions): RunningCommand =>
  node([join(ROOT, "cli/bokisim.ts"), ...args], options);

/** Sends a signal when the command first writes to standard error, by which time it handles signals. */
export function interrupted(running: RunningCommand, signal: NodeJS.Signals = "SIGINT"): RunningCommand {
  running.child.stderr.once("data", () => running.child.kill(signal));
  return running;
}
