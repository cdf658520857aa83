/**
 * The files of what a campaign finds. Names are short, so campaigns with other options, of other versions or of a program that has changed may find something
 * else under the same: then both are kept, the later one with a number.
 */

import { existsSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { makeDirectory, writeNew, writeWhole } from "../../../scenarios/format/files/whole-file.ts";

export interface FoundFiles {
  /** Returns where it is. What this campaign has written under the name before is replaced. */
  readonly write: (name: string, text: string) => Promise<string>;
  /** Does nothing where another campaign has written the same. */
  readonly remove: (file: string) => Promise<void>;
}

interface Place {
  readonly file: string;
  /** False: a campaign that was cut short, or ran twice, has left the same there. It may be replaced by its small case, and not be removed. */
  readonly isNew: boolean;
}

export function foundFiles(directory: string): FoundFiles {
  /** By the names without numbers. */
  const own = new Map<string, Place>();
  const remove = async (file: string): Promise<void> => {
    if ([...own.values()].some((each) => each.file === file && each.isNew)) await rm(file, { force: true });
  };
  return {
    remove,
    async write(name, text) {
      await makeDirectory(directory);
      const before = own.get(name);
      const { file, isThere } = await writeAt(join(directory, name), text, before?.file);
      if (isThere) {
        if (before !== undefined && before.file !== file) await remove(before.file);
        if (before?.file !== file) own.set(name, { file, isNew: false });
        return file;
      }
      own.set(name, before ?? { file, isNew: true });
      return file;
    },
  };
}

/** Finds the file that has the text already, or else writes the one that is this campaign's, or else a new one. */
async function writeAt(
  path: string,
  text: string,
  own: string | undefined,
): Promise<{ readonly file: string; readonly isThere: boolean }> {
  for (let count = 1; ; count++) {
    const file = `${path}${count === 1 ? "" : `-${count}`}.yaml`;
    if (existsSync(file)) {
      const found = await readFile(file, "utf8").catch(() => undefined);
      if (found === text) return { file, isThere: true };
      continue;
    }
    if (own !== undefined) {
      await writeWhole(own, text);
      return { file: own, isThere: false };
    }
    if (await writeNew(file, text)) return { file, isThere: false };
  }
}
