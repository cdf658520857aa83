/**
 * The steps of one execution, as the log has them (BokiFlow; the paper's section 5.1).
 *
 * Whoever runs a function proposes each of its steps by appending a record, then reads the function's records as far as its own. Of several records
 * for a step the first in the log counts, so all who run it, at the same time or one after a crash of the other, go on with the same. Who begins by reading what there is skips
 * what has been done.
 */

import { append, LogError, readNext } from "../../boki/client/log-api.ts";
import type { Seqnum, Tag } from "../../boki/protocol/identifiers.ts";
import type { Cause, FunctionSteps } from "../../functions/requests.ts";
import { userCodeError } from "../../system/user-code-error.ts";
import { expectSame, type Id, type Invocation, type Returned } from "./invocation.ts";
import type { WorkflowBug } from "./mutations.ts";

/** Streams of records, by the low bits of their tags. */
const STREAMS = { intents: 1, steps: 2, lock: 3, transaction: 4, end: 5 } as const;

export const tagOf = (stream: keyof typeof STREAMS, id: Id): Tag => id * 8 + STREAMS[stream];
/** Beginnings and ends of executions: of those that a caller waits for, which nobody reads, and of all others. */
export const CALLED = tagOf("intents", 0);
export const ROOTS = tagOf("intents", 1);

/** What a step was. */
export type Step =
  | { readonly did: "read" | "scan"; readonly table: string; readonly key?: string; readonly value: unknown }
  | { readonly did: "write"; readonly table: string; readonly key: string }
  | { readonly did: "call"; readonly method: string }
  /** The transaction cannot go on: a lock was taken, the `claim`th that it asked for, or the call of step `call` could not go on itself. */
  | { readonly did: "abort"; readonly claim?: number; readonly call?: number };

export interface Begun {
  readonly method: string;
  readonly invocation: Invocation;
  readonly atNanos: number;
}

/** Of an execution that will be made, has begun or ended: for whoever starts lost ones again. */
export interface Intent {
  readonly instance: Id;
  /** Of one that nobody waits for who would call it again. */
  readonly begun?: Begun | undefined;
  /** What it was begun for; its arguments follow from that. */
  readonly cause?: Cause;
  readonly hasEnded?: boolean;
}

type StepRecord =
  | {
      readonly kind: "step";
      readonly instance: Id;
      readonly step: number;
      readonly proposed: Step;
      /** Of the execution that an asynchronous call begins. */
      readonly intent?: Intent;
    }
  /** What a step came to: the result of a call, or that a write has taken place. */
  | { readonly kind: "result"; readonly instance: Id; readonly step: number; readonly result: unknown };

/** A step that counts, and where it is in the log. */
export interface Logged {
  readonly step: Step;
  readonly seqnum: Seqnum;
}

export interface Steps {
  readonly instance: Id;
  /** Number of the step that comes next. */
  next: number;
  /** The last record that has been read. */
  tail: Seqnum;
  readonly logged: Logged[];
  readonly results: Map<number, unknown>;
  /** A call could not go on with the transaction, and no step has said yet that it is over. */
  abortedCall: number | undefined;
  readonly bug: WorkflowBug | undefined;
}

export const newSteps = (instance: Id, bug: WorkflowBug | undefined): Steps => ({
  instance,
  next: 0,
  tail: -1,
  logged: [],
  results: new Map(),
  abortedCall: undefined,
  bug,
});

/** Records are compressed documents: half of a document is names that come again and again. */
const RECORD_BYTES = 100;
const COMPRESSION = 0.5;

export function* appendRecord(
  tags: readonly Tag[],
  record: object,
  content?: unknown,
): FunctionSteps<Seqnum> {
  const bytes =
    RECORD_BYTES + (content === undefined ? 0 : Math.ceil(JSON.stringify(content).length * COMPRESSION));
  try {
    return yield* append(tags, bytes, record);
  } catch (error) {
    if (!(error instanceof LogError) || error.outcome !== "badArguments") throw error;
    throw userCodeError(
      `a workflow has read or returned something that takes ${bytes} bytes, more than a record of the log holds`,
    );
  }
}

/** Reads what has been logged since. */
export function* catchUp(steps: Steps): FunctionSteps<void> {
  const tag = tagOf("steps", steps.instance);
  for (;;) {
    const entry = yield* readNext(tag, steps.tail + 1);
    if (entry === undefined) return;
    steps.tail = entry.seqnum;
    const record = entry.record.value as StepRecord;
    if (record.instance !== steps.instance) continue;
    const { step } = record;
    if (record.kind === "step") {
      // The first one counts. Nobody proposes a step without having read those before it.
      if (step !== steps.logged.length || !isPossible(steps, record.proposed)) continue;
      steps.logged.push({ step: record.proposed, seqnum: entry.seqnum });
      steps.abortedCall = undefined;
    } else if (!steps.results.has(step) || steps.bug === "lastResult") {
      steps.results.set(step, record.result);
      if (isAborted(record.result)) steps.abortedCall = step;
    }
  }
}

const isAborted = (result: unknown): boolean => (result as Partial<Returned> | undefined)?.aborted === true;

/**
 * A function that is run twice at the same time may get a lock in one run and not in the other, and its callers two answers, of which the first in the log
 * counts. What somebody proposes who was given the other one does not.
 */
function isPossible({ results, abortedCall }: Steps, proposed: Step): boolean {
  if (proposed.did !== "abort") return abortedCall === undefined;
  return proposed.call === undefined || isAborted(results.get(proposed.call));
}

/** The next step, where somebody has logged it. */
export const known = (steps: Steps): Step | undefined => steps.logged[steps.next]?.step;

export interface Taken extends Logged {
  readonly number: number;
  /** It was logged just now, and by this run. */
  readonly isOwn: boolean;
}

/** Takes the next step: as proposed, or as somebody has done it before. Undefined: it does not fit what calls have come to. */
export function* propose(steps: Steps, proposed: Step, intent?: Intent): FunctionSteps<Taken | undefined> {
  const number = steps.next++;
  let own: Seqnum | undefined;
  if (steps.logged[number] === undefined) {
    const record = { kind: "step", instance: steps.instance, step: number, proposed } as const;
    const tag = tagOf("steps", steps.instance);
    if (intent === undefined) own = yield* appendRecord([tag], record satisfies StepRecord, proposed);
    else {
      // Real functions have their arguments in their input.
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

/** Logs what a step of an execution came to. */
export function* logResult(instance: Id, step: number, result: unknown): FunctionSteps<void> {
  const record: StepRecord = { kind: "result", instance, step, result };
  yield* appendRecord([tagOf("steps", instance)], record, result);
}
