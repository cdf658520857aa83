/**
 * What `#describe-error` resolves to in a bundle for a browser (package.json). Unlike describe-error.ts, it names
 * no file and line, because all code is in one script there.
 */

import { oneLine } from "../../models/system/user-code/user-code-error.ts";
import { stepOf } from "../../sim/processes/step-errors.ts";

/** Returns a one-line message with the step that threw. User code can throw values that are not errors. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return oneLine(String(error));
  const step = stepOf(error);
  return oneLine(step === undefined ? error.message : `${error.message} (in ${step})`);
}
