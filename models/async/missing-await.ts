/** The warning about an operation that a function has not awaited, if `Scope.expectAwaited` has tolerated that. */

import { tracedCall } from "../system/operations/trace.ts";
import { sourceLineOf } from "../system/user-code/source-line.ts";
import { warnOnce } from "../system/user-code/warn-once.ts";
import type { Scope } from "./scope.ts";

export function missingAwaitOf({ who, toleratedOperation }: Scope): string[] {
  if (toleratedOperation === undefined) return [];
  const line = sourceLineOf(toleratedOperation.site);
  return [
    `${who} returned without awaiting ${toleratedOperation.name}(...)${line ? ` in ${line}` : ""}, so that operation may not have run. Add the missing "await". For deliberate background work, await the operation in its helper, and return Promise.race([result]) or give a test the option allowsBackgroundWork.`,
  ];
}

/** Warns in a scenario. A test traces its calls and prints the warning itself, because it discards some of its runs. */
export function warnOfMissingAwait(scope: Scope): void {
  const { who, toleratedOperation } = scope;
  if (toleratedOperation !== undefined && tracedCall() === undefined)
    warnOnce(`${who} leaves ${toleratedOperation.name}`, () => missingAwaitOf(scope).join());
}
