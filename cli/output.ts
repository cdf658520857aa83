/**
 * Terminal output and output directories. All terminal text goes through this file, which escapes control
 * characters in user-supplied names.
 */

import { createHash, randomBytes } from "node:crypto";
import { existsSync, lstatSync } from "node:fs";
import { access, constants, readdir, realpath, rm, rmdir, writeFile } from "node:fs/promises";
import { dirname, join, parse, resolve } from "node:path";
import type { ReportKind } from "../reports/render/chart-names.ts";
import { showable, showableJson } from "../scenarios/format/characters.ts";
import {
  makeDirectory,
  removeLeftovers,
  type Target,
  targetOf,
  temporaryName,
} from "../scenarios/format/files/atomic-write.ts";
import { expectNoUsersFiles } from "../scenarios/format/files/own-files.ts";
import { InputError } from "../scenarios/format/input-error.ts";

/** Whether to use colour on a stream. Respects NO_COLOR (no-color.org) and FORCE_COLOR. */
export function isColoured(stream: NodeJS.WriteStream, environment = process.env): boolean {
  if (environment.NO_COLOR) return false;
  if (environment.FORCE_COLOR) return environment.FORCE_COLOR !== "0";
  return stream.isTTY === true && environment.TERM !== "dumb";
}

/** Prints text and waits until it is flushed, so that exiting cannot truncate it. */
export const print = (text: string): Promise<void> => write(showable(text));

/** Prints JSON or a fragment of it. Control characters are escaped in a way that preserves the value. */
export const printJson = (json: string): Promise<void> => write(showableJson(json));

/**
 * Prints a report, in colour if allowed. If a name in the report contains control characters, it is printed
 * without colour, because its colour codes could not be distinguished from those characters.
 */
export function printReport(render: (colour: boolean) => string): Promise<void> {
  const plain = render(false);
  return isColoured(process.stdout) && showable(plain) === plain ? write(render(true)) : print(plain);
}

const write = (text: string): Promise<void> =>
  new Promise((resolve) => process.stdout.write(text, () => resolve()));

/** Prints to standard error. */
export function printToStderr(text: string): void {
  process.stderr.write(showable(text));
}

/** Prints a status line to standard error, erasing the progress bar if there is one. */
export function printStatus(news: string): void {
  process.stderr.write(`${process.stderr.isTTY ? "\r\x1b[K" : ""}${showable(news)}\n`);
}

/** Restores the cursor and line wrapping, which the progress bar of a killed process leaves turned off. */
export function resetTerminal(): void {
  if (process.stderr.isTTY) process.stderr.write("\x1b[?25h\x1b[?7h");
}

/**
 * Lets the command finish and write its files even if standard output or standard error fails. A closed pipe
 * (`bokisim run x | head -1`) is not an error. Other failures, such as a full disk, are reported. The
 * returned function says whether one occurred.
 */
export function tolerateFullOutput(): () => boolean {
  let isLost = false;
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EPIPE" || isLost) return;
      isLost = true;
      if (stream === process.stdout) printToStderr(`bokisim: standard output: ${error.message}\n`);
    });
  }
  return () => isLost;
}

/** The folder that contains the default output directories. */
export const DEFAULT_PARENT = "out";

/**
 * Returns the default output directory for a name. Letters and digits of any script are kept, and other
 * characters become dashes. Names with non-ASCII symbols such as emoji get a hash suffix, so that they stay
 * distinct.
 */
export const defaultDirectory = (name: string): string =>
  directoryNamed(name, /[^\p{ASCII}\p{L}\p{M}\p{N}]/u.test(name.normalize("NFC")));

/**
 * Like `defaultDirectory`, but adds the hash if any character was replaced, so that `C++` and `C#` differ.
 */
export const distinctDirectory = (name: string): string => directoryNamed(name, true);

function directoryNamed(name: string, hashesReplacements: boolean): string {
  const normalized = name.normalize("NFC");
  const plain = normalized.replaceAll(/[^\p{L}\p{M}\p{N}_.-]+/gu, "-");
  const identity = hashesReplacements ? normalized : plain;
  // A truncated name gets a hash too, because long names often differ only at the end.
  const isLossless = identity === plain && plain.length <= NAME_LENGTH_MAX;
  const short = isLossless ? plain : `${plain.slice(0, NAME_LENGTH_MAX)}-${hashOf(identity)}`;
  return join(DEFAULT_PARENT, /^\.*$/.test(short) ? `scenario${short.replaceAll(".", "-")}` : short);
}

/** File systems limit names to 255 bytes, and one character can take four. */
const NAME_LENGTH_MAX = 60;

const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 8);

/**
 * Creates a directory and checks that it is writable, so that a long run does not fail at the end. `data`
 * lists the files that will be written there. None of them may overwrite an input file in `reads`. Other
 * files of the user are not protected, so use `prepareOutput` unless the user has named the files.
 */
export async function prepareDirectory(
  directory: string,
  data: readonly string[] = [],
  reads: readonly string[] = [],
): Promise<void> {
  try {
    const first = await makeDirectory(directory);
    if (first !== undefined) createdDirectories.push({ first: resolve(first), last: resolve(directory) });
    for (const each of [directory, join(directory, "charts")]) await removeLeftovers(each);
    await tryWriting(directory);
  } catch (error) {
    const { code, message } = await whyNoDirectory(error as NodeJS.ErrnoException, directory);
    const reason =
      code === "EEXIST" || code === "ENOTDIR"
        ? "the path exists and is not a directory"
        : code === "ENOENT"
          ? "the directory cannot be created, or the path contains a broken link"
          : message;
    throw cannotWrite(directory, reason);
  }
  for (const name of data) {
    const file = join(directory, name);
    const target = await targetOf(file).catch(({ code, message }: NodeJS.ErrnoException) => {
      throw cannotWrite(file, code === "EISDIR" ? "it is a directory" : message);
    });
    await expectNoInput(file, target, reads);
  }
}

