/**
 * Reads a cluster's data from outside, without simulating a request. The log is the one that the metalog has ordered,
 * so no engine's lagging index can hide a record.
 */

import type { LogEntry, LogResult } from "../../models/boki/client/log-api.ts";
import { trimBoundOf } from "../../models/boki/metalog/entry.ts";
import {
  highOf,
  SEQNUM_MAX,
  type Seqnum,
  TAG_ALL,
  type Tag,
} from "../../models/boki/protocol/identifiers.ts";
import type { AuxData, LogRecord } from "../../models/boki/protocol/messages.ts";
import type { Observation } from "../../models/boki/protocol/observations.ts";
import type { FunctionSteps } from "../../models/functions/requests.ts";
import { unconfirmed } from "../../models/libraries/queue/leases.ts";
import { RULES, UNSEEN } from "../../models/libraries/queue/queue.ts";
import { catchUp, type QueueTags } from "../../models/libraries/queue/replay.ts";
import type { Item, Tables } from "../../models/stores/items.ts";
import type { Observed } from "../../sim/machine.ts";

export class OrderedLog {
  /** By logspace and localid. */
  private readonly issued = new Map<string, LogRecord>();
  private readonly ordered = new Map<Seqnum, LogRecord>();
  /** The seqnum below which each tag is trimmed. */
  private readonly trimmed = new Map<Tag, Seqnum>();

  observe(observed: Observed): void {
    const seen = observed as Observation;
    if (seen.kind === "appendIssued") this.issued.set(`${seen.logspace} ${seen.record.localid}`, seen.record);
    else if (seen.kind === "ordered" && !this.ordered.has(seen.seqnum))
      this.ordered.set(seen.seqnum, this.issued.get(`${highOf(seen.seqnum)} ${seen.localid}`)!);
    else if (seen.kind === "applied" && seen.role !== "backup" && seen.entry.trim !== undefined) {
      const { tag } = seen.entry.trim;
      this.trimmed.set(tag, Math.max(this.trimmed.get(tag) ?? 0, trimBoundOf(seen.entry)));
    }
  }

  entries(tag: Tag): LogEntry[] {
    const from = Math.max(this.trimmed.get(TAG_ALL) ?? 0, this.trimmed.get(tag) ?? 0);
    return [...this.ordered]
      .filter(([seqnum, { tags }]) => seqnum >= from && (tag === TAG_ALL || tags.includes(tag)))
      .sort(([one], [other]) => one - other)
      .map(([seqnum, record]) => ({ seqnum, record, aux: undefined }));
  }

  /** Runs a library's read against this log. Its aux data lasts only for this read. */
  read<Value>(steps: FunctionSteps<Value>): Value {
    const aux = new Map<Seqnum, AuxData>();
    const byTag = new Map<Tag, LogEntry[]>();
    let result: LogResult | undefined;
    for (;;) {
      const step = steps.next(result!);
      if (step.done === true) return step.value;
      const request = step.value;
      let entry: LogEntry | undefined;
      if (request.op === "setAuxData") aux.set(request.seqnum, request.aux);
      else if (request.op === "readNext" || request.op === "readPrev") {
        const { op, tag, seqnum } = request;
        const entries = byTag.get(tag) ?? this.entries(tag);
        byTag.set(tag, entries);
        entry =
          op === "readNext"
            ? entries.find((each) => each.seqnum >= seqnum)
            : entries.findLast((each) => each.seqnum <= seqnum);
      }
      const { seqnum = 0, record } = entry ?? {};
      const isEmpty = record === undefined && request.op !== "setAuxData";
      result = { outcome: isEmpty ? "empty" : "ok", seqnum, record, aux: aux.get(seqnum) };
    }
  }

  /** Returns the messages that no consumer has popped or confirmed, oldest first. */
  messages(tags: QueueTags): unknown[] {
    const { consumed, held } = this.isLeased(tags)
      ? this.read(unconfirmed(tags))
      : { ...this.read(catchUp(RULES, tags, UNSEEN, SEQNUM_MAX)), held: [] as readonly Seqnum[] };
    return this.entries(tags.pushes)
      .filter(({ seqnum }) => seqnum >= consumed || held.includes(seqnum))
      .map(({ record }) => record.value);
  }

  /** Pops carry no value. Takes, confirmations and the checkpoints of a leased queue have these fields. */
  private isLeased({ queue, pushes }: QueueTags): boolean {
    return this.entries(queue).some(
      ({ record: { tags, value } }) =>
        !tags.includes(pushes) && ["queue", "leases"].some((name) => name in Object(value)),
    );
  }
}

/**
 * Returns a table's values by key. The workflow libraries keep a value in the attribute `V`, and Beldi stores an
 * item as a chain of rows. For an item that a function has written with `ask`, the result has all its attributes, and
 * its key is `partition/sort` if it has a sort key.
 */
export function valuesOf(tables: Tables, name: string): Record<string, unknown> {
  const entries = [...(tables.get(name) ?? [])].flatMap(([key, rows]): (readonly [string, unknown])[] => {
    if (![...rows.values()].every(isOfLibrary))
      return [...rows].map(([sort, item]) => [sort === "" ? key : `${key}/${sort}`, { ...item }]);
    let row = rows.get("");
    while (row?.NEXTROW !== undefined) row = rows.get(row.NEXTROW as string);
    return row?.V === undefined ? [] : [[key, row.V]];
  });
  return Object.fromEntries(entries);
}

export const LIBRARY_ATTRIBUTES: readonly string[] = [
  "V",
  "VERSION",
  "CHANGES",
  "MADE",
  "LOGS",
  "LOGSIZE",
  "HOLDER",
  "ROW",
  "NEXTROW",
];

const isOfLibrary = (item: Item): boolean =>
  (Object.hasOwn(item, "V") || "MADE" in item || "CHANGES" in item) &&
  Object.keys(item).every((name) => LIBRARY_ATTRIBUTES.includes(name));
