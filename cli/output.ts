/** What a command writes, and where. All words for the terminal pass through here: names in them may have characters that it would obey. */

import { createHash, randomBytes } from "node:crypto";
import { existsSync, lstatSync } from "node:fs";
import { access, constants, realpath, rm, rmdir, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { showable, showableJson } from "../scenarios/format/characters.ts";
import {
  makeDirectory,
  removeLeftovers,
  type Target,
  targetOf,
} from "../scenarios/format/files/whole-file.ts";
import { InputError } from "../scenarios/format/input-error.ts";

/** Whether colours may be written to a stream: a terminal that can, unless the user said otherwise (no-color.org). */
export function isColoured(stream: NodeJS.WriteStream, environment = process.env): boolean {
  if (environment.NO_COLOR) return false;
  if (environment.FORCE_COLOR) return environment.FORCE_COLOR !== "0";
  return stream.isTTY === true && environment.TERM !== "dumb";
}

/** Writes text and waits until it is out, so that the end of the process cuts nothing off. */
export const print = (text: string): Promise<void> => write(showable(text));

/** The same of JSON, or a part of it, which has to say what it said. */
export const printJson = (json: string): Promise<void> => write(showableJson(json));

/** The same with colours, where they may be. Those of a report cannot be told from what a name in it has, so one with such a name goes without. */
export function printReport(render: (colour: boolean) => string): Promise<void> {
  const plain = render(false);
  return isColoured(process.stdout) && showable(plain) === plain ? write(render(true)) : print(plain);
}

const write = (text: string): Promise<void> =>
  new Promise((resolve) => process.stdout.write(text, () => resolve()));

/** To standard error. */
export function printAside(text: string): void {
  process.stderr.write(showable(text));
}

/** The same as a line of its own, also where a bar is. */
export function tell(news: string): void {
  process.stderr.write(`${process.stderr.isTTY ? "\r\x1b[K" : ""}${showable(news)}\n`);
}

/**
 * Lets work and its files be finished where standard output or standard error take no more. A reader that has seen enough (`bokisim run x | head -1`) is
 * no error. A full disk is: the function that this returns says whether there was one, and people are told.
 */
export function tolerateFullOutput(): () => boolean {
  let isLost = false;
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EPIPE" || isLost) return;
      isLost = true;
      if (stream === process.stdout) printAside(`bokisim: standard output: ${error.message}\n`);
    });
  }
  return () => isLost;
}

/**
 * Letters of every script may be in a file's name. What systems and shells take otherwise may not, and a name of dots is another folder. Pictures
 * become dashes as well, and what differs in them only is told apart by a hash.
 */
export const defaultDirectory = (name: string): string =>
  directoryNamed(name, /[^\p{ASCII}\p{L}\p{M}\p{N}]/u.test(name.normalize("NFC")));

/** The same with a hash wherever anything became a dash, so that `C++` and `C#` have one each. */
export const distinctDirectory = (name: string): string => directoryNamed(name, true);

function directoryNamed(name: string, tellsReplaced: boolean): string {
  const whole = name.normalize("NFC");
  const plain = whole.replaceAll(/[^\p{L}\p{M}\p{N}_.-]+/gu, "-");
  const telling = tellsReplaced ? whole : plain;
  // Long names often differ in their ends only.
  const isWhole = telling === plain && plain.length <= NAME_LENGTH_MAX;
  const short = isWhole ? plain : `${plain.slice(0, NAME_LENGTH_MAX)}-${hashOf(telling)}`;
  return join("out", /^\.*$/.test(short) ? `scenario${short.replaceAll(".", "-")}` : short);
}

/** File systems take 255 bytes, and a letter of two units may have four. */
const NAME_LENGTH_MAX = 60;

const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 8);

/**
 * Makes a directory and tries to write there, so that nobody finds out after an hour that it cannot be done. `data`: the files that will be
 * written there. `reads`: the files that the command reads, which none of those may replace.
 */
export async function prepareDirectory(
  directory: string,
  data: readonly string[] = [],
  reads: readonly string[] = [],
): Promise<void> {
  try {
    const first = await makeDirectory(directory);
    if (first !== undefined) made.push({ first: resolve(first), last: resolve(directory) });
    for (const each of [directory, join(directory, "charts")]) await removeLeftovers(each);
    await tryWriting(directory);
  } catch (error) {
    const { code, message } = await whyNoDirectory(error as NodeJS.ErrnoException, directory);
    const reason =
      code === "EEXIST" || code === "ENOTDIR"
        ? "there is something of that name that is no directory"
        : code === "ENOENT"
          ? "no directory can be made there, or a link leads nowhere"
          : message;
    throw cannotWrite(directory, reason);
  }
  for (const name of data) {
    const file = join(directory, name);
    const target = await targetOf(file).catch(({ code, message }: NodeJS.ErrnoException) => {
      throw cannotWrite(file, code === "EISDIR" ? "it is a directory" : message);
    });
    if (await isAmong(reads, target)) throw cannotWrite(file, "the command reads this file");
  }
}

/** The same for a report with charts, which have a directory of their own in it. */
export async function prepareReport(
  directory: string,
  data: readonly string[],
  reads: readonly string[],
): Promise<void> {
  await prepareDirectory(directory, data, reads);
  const charts = join(directory, "charts");
  if (lstatSync(charts, { throwIfNoEntry: false }) !== undefined) await prepareDirectory(charts);
}

/** Throws where the disk is full. */
export async function tryWriting(directory: string): Promise<void> {
  const trial = join(directory, `.bokisim-${process.pid}`);
  await writeFile(trial, randomBytes(TRIAL_BYTES)).finally(() => rm(trial, { force: true }));
}

/** Of a file system that is read-only, Node says that the directory to be made does not exist. */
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

/** Whether writing to a target would replace one of the files, whatever names they are given by. */
export async function isAmong(files: readonly string[], { file, isReplaced }: Target): Promise<boolean> {
  if (!isReplaced) return false;
  const places = await Promise.all(files.map((each) => realpath(each).catch(() => undefined)));
  return places.includes(file);
}

/** Directories that this command has made: the first that was missing, and the one that was wanted. */
const made: { readonly first: string; readonly last: string }[] = [];

/** Removes those in which nothing was written, as where the scenario is wrong. */
export async function removeEmptyDirectories(): Promise<void> {
  for (const { first, last } of made.splice(0)) {
    for (let each = last; each.startsWith(first); each = dirname(each)) {
      const isGone = await rmdir(each).then(
        () => true,
        () => false,
      );
      if (!isGone) break;
    }
  }
}

/** A full disk still takes an empty file, and one that compresses takes zeros. Less than any report has. */
const TRIAL_BYTES = 65_536;

const cannotWrite = (path: string, reason: string): InputError =>
  new InputError(`cannot write to ${path}: ${reason}; --out names another directory`);

/** Pictures are files: an `InputError` where none would be written. */
export function checkPictures({ png, json, out }: PictureChoice): void {
  if (png && json && out === undefined) {
    throw new InputError("--png writes files, and --json writes none: --out says where to");
  }
}

interface PictureChoice {
  readonly png?: true | undefined;
  readonly json?: true | undefined;
  readonly out?: string | undefined;
}
