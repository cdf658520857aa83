/** Finds where each failed request failed, so that the model fails there and a retry of that call can help. */

import {
  descendantsOf,
  type Execution,
  lengthOf,
  operationKey,
  type RecordedRequest,
} from "../executions.ts";

/** `origin` fails, the executions `above` it pass the failure on, and those `below` it ran before it failed. */
export type FailureRole = "above" | "origin" | "below";
export type Failures = ReadonlyMap<Execution, FailureRole>;

/** A callee is a regular one if this fraction of the successful executions call it. */
const REGULAR_SHARE_MIN = 0.95;

const awaitedBy = ({ calls }: Execution): Execution[] =>
  calls.flatMap((call) => (call.kind === "call" ? [call.callee] : []));

export function findFailures(requests: readonly RecordedRequest[]): Failures {
  const roles = new Map<Execution, FailureRole>();

  /** Both lists hold executions of one operation that were reached through the same callers. */
  function locate(failed: readonly Execution[], succeeded: readonly Execution[]): void {
    const usual = Map.groupBy(succeeded.flatMap(awaitedBy), operationKey);
    const callers = Map.groupBy(
      succeeded.flatMap((each) => [...new Set(awaitedBy(each).map(operationKey))]),
      (key) => key,
    );
    const longest = succeeded.reduce((most, each) => Math.max(most, lengthOf(each)), 0);
    const causes: Execution[] = [];
    for (const execution of failed) {
      const [cause, ...others] = awaitedBy(execution).filter((callee) => callee.failed);
      // A caller's steps come from its successes. They reproduce this failure only if they make the same call,
      // and if the caller did not retry it or wait long after it.
      const isPassedOn =
        cause !== undefined &&
        others.length === 0 &&
        (callers.get(operationKey(cause))?.length ?? 0) > REGULAR_SHARE_MIN * succeeded.length &&
        lengthOf(execution) - lengthOf(cause) <= longest;
      roles.set(execution, isPassedOn ? "above" : "origin");
      if (isPassedOn) causes.push(cause);
      else for (const each of descendantsOf(execution)) roles.set(each, "below");
    }
    for (const [key, own] of Map.groupBy(causes, operationKey)) locate(own, usual.get(key)!);
  }

  for (const alike of Map.groupBy(requests, ({ entry }) => operationKey(entry)).values()) {
    const entries = (failed: boolean): Execution[] =>
      alike.filter((each) => each.failed === failed).map(({ entry }) => entry);
    locate(entries(true), entries(false));
  }
  return roles;
}
