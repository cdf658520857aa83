/**
 * Crash-safe storage for the finished runs of a command that has not ended yet: a folder with one file per
 * result. Every command resumes from such a store (result-cache.ts, ../sweep/journal.ts).
 *
 * Files are written atomically and gzip checksums them, so an entry is either intact or missing. Concurrent
 * commands can therefore share a folder without a lock.
 */

import { readdir, readFile, rm, rmdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { makeDirectory, writeAtomically } from "../../scenarios/format/files/atomic-write.ts";
import { pack, unpack } from "./queue/serialize.ts";

/** Keys are 32 hexadecimal digits. Values are JSON data. */
export interface ResultStore {
  readonly directory: string;
  /** Resolves to undefined if the entry is missing or damaged. */
  get(key: string): Promise<unknown>;
  /** Resolves once the entry is on disk. */
  put(key: string, value: unknown): Promise<void>;
  keys(): Promise<string[]>;
  delete(keys: Iterable<string>): Promise<void>;
  /** Calls `work` with the disk space of these entries freed. Restores the entries if `work` throws. */
  withoutEntries<T>(keys: Iterable<string>, work: () => Promise<T>): Promise<T>;
  /** Removes expired entries and abandoned temporary files, and then the folder if it is empty. */
  prune(): Promise<void>;
}

const EXTENSION = ".gz64";
/** Users may keep other files in the folder, so only these two patterns are ever deleted. */
const ENTRY = /^[0-9a-f]{32}\.gz64$/;
const TEMPORARY = /^\.bokisim-[\w-]+\.part$/;
const ENTRY_AGE_MAX_MILLIS = 7 * 24 * 60 * 60 * 1_000;
const TEMPORARY_AGE_MAX_MILLIS = 60_000;

export function resultStore(directory: string): ResultStore {
  const fileOf = (key: string): string => join(directory, key + EXTENSION);
  const names = (): Promise<string[]> => readdir(directory).catch(() => []);
  const write = async (key: string, value: unknown): Promise<void> => {
    await makeDirectory(directory);
    await writeAtomically(fileOf(key), pack(value));
  };
  return {
    directory,
    get: (key) =>
      readFile(fileOf(key), "utf8")
        .then(unpack)
        .catch(() => undefined),
    put: (key, value) =>
      write(key, value).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") throw error;
        // Another command pruned the folder while it was still empty.
        return write(key, value);
      }),
    keys: async () =>
      (await names()).filter((name) => ENTRY.test(name)).map((name) => name.slice(0, -EXTENSION.length)),
    async delete(keys) {
      for (const key of keys) await rm(fileOf(key), { force: true });
    },
    async withoutEntries(keys, work) {
      const saved = new Map<string, Buffer>();
      for (const file of [...keys].map(fileOf)) {
        const bytes = await readFile(file).catch(() => undefined);
        if (bytes === undefined) continue;
        saved.set(file, bytes);
        await rm(file, { force: true });
      }
      try {
        return await work();
      } catch (error) {
        for (const [file, bytes] of saved) await writeAtomically(file, bytes).catch(() => {});
        throw error;
      }
    },
    async prune() {
      for (const name of await names()) {
        if (!ENTRY.test(name) && !TEMPORARY.test(name)) continue;
        const file = join(directory, name);
        const ageMaxMillis = ENTRY.test(name) ? ENTRY_AGE_MAX_MILLIS : TEMPORARY_AGE_MAX_MILLIS;
        const found = await stat(file).catch(() => undefined);
        if (found !== undefined && Date.now() - found.mtimeMs > ageMaxMillis) await rm(file, { force: true });
      }
      await rmdir(directory).catch(() => {});
    },
  };
}
