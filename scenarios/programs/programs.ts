/**
 * Loads users' programs: modules whose default export is one definition, such as a system, or a list of them.
 * The caller says what a definition means. Every thread that simulates loads the programs itself.
 */

import { realpathSync, statSync } from "node:fs";
import { relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { USER_CODE_ERROR, userCodeError } from "../../models/system/user-code/user-code-error.ts";
import { announceRead, type FileRead } from "../format/files/file-changes.ts";
import { loadedModules, recordModule } from "./loaded-modules.ts";
import { prepareModules } from "./modules.ts";
import { loadError, type Program, ProgramError } from "./program-error.ts";
import { hashFiles, hashModules, isInstalled, modulesOf } from "./program-hash.ts";

/** One value that a program exports. */
export interface Definition {
  /** The names that the value defines, such as `system my-log`. Each name belongs to one file. */
  readonly names: readonly string[];
  /** Makes the value available to scenarios. Throws if the value is invalid. */
  readonly register: () => void;
}

export interface ProgramKind {
  /** An example of a valid default export, for error messages. */
  readonly expected: string;
  readonly definitionOf: (exported: unknown) => Definition;
}

/** The programs that a thread must load before it runs anything. */
export interface LoadedPrograms {
  readonly files: readonly string[];
  /** The hash of their modules at the time they were loaded. */
  readonly codeHash: string;
  /** The files that `codeHash` covers, and the modules of installed packages that the programs have loaded. */
  readonly modules: readonly string[];
  /** The hash of `modules`. Unlike `codeHash`, it can differ between machines that run the same programs. */
  readonly modulesHash: string;
}

let loaded: LoadedPrograms = { files: [], codeHash: "", modules: [], modulesHash: "" };
const definedBy = new Map<string, Program & { readonly hash: string }>();

/** Imports each file that is not loaded yet and registers its definitions. Throws `ProgramError`. */
export async function loadPrograms(files: readonly (string | URL)[], kind: ProgramKind): Promise<void> {
  for (const given of files) {
    const path = given instanceof URL ? fileURLToPath(given) : given;
    const file = resolve(path);
    if (loaded.files.includes(file)) continue;
    const exported = await defaultExport(path, kind.expected);
    const definitions = (Array.isArray(exported) ? exported : [exported]).map(kind.definitionOf);
    register(definitions, { path, file });
    const all = [...loaded.files, file];
    const hashed = modulesOf(all);
    const imported = loadedModules().map((each) => each.file);
    const modules = [...new Set([...hashed, ...imported.sort()])];
    for (const each of modules) announceRead(each);
    loaded = { files: all, codeHash: hashFiles(hashed), modules, modulesHash: hashFiles(modules) };
  }
}

/** Imports a program and returns its default export. `expected` is shown if it has none. */
export async function defaultExport(path: string, expected: string): Promise<unknown> {
  const file = resolve(path);
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined) throw new ProgramError(`${path}: no such file`);
  if (!found.isFile() || !/\.m?[jt]s$/.test(file))
    throw new ProgramError(`${path} is not a program; the file name must end in .ts, .mts, .js or .mjs`);
  prepareModules();
  recordModule(realpathSync(file));
  const module: { readonly default?: unknown } = await import(pathToFileURL(file).href).catch((error) => {
    throw loadError(error, { path, file });
  });
  if (module.default === undefined)
    throw new ProgramError(`${path} has no default export; it needs ${expected}`);
  return module.default;
}

function register(definitions: readonly Definition[], { path, file }: Program): void {
  const hash = hashModules([file]);
  const seen = new Set<string>();
  for (const definition of definitions) {
    for (const name of definition.names) {
      if (seen.has(name)) throw new ProgramError(`${path} defines the ${name} twice; rename one`);
      seen.add(name);
      // A file whose first load failed halfway may claim its own names again.
      const owner = definedBy.get(name);
      if (owner !== undefined && owner.file !== file)
        throw new ProgramError(`${path}: ${owner.path} also defines the ${name}; rename one`);
    }
    try {
      definition.register();
    } catch (error) {
      throw new ProgramError(`${path}: ${(error as Error).message.replace(USER_CODE_ERROR, "")}`);
    }
    for (const name of definition.names) definedBy.set(name, { path, file, hash });
  }
}

export const loadedPrograms = (): LoadedPrograms => loaded;

export const hasPrograms = (): boolean => loaded.files.length > 0;

let verifiedHash: string | undefined;

/**
 * Throws unless this thread loaded the same code as the main thread. Threads start throughout an experiment,
 * so an edit in between would mix runs of two versions of a program.
 */
export function expectSamePrograms({ files, modules, modulesHash }: LoadedPrograms): void {
  // The threads' lists can differ, for example if a script imported a module before it loaded the programs.
  if (modulesHash === loaded.modulesHash || modulesHash === verifiedHash) return;
  if (modulesHash === hashFiles(modules)) {
    verifiedHash = modulesHash;
    return;
  }
  const names = files.map((file) => relative(process.cwd(), file)).join(" or ");
  throw userCodeError(`${names}, or what it imports, has changed since it was loaded; run the command again`);
}

/** Returns the user's modules that this thread has loaded, but that the main thread's hashes do not cover. */
export function unhashedModules({ modules }: LoadedPrograms): FileRead[] {
  const hashed = new Set(modules);
  return loadedModules().filter(({ file }) => !hashed.has(file) && !isInstalled(file));
}

/** The hash of all loaded programs' modules, or undefined if no program is loaded. */
export const programsHash = (): string | undefined => (hasPrograms() ? loaded.codeHash : undefined);

/** The hash of the program that has a definition, such as `system paxos`, or undefined for a built-in one. */
export const programHash = (name: string): string | undefined => definedBy.get(name)?.hash;

/** The path of the program that defines a system, or undefined for a built-in system. */
export const programFile = (system: string): string | undefined => definedBy.get(`system ${system}`)?.file;
