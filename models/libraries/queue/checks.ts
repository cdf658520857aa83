/** What must hold of queues on a log, whoever crashes: decided on the whole log and on what consumers were given (queue-system.ts). */

import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import type { Bug } from "../../system/bugs.ts";
import type { Checks } from "../../system/definition.ts";
import type { LeaseMutation } from "./leases.ts";
import { type Appended, FIRST } from "./log.ts";
import type { QueueMutation } from "./queue.ts";
import type { QueueTags } from "./replay.ts";
import { shardTags } from "./shards.ts";
import type { VacuumMutation } from "./vacuum.ts";

/** Of the queue whose pops are for good, and of the one whose messages are leased. */
export const TAG = 1;
export const LEASED: QueueTags = shardTags(1_001, 0);

export const QUEUE_PROMISES = {
  once: "no message is given to two consumers that take it for good",
  byLog: "what a consumer gets is the oldest message before it in the log that nobody has",
  counted: "a confirmation counts if the message was not returned before it, and so for one consumer only",
} as const;

/** What a pop was given, and by which record; none where it has appended none. */
export interface Popped {
  readonly own: Seqnum | undefined;
  readonly push: Seqnum | undefined;
}

/** What somebody has worked on, and whether that counts; undefined: there was nothing to do. */
export type Worked = { readonly take: Seqnum; readonly push: Seqnum; readonly counts: boolean } | undefined;

type Broken = (promise: keyof typeof QUEUE_PROMISES, message: string) => void;

const what = (push?: Seqnum) => (push === undefined ? "nothing" : `the message at ${push - FIRST}`);

export function queueChecks(shards: number, reportViolation: Broken): Required<Checks> {
  const appended: Appended[] = [];
  return {
    observe: (_, observation) => void appended.push(observation as unknown as Appended),
    finish(history) {
      const pops: Popped[] = [];
      const works: NonNullable<Worked>[] = [];
      for (const { type, name, value } of history) {
        if (type !== "ok") continue;
        if (name === "pop") pops.push(value as Popped);
        if (name === "work" && value !== undefined) works.push(value as NonNullable<Worked>);
      }
      checkPops(appended, shards, pops, reportViolation);
      checkWorks(appended, works, reportViolation);
    },
  };
}

function checkPops(
  appended: readonly Appended[],
  shards: number,
  pops: readonly Popped[],
  reportViolation: Broken,
): void {
  const given = new Map(pops.map((each) => [each.own, each]));
  const taken = new Set<Seqnum>();
  for (const { push } of pops) {
    if (push === undefined) continue;
    if (taken.has(push)) reportViolation("once", `${what(push)} was given to two`);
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
          `the pop at ${seqnum - FIRST} got ${what(seen.push)} instead of ${what(first)}`,
        );
    }
  }
}

function checkWorks(
  appended: readonly Appended[],
  works: readonly NonNullable<Worked>[],
  reportViolation: Broken,
): void {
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
      // What was returned is older than all that nobody has had.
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
      reportViolation("byLog", `who took at ${take - FIRST} got ${what(push)} instead of ${what(first)}`);
    if (counts !== counted.has(take))
      reportViolation(
        "counted",
        `who took ${what(push)} was told that it ${counts ? "counts" : "does not count"}`,
      );
  }
}

type Mutation =
  | Exclude<QueueMutation, "waitsFromTail">
  | VacuumMutation
  | Exclude<LeaseMutation, "neverReturns">;

// biome-ignore format: one bug per line reads as a table.
export const QUEUE_MUTATIONS = {
  takesTwo: { description: "a pop takes two messages, if the second one comes right behind the first", breaks: ["byLog"] },
  answersFromCache: { description: "a consumer answers from what it knew before its pop", breaks: ["once", "byLog"] },
  newestFirst: { description: "the newest message is taken", breaks: ["byLog"] },
  attachesBefore: { description: "the state that is attached to a record is the one before it", breaks: ["byLog"] },
  seesItself: { description: "a pop sees its own effect", breaks: ["byLog"] },
  takesAny: { description: "any record is taken for a message", breaks: ["byLog"] },
  trustsTrimmed: { description: "a consumer trusts what is left of a log that was trimmed behind its back", breaks: ["byLog"] },
  trimsToTail: { description: "a vacuum trims messages that nobody has taken", breaks: ["byLog"] },
  leavesNothing: { description: "a vacuum leaves nothing behind that would say what the queue was", breaks: ["byLog"] },
  trimsAtOnce: { description: "a vacuum trims up to now, whoever is still looking", breaks: ["byLog", "counted"] },
  trustsConfirmation: { description: "a consumer takes its confirmation to count without looking", breaks: ["counted"] },
  confirmsReturned: { description: "a confirmation counts although the message was returned before it", breaks: ["counted"] },
  trimsLeased: { description: "a vacuum trims messages that are leased", breaks: ["byLog"] },
} as const satisfies Readonly<Record<Mutation, Bug<keyof typeof QUEUE_PROMISES>>>;
