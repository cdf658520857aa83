/**
 * Work whose results are kept in a folder until all of it is done. Whoever is killed or loses power, and asks for the same again, gets what was finished: as
 * from the server of a queue (queue/queue.ts), under the same names.
 */

import { readdir, readFile, rm, rmdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { makeDirectory, writeWhole } from "../../scenarios/format/files/whole-file.ts";
import { idOf, ownCode, pack, queueName, unpack } from "./queue/parcel.ts";
import { createSpotCheck } from "./spot-check.ts";
import { threads } from "./threads.ts";
import type { Asked, Work, Workers } from "./workers.ts";

export interface KeptWork {
  readonly workers: Workers;
  /** Removes what was kept, once it is of no more use. What other commands keep there stays, as they may have been killed and be asked for again. */
  readonly remove: () => Promise<void>;
  /** Writes what came of it all. On a full disk it gets the room of what is kept, which is there again where that is not enough. */
  readonly withRoom: <T>(write: () => Promise<T>) => Promise<T>;
}

/** With what was half written when a process was killed. People may keep other things beside them. */
const KEPT = /^([0-9a-f]{32}\.gz64|\.bokisim-[\w-]+\.part)$/;
/** What is in a file. */
interface Kept {
  readonly result: unknown;
}

/** Nobody writes for so long, and nobody asks again after so long. */
const WRITING_MILLIS = 60_000;
const FORGOTTEN_MILLIS = 7 * 24 * 60 * 60 * 1_000;

/** `directory`: undefined where nothing is to be kept; made when there is something. `onFound`: told once that something was finished before. */
export function keptWork(
  directory: () => string | undefined,
  onFound: (directory: string) => void,
  own: Workers = threads,
  hasPrograms?: boolean,
): KeptWork {
  let code: string | undefined;
  let hasRoom = true;
  let hasFound = false;
  const used = new Set<string>();
  const isLeft = async (file: string): Promise<boolean> => {
    const { mtimeMs } = await stat(file).catch(() => ({ mtimeMs: Number.POSITIVE_INFINITY }));
    return Date.now() - mtimeMs > (file.endsWith(".part") ? WRITING_MILLIS : FORGOTTEN_MILLIS);
  };
  const remove = async (isAll = false): Promise<void> => {
    const place = directory();
    if (place === undefined) return;
    for (const name of await readdir(place).catch(() => [])) {
      const file = join(place, name);
      if (KEPT.test(name) && (isAll || used.has(file) || (await isLeft(file))))
        await rm(file, { force: true });
    }
    await rmdir(place).catch(() => {});
  };
  const holds = createSpotCheck(() => remove(true), hasPrograms);
  const keep = async (place: string, file: string, result: unknown): Promise<void> => {
    if (!hasRoom) return;
    try {
      await makeDirectory(place);
      await writeWhole(file, pack({ result } satisfies Kept));
    } catch {
      // What is left of the room is for what comes of it all.
      hasRoom = false;
    }
  };
  const workers: Workers = {
    async perform<Task, Result, Progress>(
      work: Work<Task, Result, Progress>,
      task: Task,
      asked?: Asked<Progress>,
    ): Promise<Result> {
      const place = directory();
      if (place === undefined) return own.perform(work, task, asked);
      code ??= queueName(ownCode());
      const file = join(place, `${idOf(work, task, `${code} `)}.gz64`);
      // Variants that are the same, for instance, ask for a run twice.
      const isAskedAgain = used.has(file);
      used.add(file);
      // What a disk has damaged cannot be unpacked: gzip has a checksum.
      const { result: before } = await readFile(file, "utf8")
        .then((text) => unpack(text) as Partial<Kept>)
        .catch((): Partial<Kept> => ({}));
      if (before !== undefined && (await holds(before, () => own.perform(work, task, asked)))) {
        if (!hasFound && !isAskedAgain) {
          onFound(place);
          hasFound = true;
        }
        return before as Result;
      }
      const result = await own.perform(work, task, asked);
      await keep(place, file, result);
      return result;
    },
  };
  return {
    workers,
    remove: () => remove(),
    async withRoom(write) {
      try {
        return await write();
      } catch (error) {
        if (!isFull(error)) throw error;
        const texts = new Map<string, string>();
        for (const file of used)
          await readFile(file, "utf8").then(
            (text) => texts.set(file, text),
            () => {},
          );
        for (const file of texts.keys()) await rm(file, { force: true });
        try {
          return await write();
        } catch (again) {
          for (const [file, text] of texts) await writeWhole(file, text).catch(() => {});
          throw again;
        }
      }
    },
  };
}

const isFull = (error: unknown): boolean =>
  error instanceof Error && "code" in error && (error.code === "ENOSPC" || error.code === "EDQUOT");
