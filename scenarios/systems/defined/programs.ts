/**
 * Programs of users that describe systems or code of functions: files, each with one such description, or several, as its default export. Every
 * thread that simulates loads them for itself.
 */

import { statSync } from "node:fs";
import { relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { isMainThread } from "node:worker_threads";
import { workerData } from "piscina";
import type { defineFunctions } from "../../../models/functions/functions.ts";
import { slip } from "../../../models/system/user-code-error.ts";
import { useFunctions } from "../runtime/functions.ts";
import { type AnySystem, useSystem } from "./known.ts";
import { prepareModules } from "./modules.ts";
import { notLoaded, type Program, ProgramError } from "./program-error.ts";
import { hashOf } from "./program-hash.ts";
import { forgetOldReads, mixedReads, unwatched } from "./program-reads.ts";
import { watchPrograms } from "./program-slips.ts";
import { watchReads } from "./program-watch.ts";
import { countReadsFrom } from "./questions.ts";

const programs: Program[] = [];
/** By what it describes, such as `system my-log`. */
const describedBy = new Map<string, Program>();
/** Of the code alone, when it was loaded. */
let codeHash = "";
/** Of what files and the environment said when they were asked for first. */
const hashes = new Map<string, string>();

/**
 * Loads programs that describe systems or code of functions, as `--load` does: files with `export default defineSystem({ ... })`, or
 * `defineFunctions`, or a list of such. From then on scenarios and applications may name these:
 *
 *     await loadSystems([new URL("my-log.ts", import.meta.url)]);
 *     const result = await simulate("my.yaml");
 *
 * Files and not the systems themselves, because runs are made on other threads, and each of those has to load them. A path counts from the
 * working directory. A file that was loaded before is not loaded again. What is wrong with one is a `ProgramError`.
 */
export async function loadSystems(files: readonly (string | URL)[]): Promise<void> {
  if (!isMainThread && files.length > 0) {
    watchPrograms();
    watchReads();
  }
  for (const given of files) {
    const path = given instanceof URL ? fileURLToPath(given) : given;
    const program = { path, file: resolve(path) };
    if (programs.some(({ file }) => file === program.file)) continue;
    countReadsFrom(program.file);
    await loadProgram(program);
    programs.push(program);
    codeHash = hashOnce(programFiles(), "code");
  }
}

async function loadProgram(program: Program): Promise<void> {
  const given = await defaultExport(
    program.path,
    '"export default defineSystem({ ... })", or defineFunctions({ ... })',
  );
  const names: string[] = [];
  for (const each of (Array.isArray(given) ? given : [given]) as readonly (AnySystem | Defined)[]) {
    if (isFunctions(each)) {
      names.push(...Object.keys(each.functions).map((name) => `program ${name}`));
      claim(names, program, () => useFunctions(each.functions));
    } else {
      names.push(`system ${each?.name}`);
      claim(names, program, () => useSystem(each));
    }
  }
}

/** What a program of a user gives; `forms`: what that shall be, for the message when there is nothing. */
export async function defaultExport(path: string, forms: string): Promise<unknown> {
  const file = resolve(path);
  const found = unwatched(() => statSync(file, { throwIfNoEntry: false }));
  if (found === undefined) throw new ProgramError(`${path}: no such file`);
  if (!found.isFile() || !/\.m?[jt]s$/.test(file))
    throw new ProgramError(`${path} is no program; the name of one ends in .ts, .mts, .js or .mjs`);
  prepareModules();
  const loaded = await import(pathToFileURL(file).href).catch((error) => {
    throw notLoaded(error, { path, file });
  });
  const { default: given } = loaded as { readonly default?: unknown };
  if (given === undefined) throw new ProgramError(`${path} has no default export; it needs ${forms}`);
  return given;
}

type Defined = ReturnType<typeof defineFunctions>;

const isFunctions = (given: AnySystem | Defined): given is Defined =>
  typeof given === "object" && given !== null && "functions" in given;

/** Names belong to one file. */
function claim(names: readonly string[], program: Program, use: () => void): void {
  const { path, file } = program;
  const twice = names.find((name, i) => names.indexOf(name) !== i);
  if (twice !== undefined) throw new ProgramError(`${path} describes the ${twice} twice; rename one`);
  // The same file again where something else was wrong with it before.
  const taken = names.find((name) => (describedBy.get(name)?.file ?? file) !== file);
  if (taken !== undefined)
    throw new ProgramError(
      `${path}: ${describedBy.get(taken)!.path} describes the ${taken} as well; rename one`,
    );
  try {
    use();
  } catch (error) {
    throw new ProgramError(`${path}: ${(error as Error).message}`);
  }
  for (const name of names) describedBy.set(name, program);
}

/** What a thread is to load before it runs anything. */
export interface LoadedPrograms {
  readonly files: readonly string[];
  readonly codeHash: string;
}

export const loadedPrograms = (): LoadedPrograms => ({ files: programFiles(), codeHash });

const programFiles = (): readonly string[] => programs.map(({ file }) => file);

/**
 * On a thread of a pool: what the one that started it had loaded. Threads start at any time of a search or comparison, and whoever waits for one goes on
 * writing: runs of two programs would be held against each other as if they were of one.
 */
export async function loadGivenPrograms(
  given: LoadedPrograms | undefined = (workerData as { programs?: LoadedPrograms } | null)?.programs,
): Promise<void> {
  if (given === undefined) return;
  await loadSystems(given.files).catch(({ message }: Error) => {
    throw slip(message);
  });
  if (given.codeHash === codeHash) return;
  const names = given.files.map((file) => relative(process.cwd(), file)).join(" or ");
  throw slip(`${names}, or what it imports, has changed since it was loaded; begin anew`);
}

/** Of all that programs say, and of what they name, such as what they import; undefined: there are none. */
export function programsHash(): string | undefined {
  return programs.length === 0 ? undefined : hashOnce(programFiles(), "all");
}

/** Changes with what threads keep that have run programs. */
export const programsState = (): string | undefined =>
  programs.length === 0 ? undefined : `${programsHash()} ${states}`;

/** The same of the program that describes a system; undefined: it ships. */
export function programHash(system: string): string | undefined {
  const program = describedBy.get(`system ${system}`);
  return program && hashOnce([program.file], "all");
}

/** How often other things than what programs name have changed. */
let states = 0;

/** Data that programs name, with what told then whether it was written again. */
const data = new Map<string, string>();

/**
 * Data that programs name or read, and that says something else than when it was asked for first. Code is read once, and data by some runs before it has changed
 * and by others afterwards: these do not belong together, and nobody may take them for what they are filed under.
 */
export function changedData(): readonly string[] {
  const written = [...data].flatMap(([file, stamp]) => (stampOf(file) === stamp ? [] : [file]));
  return [...new Set([...(written.length === 0 || isAllAsItWas() ? [] : written), ...mixedReads()])];
}

/** Some programs write the same again. */
function isAllAsItWas(): boolean {
  try {
    return hashOf(programFiles(), "all") === programsHash();
  } catch {
    // A program is gone.
    return false;
  }
}

function stampOf(file: string): string {
  const { mtimeMs, size } = statSync(file, { throwIfNoEntry: false }) ?? {};
  return `${mtimeMs} ${size}`;
}

/** Who calls bokisim from a program may have changed since the last time what others read, such as the environment. */
export function lookAtProgramsAgain(): void {
  for (const name of [...hashes.keys()].filter((each) => each.startsWith("all"))) hashes.delete(name);
  data.clear();
  if (forgetOldReads()) states++;
}

/** The same as long as a command runs, whatever is written meanwhile. */
function hashOnce(programs: readonly string[], counted: "code" | "all"): string {
  const name = [counted, ...programs].join("\0");
  const known = hashes.get(name);
  if (known !== undefined) return known;
  const hash = unwatched(() =>
    hashOf(programs, counted, (file) => data.set(file, data.get(file) ?? stampOf(file))),
  );
  hashes.set(name, hash);
  return hash;
}
