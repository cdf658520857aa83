/** Groups executions into methods, such that the call graph has no cycles. */

import { findVariants } from "./behaviour/callers.ts";
import type { Failures } from "./behaviour/failures.ts";
import {
  calleesOf,
  descendantsOf,
  type Execution,
  operationKey,
  type RecordedRequest,
} from "./executions.ts";
import { MISSING_PARENT, type Tallies } from "./trees.ts";

export interface Method {
  /** Unique among all methods. */
  readonly id: number;
  readonly service: string;
  readonly operation: string;
  /** 0, or the number of the copy that stands for a recursive call. */
  readonly copy: number;
  /** 0, or the number of the copy for callers to whom the operation behaves differently. */
  readonly variant: number;
  readonly executions: Execution[];
  /** The indices of the requests that execute it. */
  readonly traces: Set<number>;
  readonly callees: Set<Method>;
}

export interface Methods {
  readonly all: readonly Method[];
  readonly of: ReadonlyMap<Execution, Method>;
}

/** A service with more operations than this probably has ids in their names. */
const OPERATIONS_MAX = 50;

/**
 * A root whose parent is missing was either called by an untraced proxy, or is a fragment of a trace. It counts
 * as a fragment if other traces call its operation, and no complete trace starts with it.
 */
export function withoutFragments(requests: readonly RecordedRequest[], tallies: Tallies): RecordedRequest[] {
  const hasParent = ({ root: { span } }: RecordedRequest) => span.parent !== "" && span.parent !== span.id;
  const inner = new Set(
    requests.flatMap(({ entry }) =>
      descendantsOf(entry)
        .map(operationKey)
        .filter((key) => key !== operationKey(entry)),
    ),
  );
  for (const request of requests) if (!hasParent(request)) inner.delete(operationKey(request.entry));
  const kept = requests.filter((request) => !hasParent(request) || !inner.has(operationKey(request.entry)));
  tallies.skipped.add(MISSING_PARENT, requests.length - kept.length);
  tallies.notes.add("traces start at a span whose caller was not recorded", kept.filter(hasParent).length);
  return kept;
}

export function findMethods(
  requests: readonly RecordedRequest[],
  failures: Failures,
  { notes }: Tallies,
): Methods {
  const variants = findVariants(requests, failures);
  const rare = rareOperations(requests.flatMap(({ entry }) => [entry, ...descendantsOf(entry)]));
  notes.add(`operations were merged into "other", because a service has over ${OPERATIONS_MAX}`, rare.size);
  const byKey = new Map<string, Method>();
  const of = new Map<Execution, Method>();

  function methodFor(execution: Execution, copy: number): Method {
    const { service } = execution;
    const operation = rare.has(operationKey(execution)) ? "other" : execution.operation;
    const variant = operation === execution.operation ? variants.get(execution)! : 0;
    const key = JSON.stringify([service, operation, copy, variant]);
    if (!byKey.has(key)) {
      const id = byKey.size;
      byKey.set(key, {
        id,
        service,
        operation,
        copy,
        variant,
        executions: [],
        traces: new Set(),
        callees: new Set(),
      });
      if (copy > 0) notes.add("methods were copied to unroll recursive calls");
      else if (variant > 0)
        notes.add("methods were copied, because they behave differently for some callers");
    }
    return byKey.get(key)!;
  }

  function assign(execution: Execution, caller: Method | undefined, trace: number): void {
    let method = methodFor(execution, 0);
    // A new copy calls nothing, so the search ends.
    while (caller !== undefined && !caller.callees.has(method) && reaches(method, caller))
      method = methodFor(execution, method.copy + 1);
    caller?.callees.add(method);
    method.executions.push(execution);
    method.traces.add(trace);
    of.set(execution, method);
    for (const callee of calleesOf(execution)) assign(callee, method, trace);
  }

  for (const [trace, { entry }] of requests.entries()) assign(entry, undefined, trace);
  return { all: [...byKey.values()], of };
}

function reaches(from: Method, to: Method): boolean {
  const found = new Set([from]);
  for (const method of found) for (const callee of method.callees) found.add(callee);
  return found.has(to);
}

function rareOperations(executions: readonly Execution[]): Set<string> {
  return new Set(
    [...Map.groupBy(executions, ({ service }) => service).values()].flatMap((ofService) =>
      [...Map.groupBy(ofService, operationKey)]
        .sort(([, a], [, b]) => b.length - a.length)
        .slice(OPERATIONS_MAX)
        .map(([key]) => key),
    ),
  );
}
