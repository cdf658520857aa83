/**
 * Checks liveness (L1 and L2). Both invariants apply only once the log has had `recoveryNanos` to recover from the
 * last fault. liveness-limits.ts derives the limits of a scenario.
 *
 * L1: every log operation completes, and no node aborts. At the end of the run, no operation may be long
 * overdue unless its worker has crashed.
 *
 * L2: a blocking read returns when its limit expires, and promptly once its index has a match. "Promptly"
 * allows for two network hops and a storage read under load.
 */

import type { Address, OperationId } from "../../../sim/machine.ts";
import { has, oldestFirst } from "../../../sim/structures/in-flight.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import type { WorkerState } from "../client/worker.ts";
import type { EngineState } from "../engine/state.ts";
import {
  highOf,
  join,
  type LogspaceId,
  type NodeId,
  positionOf,
  type Seqnum,
  viewOf,
} from "../protocol/identifiers.ts";
import type { Observation } from "../protocol/observations.ts";
import { logspaceOfLogBook } from "../protocol/view.ts";
import type { CheckContext } from "./context.ts";
import type { OpenRead, OpenReads } from "./open-reads.ts";
import { describeRead } from "./read-checks.ts";
import { answerOf, entryOf, seconds } from "./reference.ts";

type Of<Kind> = Extract<Observation, { kind: Kind }>;

export interface LivenessLimits {
  readonly blockingReadLimitNanos: Nanos;
  /**
   * An operation that takes longer than this is considered stuck. Blocking reads may additionally take their
   * limit.
   */
  readonly stuckNanos: Nanos;
  /** The time that a blocking read may take to return after it has a match or its limit has expired. */
  readonly promptNanos: Nanos;
  /** The end of the last fault, from which liveness is required. Infinity disables the liveness deadlines. */
  readonly healedFromNanos: Nanos;
  /** The time that the log may need after the last fault, to detect failures and to repair losses. */
  readonly recoveryNanos: Nanos;
  /** An operation that began before the log had recovered may be waiting for a timeout of this length. */
  readonly timeoutNanos: Nanos;
  /** Returns how long the oldest input that waits for a thread has waited. */
  readonly backlogNanos: () => Nanos;
}

export interface LivenessChecks {
  aborted(observation: Of<"aborted">, nowNanos: Nanos): void;
  readBlocked(observation: Of<"readBlocked">, nowNanos: Nanos): void;
  indexAdvanced(observation: Of<"indexAdvanced">, nowNanos: Nanos): void;
  readDone(read: OpenRead, observation: Of<"readDone">, nowNanos: Nanos): void;
  finish(nowNanos: Nanos): void;
}

/**
 * The operations that L1 covers. Function calls are excluded because the log does not guarantee them a free
 * worker.
 */
const OPERATIONS = new Set([
  "append",
  "readNext",
  "readPrev",
  "checkTail",
  "readNextBlock",
  "setAuxData",
  "trim",
]);

/** An operation can wait in the queue of an overloaded process this many times. */
const QUEUES_PER_OPERATION = 4;

