/** Commands cache their finished runs in the report's directory until the report is written. */

import { join } from "node:path";
import type { ResultCache } from "../experiments/runner/result-cache.ts";
import { printStatus } from "./output.ts";
import type { WorkersChoice } from "./workers.ts";

/**
 * `report` returns the report's directory, or undefined if no report is written. With `--on` there is no
 * local cache, because the queue's server stores finished runs.
 */
export async function openResultCache(
  { on, quiet }: WorkersChoice,
  report: () => string | undefined,
): Promise<ResultCache | undefined> {
  if (on !== undefined) return undefined;
  const { resultCache } = await import("../experiments/runner/result-cache.ts");
  return resultCache(
    () => {
      const directory = report();
      return directory && join(directory, "finished-runs");
    },
    (directory) => {
      if (quiet !== true) printStatus(`Resuming from the finished runs in ${directory}.`);
    },
  );
}
