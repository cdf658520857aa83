/**
 * BokiFlow's step log: the steps of one workflow instance (Boki paper, section 5.1).
 *
 * An execution proposes each step by appending a record, then reads the instance's stream at least up to that
 * record. If several records exist for a step, the first in the log wins. All executions of the instance,
 * concurrent or after a crash, therefore continue with the same results. A re-execution first reads the
 * stream, and skips the steps that are already done.
 *
 * On a first reading, skip the conditions on `bug`, which inject mutations.
 */

import { append, LogError, OperationError, readNext } from "../../boki/client/log-api.ts";
import type { Seqnum, Tag } from "../../boki/protocol/identifiers.ts";
import { currentCollection } from "../../functions/collection-settings.ts";
import type { Cause, FunctionSteps } from "../../functions/requests.ts";
import type { WorkflowBug } from "../../functions/workflow-mutations.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";
import { collectable, currentTrim } from "../collected-log.ts";
import { injected } from "../collection-mutations.ts";
import { expectSame, type Id, type Invocation, idOf, type WorkflowReply } from "./invocation.ts";
import { jsonLengthOf } from "./recorded-result.ts";

/** The kinds of log stream. The kind is the low 3 bits of a tag. */
const STREAMS = { intents: 1, steps: 2, lock: 3, transaction: 4, end: 5 } as const;

export const tagOf = (stream: keyof typeof STREAMS, id: Id): Tag => id * 8 + STREAMS[stream];
/**
 * The intent streams, which record the start and end of instances. `CALLED` is for synchronous callees and is
 * never read. `ROOTS` is for external and asynchronous calls. Their IDs are hashes, because applications use
 * small tags in the same LogBook.
 */
export const CALLED = tagOf("intents", idOf("called"));
export const ROOTS = tagOf("intents", idOf("roots"));

/** The content of a step record. */
export type WorkflowStep =
  | { readonly did: "read" | "scan"; readonly table: string; readonly key?: string; readonly value: unknown }
  | { readonly did: "write"; readonly table: string; readonly key: string }
  | { readonly did: "step"; readonly value: unknown }
  | { readonly did: "call"; readonly method: string }
  /** The body of a transaction threw an error. This step decides against a concurrent execution's abort. */
  | { readonly did: "throw" }
  /**
   * The transaction aborts, because lock request number `claim` failed or the callee of step `call` aborted.
   */
  | { readonly did: "abort"; readonly claim?: number; readonly call?: number };

export interface IntentStart {
  readonly method: string;
  readonly invocation: Invocation;
  readonly atNanos: number;
}

/** A record that an instance is about to be called, has started or has ended. The restarter reads these. */
export interface Intent {
  readonly instance: Id;
  /** How to re-execute the instance. Set only for external and asynchronous calls. */
  readonly begun?: IntentStart | undefined;
  /** The request that the instance serves, from which its arguments are derived. */
  readonly cause?: Cause;
  readonly hasEnded?: boolean;
}

type StepRecord =
  | {
      readonly kind: "step";
      readonly instance: Id;
      readonly step: number;
      readonly proposed: WorkflowStep;
      /** For an asynchronous call, the callee's intent. */
      readonly intent?: Intent;
    }
  /** The result of a call, or the completion of a write. */
  | { readonly kind: "result"; readonly instance: Id; readonly step: number; readonly result: unknown };

/** The winning record of a step, with its seqnum. */
export interface LoggedStep {
  readonly step: WorkflowStep;
  readonly seqnum: Seqnum;
}

export interface StepLog {
  readonly instance: Id;
  /** The number of the next step. */
  next: number;
  /** The seqnum of the last record that was read. */
  tail: Seqnum;
  readonly logged: LoggedStep[];
  readonly results: Map<number, unknown>;
  /** The step of a call whose callee aborted, until the abort itself is logged as a step. */
  abortedCall: number | undefined;
  readonly bug: WorkflowBug | undefined;
  /** See `Invocation.origin`. */
  origin?: Seqnum | undefined;
}

export const createStepLog = (instance: Id, bug: WorkflowBug | undefined): StepLog => ({
  instance,
  next: 0,
  tail: -1,
  logged: [],
  results: new Map(),
  abortedCall: undefined,
  bug,
});

/**
 * A record is a fixed overhead plus its compressed JSON. Repeated field names make up about half of the JSON.
 */
const RECORD_BYTES = 100;
const COMPRESSION = 0.5;

export function* appendRecord(
  tags: readonly Tag[],
  record: object,
  content?: unknown,
): FunctionSteps<Seqnum> {
  const bytes = RECORD_BYTES + (content === undefined ? 0 : Math.ceil(jsonLengthOf(content) * COMPRESSION));
  try {
    return yield* append(tags, bytes, currentCollection()?.workflows ? collectable(record, tags) : record);
  } catch (error) {
    if (!(error instanceof LogError) || error.outcome !== "badArguments") throw error;
    throw userCodeError(
      `a workflow read or returned a value of ${bytes} bytes, which is more than one log record holds`,
    );
  }
}

