/** Lists the faults that a search can place at the requests of a run (docs/reference/testing.md, "Faults"). */

import { hasRestarter } from "../../models/applications/hosting/restarter.ts";
import {
  FUNCTION_FAULTS,
  type IssuedRequest,
  isSamePoint,
  isUsersEffect,
  NODE_FAULTS,
  type OperationFault,
  type OperationPoint,
  singleFaults,
} from "../../models/system/operations/faults.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { TestDeployment } from "./deployment.ts";
import type { Run } from "./run.ts";
import type { CheckOptions, SearchOptions } from "./types.ts";

/** Outlasts a deadline or a lease of an hour. */
const LONG_NANOS: Nanos = 70 * 60 * SECOND;
/** Ends before the gateway's timeout, so the test still gets the call's reply. */
const MEDIUM_NANOS: Nanos = 25 * SECOND;

/** A correct test may assume that a call arrives once, that a retry succeeds, and that a timer is punctual. */
const OPT_IN: readonly string[] = ["duplicate", "outage", "pause"];

export interface FaultSpace {
  /** The requests of the run without faults. */
  readonly requests: readonly IssuedRequest[];
  /** Each of these gets a run. */
  readonly singles: readonly OperationFault[];
  /**
   * How many of them, from the first, a complete search needs. A kind that became a default after `runs` was released is
   * needed only if the test names it, so that a budget that was large enough stays so.
   */
  readonly needed: number;
  /** How many of them, from the first, `strict` requires. The others are at indirect calls, which a released budget may not cover. */
  readonly required: number;
  /** The search only samples the failures of nodes, and the long faults of other lengths and at reads. */
  readonly nodeFaults: readonly OperationFault[];
  readonly otherLengths: readonly OperationFault[];
  readonly hasOutages: boolean;
  /** Returns the faults of ordinary length at these requests. */
  faultsAt(requests: readonly IssuedRequest[]): OperationFault[];
}

/** Whether the user's code sees a failure of the request. That of a workflow's step ends the execution, as a crash does. */
export const isCatchable = ({ within }: IssuedRequest): boolean =>
  within !== undefined && !within.startsWith("flow.");

/** MongoDB rejects a late request of a transaction that has ended, and a late trim changes nothing that is still needed. */
const mayBeLate = (request: IssuedRequest): boolean =>
  isUsersEffect(request) &&
  isCatchable(request) &&
  !request.within!.startsWith("mongodbTransaction") &&
  !request.isOrdered &&
  request.description !== "trim";

const faultAt = (
  { method, call, operation }: OperationPoint,
  kind: OperationFault["kind"],
  forNanos?: Nanos,
): OperationFault => ({
  method,
  call,
  operation,
  kind,
  when: kind === "crash" ? "after" : "before",
  ...(forNanos !== undefined && { forNanos, isLong: true }),
});

