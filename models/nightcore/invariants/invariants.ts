/**
 * Checks Nightcore's invariants during a run (docs/models/nightcore.md).
 *
 * The checker observes the events that engines, workers and the gateway report, keeps its own counts, and
 * compares them with what the roles report. Each file covers one family:
 *
 * - gateway-checks.ts: the admission and the end of external calls (I1, I9)
 * - response-checks.ts: external calls that get no response (I1)
 * - call-checks.ts: internal calls (I2, I15)
 * - pool-checks.ts: the calls and workers of one dispatcher (I3 to I8, I10, I11, I13, I14)
 * - file-checks.ts: payload files (I12)
 *
 * The liveness checks learn from node-calls.ts which calls are merely slow, and share deadlines.ts.
 *
 * Observing does not change a run's digest.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type Checker, type InvariantMonitor, monitorInvariants } from "../../system/invariants.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import type { Observation } from "../protocol/observations.ts";
import { createCallChecks } from "./call-checks.ts";
import type { RunEnd } from "./deadlines.ts";
import { createFileChecks } from "./file-checks.ts";
import { createGatewayChecks } from "./gateway-checks.ts";
import { createNodeCalls } from "./node-calls.ts";
import { createOrphans } from "./orphans.ts";
import { createPoolChecks } from "./pool-checks.ts";
import { createResponseChecks, type PendingOperation } from "./response-checks.ts";
import { RUNTIME_INVARIANTS, type RuntimeInvariant, type Violations } from "./violations.ts";

export interface RuntimeInvariantOptions {
  readonly settings: NightcoreConfig;
  /** The names of the application's functions. */
  readonly functions: readonly string[];
  /** When the last fault ends. Liveness deadlines count from this time, and Infinity disables them. */
  readonly healedFromNanos?: Nanos;
  /** How long a process can take to learn that a peer is gone, as after a power loss. Default: 0. */
  readonly detectionNanos?: Nanos;
  /** Returns how long the oldest input that waits for a thread has waited. Default: 0. */
  readonly backlogNanos?: () => Nanos;
  /** Returns the client operations that have not ended. Default: none. */
  readonly pending?: () => readonly PendingOperation[];
  /** Returns the nodes whose engine has crashed and not restarted. Default: none. */
  readonly lostNodes?: () => readonly number[];
  /** Whether neither CPU time nor a fault can delay the gateway's timers. Default: false. */
  readonly hasExactTimers?: boolean;
  /** Returns the current time on a process's clock. Default: the true time. */
  readonly clockOf?: (process: Address) => Nanos;
}

export const createRuntimeInvariants = (
  options: RuntimeInvariantOptions,
): InvariantMonitor<RuntimeInvariant> =>
  monitorInvariants(RUNTIME_INVARIANTS, (violations) => createRuntimeChecker(violations, options));

export function createRuntimeChecker(
  violations: Violations,
  options: RuntimeInvariantOptions,
): Checker & { memory(): unknown } {
  const {
    settings,
    functions,
    healedFromNanos = 0,
    detectionNanos = 0,
    pending = () => [],
    clockOf,
  } = options;
  const gateway = createGatewayChecks(violations);
  const responses = createResponseChecks(
    violations,
    settings,
    detectionNanos,
    pending,
    options.hasExactTimers,
  );
  const nodeCalls = createNodeCalls(settings);
  const calls = createCallChecks(violations);
  const pools = createPoolChecks(settings, (fn) => functions[fn]!, violations);
  const files = createFileChecks(violations);
  const orphans = createOrphans();

  return {
    observe(at, observed, nowNanos) {
      if (orphans.processes.has(at)) return;
      const seen = observed as Observation;
      orphans.observe(seen);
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
          responses.observe(seen, nowNanos, clockOf?.(at) ?? nowNanos);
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
          nodeCalls.observe(seen, nowNanos);
          return;
        case "callTimerSet":
        case "instanceTimerSet":
          nodeCalls.observe(seen, nowNanos);
          return;
        case "engineStarted":
          files.observe(seen, nowNanos);
          calls.observe(seen, nowNanos);
          break;
        case "callFinished":
          responses.endedOnNode(seen, nowNanos);
          break;
        case "callDropped":
          responses.endedOnNode(seen, nowNanos);
          calls.observe(seen, nowNanos);
          break;
        case "callArrived":
        case "workerConnected":
        case "workerDisconnected":
          calls.observe(seen, nowNanos);
          break;
        default:
      }
      nodeCalls.observe(seen, nowNanos);
      pools.observe(seen, nowNanos, clockOf?.(at) ?? nowNanos);
    },

    finish(nowNanos) {
      // The calls and files of a lost engine are gone, as they would be after its restart.
      for (const node of options.lostNodes?.() ?? [])
        for (const checks of [files, calls, nodeCalls])
          checks.observe({ kind: "engineStarted", node }, nowNanos);
      const end: RunEnd = {
        nowNanos,
        healedFromNanos,
        backlogNanos: options.backlogNanos?.() ?? 0,
        activity: nodeCalls.activity(healedFromNanos),
      };
      responses.finish(end);
      calls.finish(end);
      files.finish(end);
    },

    memory: () => [
      ...[gateway, responses, nodeCalls, calls, pools, files].map((checks) => checks.memory()),
      orphans.processes,
    ],
  };
}
