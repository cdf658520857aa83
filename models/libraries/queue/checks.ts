/**
 * BokiQueue's invariants, checker and injectable bugs. The checker replays the whole log and compares the
 * result with what consumers received.
 */

import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import type { Bug } from "../../system/bugs.ts";
import type { Checks } from "../../system/definition.ts";
import type { LeaseMutation } from "./leases.ts";
import { type Appended, FIRST } from "./log.ts";
import type { QueueMutation } from "./queue.ts";
import type { QueueTags } from "./replay.ts";
import { shardTags } from "./shards.ts";
import type { VacuumMutation } from "./vacuum.ts";

/** The first tag of the plain queue. `LEASED` has the tags of the queue with leases. */
export const TAG = 1;
export const LEASED: QueueTags = shardTags(1_001, 0);

export const QUEUE_INVARIANTS = {
  once: "no message is popped by two consumers",
  byLog: "a consumer gets the oldest available message, according to the order of the log",
  counted:
    "a confirmation succeeds if and only if its lease was not returned first, so at most one succeeds per message",
} as const;

/**
 * The output of `pop`: the seqnums of its own record, if it appended one, and of the message that it
 * received.
 */
export interface PopOutput {
  readonly own: Seqnum | undefined;
  readonly push: Seqnum | undefined;
}

/**
 * The output of `work`: the lease, its message, and whether the confirmation succeeded. Undefined if the
 * queue was empty.
 */
export type WorkOutput =
  { readonly take: Seqnum; readonly push: Seqnum; readonly counts: boolean } | undefined;

type ReportViolation = (invariant: keyof typeof QUEUE_INVARIANTS, message: string) => void;

/** The input of the queue checker. `placeOf` formats a seqnum for messages, as in `position 3`. */
export interface QueueRun {
  readonly appended: readonly Omit<Appended, "kind">[];
  readonly shards: number;
  readonly pops: readonly PopOutput[];
  readonly works: readonly NonNullable<WorkOutput>[];
  placeOf(seqnum: Seqnum): string;
}

const messageAt = (push: Seqnum | undefined, placeOf: QueueRun["placeOf"]): string =>
  push === undefined ? "nothing" : `the message at ${placeOf(push)}`;

export function queueChecks(shards: number, reportViolation: ReportViolation): Required<Checks> {
  const appended: Appended[] = [];
  return {
    observe: (_, observation) => void appended.push(observation as unknown as Appended),
    finish(history) {
      const pops: PopOutput[] = [];
      const works: NonNullable<WorkOutput>[] = [];
      for (const { type, name, value } of history) {
        if (type !== "ok") continue;
        if (name === "pop") pops.push(value as PopOutput);
        if (name === "work" && value !== undefined) works.push(value as NonNullable<WorkOutput>);
      }
      const placeOf = (seqnum: Seqnum): string => `position ${seqnum - FIRST}`;
      checkQueues({ appended, shards, pops, works, placeOf }, reportViolation);
    },
  };
}

export function checkQueues(run: QueueRun, reportViolation: ReportViolation): void {
  checkPops(run, reportViolation);
  checkWorks(run, reportViolation);
}

function checkPops({ appended, shards, pops, placeOf }: QueueRun, reportViolation: ReportViolation): void {
  const what = (push?: Seqnum): string => messageAt(push, placeOf);
  const given = new Map(pops.map((each) => [each.own, each]));
  const taken = new Set<Seqnum>();
  for (const { push } of pops) {
    if (push === undefined) continue;
    if (taken.has(push)) reportViolation("once", `${what(push)} was delivered to two consumers`);
    taken.add(push);
  }
  for (let shard = 0; shard < shards; shard++) {
    const { queue, pushes, vacuums } = shardTags(TAG, shard);
    const waiting: Seqnum[] = [];
    for (const { seqnum, tags } of appended) {
      if (!tags.includes(queue) || tags.includes(vacuums!)) continue;
      if (tags.includes(pushes)) {
        waiting.push(seqnum);
        continue;
      }
      const first = waiting.shift();
      const seen = given.get(seqnum);
      if (seen !== undefined && seen.push !== first)
        reportViolation(
          "byLog",
          `the pop at ${placeOf(seqnum)} got ${what(seen.push)} instead of ${what(first)}`,
        );
    }
  }
}

