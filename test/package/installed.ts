/** Packs a copy of this repository, and installs the package in an empty folder. */

import { type ExecFileOptions, execFile, execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, sep } from "node:path";

const ROOT = new URL("../..", import.meta.url).pathname;
/** These folders are not copied. */
const LEFT_OUT = new Set(["node_modules", ".git", "out", "dist"]);

export interface Ended {
  readonly status: number;
  readonly out: string;
  readonly err: string;
}

/** The environment without this repository's PATH entries and npm variables. */
export const USER_ENVIRONMENT: NodeJS.ProcessEnv = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD|VITEST|NODE_)/.test(name)),
  ),
  PATH: process.env
    .PATH!.split(delimiter)
    .filter((each) => !each.includes(`node_modules${sep}.bin`))
    .join(delimiter),
};

export function run(program: string, args: readonly string[], options: ExecFileOptions = {}): Promise<Ended> {
  return new Promise((resolve) => {
    execFile(program, args, { maxBuffer: 2 ** 26, env: USER_ENVIRONMENT, ...options }, (error, out, err) => {
      const status = error === null ? 0 : Number(error.code ?? 1);
      resolve({ status, out: String(out), err: String(err) });
    });
  });
}

export interface Installed {
  readonly tarball: string;
  /** The copy of the repository that was packed. */
  readonly clone: string;
  /** The files of that copy that packing wrote, even if it restored their contents. */
  readonly written: readonly string[];
  /** The folder that it was installed in. */
  readonly directory: string;
  readonly install: Ended;
  readonly remove: () => void;
}

/** Installs the working tree, or the given commit with that commit's dependencies. */
export async function install(commit?: string): Promise<Installed> {
  const place = mkdtempSync(join(tmpdir(), "bokisim-package-"));
  const copy = join(place, "checkout");
  // Pack a copy, because packing writes dist/.
  if (commit === undefined) copyWorkingTree(copy);
  else checkOut(commit, copy);
  const before = changeTimes(copy);
  const packed = await run("npm", ["pack", "--silent", "--pack-destination", place], { cwd: copy });
  const tarball = join(place, packed.out.trim());
  if (packed.status !== 0 || !existsSync(tarball)) throw new Error(`npm pack: ${packed.out}${packed.err}`);
  const directory = join(place, "empty");
  mkdirSync(directory);
  const installed = await run("npm", ["install", "--prefer-offline", tarball], { cwd: directory });
  return {
    tarball,
    clone: copy,
    written: [...changeTimes(copy)].filter(([file, time]) => before.get(file) !== time).map(([file]) => file),
    directory,
    install: installed,
    remove: () => rmSync(place, { recursive: true }),
  };
}

function copyWorkingTree(copy: string): void {
  for (const name of readdirSync(ROOT)) {
    if (!LEFT_OUT.has(name)) cpSync(join(ROOT, name), join(copy, name), { recursive: true });
  }
  symlinkSync(join(ROOT, "node_modules"), join(copy, "node_modules"));
}

function checkOut(commit: string, copy: string): void {
  mkdirSync(copy);
  execFileSync("git", ["archive", "--output", `${copy}.tar`, commit], { cwd: ROOT });
  execFileSync("tar", ["-xf", `${copy}.tar`], { cwd: copy });
  execFileSync("npm", ["ci", "--prefer-offline"], { cwd: copy, env: USER_ENVIRONMENT, stdio: "pipe" });
}

function changeTimes(folder: string): Map<string, number> {
  const paths = globSync("**", { cwd: folder, exclude: ["node_modules"] });
  const entries = paths.map((path) => [path, statSync(join(folder, path))] as const);
  return new Map(entries.filter(([, stats]) => stats.isFile()).map(([path, stats]) => [path, stats.ctimeMs]));
}

/** Size of all files below, in bytes. */
export function sizeOf(folder: string): number {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile())
    .reduce((sum, each) => sum + readFileSync(join(each.parentPath, each.name)).length, 0);
}
