/** Finds the history file in a path given by the user. Jepsen and Maelstrom store one folder per run. */

import { stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { InputError } from "../../../scenarios/format/input-error.ts";

/** In order of preference: `history.txt` lacks some fields, and the log mixes events with other messages. */
const FILES = ["history.edn", "history.txt", "jepsen.log"];
/** Symbolic links to the latest run, found in the folder of one test or of all tests. */
const RUNS = ["latest", "current"];

export async function historyIn(path: string): Promise<string> {
  if (path === "-" || !(await isDirectory(path))) return path;
  for (const run of ["", ...RUNS]) {
    for (const name of FILES.flatMap((each) => [each, `${each}.gz`])) {
      const file = join(path, run, name);
      if ((await stat(file).catch(() => undefined))?.isFile()) return file;
    }
  }
  throw new InputError(
    `${path}: no history found; looked for ${FILES.join(", ")} in this folder and in its subfolders ${RUNS.join(" and ")}`,
  );
}

/** Whether the history belongs to a Maelstrom run, recognised by the `net-journal` folder next to it. */
export const isInMaelstromRun = async (file: string): Promise<boolean> =>
  file !== "-" && (await isDirectory(join(dirname(file), "net-journal")));

const isDirectory = async (path: string): Promise<boolean> =>
  (await stat(path).catch(() => undefined))?.isDirectory() ?? false;