/** Whether a trim has passed a workflow's first record. That happens only after the workflow has finished. */
export function* hasExpired(origin: Seqnum | undefined): FunctionSteps<boolean> {
  return origin !== undefined && origin < (yield* currentTrim()).bound;
}

/** Ends an execution that may have missed trimmed records, before it can mistake a finished step for a new one. */
export function* expectUnexpired({ origin }: StepLog): FunctionSteps<void> {
  if (injected("ignoresExpiry")) return;
  if (yield* hasExpired(origin))
    throw new OperationError(
      "another execution has finished this workflow more than collection.executionLifetime ago, and its records are trimmed",
    );
}

/** Reads and applies the instance's new records. */
export function* catchUp(steps: StepLog): FunctionSteps<void> {
  const tag = tagOf("steps", steps.instance);
  for (;;) {
    const entry = yield* readNext(tag, steps.tail + 1);
    if (entry === undefined) return yield* expectUnexpired(steps);
    steps.tail = entry.seqnum;
    const record = entry.record.value as StepRecord;
    if (record.instance !== steps.instance) continue;
    const { step } = record;
    if (record.kind === "step") {
      // The first record for a step wins. An execution proposes a step only after it has read all earlier
      // ones.
      if (step !== steps.logged.length || !isConsistent(steps, record.proposed)) continue;
      steps.logged.push({ step: record.proposed, seqnum: entry.seqnum });
      steps.abortedCall = undefined;
    } else if (!steps.results.has(step) || steps.bug === "lastResult") {
      steps.results.set(step, record.result);
      if (isAborted(record.result)) steps.abortedCall = step;
    }
  }
}

const isAborted = (result: unknown): boolean =>
  (result as Partial<WorkflowReply> | undefined)?.aborted === true;

/**
 * Returns whether a step is consistent with the logged results of calls. Of two concurrent executions of a
 * callee, one may get a lock while the other aborts. The first result in the log wins, and a step proposed by
 * a caller that received the other result is ignored.
 */
function isConsistent({ results, abortedCall }: StepLog, proposed: WorkflowStep): boolean {
  if (proposed.did !== "abort") return abortedCall === undefined;
  return proposed.call === undefined || isAborted(results.get(proposed.call));
}

/** Returns the next step if some execution has already logged it. */
export const nextLogged = (steps: StepLog): WorkflowStep | undefined => steps.logged[steps.next]?.step;

export interface ChosenStep extends LoggedStep {
  readonly number: number;
  /** This execution appended the winning record. */
  readonly isOwn: boolean;
}

/**
 * Proposes the next step and returns the winning record, which may be another execution's. Returns undefined
 * if the proposal contradicts the logged result of a call.
 */
export function* propose(
  steps: StepLog,
  proposed: WorkflowStep,
  intent?: Intent,
): FunctionSteps<ChosenStep | undefined> {
  const number = steps.next++;
  let own: Seqnum | undefined;
  if (steps.logged[number] === undefined) {
    const record = { kind: "step", instance: steps.instance, step: number, proposed } as const;
    const tag = tagOf("steps", steps.instance);
    if (intent === undefined) own = yield* appendRecord([tag], record satisfies StepRecord, proposed);
    else {
      // `cause` does not count toward the record's size, because a real function's input includes its
      // arguments.
      const { cause: _, ...content } = intent;
      own = yield* appendRecord([tag, ROOTS], { ...record, intent } satisfies StepRecord, [
        proposed,
        content,
      ]);
    }
    yield* catchUp(steps);
  }
  if (own !== undefined && steps.bug === "ownProposal")
    return { step: proposed, seqnum: own, number, isOwn: true };
  const logged = steps.logged[number];
  if (logged === undefined) {
    steps.next--;
    return undefined;
  }
  if (logged.step.did !== "abort" && proposed.did !== "abort") {
    const { value: _, ...asked } = proposed as { readonly value?: unknown };
    expectSame(asked, logged.step, number);
  }
  const seqnum = steps.bug === "ownVersion" ? (own ?? logged.seqnum) : logged.seqnum;
  return { step: logged.step, seqnum, number, isOwn: logged.seqnum === own };
}

/** Appends the result of a step to an instance's stream, and to the streams of `moreTags`. */
export function* logResult(
  instance: Id,
  step: number,
  result: unknown,
  moreTags: readonly Tag[] = [],
): FunctionSteps<void> {
  const record: StepRecord = { kind: "result", instance, step, result };
  // The details of an error do not count toward the size, because large ones must not make the append fail.
  const content = typeof result === "object" ? { ...result, details: undefined } : result;
  yield* appendRecord([tagOf("steps", instance), ...moreTags], record, content);
}