export function createLivenessChecks(
  { reference, violations, inspected }: CheckContext,
  open: OpenReads,
  limits: LivenessLimits,
): LivenessChecks {
  const { blockingReadLimitNanos, stuckNanos, promptNanos, timeoutNanos, backlogNanos } = limits;
  const recoveredNanos = limits.healedFromNanos + limits.recoveryNanos;
  /** For each log and engine, the time at which the index passed each metalog position. */
  const advances = new Map<LogspaceId, (Nanos[] | undefined)[]>();

  /** Whether a wait exceeds its limit by more than overload explains. Measuring the backlog is slow, so it comes last. */
  const exceeds = (waitedNanos: Nanos, limitNanos: Nanos): boolean =>
    waitedNanos > limitNanos && waitedNanos > limitNanos + QUEUES_PER_OPERATION * backlogNanos();

  /**
   * Returns when a record became visible to a blocked read: when its index reached the record, or when the
   * read blocked, if later.
   */
  function shownNanos(read: OpenRead, seqnum: Seqnum): Nanos {
    const log = reference.log(highOf(seqnum));
    const times = advances.get(log.logspace)?.[read.blockedAt!];
    return Math.max(times?.[entryOf(log, positionOf(seqnum))] ?? 0, read.blockedNanos);
  }

  function checkLimit(read: OpenRead, nowNanos: Nanos, done: boolean): void {
    const waitedNanos = nowNanos - Math.max(read.blockedNanos, recoveredNanos);
    if (!exceeds(waitedNanos, blockingReadLimitNanos + promptNanos)) return;
    const { started } = read;
    violations.report(
      "L2",
      nowNanos,
      `${describeRead(started, started.engine)} ${done ? "was" : "has been"} blocked for ${seconds(waitedNanos)}; the limit is ${seconds(blockingReadLimitNanos)}`,
    );
  }

  /**
   * Reports a blocking read that returned empty without blocking. That is allowed only if it starts beyond
   * the newest view.
   */
  function checkWaited({ started }: OpenRead, nowNanos: Nanos): void {
    const newest = reference.view()?.viewId ?? 0;
    if (started.direction !== "nextBlock" || viewOf(highOf(started.seqnum)) > newest) return;
    violations.report(
      "L2",
      nowNanos,
      `${describeRead(started, started.engine)} returned no record without waiting for one`,
    );
  }

  function checkMatch(read: OpenRead, seqnum: Seqnum, nowNanos: Nanos, done: boolean): void {
    const sinceNanos = nowNanos - Math.max(shownNanos(read, seqnum), recoveredNanos);
    if (!exceeds(sinceNanos, promptNanos)) return;
    const { started } = read;
    violations.report(
      "L2",
      nowNanos,
      `${describeRead(started, started.engine)} ${done ? "returned" : "has not returned"} ${seconds(sinceNanos)} after the index of engine ${read.blockedAt} had a match`,
    );
  }

  /** Whether the worker that began an operation is still waiting for it. A crashed worker is not. */
  function isAwaited(process: Address, operation: OperationId): boolean {
    const worker = inspected().simulation.stateOf(process) as WorkerState | undefined;
    if (worker === undefined) return false;
    return oldestFirst(worker.open).some(({ measured }) => measured === operation);
  }

  /** Whether the read's engine still tracks it. An engine that has restarted does not. */
  function isKnown({ started }: OpenRead): boolean {
    const { simulation, engines } = inspected();
    const engine = simulation.stateOf(engines[started.engine - 1]!) as EngineState | undefined;
    return engine !== undefined && has(engine.reads, started.op);
  }

  return {
    aborted({ role, node, reason }, nowNanos) {
      violations.report("L1", nowNanos, `${role} ${node} aborted: ${reason}`);
    },

    readBlocked({ engine, origin, op }, nowNanos) {
      const read = open.get(origin, op);
      if (read === undefined) return;
      read.blockedAt = engine;
      read.blockedNanos = nowNanos;
    },

    indexAdvanced({ engine, logspace, metalogPosition }, nowNanos) {
      let ofLog = advances.get(logspace);
      if (ofLog === undefined) {
        ofLog = [];
        advances.set(logspace, ofLog);
      }
      const times = (ofLog[engine] ??= []);
      while (times.length < metalogPosition) times.push(nowNanos);
    },

    readDone(read, { outcome, seqnum }, nowNanos) {
      if (read.blockedAt === undefined) {
        if (outcome === "empty") checkWaited(read, nowNanos);
        return;
      }
      checkLimit(read, nowNanos, true);
      if (outcome === "ok") checkMatch(read, seqnum, nowNanos, true);
    },

    finish(nowNanos) {
      const overloadNanos = QUEUES_PER_OPERATION * backlogNanos();
      for (const { name, process, startNanos, operation } of inspected().simulation.recorder.pending()) {
        const mayTakeNanos = stuckNanos + (name === "readNextBlock" ? blockingReadLimitNanos : 0);
        const dueNanos =
          startNanos < recoveredNanos ? Math.max(recoveredNanos, startNanos + timeoutNanos) : startNanos;
        if (!OPERATIONS.has(name) || nowNanos - dueNanos <= mayTakeNanos + overloadNanos) continue;
        if (!isAwaited(process, operation)) continue;
        const who = inspected().simulation.processes[process]!.name;
        violations.report(
          "L1",
          nowNanos,
          `${name} on ${who} started ${seconds(nowNanos - startNanos)} earlier and never completed`,
        );
      }
      for (const read of open.all()) {
        if (read.blockedAt === undefined || !isKnown(read)) continue;
        checkLimit(read, nowNanos, false);
        const match = matchIn(read);
        if (match !== undefined) checkMatch(read, match, nowNanos, false);
      }
    },
  };

  /** Returns the record that now matches a blocked read in the index where it waits, if any. */
  function matchIn({ started, blockedAt }: OpenRead): Seqnum | undefined {
    const newest = reference.view();
    if (newest === undefined) return undefined;
    const logspace = logspaceOfLogBook(newest, started.logBook);
    const shown = advances.get(logspace)?.[blockedAt as NodeId]?.length ?? 0;
    return answerOf(reference, started, join(logspace, shown));
  }
}

/** Default limits, generous enough for a loaded cluster. Tests of an idle cluster set tighter ones. */
export const STUCK_NANOS: Nanos = SECOND;
export const PROMPT_NANOS: Nanos = SECOND / 10;
