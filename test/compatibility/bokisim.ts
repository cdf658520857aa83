/** Runs the installed command, or that of the checkout, in a separate process. */

import { spawn } from "node:child_process";
import { join } from "node:path";
import manifest from "../../package.json" with { type: "json" };
import { builtCommand } from "../package/built.ts";

const ROOT = join(import.meta.dirname, "../..");

export interface Ended {
  readonly status: number | null;
  readonly out: string;
  readonly err: string;
}

export interface Surroundings {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** Presses Ctrl-C once the command has written to standard error. */
  readonly interrupted?: boolean;
}

export const bokisim = (args: readonly string[], surroundings?: Surroundings): Promise<Ended> =>
  node([builtCommand(), ...args], surroundings);

export const bokisimOfCheckout = (args: readonly string[]): Promise<Ended> =>
  node([join(ROOT, manifest.bin.bokisim), ...args]);

export function node(
  args: readonly string[],
  { cwd = ROOT, env: extra, interrupted = false }: Surroundings = {},
): Promise<Ended> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, NO_COLOR: "1", ...extra };
    const child = spawn(process.execPath, args, { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
    let out = "";
    let err = "";
    child.stdout.on("data", (data) => {
      out += data;
    });
    child.stderr.on("data", (data) => {
      if (err === "" && interrupted) child.kill("SIGINT");
      err += data;
    });
    child.on("error", reject);
    child.on("close", (status) => resolve({ status, out, err }));
  });
}
