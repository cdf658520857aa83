/**
 * Checks the log's invariants during a run (docs/models/boki.md, "Invariants").
 *
 * The checker is an observer. It receives the roles' observations in simulated-time order and compares them
 * with a reference model built from the paper's rules (reference.ts). Each group of invariants has one file:
 *
 * - metalog-checks.ts: cuts and their replication (A1 to A5, M1)
 * - view-checks.ts: sealing and view changes (S1 to S3)
 * - order-checks.ts: the order of records (O1 to O3)
 * - durability-checks.ts: the contents of storage nodes (D1 to D3)
 * - index-checks.ts: the contents of indexes (I1, I2)
 * - rebuild-checks.ts: indexes whose replicas were lost (I3, L3)
 * - read-checks.ts: the engines' read results (R1 to R6, T1, X1)
 * - session-checks.ts: black-box checks of the results that functions receive (H1 to H3, O3, T1)
 * - liveness-checks.ts: completion of operations (L1, L2)
 *
 * Checking has no side effects, so it does not change a run's digest. Some checks also read the state of a
 * process or a disk. All groups apply to runs with faults too, but liveness is required only after the last
 * fault has ended.
 *
 * To use it, pass the `observe` of `createInvariants(...)` to the deployment, run the simulation, call
 * `finish(nowNanos)`, and read `violations`.
 */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type Checker, type InvariantMonitor, monitorInvariants } from "../../system/invariants.ts";
import type { ViewEvent } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import type { CheckContext, Inspected } from "./context.ts";
import { createDurabilityChecks } from "./durability-checks.ts";
import { createIndexChecks } from "./index-checks.ts";
import { createLivenessChecks, type LivenessLimits, PROMPT_NANOS, STUCK_NANOS } from "./liveness-checks.ts";
import { createMetalogChecks } from "./metalog-checks.ts";
import { createOpenReads } from "./open-reads.ts";
import { createOrderChecks } from "./order-checks.ts";
import { createReadChecks } from "./read-checks.ts";
import { createRebuildChecks } from "./rebuild-checks.ts";
import { createReference, type EachOrdered, type Reference } from "./reference.ts";
import { createSessionChecks } from "./session-checks.ts";
import { createViewChecks } from "./view-checks.ts";
import { INVARIANTS, type InvariantName, type Violations } from "./violations.ts";

export interface InvariantOptions extends Partial<LivenessLimits> {
  readonly blockingReadLimitNanos: Nanos;
  /** Returns the deployment to check. It is called only after the run has started. */
  readonly inspected: () => Inspected;
  /** An empty reference model for the checker to fill, so that the caller can read the log's contents. */
  readonly reference?: Reference;
}

export const createInvariants = (options: InvariantOptions): InvariantMonitor<InvariantName> =>
  monitorInvariants(INVARIANTS, (violations) => createLogChecker(violations, options));

