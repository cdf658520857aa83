/**
 * What every shared log promises its clients, checked on what they asked for and were given.
 *
 * An append, or a `place`, has `{ id }` as its input and `{ position }` as its output; where a log says no position, what reads find there counts. A
 * read gives `{ position, content }`: the id of an append, something else where there will never be one, `trimmed`, or no content where the log ends
 * before that position. A tail gives `{ next }`, the position behind the last; a `latest` is a read of that last one. A trim gives `{ below }`: the first
 * position that may still be read.
 */

import type { HistoryEvent } from "../../sim/metrics/recorder.ts";
import type { Nanos } from "../../sim/units.ts";

export const LOG_PROMISES = {
  readable: "once an append is acknowledged, its position holds its record until somebody trims it",
  agreed: "all who read a position find the same there",
  ordered: "an append that begins after another was acknowledged comes behind it",
  appended: "every record that is read was appended",
  tail: "a tail lies behind all that was acknowledged before it was asked for",
} as const;

/** Of logs whose clients repeat an append with the same id. */
export const ONCE = { once: "a record has one position only" } as const;

interface Begun {
  readonly line: number;
  /** The highest position that had been acknowledged; -1: none. */
  readonly highest: number;
  readonly id: number;
}

export function checkLog(
  history: readonly HistoryEvent[],
  reportViolation: (promise: keyof typeof LOG_PROMISES, message: string) => void,
): void {
  const begun = new Map<number, Begun>();
  const appended = new Set<unknown>();
  const acknowledged = new Map<number, { readonly id: number; readonly line: number }>();
  const contents = new Map<number, unknown>();
  const trims = trimsIn(history);
  const found = positionsRead(history);
  let highest = -1;
  for (const [line, { type, name, operation, value }] of history.entries()) {
    if (type === "invoke") {
      const id = isAppend(name) ? (value as { id: number }).id : -1;
      begun.set(operation, { line, highest, id });
      if (isAppend(name)) appended.add(id);
      continue;
    }
    const start = begun.get(operation)!;
    begun.delete(operation);
    if (type !== "ok") continue;
    if (isAppend(name)) {
      const { position = found.get(start.id) } = value as { position?: number };
      if (position === undefined) continue;
      if (position <= start.highest) {
        reportViolation(
          "ordered",
          `record ${start.id} came to ${position}, after one was acknowledged at ${start.highest}`,
        );
      }
      const other = acknowledged.get(position);
      if (other !== undefined) {
        reportViolation(
          "readable",
          `records ${other.id} and ${start.id} were both acknowledged at ${position}`,
        );
      }
      const read = contents.get(position);
      if (read !== undefined && read !== start.id) {
        reportViolation(
          "readable",
          `record ${start.id} was acknowledged at ${position}, which had held ${read}`,
        );
      }
      acknowledged.set(position, { id: start.id, line });
      highest = Math.max(highest, position);
    } else if (name === "tail") {
      const { next } = value as { next: number };
      if (next <= start.highest) {
        reportViolation("tail", `the tail was ${next}, after a record was acknowledged at ${start.highest}`);
      }
    } else if (isRead(name)) {
      const { position, content } = value as { position: number; content?: unknown };
      if (content === undefined) {
        if (position <= start.highest) {
          reportViolation(
            "tail",
            `the log ended at ${position}, after a record was acknowledged at ${start.highest}`,
          );
        }
        continue;
      }
      if (name === "latest" && position < start.highest) {
        reportViolation(
          "tail",
          `${position} was the latest, after a record was acknowledged at ${start.highest}`,
        );
      }
      if (content === "trimmed") {
        if (!trims.some((trim) => trim.line < line && trim.below > position)) {
          reportViolation("readable", `${position} was gone, though nobody had trimmed it`);
        }
        continue;
      }
      const known = acknowledged.get(position);
      if (known !== undefined && known.line < start.line && known.id !== content) {
        reportViolation(
          "readable",
          `${position} held ${content}, after record ${known.id} was acknowledged there`,
        );
      }
      const before = contents.get(position);
      if (before !== undefined && before !== content) {
        reportViolation("agreed", `${position} held ${content}, and ${before} before`);
      }
      contents.set(position, content);
      if (typeof content === "number" && !appended.has(content)) {
        reportViolation("appended", `${position} held ${content}, which nobody has appended`);
      }
    }
  }
}

const isAppend = (name: string): boolean => name === "append" || name === "place";
const isRead = (name: string): boolean => name === "read" || name === "latest";

/** By record, where a read has found it. */
function positionsRead(history: readonly HistoryEvent[]): Map<unknown, number> {
  const found = new Map<unknown, number>();
  for (const { type, name, value } of history) {
    if (type !== "ok" || !isRead(name)) continue;
    const { position, content } = value as { position: number; content?: unknown };
    found.set(content, position);
  }
  return found;
}

/** Where each trim begins, and what it gives up. Of one whose client is gone nobody knows how much that was. */
function trimsIn(history: readonly HistoryEvent[]): { readonly line: number; readonly below: number }[] {
  const belows = new Map<number, number>();
  for (const { type, name, operation, value } of history) {
    if (name === "trim" && type !== "invoke") belows.set(operation, (value as { below: number }).below);
  }
  return history.flatMap(({ type, name, operation }, line) =>
    type === "invoke" && name === "trim" ? [{ line, below: belows.get(operation) ?? Infinity }] : [],
  );
}

/** What clients were told of positions, by the answers to appends and reads: what is there, if anything. */
export function contentsTold(history: readonly HistoryEvent[]): Told[] {
  const ids = new Map<number, number>();
  return history.flatMap(({ type, name, operation, value, timeNanos }) => {
    if (type === "invoke" && isAppend(name)) ids.set(operation, (value as { id: number }).id);
    if (type !== "ok" || !(isAppend(name) || isRead(name))) return [];
    const { position, content = ids.get(operation) } = value as { position?: number; content?: unknown };
    if (position === undefined || content === undefined) return [];
    return [{ isRead: isRead(name), position, content, timeNanos }];
  });
}

/** Records whose append was acknowledged, and when. */
export function idsAcknowledged(
  history: readonly HistoryEvent[],
): { readonly id: number; readonly timeNanos: Nanos }[] {
  const ids = new Map<number, number>();
  return history.flatMap(({ type, name, operation, value, timeNanos }) => {
    if (!isAppend(name)) return [];
    if (type === "invoke") ids.set(operation, (value as { id: number }).id);
    return type === "ok" ? [{ id: ids.get(operation)!, timeNanos }] : [];
  });
}

export interface Told {
  /** It comes from a read; otherwise from an append. */
  readonly isRead: boolean;
  readonly position: number;
  readonly content: unknown;
  readonly timeNanos: Nanos;
}

export function checkOnce(
  history: readonly HistoryEvent[],
  reportViolation: (promise: keyof typeof ONCE, message: string) => void,
): void {
  const positions = new Map<unknown, number>();
  for (const { position, content } of contentsTold(history)) {
    if (typeof content !== "number") continue;
    const before = positions.get(content);
    if (before !== undefined && before !== position) {
      reportViolation("once", `record ${content} is at ${position}, and at ${before}`);
    }
    positions.set(content, position);
  }
}
