/**
 * A set that grows, judged by all of its reads (Jepsen's `set-full`). An element is *known* from the first moment at which somebody was told of it: its
 * add was ok, or a read had it. From then on reads may lack it for a while, where the system only promises to be right in the end, but not the
 * last of them.
 *
 * For each element two reads decide: of those that returned after its add was invoked, the last invoked that has it and the last invoked that lacks
 * it. The former are found by going through the reads once. For the latter one goes through them backwards with the elements that no read has
 * lacked yet: each step costs what the read has, so all takes time linear in the length of the history.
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
  /** What first told somebody that it is there. */
  known: Operation | undefined;
  present: Operation | undefined;
  absent: Operation | undefined;
  /** The last read, by number, that was found to have it. */
  seenIn: number;
}

/** Shorter lags are those of clocks and clients. */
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

/** Without a clock nobody knows how long it was, and an event in between counts. */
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
        duplicated.push({ message: `A read has ${canonical(value)} twice.`, operations: [read], value });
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
      // Reads that began before the add prove nothing, nor do those before them.
      if (read.invoked < element.add.invoked) return false;
      if (element.seenIn === number) return true;
      element.absent = read;
      return false;
    });
  }
}

/** What shows an element: its add, what else told of it, and the read that lacks it. */
const storyOf = ({ add, known, absent }: Element): readonly Operation[] =>
  [...new Set([add, known!, absent!])].sort((a, b) => a.invoked - b.invoked);

function lostCase(element: Element): AnomalyCase {
  const { value, add, known } = element;
  const text = canonical(value);
  const how = known === add ? "was added" : "had been read";
  return {
    message: `${text} ${how}, and then the last reads do not have it.`,
    operations: storyOf(element),
    value,
  };
}

function staleCase(element: Element): AnomalyCase {
  const { value, add, known } = element;
  const how = known === add ? "was added" : "had been read";
  return {
    message: `${canonical(value)} ${how}, and a later read does not have it yet.`,
    operations: storyOf(element),
    value,
  };
}
