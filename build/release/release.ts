/** Reads the command line of `npm run release`, and runs the steps that it selects. */

import { spawnSync } from "node:child_process";
import { parseArgs } from "node:util";
import type { Step } from "./steps.ts";

const USAGE = "Usage: npm run release -- [--list] [--baseline COMMIT] [--from STEP] [STEP...]";

export interface Surroundings {
  readonly cwd: string;
  readonly stepsFor: (baseline: string | undefined) => readonly Step[];
  readonly print: (line: string) => void;
}

interface Request {
  readonly steps: readonly Step[];
  readonly isListing: boolean;
  /** Returns the arguments that run the selected steps from this one on. */
  resumeAt(step: Step): string[];
}

/** Returns the exit status: 1 if a step failed, and 2 if none was started. */
export function release(args: readonly string[], { cwd, stepsFor, print }: Surroundings): number {
  let request: Request;
  try {
    request = requestOf(args, stepsFor);
  } catch (error) {
    print(`${(error as Error).message}\n${USAGE}`);
    return 2;
  }
  const { steps, isListing, resumeAt } = request;
  if (isListing) {
    const width = Math.max(...steps.map(({ name }) => name.length));
    for (const { name, purpose } of steps) print(`${name.padEnd(width)}  ${purpose}`);
    return 0;
  }
  const blocked = steps.filter(({ obstacle }) => obstacle !== undefined);
  for (const { name, obstacle } of blocked) print(`Cannot run the step ${name}. ${obstacle}`);
  if (blocked.length > 0) return 2;

  for (const step of steps) {
    const [program, ...rest] = step.command;
    // An interrupt ends this process too, so the way to resume is printed before the step.
    const resume = `npm run release -- ${resumeAt(step).join(" ")}`;
    print(`\n== ${step.name} == (to resume here: ${resume})`);
    const env = { ...process.env, ...step.env };
    const { status, error } = spawnSync(program, rest, { cwd, env, stdio: "inherit" });
    if (status === 0) continue;
    print(`The step ${step.name} failed${error ? ` (${error.message})` : ""}. To resume, run: ${resume}`);
    return 1;
  }
  print("\nDone. Read the diff, and run .ci/run before you commit it.");
  return 0;
}

/** Throws if the command line is invalid. */
function requestOf(args: readonly string[], stepsFor: Surroundings["stepsFor"]): Request {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: { list: { type: "boolean" }, baseline: { type: "string" }, from: { type: "string" } },
    allowPositionals: true,
  });
  const { list = false, baseline, from } = values;
  const all = stepsFor(baseline);
  const names = all.map(({ name }) => name);
  const unknown = [...positionals, from].find((name) => name !== undefined && !names.includes(name));
  if (unknown !== undefined)
    throw new Error(`There is no step "${unknown}". The steps are ${names.join(", ")}.`);
  if (from !== undefined && positionals.length > 0)
    throw new Error("Pass --from or the names of steps, not both.");
  const isNamed = positionals.length > 0;
  const steps = isNamed
    ? all.filter(({ name }) => positionals.includes(name))
    : all.slice(from === undefined ? 0 : names.indexOf(from));
  return {
    steps,
    isListing: list,
    resumeAt: (step) => [
      ...(baseline === undefined ? [] : ["--baseline", baseline]),
      ...(isNamed ? steps.slice(steps.indexOf(step)).map(({ name }) => name) : ["--from", step.name]),
    ],
  };
}