function checkWorks({ appended, works, placeOf }: QueueRun, reportViolation: ReportViolation): void {
  const what = (push?: Seqnum): string => messageAt(push, placeOf);
  const waiting: Seqnum[] = [];
  const leased = new Map<Seqnum, Seqnum>();
  const takenBy = new Map<Seqnum, Seqnum | undefined>();
  const counted = new Set<Seqnum>();
  for (const { seqnum, tags, value } of appended) {
    if (!tags.includes(LEASED.queue) || tags.includes(LEASED.vacuums!)) continue;
    if (tags.includes(LEASED.pushes)) {
      waiting.push(seqnum);
      continue;
    }
    const { queue: written, take = seqnum } = value as { readonly queue: string; readonly take?: Seqnum };
    if (written === "take") {
      // Returned messages are older than all undelivered ones, so they go first.
      const push = waiting.sort((a, b) => a - b).shift();
      takenBy.set(seqnum, push);
      if (push !== undefined) leased.set(seqnum, push);
      continue;
    }
    const push = leased.get(take);
    if (push === undefined) continue;
    leased.delete(take);
    if (written === "return") waiting.push(push);
    else counted.add(take);
  }
  for (const { take, push, counts } of works) {
    const first = takenBy.get(take);
    if (push !== first)
      reportViolation("byLog", `the take at ${placeOf(take)} got ${what(push)} instead of ${what(first)}`);
    if (counts !== counted.has(take))
      reportViolation(
        "counted",
        `confirming ${what(push)} returned ${counts}, but according to the log it should have returned ${!counts}`,
      );
  }
}

type Mutation =
  Exclude<QueueMutation, "waitsFromTail"> | VacuumMutation | Exclude<LeaseMutation, "neverReturns">;

// biome-ignore format: one bug per line reads as a table.
export const QUEUE_MUTATIONS = {
  takesTwo: { description: "a pop consumes two messages if they are adjacent in the log", breaks: ["byLog"] },
  answersFromCache: { description: "a consumer computes a pop's result from its cached state, without replaying up to the pop", breaks: ["once", "byLog"] },
  newestFirst: { description: "a pop takes the newest message instead of the oldest", breaks: ["byLog"] },
  attachesBefore: { description: "a record's aux data caches the state before the record instead of after it", breaks: ["byLog"] },
  seesItself: { description: "a pop's result is computed after applying the pop itself", breaks: ["byLog"] },
  takesAny: { description: "a pop treats any log record as a message", breaks: ["byLog"] },
  trustsTrimmed: { description: "a consumer does not check whether a vacuum has trimmed the records that it replayed", breaks: ["byLog"] },
  trimsToTail: { description: "a vacuum trims messages that have not been consumed", breaks: ["byLog"] },
  leavesNothing: { description: "a vacuum trims without appending a checkpoint of the queue's state", breaks: ["byLog"] },
  trimsAtOnce: { description: "a vacuum trims up to the current state, ignoring pops that are in progress", breaks: ["byLog", "counted"] },
  trustsConfirmation: { description: "a consumer assumes that its confirmation succeeded without replaying the log", breaks: ["counted"] },
  confirmsReturned: { description: "a confirmation succeeds although the message was already returned to the queue", breaks: ["counted"] },
  trimsLeased: { description: "a vacuum trims messages that are leased", breaks: ["byLog"] },
} as const satisfies Readonly<Record<Mutation, Bug<keyof typeof QUEUE_INVARIANTS>>>;
