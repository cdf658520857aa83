/**
 * Jepsen's `set` checker: the last read of a grow-only set must contain every acknowledged element and no
 * element that was never added. set-full.ts checks all reads.
 */

import { canonical } from "../canonical.ts";
import type { AnomalyCase, Checker } from "../checker.ts";
import type { Operation } from "../history.ts";
import { anomaly } from "./anomalies.ts";
import { elementKey, isAdd, SET_OPERATIONS } from "./elements.ts";
import { lacksFinalRead, NO_FINAL_READ } from "./reads.ts";

export const set: Checker = {
  name: "set",
  summary: "a grow-only set; checks only the last read",
  // Never chosen automatically, because set-full finds more anomalies.
  operations: SET_OPERATIONS,
  recognises: () => false,

  check({ operations }) {
    const read = lastRead(operations);
    if (read === undefined) {
      return { verdict: "unknown", anomalies: [], notes: ["No read returned a set."] };
    }
    const adds = new Map<unknown, Operation>();
    for (const operation of operations) {
      if (!isAdd(operation)) continue;
      const element = elementKey(operation.input);
      // If an element was added several times, keep a successful add, which proves the most.
      if (adds.get(element)?.outcome !== "ok") adds.set(element, operation);
    }
    const there = new Map(
      (read.output as readonly unknown[]).map((element) => [elementKey(element), element]),
    );
    const lost: AnomalyCase[] = [];
    const recovered: AnomalyCase[] = [];
    // If the last reads timed out, the last successful one may be older than some adds.
    const isStale = lacksFinalRead(
      operations,
      operations.filter(({ outcome }) => outcome === "ok"),
    );
    let unchecked = 0;
    for (const [key, add] of adds) {
      const { input: value, outcome } = add;
      const common = { operations: [add, read], value };
      if (outcome === "ok" && !there.has(key) && (isStale || add.returned > read.invoked)) unchecked++;
      else if (outcome === "ok" && !there.has(key)) {
        lost.push({
          message: `${canonical(value)} was added, but is missing from the last read.`,
          ...common,
        });
      } else if (outcome !== "ok" && there.has(key)) {
        const ending = outcome === "failed" ? "was reported as failed" : "has an unknown outcome";
        const message = `The add of ${canonical(value)} ${ending}, but the last read contains it.`;
        recovered.push({ message, ...common });
      }
    }
    const unexpected = [...there].flatMap(([key, value]): AnomalyCase[] => {
      if (adds.has(key)) return [];
      const message = `${canonical(value)} is in the last read, but no client tried to add it.`;
      return [{ message, operations: [read], value }];
    });
    const reason = isStale ? NO_FINAL_READ : "The last successful read began before some adds had returned.";
    return {
      verdict: lost.length + unexpected.length > 0 ? "invalid" : unchecked > 0 ? "unknown" : "valid",
      ...(unchecked > 0 && { notes: [reason], ignored: { "add(s) that no read confirms": unchecked } }),
      anomalies: [
        ...anomaly("lost", lost),
        ...anomaly("unexpected", unexpected),
        ...anomaly("recovered", recovered, true),
      ],
    };
  },
};

/** Returns the last successful read that returned a set. */
function lastRead(operations: readonly Operation[]): Operation | undefined {
  let last: Operation | undefined;
  for (const operation of operations) {
    const { name, outcome, output, returned } = operation;
    if (name !== "read" || outcome !== "ok" || !Array.isArray(output)) continue;
    if (last === undefined || returned >= last.returned) last = operation;
  }
  return last;
}