async function expectNoInput(file: string, target: Target, reads: readonly string[]): Promise<void> {
  if (await overwritesAny(reads, target)) throw cannotWrite(file, "it is an input of this command");
}

/** Like `prepareDirectory`, but first rejects a directory in which a file of the user is in the way. */
export async function prepareOutput(
  directory: string,
  data: readonly string[],
  reads: readonly string[],
): Promise<void> {
  await expectReplaceable(directory, data, reads);
  await prepareDirectory(directory, data, reads);
}

/** Returns the names of the images that a command writes for one chart. */
export const pictureNames = (name: string, { png }: PictureChoice): string[] => [
  `${name}.svg`,
  ...(png ? [`${name}.png`] : []),
];

export interface ReportPlan extends PictureChoice {
  readonly kind: ReportKind;
  /** The files next to `charts/`. */
  readonly data: readonly string[];
  readonly reads: readonly string[];
  /** Returns the operations of the scenario, after which some charts are named. */
  readonly operations?: (() => Promise<readonly string[]>) | undefined;
}

/** Like `prepareOutput`, but also checks the report's `charts` subdirectory. */
export async function prepareReport(directory: string, plan: ReportPlan): Promise<void> {
  const { kind, data, reads, operations = async () => [] } = plan;
  const charts = join(directory, "charts");
  const pictures: string[] = [];
  for (const file of await readdir(charts).catch(() => [])) {
    const { canHaveChart } = await import("../reports/render/chart-names.ts");
    const { name } = parse(file);
    if (pictureNames(name, plan).includes(file) && (await canHaveChart(kind, name, operations)))
      pictures.push(file);
  }
  await expectReplaceable(directory, [...data, ...pictures.map((file) => join("charts", file))], reads);
  await prepareDirectory(directory, data, reads);
  if (lstatSync(charts, { throwIfNoEntry: false }) !== undefined) await prepareDirectory(charts, pictures);
}

/** Throws `InputError` if one of the named files exists and bokisim did not write it, or is in `reads`. */
export async function expectReplaceable(
  directory: string,
  names: readonly string[],
  reads: readonly string[] = [],
): Promise<void> {
  const paths = names.map((name) => join(directory, name));
  for (const path of paths) {
    // A path that is not writable is reported when its directory is prepared.
    const target = await targetOf(path).catch(() => undefined);
    if (target !== undefined) await expectNoInput(path, target, reads);
  }
  await expectNoUsersFiles(paths, "choose another directory with --out");
}

/** Writes and removes a test file. Throws if the directory is not writable or the disk is full. */
export async function tryWriting(directory: string): Promise<void> {
  const trial = join(directory, temporaryName());
  await writeFile(trial, randomBytes(TEST_FILE_BYTES)).finally(() => rm(trial, { force: true }));
}

/** Finds the real cause of a failed mkdir. On a read-only file system, Node reports ENOENT. */
async function whyNoDirectory(
  error: NodeJS.ErrnoException,
  directory: string,
): Promise<NodeJS.ErrnoException> {
  if (error.code !== "ENOENT") return error;
  let above = resolve(directory);
  while (!existsSync(above)) above = dirname(above);
  return access(above, constants.W_OK).then(
    () => error,
    (refusal) => refusal,
  );
}

/** Whether writing to the target would overwrite one of `files`, after resolving symlinks. */
export async function overwritesAny(
  files: readonly string[],
  { file, isReplaced }: Target,
): Promise<boolean> {
  if (!isReplaced) return false;
  const realPaths = await Promise.all(files.map((each) => realpath(each).catch(() => undefined)));
  return realPaths.includes(file);
}

/** The directories that this command created, as ranges from the topmost new one to the requested one. */
const createdDirectories: { readonly first: string; readonly last: string }[] = [];

/**
 * Removes the directories that this command created but left empty, for example after an invalid scenario.
 */
export async function removeEmptyDirectories(): Promise<void> {
  for (const { first, last } of createdDirectories.splice(0)) {
    for (let each = last; each.startsWith(first); each = dirname(each)) {
      const isGone = await rmdir(each).then(
        () => true,
        () => false,
      );
      if (!isGone) break;
    }
  }
}

/**
 * Size of the test file, which is smaller than any report. It holds random bytes, because a full disk still
 * accepts an empty file, and a compressing one accepts zeros.
 */
const TEST_FILE_BYTES = 65_536;

const cannotWrite = (path: string, reason: string): InputError =>
  new InputError(`cannot write to ${path}: ${reason}. Use --out to choose another directory.`);

/** Throws `InputError` if `--png` was given but no files will be written. */
export function checkPictures({ png, json, out }: PictureChoice): void {
  if (png && json && out === undefined) {
    throw new InputError("--png needs an output directory when used with --json. Add --out <directory>.");
  }
}

interface PictureChoice {
  readonly png?: true | undefined;
  readonly json?: true | undefined;
  readonly out?: string | undefined;
}
