/** Notes what a program learns of files through `node:fs`: at once, by a callback or by a promise. Streams open their files with these functions as well. */

import fs from "node:fs";
import { devNull } from "node:os";
import { isAbsolute, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { note, noteFile, noteWritten } from "./program-reads.ts";
import { type FileAspect, IDENTITY, nameOf } from "./questions.ts";
import { type Anything, type Listener, quietly, watchCalls } from "./watch-calls.ts";

export function watchFiles(): void {
  for (const [name, listen] of Object.entries(LISTENERS)) {
    watchCalls(fs, [name, `${name}Sync`], listen);
    watchCalls(fs.promises, [name], listen);
  }
  for (const place of [fs.realpath, fs.realpathSync]) watchCalls(place, ["native"], LISTENERS.realpath);
  watchCalls(process, ["loadEnvFile"], (file = ".env") => read(file));
}

const LISTENERS = {
  readFile: (file) => read(file),
  openAsBlob: (file) => read(file),
  open(file, flags) {
    if (isForReading(flags)) read(file);
    else write(file);
    const path = pathOf(file);
    return (handle: unknown) => {
      if (typeof handle === "number") opened.set(handle, path);
      else watchCalls(handle, ["stat"], () => watchStatus(path));
    };
  },
  read: (descriptor) => read(descriptor),
  readv: (descriptor) => read(descriptor),
  readdir: (directory, options) =>
    ask(options?.recursive ? "tree" : options?.withFileTypes ? "entries" : "content", directory),
  opendir: (directory, options) => ask(options?.recursive ? "tree" : "entries", directory),
  glob(patterns, options) {
    const directory = nameOf(pathOf(options?.cwd ?? ".")!);
    note("matches", JSON.stringify([directory, patterns].flat()));
  },
  exists: (file) => ask("presence", file),
  access: (file) => ask("access", file),
  stat: (file) => watchStatus(pathOf(file)),
  fstat: (descriptor) => watchStatus(opened.get(descriptor)),
  lstat(file) {
    ask("link", file);
    return watchStatus(pathOf(file));
  },
  readlink: (file) => ask("link", file),
  realpath: (file) => ask("target", file),
  statfs: () => note("unknown", "asks how full a disk is"),
  ...each(["watch", "watchFile"], () => note("unknown", "waits for files to change")),
  // What is read under the new name comes from the old.
  ...each(["copyFile", "cp", "link"], (from, to) => {
    ask("copy", from);
    // Afterwards, because Node looks meanwhile for what is there.
    return () => write(to);
  }),
  rename(from, to) {
    ask("copy", from);
    write(from);
    write(to);
  },
  symlink: (_, file) => write(file),
  ...each(["writeFile", "appendFile", "truncate", "mkdir", "rm", "rmdir", "unlink"], write),
} satisfies Record<string, Listener>;

function each(names: readonly string[], listen: Listener): Record<string, Listener> {
  return Object.fromEntries(names.map((name) => [name, listen]));
}

/** Paths by their descriptors. */
const opened = new Map<number, string | undefined>();

const STANDARD_INPUT = 0;

/** Undefined: it is open already, and was noted then. */
function pathOf(file: unknown): string | undefined {
  if (file instanceof URL) return fileURLToPath(file);
  if (typeof file !== "string" && !(file instanceof Uint8Array)) return undefined;
  const name = typeof file === "string" ? file : Buffer.from(file).toString();
  // From another directory the same name is another file.
  if (!isAbsolute(name)) note("place");
  return resolve(name);
}

function ask(aspect: FileAspect, file: unknown): void {
  const path = pathOf(file);
  if (path !== undefined) noteFile(aspect, path);
}

function read(file: unknown): void {
  if (file === STANDARD_INPUT) note("unknown", "reads standard input");
  const path = pathOf(file);
  if (path === undefined || path === devNull) return;
  noteFile("content", path);
  const found = fs.statSync(path, { throwIfNoEntry: false });
  if (found !== undefined && !found.isFile() && !found.isDirectory())
    note("unknown", "reads a pipe or a device");
}

function write(file: unknown): void {
  // Nothing is learnt by it, also not of the working directory.
  const path = typeof file === "string" ? resolve(file) : pathOf(file);
  if (path !== undefined) noteWritten(path);
}

const isForReading = (flags: unknown): boolean =>
  typeof flags === "string"
    ? /^r|^sr|a.*\+/.test(flags)
    : typeof flags !== "number" || (flags & (fs.constants.O_WRONLY | fs.constants.O_TRUNC)) === 0;

/** Most ask for the size, or whether it is a directory. The rest differs in every copy of a project, so it counts only once it is looked at. */
function watchStatus(path: string | undefined): ((found: Anything) => void) | undefined {
  if (path === undefined) return undefined;
  noteFile("status", path);
  return (found) => {
    for (const field of IDENTITY) watchField(found, field, () => noteFile("identity", path));
    watchField(found, "atimeMs", () => note("unknown", "asks when a file was last read"));
  };
}

/** With the same time as a date, and in nanoseconds. */
function watchField(found: Anything, field: string, onLook: () => void): void {
  for (const name of new Set(["Ms", "Ns", ""].map((unit) => field.replace(/Ms$/, unit)))) {
    // Newer versions of Node make dates of the milliseconds when they are asked for.
    if (!Object.hasOwn(found, name)) continue;
    let value = found[name];
    Object.defineProperty(found, name, {
      get() {
        quietly(onLook);
        return value;
      },
      set(other) {
        value = other;
      },
    });
  }
}
