/** Exit status of commands that aggregate many runs. A violated invariant casts doubt on their numbers. */

import type { Violated } from "../experiments/result/result.ts";
import { plural } from "../sim/counts.ts";
import { EXIT_FAILED, EXIT_OK } from "./exit-codes.ts";
import { printToStderr } from "./output.ts";

/** Prints the names of the violated invariants, if any, and returns the exit status. */
export function invariantStatus(runs: readonly (Violated | undefined)[]): number {
  const names = [...new Set(runs.flatMap((each) => each?.violated ?? []))].sort();
  if (names.length === 0) return EXIT_OK;
  const what = plural(names.length, "invariant");
  printToStderr(`${what} violated: ${names.join(", ")}. Use "bokisim run" for details.\n`);
  return EXIT_FAILED;
}
