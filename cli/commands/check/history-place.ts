/** Where the history is in what a user names: Jepsen and Maelstrom keep one in a folder for each run. */

import { stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { InputError } from "../../../scenarios/format/input-error.ts";

/** The best source first: `history.txt` lacks fields, and a log has all else that was logged. */
const FILES = ["history.edn", "history.txt", "jepsen.log"];
/** Links to the last run, in the folder of a test or of all tests. */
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
    `${path}: there is no ${FILES.join(", ")} in this folder, nor in ${RUNS.join(" or ")} below it`,
  );
}

/** Whether the history is in a run of Maelstrom, which keeps a journal of its simulated network next to it. */
export const isInMaelstromRun = async (file: string): Promise<boolean> =>
  file !== "-" && (await isDirectory(join(dirname(file), "net-journal")));

const isDirectory = async (path: string): Promise<boolean> =>
  (await stat(path).catch(() => undefined))?.isDirectory() ?? false;
