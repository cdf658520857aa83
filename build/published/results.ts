/** Runs the published experiments. The gallery and the validation page share their results, which take an hour. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { RESULT_FILES } from "../../reports/figures/saved/read.ts";
import { ROOT } from "../docs/markdown.ts";

/** The folder in which the commands run. */
export const PLACE = join(ROOT, "out/published");

/** The arguments of a command that simulates, and the directory that it writes, relative to `PLACE`. */
export interface Simulation {
  readonly args: readonly string[];
  readonly directory: string;
}

export function bokisim(args: readonly string[]): string {
  console.error(`bokisim ${args.join(" ")}`);
  mkdirSync(PLACE, { recursive: true });
  return execFileSync(process.execPath, [join(ROOT, "cli/bokisim.ts"), ...args], {
    cwd: PLACE,
    encoding: "utf8",
  });
}

export const isSaved = (directory: string): boolean =>
  RESULT_FILES.some((file) => existsSync(join(PLACE, directory, file)));

const simulated = new Set<string>();

/** With `reuse`, a saved result is kept. Nothing checks that it is up to date. */
export function simulate({ args, directory }: Simulation, reuse: boolean): void {
  if (simulated.has(directory) || (reuse && isSaved(directory))) return;
  bokisim([...args, "--quiet"]);
  simulated.add(directory);
}

/** The ablation's variants have one load each, so its curves come from a load sweep. */
export const isSwept = (scenario: string): boolean => scenario === "nightcore-ideas";

export function simulationOf(scenario: string): Simulation {
  const directory = `out/${scenario}`;
  const args = isSwept(scenario)
    ? ["sweep", scenario, "--seeds", "1", "--out", directory]
    : ["run", scenario];
  return { args, directory };
}

export const savedJson = <Result>(scenario: string, file = "result.json"): Result =>
  JSON.parse(readFileSync(join(PLACE, "out", scenario, file), "utf8"));
