/**
 * Faults at the operations of function code (docs/reference/testing.md, "Faults"). Bugs in such code need a fault
 * at a particular moment, which a random time almost never hits. These moments can be listed: they are just
 * before and just after each request that leaves the function's process. `bokisim/testing` and
 * `bokisim fuzz SCENARIO` both take their faults from this list.
 */

import { MILLISECOND, type Nanos, SECOND } from "../../../sim/units.ts";

/** Identifies a request in a run. Both numbers count from 1. */
export interface OperationPoint {
  readonly method: string;
  /** Counts the executions of the method on all nodes, including re-executions. */
  readonly call: number;
  /** Counts the remote requests of that execution, including those that libraries make. */
  readonly operation: number;
}

/** A request that a run has made, and at which another run can inject a fault. */
export interface IssuedRequest extends OperationPoint {
  /** For example `append`, or `update of tables`. */
  readonly description: string;
  readonly hasEffect: boolean;
  /** Whether it only records a library's own progress, such as a step of a workflow. */
  readonly isBookkeeping: boolean;
  /** Whether it directly follows another request of the same library operation, with none of the user's code between. */
  readonly isContinuation: boolean;
  /** Whether it calls a function. Only calls can be duplicated. */
  readonly isCall: boolean;
  /** The user's operation that made it, such as `flow.write`, if the run records them. */
  readonly within?: string | undefined;
  /** The external service or the store that it goes to. */
  readonly service?: string | undefined;
  /** Whether it reaches a fake through a callback, a list, an iterator, a callable client or a result without an `async` method. */
  readonly isIndirect?: boolean | undefined;
  /** Whether it uses a connection to a fake, so that the next request cannot overtake it. */
  readonly isOrdered?: boolean | undefined;
  readonly atNanos: Nanos;
}

/** The faults that affect only the function. A stall lasts for `STALL_NANOS` by default. */
export const FUNCTION_FAULTS = ["crash", "timeout", "stall"] as const;
/** Crashes of the function's engine, of a storage node and of the primary sequencer. */
export const NODE_FAULTS = ["engine", "storage", "primary"] as const;
/** The faults that only `bokisim/testing` injects. An `overlap` is a stall during which the restarter re-executes the stalled workflow. */
export const TEST_FAULTS = ["duplicate", "late", "lag", "overlap", "outage", "pause"] as const;
export type OperationFaultKind =
  (typeof FUNCTION_FAULTS)[number] | (typeof NODE_FAULTS)[number] | (typeof TEST_FAULTS)[number];

export interface OperationFault extends OperationPoint {
  readonly kind: OperationFaultKind;
  /** Whether the fault comes before the request is sent, or after it has taken effect. */
  readonly when: "before" | "after";
  /** The length of a stall, a pause, an outage or a lag, the delay of a late request, or that of the restart after a long crash. */
  readonly forNanos?: Nanos;
  /** Whether the fault is meant to outlast a deadline or a lease. */
  readonly isLong?: boolean;
}

export const STALL_NANOS: Nanos = SECOND;
/** The time after which an injected timeout fails its request. A stall covers the effects of a long wait. */
export const TIMEOUT_NANOS: Nanos = 10 * MILLISECOND;

/** Whether a request changes the user's data or calls a function. Most bugs need a fault next to such a request. */
export const isUsersEffect = ({ hasEffect, isBookkeeping }: IssuedRequest): boolean =>
  hasEffect && !isBookkeeping;

/**
 * Within one library operation, a crash or a stall before a request is the same fault as after the previous request. For
 * a read, it makes no difference whether a crash or a timeout comes before or after it.
 */
function isRedundant(
  { isContinuation, hasEffect }: IssuedRequest,
  kind: OperationFaultKind,
  when: OperationFault["when"],
): boolean {
  if (!isContinuation) return false;
  if (kind === "crash") return when === "before" || !hasEffect;
  return when === "before" && (kind === "stall" || (kind === "timeout" && !hasEffect));
}

/**
 * Returns every distinct single fault of these kinds, the most revealing first: the user's effects in the first execution of
 * each method, then the other effects, and then the reads.
 */
export function singleFaults(
  requests: readonly IssuedRequest[],
  kinds: readonly OperationFaultKind[],
): OperationFault[] {
  const firstCalls = new Map(requests.map(({ method, call }) => [method, call] as const).reverse());
  const rankOf = (request: IssuedRequest): number =>
    isUsersEffect(request) && request.call === firstCalls.get(request.method) ? 0 : request.hasEffect ? 1 : 2;
  return [0, 1, 2].flatMap((rank) => {
    const group = requests.filter((request) => rankOf(request) === rank);
    return (["after", "before"] as const).flatMap((when) =>
      kinds.flatMap((kind) =>
        group
          .filter((request) => (kind === "duplicate" ? request.isCall : !isRedundant(request, kind, when)))
          .map(({ method, call, operation }) => ({ method, call, operation, kind, when })),
      ),
    );
  });
}

export const isSamePoint = (one: OperationPoint, other: OperationPoint): boolean =>
  one.operation === other.operation && one.call === other.call && one.method === other.method;
