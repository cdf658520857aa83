/**
 * Invariants that every shared log guarantees to its clients, checked against the history of operations.
 *
 * - `append` and `place` take `{ id }` and return `{ position }`. If a log returns no position, the checker
 *   uses the position at which a read found the record.
 * - `read` returns `{ position, content }`. The content is a record ID, `trimmed`, or a filler such as
 *   `junk`. It is absent if the position is beyond the tail.
 * - `tail` returns `{ next }`, the position after the last one. `latest` reads the last one.
 * - `trim` returns `{ below }`, the first position that remains readable.
 */

import type { HistoryEvent } from "../../sim/metrics/recorder.ts";
import { add, createInFlight, remove } from "../../sim/structures/in-flight.ts";
import type { Nanos } from "../../sim/units.ts";

export const LOG_INVARIANTS = {
  readable: "an acknowledged record stays at its position until it is trimmed",
  agreed: "all reads of a position return the same content",
  ordered: "an append that starts after another was acknowledged gets a higher position",
  appended: "every record that is read was appended",
  tail: "the tail is above every position that was acknowledged before the tail was requested",
} as const;

/** An additional invariant for logs that deduplicate retried appends by ID. */
export const ONCE = { once: "a record has at most one position" } as const;

interface Begun {
  readonly line: number;
  /** The highest position acknowledged before the operation was invoked, or -1 if there was none. */
  readonly highest: number;
  readonly id: number;
}

interface Trim {
  readonly line: number;
  readonly below: number;
}

export function checkLog(
  history: readonly HistoryEvent[],
  reportViolation: (invariant: keyof typeof LOG_INVARIANTS, message: string) => void,
): void {
  const begun = createInFlight<Begun>();
  const appended = new Set<unknown>();
  const acknowledged = new Map<number, { readonly id: number; readonly line: number }>();
  const contents = new Map<number, unknown>();
  // Each of these takes a pass over the history, and most histories need neither.
  let trims: Trim[] | undefined;
  let found: Map<unknown, number> | undefined;
  let highest = -1;
  for (let line = 0; line < history.length; line++) {
    const { type, name, operation, value } = history[line]!;
    if (type === "invoke") {
      const id = isAppend(name) ? (value as { id: number }).id : -1;
      add(begun, operation, { line, highest, id });
      if (isAppend(name)) appended.add(id);
      continue;
    }
    const start = remove(begun, operation)!;
    if (type !== "ok") continue;
    if (isAppend(name)) {
      let { position } = value as { position?: number | undefined };
      if (position === undefined) {
        found ??= positionsRead(history);
        position = found.get(start.id);
      }
      if (position === undefined) continue;
      if (position <= start.highest) {
        reportViolation(
          "ordered",
          `record ${start.id} got position ${position}, although position ${start.highest} was acknowledged before its append started`,
        );
      }
      const other = acknowledged.get(position);
      if (other !== undefined) {
        reportViolation(
          "readable",
          `records ${other.id} and ${start.id} were both acknowledged at position ${position}`,
        );
      }
      const read = contents.get(position);
      if (read !== undefined && read !== start.id) {
        reportViolation(
          "readable",
          `record ${start.id} was acknowledged at position ${position}, where an earlier read returned ${read}`,
        );
      }
      acknowledged.set(position, { id: start.id, line });
      highest = Math.max(highest, position);
    } else if (name === "tail") {
      const { next } = value as { next: number };
      if (next <= start.highest) {
        reportViolation(
          "tail",
          `the tail was reported as ${next}, although position ${start.highest} was already acknowledged`,
        );
      }
    } else if (isRead(name)) {
      const { position, content } = value as { position: number; content?: unknown };
      if (content === undefined) {
        if (position <= start.highest) {
          reportViolation(
            "tail",
            `a read found position ${position} beyond the tail, although position ${start.highest} was already acknowledged`,
          );
        }
        continue;
      }
      if (name === "latest" && position < start.highest) {
        reportViolation(
          "tail",
          `position ${position} was returned as the latest, although position ${start.highest} was already acknowledged`,
        );
      }
      if (content === "trimmed") {
        trims ??= trimsIn(history);
        if (!trims.some((trim) => trim.line < line && trim.below > position)) {
          reportViolation(
            "readable",
            `position ${position} was reported as trimmed, although no client had trimmed it`,
          );
        }
        continue;
      }
      const known = acknowledged.get(position);
      if (known !== undefined && known.line < start.line && known.id !== content) {
        reportViolation(
          "readable",
          `a read of position ${position} returned ${content} after record ${known.id} was acknowledged there`,
        );
      }
      const before = contents.get(position);
      if (before !== undefined && before !== content) {
        reportViolation(
          "agreed",
          `a read of position ${position} returned ${content}, but an earlier read returned ${before}`,
        );
      }
      contents.set(position, content);
      if (typeof content === "number" && !appended.has(content)) {
        reportViolation(
          "appended",
          `a read of position ${position} returned record ${content}, which was never appended`,
        );
      }
    }
  }
}

const isAppend = (name: string): boolean => name === "append" || name === "place";
const isRead = (name: string): boolean => name === "read" || name === "latest";

/** Maps each record to the position at which a read found it. */
function positionsRead(history: readonly HistoryEvent[]): Map<unknown, number> {
  const found = new Map<unknown, number>();
  for (const { type, name, value } of history) {
    if (type !== "ok" || !isRead(name)) continue;
    const { position, content } = value as { position: number; content?: unknown };
    found.set(content, position);
  }
  return found;
}

/**
 * Returns each trim's invocation line and trim point. A trim that never completed may have trimmed anything.
 */
function trimsIn(history: readonly HistoryEvent[]): Trim[] {
  const belows = new Map<number, number>();
  for (const { type, name, operation, value } of history) {
    if (name === "trim" && type !== "invoke") belows.set(operation, (value as { below: number }).below);
  }
  return history.flatMap(({ type, name, operation }, line) =>
    type === "invoke" && name === "trim" ? [{ line, below: belows.get(operation) ?? Infinity }] : [],
  );
}

/** Returns the contents of positions as clients saw them, in the results of appends and reads. */
export function contentsSeen(history: readonly HistoryEvent[]): SeenContent[] {
  const ids = createInFlight<number>();
  const seen: SeenContent[] = [];
  for (const { type, name, operation, value, timeNanos } of history) {
    if (type === "invoke") {
      if (isAppend(name)) add(ids, operation, (value as { id: number }).id);
      continue;
    }
    const id = remove(ids, operation);
    if (type !== "ok" || !(isAppend(name) || isRead(name))) continue;
    const { position, content = id } = value as { position?: number; content?: unknown };
    if (position !== undefined && content !== undefined)
      seen.push({ isRead: isRead(name), position, content, timeNanos });
  }
  return seen;
}

/** Returns the IDs of acknowledged appends, with the time of each acknowledgement. */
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

export interface SeenContent {
  /** True if a read returned the content, false if an append was acknowledged. */
  readonly isRead: boolean;
  readonly position: number;
  readonly content: unknown;
  readonly timeNanos: Nanos;
}

export function checkOnce(
  contents: readonly SeenContent[],
  reportViolation: (invariant: keyof typeof ONCE, message: string) => void,
): void {
  const positions = new Map<unknown, number>();
  for (const { position, content } of contents) {
    if (typeof content !== "number") continue;
    const before = positions.get(content);
    if (before !== undefined && before !== position) {
      reportViolation("once", `record ${content} is at both position ${position} and position ${before}`);
    }
    positions.set(content, position);
  }
}
