/** Commands that make many runs keep those that are finished beside their report, until it is written: whoever is killed goes on there. */

import { join } from "node:path";
import type { KeptWork } from "../experiments/runner/kept.ts";
import { tell } from "./output.ts";
import type { WorkersChoice } from "./workers.ts";

/** `report`: its directory, as soon as that is known; undefined where none is written. Undefined is returned where the server of a queue keeps the runs. */
export async function keptRuns(
  { on, quiet }: WorkersChoice,
  report: () => string | undefined,
): Promise<KeptWork | undefined> {
  if (on !== undefined) return undefined;
  const { keptWork } = await import("../experiments/runner/kept.ts");
  return keptWork(
    () => {
      const directory = report();
      return directory && join(directory, "finished-runs");
    },
    (place) => {
      if (quiet !== true) tell(`Runs that were finished before are in ${place}, and not made again.`);
    },
  );
}

/** Writes the report, with the room of the kept runs where the disk has no other. */
export const writeBeside = <T>(kept: KeptWork | undefined, write: () => Promise<T>): Promise<T> =>
  kept === undefined ? write() : kept.withRoom(write);
