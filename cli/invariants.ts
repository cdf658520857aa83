/** How commands end that make many runs and report numbers only: what a broken invariant says of these must not go unseen. */

import type { Violated } from "../experiments/run/violated.ts";
import { EXIT_FAILED, EXIT_HELD } from "./exit-codes.ts";
import { printAside } from "./output.ts";

/** The exit status; names what did not hold. */
export function invariantStatus(runs: readonly (Violated | undefined)[]): number {
  const names = [...new Set(runs.flatMap((each) => each?.violated ?? []))].sort();
  if (names.length === 0) return EXIT_HELD;
  const what = names.length === 1 ? "invariant" : "invariants";
  printAside(`${what} violated: ${names.join(", ")}; "bokisim run" says where\n`);
  return EXIT_FAILED;
}
