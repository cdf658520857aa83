/**
 * Checks I1 and I9: the gateway admits external calls within its limit, and each client gets exactly one
 * response.
 */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import { agoText } from "../../system/invariants.ts";
import { type CallId, clientOf } from "../protocol/messages.ts";
import type { GatewayObservation } from "../protocol/observations.ts";
import type { Violations } from "./violations.ts";

/** While load continues, a call counts as lost if it stays open for this long without faults. */
export const STUCK_NANOS: Nanos = 10 * SECOND;
/** Once no call has arrived for this long, any call that is still open counts as lost. */
export const QUIET_NANOS: Nanos = 2 * SECOND;

export interface GatewayChecks {
  observe(observation: GatewayObservation, nowNanos: Nanos): void;
  /** Reports the calls that should have ended by the end of the run. Deadlines count from `healedFromNanos`. */
  finish(nowNanos: Nanos, healedFromNanos: Nanos): void;
  /** Returns the checker's state, which exploration compares. */
  memory(): unknown;
}

/** A client operation that has not ended. */
export interface PendingOperation {
  readonly name: string;
  readonly startNanos: Nanos;
}

export function createGatewayChecks(
  violations: Violations,
  pending: () => readonly PendingOperation[],
): GatewayChecks {
  const open = new Map<CallId, Nanos>();
  const ended = new Set<CallId>();
  let lastReceivedNanos: Nanos = 0;
  /**
   * Whether the current step has dispatched a call. The limit is checked only then, because losing a node
   * lowers the limit without stopping calls.
   */
  let dispatched = false;

  return {
    memory: () => ({ open, ended: [...ended].sort(), lastReceivedNanos, dispatched }),

    observe(seen, nowNanos) {
      switch (seen.kind) {
        case "externalReceived":
          lastReceivedNanos = nowNanos;
          if (clientOf(seen.call) !== 0) {
            violations.report("I15", nowNanos, `internal call ${seen.call} reached the gateway`);
          }
          if (open.has(seen.call)) {
            violations.report("I1", nowNanos, `two external calls have the ID ${seen.call}`);
          }
          open.set(seen.call, nowNanos);
          return;
        case "externalEnded":
          if (!open.delete(seen.call)) {
            const how = ended.has(seen.call) ? "had already ended" : "was never received";
            violations.report(
              "I1",
              nowNanos,
              `call ${seen.call} ended with status ${seen.status}, but it ${how}`,
            );
          }
          remember(ended, seen.call);
          return;
        case "externalDispatched":
          dispatched = true;
          return;
        case "gatewaySettled": {
          const { running, limit, inFlight } = seen;
          const wasDispatched = dispatched;
          dispatched = false;
          if (wasDispatched && running > limit) {
            violations.report(
              "I9",
              nowNanos,
              `${running} external calls are running, but the limit is ${limit}`,
            );
          }
          const atNodes = inFlight.reduce((sum, each) => sum + each, 0);
          if (atNodes !== running) {
            violations.report(
              "I9",
              nowNanos,
              `${running} external calls are running, but the per-node counts [${inFlight.join(", ")}] sum to ${atNodes}`,
            );
          }
          return;
        }
        case "gatewayStarted":
          // The clients of the previous incarnation have seen their connections break, so their calls have
          // ended.
          open.clear();
          return;
        default:
      }
    },

    finish(nowNanos, healedFromNanos) {
      const quiet = nowNanos - Math.max(lastReceivedNanos, healedFromNanos) > QUIET_NANOS;
      const isLost = (openNanos: Nanos): boolean => openNanos > (quiet ? QUIET_NANOS : STUCK_NANOS);
      for (const { name, startNanos } of pending()) {
        const openNanos = nowNanos - Math.max(startNanos, healedFromNanos);
        if (!isLost(openNanos)) continue;
        violations.report(
          "I1",
          nowNanos,
          `a client's ${name}, sent ${agoText(startNanos, nowNanos)}, has not ended after ${(openNanos / 1e9).toFixed(1)} s without faults`,
        );
      }
      for (const [call, receivedNanos] of open) {
        const openNanos = nowNanos - Math.max(receivedNanos, healedFromNanos);
        if (!isLost(openNanos)) continue;
        violations.report(
          "I1",
          nowNanos,
          `call ${call}, received ${agoText(receivedNanos, nowNanos)}, has no response after ${(openNanos / 1e9).toFixed(1)} s without faults`,
        );
      }
    },
  };
}

const REMEMBERED_MAX = 4_096;

/** Keeps only recent calls, to bound memory. A duplicate response follows soon after the first. */
function remember(ended: Set<CallId>, call: CallId): void {
  ended.add(call);
  if (ended.size <= REMEMBERED_MAX) return;
  const [oldest] = ended;
  ended.delete(oldest!);
}