export function faultSpaceOf(
  { monitor }: Run,
  { scenario }: TestDeployment,
  { faults, stall }: SearchOptions,
): FaultSpace {
  const has = (kind: NonNullable<CheckOptions["faults"]>[number]): boolean => {
    if (typeof faults === "object") return faults.includes(kind);
    return kind === "long" ? stall === undefined : faults === "all" || !OPT_IN.includes(kind);
  };
  const { requests } = monitor;
  const { executions } = monitor.trace!;
  const restartable = new Set(
    executions.flatMap(({ instance, request }) =>
      hasRestarter(scenario) && instance !== undefined ? request : [],
    ),
  );
  const inWorkflows = new Set(
    executions.flatMap(({ method, request }) => (restartable.has(request) ? method : [])),
  );

  function faultsAt(at: readonly IssuedRequest[]): OperationFault[] {
    const usual = singleFaults(at, [...FUNCTION_FAULTS, "duplicate"]).flatMap(
      (fault): OperationFault | [] => {
        const { kind, when, call, method } = fault;
        // The test's own calls are only duplicated. A function's worker cannot send two copies of a call at once.
        if (call === 0 ? kind !== "duplicate" : kind === "duplicate" && when === "before") return [];
        if (kind === "stall" && inWorkflows.has(method) && (has("stall") || has("overlap")))
          return { ...fault, kind: "overlap" };
        return has(kind as "crash") ? fault : [];
      },
    );
    const effects = at.filter(mayBeLate);
    const appends = effects.filter(({ description }) => description === "append");
    return [
      ...usual,
      ...(has("late") ? effects : []).map((each) => faultAt(each, "late")),
      ...(has("lag") ? appends : []).map((each) => faultAt(each, "lag")),
    ];
  }

  const longAt = (request: IssuedRequest, nanos: Nanos): OperationFault[] => [
    faultAt(request, "stall", nanos),
    ...(inWorkflows.has(request.method) ? [faultAt(request, "crash", nanos)] : []),
  ];
  const ofFunctions = requests.filter(({ call }) => call > 0);
  const ofTest = requests.filter(({ call }) => call === 0);
  const ofUser = ofFunctions.filter(
    (each) => isUsersEffect(each) || (each.within !== undefined && !each.isContinuation),
  );
  const points = has("long") ? ofUser : [];
  const effects = points.filter(isUsersEffect);
  /** Lets the execution continue just after the test's next call, which may have taken over its lease. */
  function untilNextCall({ atNanos }: IssuedRequest): Nanos[] {
    const next = ofTest.find(
      (each) => each.atNanos > atNanos + SECOND / 2 && each.atNanos < atNanos + LONG_NANOS,
    );
    return next === undefined ? [] : [Math.ceil((next.atNanos - atNanos) / SECOND + 0.25) * SECOND];
  }
  // The test's next call can overtake a very late request. Appends are left out, because a node keeps them in order.
  const overtaken = has("late")
    ? effects.filter((each) => mayBeLate(each) && each.description !== "append")
    : [];
  const around = (request: IssuedRequest, kind: "outage" | "pause", nanos?: Nanos): OperationFault[] =>
    (has(kind) ? (["before", "after"] as const) : []).map((when) => ({
      ...faultAt(request, kind, nanos),
      when,
    }));
  const pauses = ofUser.flatMap((each) =>
    (stall === undefined ? [LONG_NANOS, ...untilNextCall(each)] : [undefined]).flatMap((nanos) =>
      around(each, "pause", nanos),
    ),
  );
  const all = [
    ...faultsAt(requests),
    ...effects.flatMap((each) =>
      [LONG_NANOS, ...untilNextCall(each)].flatMap((nanos) => longAt(each, nanos)),
    ),
    ...overtaken.map((each) => faultAt(each, "late", MEDIUM_NANOS)),
    ...ofUser.flatMap((each) =>
      each.service !== undefined && isCatchable(each) ? around(each, "outage", LONG_NANOS) : [],
    ),
    ...pauses,
  ];
  const indirect = faults === "all" ? [] : requests.filter(({ isIndirect }) => isIndirect);
  const isIndirect = (fault: OperationFault): boolean => indirect.some((each) => isSamePoint(each, fault));
  const required = all.filter((each) => !isIndirect(each));
  const isNeeded = ({ kind, isLong }: OperationFault): boolean =>
    faults !== undefined || !(isLong || kind === "late" || kind === "lag");
  return {
    requests,
    singles: [...required, ...all.filter(isIndirect)],
    required: required.length,
    needed: required.findLastIndex(isNeeded) + 1,
    nodeFaults: has("node") ? singleFaults(ofFunctions, NODE_FAULTS) : [],
    otherLengths: points.flatMap((each) => longAt(each, isUsersEffect(each) ? MEDIUM_NANOS : LONG_NANOS)),
    hasOutages: has("outage"),
    faultsAt,
  };
}
