/**
 * Checks Nightcore's invariants during a run (docs/models/nightcore.md).
 *
 * The checker observes the events that engines, workers and the gateway report, keeps its own counts, and
 * compares them with what the roles report. Each file covers one family:
 *
 * - gateway-checks.ts: external calls (I1, I9)
 * - call-checks.ts: internal calls (I2, I15)
 * - pool-checks.ts: the calls and workers of one dispatcher (I3 to I8, I10, I11, I13, I14)
 * - file-checks.ts: payload files (I12)
 *
 * Observing does not change a run's digest.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type Checker, type InvariantMonitor, monitorInvariants } from "../../system/invariants.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import type { Observation } from "../protocol/observations.ts";
import { createCallChecks } from "./call-checks.ts";
import { createFileChecks } from "./file-checks.ts";
import { createGatewayChecks, type PendingOperation } from "./gateway-checks.ts";
import { createPoolChecks } from "./pool-checks.ts";
import { RUNTIME_INVARIANTS, type RuntimeInvariant, type Violations } from "./violations.ts";

export interface RuntimeInvariantOptions {
  readonly settings: NightcoreConfig;
  /** The names of the application's functions. */
  readonly functions: readonly string[];
  /** When the last fault ends. Liveness deadlines count from this time, and Infinity disables them. */
  readonly healedFromNanos?: Nanos;
  /** Returns the client operations that have not ended. Default: none. */
  readonly pending?: () => readonly PendingOperation[];
  /** Returns the current time on a process's clock. Default: the true time. */
  readonly clockOf?: (process: Address) => Nanos;
}

export const createRuntimeInvariants = (
  options: RuntimeInvariantOptions,
): InvariantMonitor<RuntimeInvariant> =>
  monitorInvariants(RUNTIME_INVARIANTS, (violations) => createRuntimeChecker(violations, options));

export function createRuntimeChecker(
  violations: Violations,
  { settings, functions, healedFromNanos = 0, pending = () => [], clockOf }: RuntimeInvariantOptions,
): Checker & { memory(): unknown } {
  const gateway = createGatewayChecks(violations, pending);
  const calls = createCallChecks(violations);
  const pools = createPoolChecks(settings, (fn) => functions[fn]!, violations);
  const files = createFileChecks(violations);
  /** A cold start can delay calls for any length of time, so it postpones liveness deadlines as a fault does. */
  let deadlinesFromNanos = healedFromNanos;

  return {
    observe(at, observed, nowNanos) {
      const seen = observed as Observation;
      switch (seen.kind) {
        case "gatewayStarted":
        case "externalReceived":
        case "externalQueued":
        case "externalAccepted":
        case "externalDispatched":
        case "externalReplied":
        case "externalEnded":
        case "nodeListed":
        case "nodeUnlisted":
        case "gatewaySettled":
          gateway.observe(seen, nowNanos);
          return;
        case "fileCreated":
        case "fileRemoved":
        case "filesSwept":
          files.observe(seen, nowNanos);
          return;
        case "callBegun":
        case "callEnded":
        case "resultTaken":
          calls.observe(seen, nowNanos);
          return;
        case "coldStartBegan":
          deadlinesFromNanos = Math.max(deadlinesFromNanos, nowNanos + seen.durationNanos);
          return;
        case "engineStarted":
          files.observe(seen, nowNanos);
          calls.observe(seen, nowNanos);
          pools.observe(seen, nowNanos, clockOf?.(at) ?? nowNanos);
          return;
        case "callArrived":
        case "callDropped":
        case "workerConnected":
        case "workerDisconnected":
          calls.observe(seen, nowNanos);
          pools.observe(seen, nowNanos, clockOf?.(at) ?? nowNanos);
          return;
        default:
          pools.observe(seen, nowNanos, clockOf?.(at) ?? nowNanos);
      }
    },

    finish(nowNanos) {
      gateway.finish(nowNanos, deadlinesFromNanos);
      calls.finish(nowNanos, deadlinesFromNanos);
      files.finish(nowNanos, deadlinesFromNanos);
    },

    memory: () => [gateway, calls, pools, files].map((checks) => checks.memory()),
  };
}
