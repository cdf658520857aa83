/**
 * Jepsen's `counter` checker. `add` adds a number, and `read` returns the sum. Each read must lie between the
 * sum of the adds acknowledged before its invocation and the sum of the adds invoked before its return. This
 * is weaker than linearizability, because successive reads may decrease.
 *
 * Maelstrom's tests end with reads marked `final?`, made after the system has settled. If there are any, only
 * those are checked. Each must equal the sum of all successful adds plus any subset of the adds with an
 * unknown outcome.
 */

import { firstWhere } from "../../sim/structures/binary-search.ts";
import type { AnomalyCase, Checker, CheckerResult } from "../checker.ts";
import type { Operation } from "../history.ts";
import { hasOnly, returnedBy } from "../sample.ts";
import { anomaly, CASES_MAX, withConcurrentUpdates } from "./anomalies.ts";
import { isFinal, lacksFinalRead, NO_FINAL_READ, unusableReads } from "./reads.ts";

const OPERATIONS = ["add", "read"];

export const counter: Checker = {
  name: "counter",
  summary: "a counter; every read lies between the acknowledged and the attempted sum",
  operations: OPERATIONS,
  recognises: (sample) =>
    hasOnly(sample, OPERATIONS) && typeof returnedBy(sample, "read") === "number" && sample.names.has("add"),

  check({ operations }) {
    const reads = operations.filter(
      ({ name, outcome, output }) => name === "read" && outcome === "ok" && typeof output === "number",
    );
    const adds = operations.filter(({ name, outcome }) => name === "add" && outcome !== "failed");
    if (reads.length === 0)
      return { verdict: "unknown", anomalies: [], notes: ["No read returned a number."] };
    const odd = adds.find(({ input }) => typeof input !== "number");
    if (odd !== undefined) {
      const notes = [`Operation ${odd.index} adds ${JSON.stringify(odd.input)}, which is not a number.`];
      return { verdict: "unknown", anomalies: [], notes };
    }
    if (lacksFinalRead(operations, reads))
      return { verdict: "unknown", anomalies: [], notes: [NO_FINAL_READ] };
    const ignored = unusableReads(operations, reads);
    const last = reads.filter(isFinal);
    if (last.length === 0) return { ...checkAllReads(reads, adds), ignored };
    return {
      ...checkFinalReads(last, adds),
      ignored: { ...ignored, "non-final read(s)": reads.length - last.length },
    };
  },
};

const amountOf = ({ input }: Operation): number => input as number;

const resultOf = (errors: readonly AnomalyCase[], notes: readonly string[] = []): CheckerResult => ({
  verdict: errors.length > 0 ? "invalid" : "valid",
  anomalies: anomaly("errors", errors),
  notes,
});

function checkAllReads(reads: readonly Operation[], adds: readonly Operation[]): CheckerResult {
  const began = sums(adds, ({ invoked }) => invoked);
  const ended = sums(
    adds.filter(({ outcome }) => outcome === "ok"),
    ({ returned }) => returned,
  );
  let found = 0;
  const errors = reads.flatMap((read): AnomalyCase[] => {
    const possible = began(read.returned, true);
    const certain = ended(read.invoked, false);
    // A negative add lowers the lower bound once it is invoked, and the upper bound once it is acknowledged.
    const lower = certain.more + possible.less;
    const upper = possible.more + certain.less;
    const value = read.output as number;
    if (value >= lower && value <= upper) return [];
    const allowed = lower === upper ? `${lower}` : `${lower} to ${upper}`;
    const message = `A read returned ${value}, but the adds up to then allow only ${allowed}.`;
    const operations = found++ < CASES_MAX ? withConcurrentUpdates(read, adds) : [read];
    return [{ message, operations, value: [lower, value, upper] }];
  });
  return resultOf(errors);
}

interface Sums {
  readonly more: number;
  readonly less: number;
}

/** Returns a function that gives the sums of the positive and of the negative amounts added up to a time. */
function sums(
  adds: readonly Operation[],
  momentOf: (add: Operation) => number,
): (until: number, isInclusive: boolean) => Sums {
  const inOrder = adds.toSorted((a, b) => momentOf(a) - momentOf(b));
  const moments = Float64Array.from(inOrder, momentOf);
  const all: Sums[] = [{ more: 0, less: 0 }];
  for (const add of inOrder) {
    const { more, less } = all.at(-1)!;
    const amount = amountOf(add);
    all.push({ more: more + Math.max(0, amount), less: less + Math.min(0, amount) });
  }
  return (until, isInclusive) => {
    const before = firstWhere(0, moments.length, (i) =>
      isInclusive ? moments[i]! > until : moments[i]! >= until,
    );
    return all[before]!;
  };
}

/** Limits the set of possible sums. Only many indeterminate adds of large, distinct amounts reach it. */
const SUMS_MAX = 1_000_000;

function checkFinalReads(reads: readonly Operation[], adds: readonly Operation[]): CheckerResult {
  const certain = adds.filter(({ outcome }) => outcome === "ok").reduce((sum, add) => sum + amountOf(add), 0);
  let possible = new Set([certain]);
  for (const add of adds) {
    if (add.outcome === "ok") continue;
    possible = new Set([...possible, ...[...possible].map((sum) => sum + amountOf(add))]);
    if (possible.size <= SUMS_MAX) continue;
    const notes = ["Too many adds have an unknown outcome to enumerate the possible sums."];
    return { verdict: "unknown", anomalies: [], notes };
  }
  const errors = reads.flatMap((read): AnomalyCase[] => {
    const value = read.output as number;
    if (possible.has(value)) return [];
    const others = possible.size === 1 ? "" : ", plus any of the adds with an unknown outcome";
    const message = `A final read returned ${value}; the sum of all adds is ${certain}${others}.`;
    return [{ message, operations: [read], value }];
  });
  return resultOf(errors, ["Only reads marked as final were checked."]);
}
