/**
 * Files that are there whole or not at all: written beside, and put in place when they are complete. A full disk or a power cut leaves what was
 * there before.
 */

import { randomBytes } from "node:crypto";
import { closeSync, existsSync, linkSync, mkdirSync, openSync, renameSync, rmSync, statSync } from "node:fs";
import {
  access,
  constants,
  mkdir,
  open,
  readdir,
  readlink,
  realpath,
  rm,
  stat,
  writeFile,
} from "node:fs/promises";
import { dirname, join, resolve } from "node:path";

/** In parts where it is longer than a string can be. */
export type Content = string | Uint8Array | Iterable<string> | AsyncIterable<string>;

/** For what is to be written there. Returns the first directory that was missing, if any was. */
export async function makeDirectory(path: string): Promise<string | undefined> {
  returnToPlace();
  let first: string | undefined;
  for (let each = path; !existsSync(each) && each !== dirname(each); each = dirname(each)) first = each;
  // Alone: where a file system makes no directories, as /proc or one that mounts others by itself, `recursive` never ends.
  const isMade =
    first !== undefined &&
    (await mkdir(first).then(
      () => true,
      (error: NodeJS.ErrnoException) => {
        if (error.code !== "EEXIST") throw error;
        return false;
      },
    ));
  const next = await mkdir(path, { recursive: true });
  return isMade ? first : next;
}

/**
 * Goes where the working directory was, if somebody has removed it since, or put another in its place: names of files that count from it lead nowhere then, and
 * `mkdir` never ends.
 */
function returnToPlace(): void {
  // Node remembers what it was.
  const place = process.cwd();
  const there = statSync(place, { throwIfNoEntry: false });
  if (there !== undefined && there.ino === statSync(".").ino) return;
  mkdirSync(place, { recursive: true });
  process.chdir(place);
}

export async function writeWhole(path: string, content: Content): Promise<void> {
  const place = await writeBeside(path, content);
  await place();
}

/** The same where nothing has the name yet. False: something has, and stays; of two who try at the same time one is told so. */
export async function writeNew(path: string, content: Content): Promise<boolean> {
  returnToPlace();
  const beside = await writePart(path, MODE_DEFAULT, content, path);
  try {
    try {
      linkSync(beside, path);
    } catch {
      // Some file systems have no hard links. There the file is empty between these two calls.
      closeSync(openSync(path, "wx"));
      renameSync(beside, path);
    }
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw withPath(error, path);
  } finally {
    rmSync(beside, { force: true });
  }
}

/**
 * Files that belong together are put in place together, when the last is made: of two runs that end at the same time, one has all of them. What can be
 * made and written is, also where others cannot.
 */
export async function writeTogether(files: AsyncIterable<readonly [path: string, Content]>): Promise<void> {
  const errors: unknown[] = [];
  const fail = (error: unknown): void => void errors.push(error);
  const made: (readonly [path: string, Content])[] = [];
  try {
    for await (const file of files) made.push(file);
  } catch (error) {
    fail(error);
  }
  const places: Place[] = [];
  for (const [path, content] of made) {
    await writeBeside(path, content).then((place) => void places.push(place), fail);
  }
  // All in one go: between two of them another run could put its own in place.
  await Promise.all(places.map(async (place) => place()).map((placed) => placed.catch(fail)));
  if (errors.length > 0) throw errors[0];
}

/** Containers that share a directory may have the same process numbers. */
const OWN = randomBytes(6).toString("hex");
let written = 0;

/** Nobody writes one file, or those that belong together, for so long. */
const LEFT_MILLIS = 3_600_000;

/** Removes the files that processes had begun here when they were killed: those of large results fill a disk that nobody sees filled. */
export async function removeLeftovers(directory: string): Promise<void> {
  for (const name of await readdir(directory).catch(() => [])) {
    if (!/^\.bokisim-[\w-]+(\.part)?$/.test(name)) continue;
    const file = join(directory, name);
    const found = await stat(file).catch(() => undefined);
    if (found?.isFile() && Date.now() - found.mtimeMs > LEFT_MILLIS) await rm(file).catch(() => {});
  }
}

/** Puts a file in its place: at once, unless it has to be written there. */
type Place = () => void | Promise<void>;

async function writeBeside(path: string, content: Content): Promise<Place> {
  returnToPlace();
  const { file, mode, isReplaced } = await targetOf(path);
  if (!isReplaced) {
    return () =>
      writeFile(file, content).catch((error: NodeJS.ErrnoException) => {
        // The reader of a pipe has seen enough, which is no error.
        if (error.code !== "EPIPE") throw withPath(error, path);
      });
  }
  const beside = await writePart(file, mode, content, path);
  return () => {
    try {
      renameSync(beside, file);
    } catch (error) {
      rmSync(beside, { force: true });
      throw withPath(error, path);
    }
  };
}

/** Returns where it is, beside `file`. `path`: as the user knows the file. */
async function writePart(file: string, mode: number, content: Content, path: string): Promise<string> {
  // A name of its own: with more behind it the file's may be too long.
  const beside = join(dirname(file), `.bokisim-${OWN}-${written++}.part`);
  try {
    const handle = await open(beside, "w", mode);
    try {
      await handle.writeFile(content);
      await handle.datasync();
    } finally {
      await handle.close();
    }
  } catch (error) {
    await rm(beside, { force: true });
    throw withPath(error, path);
  }
  return beside;
}

/** Node names the file that cannot be opened, and not the one that a full disk takes no more of. */
export function withPath(error: unknown, path: string): unknown {
  if (error instanceof Error && "syscall" in error && !("path" in error)) {
    error.message += ` '${path}'`;
    Object.assign(error, { path });
  }
  return error;
}

export interface Target {
  /** Where links lead: they stay links. */
  readonly file: string;
  readonly mode: number;
  /** False: it is a pipe or a device and must stay one, or stands in a directory where nothing can be written beside it. */
  readonly isReplaced: boolean;
}

const MODE_DEFAULT = 0o666;

/** Throws where nothing can be written, also where only the file itself is protected: whoever did that wants to keep it. */
export async function targetOf(path: string): Promise<Target> {
  const found = await stat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
  // No name, as of a variable of the shell that is not set, has no directory.
  const canAdd = (file: string) => access(file && dirname(file), constants.W_OK);
  if (found === undefined) {
    const link = await readlink(path).catch(() => undefined);
    if (link !== undefined) return targetOf(resolve(dirname(path), link));
    await canAdd(path);
    return { file: path, mode: MODE_DEFAULT, isReplaced: true };
  }
  if (!found.isFile() && !found.isDirectory()) return { file: path, mode: found.mode, isReplaced: false };
  // Says of a directory what it is.
  await (await open(path, "r+")).close();
  const file = await realpath(path);
  const isReplaced = await canAdd(file).then(
    () => true,
    () => false,
  );
  return { file, mode: found.mode, isReplaced };
}
