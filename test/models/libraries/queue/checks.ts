/**
 * Checks the queue invariants (docs/models/libraries.md) against the whole log and the messages that consumers
 * received.
 */

import type { LogEntry, LogRequest, RequestResult } from "../../../../models/boki/client/log-api.ts";
import { join, logspaceId, type Seqnum } from "../../../../models/boki/protocol/identifiers.ts";
import type { LogRecord } from "../../../../models/boki/protocol/messages.ts";
import type { QueueTags } from "../../../../models/libraries/queue/replay.ts";

/** The seqnum of the first record in the driver's log. */
export const FIRST = join(logspaceId(0, 1), 0);

/** A pop as its consumer saw it. */
export interface Seen {
  readonly tags: QueueTags;
  /** The seqnum of the pop's record, or undefined if it appended none. */
  own: Seqnum | undefined;
  /**
   * `given` means that the pop returned, possibly with no message. Otherwise it failed or its consumer
   * crashed.
   */
  state: "open" | "given";
  popped: LogEntry | undefined;
}

type Steps<Result> = Generator<LogRequest, Result, RequestResult>;

/** Runs the steps and reports the result of each request. */
export function* watched<Result>(
  steps: Steps<Result>,
  note: (request: LogRequest, result: RequestResult) => void,
): Steps<Result> {
  let step = steps.next();
  while (step.done !== true) {
    const result = yield step.value;
    note(step.value, result);
    step = steps.next(result);
  }
  return step.value;
}

/** Computes from the log which push each pop takes: the oldest earlier push that no earlier pop has taken. */
export function takenByPops(records: readonly LogRecord[], tags: QueueTags): Map<Seqnum, Seqnum | undefined> {
  const waiting: Seqnum[] = [];
  const taken = new Map<Seqnum, Seqnum | undefined>();
  records.forEach((record, i) => {
    if (!record.tags.includes(tags.queue) || record.tags.includes(tags.vacuums!)) return;
    if (record.tags.includes(tags.pushes)) waiting.push(FIRST + i);
    else taken.set(FIRST + i, waiting.shift());
  });
  return taken;
}

/** Returns the violated invariants. Call it after live consumers have drained the queues. */
export function violated(
  records: readonly LogRecord[],
  queues: readonly QueueTags[],
  seen: readonly Seen[],
): Set<string> {
  const found = new Set<string>();
  for (const tags of queues) {
    const byLog = takenByPops(records, tags);
    const own = seen.filter((each) => each.tags === tags);
    const given = own.flatMap(({ state, popped }) =>
      state === "given" && popped !== undefined ? [popped.seqnum] : [],
    );
    // A consumer may have crashed before it learned its own record's seqnum.
    const answered = new Set(own.flatMap(({ state, own: at }) => (state === "given" ? [at] : [])));
    const lost = [...byLog].flatMap(([at, push]) => (answered.has(at) ? [] : [push]));
    const pushed = records.flatMap(({ tags: each }, i) => (each.includes(tags.pushes) ? [FIRST + i] : []));
    if (pushed.some((push) => !given.includes(push) && !lost.includes(push))) found.add("Q1");
    if (new Set(given).size < given.length) found.add("Q2");
    const inLogOrder = own
      .filter(({ state, popped }) => state === "given" && popped !== undefined)
      .sort((a, b) => a.own! - b.own!)
      .map(({ popped }) => popped!.seqnum);
    if (inLogOrder.some((push, i) => i > 0 && push < inLogOrder[i - 1]!)) found.add("Q3");
    for (const { state, own: at, popped } of own) {
      if (state !== "given" || at === undefined) continue;
      const expected = byLog.get(at);
      if (popped?.seqnum === expected) continue;
      found.add("Q4");
      if (popped === undefined) found.add("Q5");
    }
    if (given.some((push) => !pushed.includes(push))) found.add("Q6");
    const producers = new Map<unknown, number>();
    for (const push of pushed) {
      const { producer, number } = records[push - FIRST]!.value as { producer: number; number: number };
      if (number < (producers.get(producer) ?? 0)) found.add("Q7");
      producers.set(producer, number);
    }
  }
  return found;
}
