/**
 * Jepsen's `set-full` checker: checks a grow-only set against all of its reads. An element is *known* once
 * its add is acknowledged or a read returns it. In an eventually consistent system, later reads may miss a
 * known element for a while (it is *stale*), but the last reads must contain it (or it is *lost*).
 *
 * Two reads decide each element: among the reads that returned after its add was invoked, the last invoked
 * that contains it and the last invoked that does not. A forward pass finds the former. A backward pass over
 * the elements that no read has missed so far finds the latter. Each step is proportional to the size of a
 * read, so the check is linear in the size of the history.
 */

import { canonical } from "../canonical.ts";
import type { AnomalyCase, Checker } from "../checker.ts";
import type { Clock, Operation } from "../history.ts";
import { anomaly } from "./anomalies.ts";
import { elementKey, isAdd, isSet, SET_OPERATIONS } from "./elements.ts";
import { lacksFinalRead, NO_FINAL_READ, unusableReads } from "./reads.ts";

interface Element {
  readonly value: unknown;
  readonly add: Operation;
  /** The first operation to confirm the element: its add or a read. */
  known: Operation | undefined;
  present: Operation | undefined;
  absent: Operation | undefined;
  /** The index of the read in which the element was most recently found. */
  seenIn: number;
}

/** Shorter delays are attributed to clock and client latency. */
const STALE_NANOS = 1_000_000;

export const setFull: Checker = {
  name: "set-full",
  summary: "a grow-only set; checks every read for lost and stale elements",
  operations: SET_OPERATIONS,
  recognises: isSet,
  options: [{ name: "linearizable", about: "stale reads are errors as well" }],

  check({ operations, clock }, { linearizable = false }) {
    const reads = operations.filter(
      ({ name, outcome, output }) => name === "read" && outcome === "ok" && Array.isArray(output),
    );
    const elements = elementsOf(operations);
    const strangers = new Set<unknown>();
    const duplicated = findPresent(reads, elements, strangers);
    findAbsent(reads, [...elements.values()]);
    const lost: AnomalyCase[] = [];
    const stale: { readonly lag: number; readonly of: Element }[] = [];
    let stable = 0;
    for (const element of elements.values()) {
      const { known, present, absent } = element;
      if (present !== undefined && (absent === undefined || absent.invoked <= present.invoked)) {
        stable++;
        const lag = absent === undefined ? 0 : absent.invoked - known!.returned;
        if (lag > 0 && isStale(lag, clock)) stale.push({ lag, of: element });
      } else if (known !== undefined && absent !== undefined && absent.invoked > known.returned) {
        lost.push(lostCase(element));
      }
    }
    const staleCases = stale.sort((a, b) => b.lag - a.lag).map(({ of }) => staleCase(of));
    const ignored = {
      ...unusableReads(operations, reads),
      "element(s) read but never added": strangers.size,
    };
    if (lost.length > 0 && linearizable !== true && lacksFinalRead(operations, reads)) {
      return { verdict: "unknown", anomalies: [], notes: [NO_FINAL_READ], ignored };
    }
    const isWrong = lost.length > 0 || (linearizable === true && stale.length > 0);
    return {
      verdict: isWrong ? "invalid" : stable > 0 ? "valid" : "unknown",
      ignored,
      anomalies: [
        ...anomaly("lost", lost),
        ...anomaly("stale", staleCases, linearizable !== true),
        ...anomaly("duplicated", duplicated, true),
      ],
      ...(!isWrong &&
        stable === 0 && { notes: ["No element was both added and read, so nothing was tested."] }),
    };
  },
};

/** Without timestamps the length of a delay is unknown, so any delay counts as stale. */
const isStale = (lag: number, clock: Clock): boolean => clock === "events" || lag + 1 >= STALE_NANOS;

function elementsOf(operations: readonly Operation[]): Map<unknown, Element> {
  const elements = new Map<unknown, Element>();
  for (const operation of operations) {
    if (!isAdd(operation)) continue;
    const key = elementKey(operation.input);
    const known = operation.outcome === "ok" ? operation : undefined;
    const element = elements.get(key);
    if (element === undefined) {
      const nothing = { present: undefined, absent: undefined, seenIn: -1 };
      elements.set(key, { value: operation.input, add: operation, known, ...nothing });
    } else if (known !== undefined) element.known = earlier(element.known, known);
  }
  return elements;
}

const earlier = (a: Operation | undefined, b: Operation): Operation =>
  a === undefined || b.returned < a.returned ? b : a;

/** Returns the reads that have an element twice. Collects elements that no client added in `strangers`. */
function findPresent(
  reads: readonly Operation[],
  elements: ReadonlyMap<unknown, Element>,
  strangers: Set<unknown>,
): readonly AnomalyCase[] {
  const duplicated: AnomalyCase[] = [];
  reads.forEach((read, number) => {
    for (const value of read.output as readonly unknown[]) {
      const element = elements.get(elementKey(value));
      if (element === undefined) {
        strangers.add(elementKey(value));
        continue;
      }
      if (element.seenIn === number) {
        duplicated.push({ message: `A read returned ${canonical(value)} twice.`, operations: [read], value });
      }
      element.seenIn = number;
      if (read.returned < element.add.invoked) continue;
      element.known = earlier(element.known, read);
      element.present = read;
    }
  });
  return duplicated;
}

function findAbsent(reads: readonly Operation[], elements: readonly Element[]): void {
  const byKey = new Map(elements.map((element) => [elementKey(element.value), element]));
  let left = [...elements];
  for (let number = reads.length - 1; number >= 0 && left.length > 0; number--) {
    const read = reads[number]!;
    for (const value of read.output as readonly unknown[]) {
      const element = byKey.get(elementKey(value));
      if (element !== undefined) element.seenIn = number;
    }
    left = left.filter((element) => {
      // Reads invoked before the add prove nothing, and all remaining reads are earlier still.
      if (read.invoked < element.add.invoked) return false;
      if (element.seenIn === number) return true;
      element.absent = read;
      return false;
    });
  }
}

/**
 * Returns the evidence for an element: its add, the operation that confirmed it and the read that missed it.
 */
const evidenceOf = ({ add, known, absent }: Element): readonly Operation[] =>
  [...new Set([add, known!, absent!])].sort((a, b) => a.invoked - b.invoked);

function lostCase(element: Element): AnomalyCase {
  const { value, add, known } = element;
  const text = canonical(value);
  const how = known === add ? "was added" : "had been read";
  return {
    message: `${text} ${how}, but is missing from the last reads.`,
    operations: evidenceOf(element),
    value,
  };
}

function staleCase(element: Element): AnomalyCase {
  const { value, add, known } = element;
  const how = known === add ? "was added" : "had been read";
  return {
    message: `${canonical(value)} ${how}, but is missing from a later read.`,
    operations: evidenceOf(element),
    value,
  };
}
