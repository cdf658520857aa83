/**
 * Checks I9 and the safety part of I1: the gateway admits external calls within its limit, and ends each at most
 * once.
 */

import type { Nanos } from "../../../sim/units.ts";
import { type CallId, clientOf } from "../protocol/messages.ts";
import type { GatewayObservation } from "../protocol/observations.ts";
import type { Violations } from "./violations.ts";

export interface GatewayChecks {
  observe(observation: GatewayObservation, nowNanos: Nanos): void;
  /** Returns the checker's state, which exploration compares. */
  memory(): unknown;
}

export function createGatewayChecks(violations: Violations): GatewayChecks {
  const open = new Set<CallId>();
  const ended = new Set<CallId>();
  /**
   * Whether the current step has dispatched a call. The limit is checked only then, because losing a node
   * lowers the limit without stopping calls.
   */
  let dispatched = false;

  return {
    memory: () => ({ open, ended: [...ended].sort(), dispatched }),

    observe(seen, nowNanos) {
      switch (seen.kind) {
        case "externalReceived":
          if (clientOf(seen.call) !== 0) {
            violations.report("I15", nowNanos, `internal call ${seen.call} reached the gateway`);
          }
          if (open.has(seen.call)) {
            violations.report("I1", nowNanos, `two external calls have the ID ${seen.call}`);
          }
          open.add(seen.call);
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