export function createLogChecker(violations: Violations, options: InvariantOptions): Checker {
  const { reference = createReference() } = options;
  const context: CheckContext = { reference, violations, inspected: options.inspected };
  const reads = createOpenReads();
  const metalog = createMetalogChecks(context);
  const views = createViewChecks(context);
  const order = createOrderChecks(context);
  const durability = createDurabilityChecks(context);
  const index = createIndexChecks(context);
  const rebuilds = createRebuildChecks(context);
  const sessions = createReadChecks(context);
  const functions = createSessionChecks(context);
  const liveness = createLivenessChecks(context, reads, {
    stuckNanos: STUCK_NANOS,
    promptNanos: PROMPT_NANOS,
    healedFromNanos: 0,
    recoveryNanos: 0,
    timeoutNanos: 0,
    backlogNanos: () => 0,
    ...options,
  });

  let placedNanos: Nanos = 0;
  const placed: EachOrdered = (log, shard, counter, position, issued, before) => {
    order.placed(placedNanos, log, shard, counter, position, issued, before);
    if (issued !== undefined) durability.placed(placedNanos, log, position, issued.record);
  };

  /** Applies a view event to the reference model, when the first node reports it. */
  function followView(event: ViewEvent, nowNanos: Nanos): void {
    if (event.phase === "new") reference.learnView(event.view);
    if (event.phase !== "finalize") return;
    for (const final of event.logs) {
      views.logEnded(final, nowNanos);
      metalog.ended(final);
      reference.end(final, durability.rolledBack);
    }
  }

  function observe(at: Address, observed: Observed, nowNanos: Nanos): void {
    const observation = observed as unknown as Observation;
    index.settle(at, nowNanos);
    rebuilds.settle(at, nowNanos);
    switch (observation.kind) {
      case "appendBegun":
        durability.appendBegun(observation);
        functions.observe(observation, nowNanos);
        return;
      case "viewEvent":
        if (!views.viewEvent(at, observation, nowNanos)) return;
        followView(observation.event, nowNanos);
        return;
      case "ended":
        views.ended(at, observation, nowNanos);
        return;
      case "aborted":
        liveness.aborted(observation, nowNanos);
        return;
      case "appendIssued":
        views.appendIssued(at, observation, nowNanos);
        order.appendIssued(observation, nowNanos);
        reference.issue(observation.logspace, observation.record);
        return;
      case "progressTaken":
        metalog.progressTaken(observation, nowNanos);
        return;
      case "acknowledgementTaken":
        metalog.acknowledgementTaken(observation, nowNanos);
        return;
      case "cutMade":
        // The log is already finalized, but this primary does not know yet. No node will apply the entry.
        if (reference.log(observation.entry.logspace).final !== undefined) return;
        metalog.cutMade(observation, nowNanos);
        placedNanos = nowNanos;
        reference.order(observation.entry, observation.view, placed);
        return;
      case "applied":
        metalog.applied(observation, nowNanos);
        views.applied(observation, nowNanos);
        return;
      case "ordered":
        order.ordered(observation, nowNanos);
        return;
      case "appendDone":
        order.appendDone(observation, nowNanos);
        durability.appendDone(observation, nowNanos);
        sessions.appendDone(observation);
        return;
      case "appendReturned":
        durability.appendReturned(observation);
        functions.observe(observation, nowNanos);
        return;
      case "readReturned":
      case "trimBegun":
      case "trimReturned":
      case "invokeBegun":
      case "invokeReturned":
        functions.observe(observation, nowNanos);
        return;
      case "indexAdvanced":
        index.indexAdvanced(at, observation);
        liveness.indexAdvanced(observation, nowNanos);
        return;
      case "indexMissing":
        rebuilds.indexMissing(at, observation);
        return;
      case "indexRebuilt":
        rebuilds.indexRebuilt(at, observation);
        return;
      case "evicted":
        durability.evicted(observation, nowNanos);
        return;
      case "callStarted":
        sessions.callStarted(observation, nowNanos);
        return;
      case "callEnded":
        sessions.callEnded(observation);
        functions.observe(observation, nowNanos);
        return;
      case "auxSet":
        sessions.auxSet(observation);
        return;
      case "readStarted":
        reads.add(observation, sessions.session(observation.call));
        sessions.readStarted(observation, nowNanos);
        return;
      case "readBlocked":
        liveness.readBlocked(observation, nowNanos);
        return;
      case "readDone": {
        const read = reads.take(observation.engine, observation.op);
        if (read === undefined) return;
        durability.readDone(observation, nowNanos);
        sessions.readDone(read, observation, nowNanos);
        liveness.readDone(read, observation, nowNanos);
        return;
      }
    }
  }

  return {
    observe,
    finish(nowNanos) {
      index.finish(nowNanos);
      durability.finish(nowNanos);
      liveness.finish(nowNanos);
      rebuilds.finish(nowNanos);
    },
  };
}
