/** Checks the liveness part of I1: every external call gets a response once one is due. */

import type { Nanos } from "../../../sim/units.ts";
import { agoText } from "../../system/invariants.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import type { CallId } from "../protocol/messages.ts";
import type { EngineObservation, GatewayObservation } from "../protocol/observations.ts";
import { isOverdue, QUIET_NANOS, type RunEnd } from "./deadlines.ts";
import type { Violations } from "./violations.ts";

/** A client operation that has not ended. */
export interface PendingOperation {
  readonly name: string;
  readonly startNanos: Nanos;
}

export interface ResponseChecks {
  /** `clockNanos` is the time on the gateway's clock. */
  observe(observation: GatewayObservation, nowNanos: Nanos, clockNanos: Nanos): void;
  /** Notes that an engine has ended a call, whose reply is now on its way. */
  endedOnNode(observation: Extract<EngineObservation, { call: CallId }>, nowNanos: Nanos): void;
  finish(end: RunEnd): void;
  /** Returns the checker's state, which exploration compares. */
  memory(): unknown;
}

interface OpenCall {
  readonly receivedNanos: Nanos;
  /** The node that the call was sent to. Undefined while it waits at the gateway. */
  node: number | undefined;
  /** When the call or its reply was last sent. */
  sentNanos: Nanos;
}

export function createResponseChecks(
  violations: Violations,
  settings: NightcoreConfig,
  detectionNanos: Nanos,
  pending: () => readonly PendingOperation[],
  hasExactTimers = false,
): ResponseChecks {
  const { callTimeoutNanos, gatewayRetryWaitMaxNanos, restartNanos } = settings;
  const open = new Map<CallId, OpenCall>();
  const listed = new Set<number>();
  let lastReceivedNanos: Nanos = 0;
  let lastDispatchedNanos: Nanos = 0;
  let lastUnlistedNanos: Nanos = 0;
  /** When the last call ended that took long enough to make the client's later requests late. */
  let lastSlowEndNanos: Nanos = 0;
  /** The range of the errors of the gateway's clock. A change of the error postpones timeouts by that much. */
  let [skewMinNanos, skewMaxNanos] = [0, 0];

  /** Returns when each open call had its last reason to wait. */
  function dueTimes({ activity, healedFromNanos }: RunEnd): Map<CallId, Nanos> {
    const due = new Map<CallId, Nanos>();
    if (callTimeoutNanos > 0) {
      const waitNanos = callTimeoutNanos + skewMaxNanos - skewMinNanos;
      for (const [call, { receivedNanos }] of open) due.set(call, receivedNanos + waitNanos);
      return due;
    }
    const reconnectNanos = detectionNanos + restartNanos + gatewayRetryWaitMaxNanos;
    let queueNanos =
      listed.size > 0 ? lastDispatchedNanos : Math.max(lastUnlistedNanos, healedFromNanos) + reconnectNanos;
    for (const [call, { node, sentNanos }] of open) {
      if (node === undefined) continue;
      due.set(call, Math.max(sentNanos, activity.ofCall(node, call)));
      queueNanos = Math.max(queueNanos, due.get(call)!);
    }
    for (const [call, { node, receivedNanos }] of open) {
      if (node === undefined) due.set(call, Math.max(receivedNanos, queueNanos));
    }
    return due;
  }

  function checkTimeout(call: CallId, status: number | string, nowNanos: Nanos): void {
    const receivedNanos = open.get(call)?.receivedNanos;
    if (receivedNanos === undefined) return;
    const lateNanos = nowNanos - receivedNanos - callTimeoutNanos;
    if (lateNanos === 0 || (lateNanos < 0 && status !== 504)) return;
    violations.report(
      "I1",
      nowNanos,
      `call ${call}, received ${agoText(receivedNanos, nowNanos)}, ended with status ${status} ${lateNanos < 0 ? "before" : "after"} its \`callTimeout\``,
    );
  }

  function explain(call: CallId, { node }: OpenCall, { activity }: RunEnd): string {
    if (callTimeoutNanos > 0) return "`callTimeout` has expired";
    if (node === undefined) return "it is still queued at the gateway, and `callTimeout` is 0";
    if (activity.ofCall(node, call) > 0) return `it is stuck on node ${node}, and \`callTimeout\` is 0`;
    return `node ${node} does not have it. Only \`callTimeout\` ends a call whose request or reply was lost, and it is 0`;
  }

  return {
    memory: () => ({ open, listed: [...listed].sort() }),

    observe(seen, nowNanos, clockNanos) {
      skewMinNanos = Math.min(skewMinNanos, clockNanos - nowNanos);
      skewMaxNanos = Math.max(skewMaxNanos, clockNanos - nowNanos);
      switch (seen.kind) {
        case "externalReceived":
          lastReceivedNanos = nowNanos;
          open.set(seen.call, { receivedNanos: nowNanos, node: undefined, sentNanos: nowNanos });
          return;
        case "externalDispatched": {
          lastDispatchedNanos = nowNanos;
          const call = open.get(seen.call);
          if (call === undefined) return;
          call.node = seen.node;
          call.sentNanos = nowNanos;
          return;
        }
        case "externalEnded":
          if (hasExactTimers && callTimeoutNanos > 0) checkTimeout(seen.call, seen.status, nowNanos);
          if (nowNanos - (open.get(seen.call)?.receivedNanos ?? nowNanos) > QUIET_NANOS)
            lastSlowEndNanos = nowNanos;
          open.delete(seen.call);
          return;
        case "nodeListed":
          listed.add(seen.node);
          return;
        case "nodeUnlisted":
          listed.delete(seen.node);
          lastUnlistedNanos = nowNanos;
          return;
        case "gatewayStarted":
          open.clear();
          listed.clear();
          lastUnlistedNanos = nowNanos;
          return;
        default:
      }
    },

    endedOnNode({ call }, nowNanos) {
      const ended = open.get(call);
      if (ended !== undefined) ended.sentNanos = nowNanos;
    },

    finish(end) {
      const { nowNanos, healedFromNanos } = end;
      const waited = (sinceNanos: Nanos): string =>
        `${((nowNanos - Math.max(sinceNanos, healedFromNanos)) / 1e9).toFixed(1)} s without faults`;
      const due = dueTimes(end);
      const lost = [...open].filter(([call]) => isOverdue(end, due.get(call)!, lastReceivedNanos));
      // Any operation may belong to a call that is not lost, or wait for that call's connection.
      for (const { name, startNanos } of lost.length < open.size ? [] : pending()) {
        const dueNanos = Math.max(startNanos, lastSlowEndNanos, healedFromNanos + detectionNanos);
        if (!isOverdue(end, dueNanos, lastReceivedNanos)) continue;
        violations.report(
          "I1",
          nowNanos,
          `a client's ${name}, sent ${agoText(startNanos, nowNanos)}, has not ended after ${waited(startNanos)}`,
        );
      }
      for (const [call, each] of lost) {
        const { receivedNanos } = each;
        violations.report(
          "I1",
          nowNanos,
          `call ${call}, received ${agoText(receivedNanos, nowNanos)}, has no response after ${waited(receivedNanos)}: ${explain(call, each, end)}`,
        );
      }
    },
  };
}
