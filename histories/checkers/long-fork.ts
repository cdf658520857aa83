/**
 * Jepsen's `long-fork` checker. A long fork is a pair of reads that saw two writes in opposite orders, which
 * snapshot isolation forbids and weaker models allow. Each key is written once. A `write` has the value
 * `[["w", key, 1]]`, and a `read` covers a group of keys: `[["r", key, null], ...]`.
 *
 * Without a fork, the sets of writes seen by the reads of a group are ordered by inclusion. It is therefore
 * enough to sort the reads by the number of writes seen and compare neighbours.
 */

import type { AnomalyCase, Checker } from "../checker.ts";
import type { Operation } from "../history.ts";
import { hasOnly, type Sample } from "../sample.ts";
import { anomaly } from "./anomalies.ts";
import { elementKey } from "./elements.ts";

type Step = readonly [kind: string, key: unknown, value: unknown];

const isStep = (value: unknown, kinds: readonly string[]): value is Step =>
  Array.isArray(value) && value.length === 3 && kinds.includes(value[0]);

const isSteps = (value: unknown, kind: string): value is readonly Step[] =>
  Array.isArray(value) && value.length > 0 && value.every((step) => isStep(step, [kind]));

function isLongFork(sample: Sample): boolean {
  if (!hasOnly(sample, ["read", "write"])) return false;
  return sample.operations.every(({ name, input }) => isSteps(input, name === "read" ? "r" : "w"));
}

export const longFork: Checker = {
  name: "long-fork",
  summary: "keys that are written once; no two reads saw writes in opposite orders",
  recognises: isLongFork,

  check({ operations }) {
    const writes = new Map<unknown, Operation>();
    for (const operation of operations) {
      if (!isSteps(operation.input, "w")) continue;
      for (const [, key] of operation.input) {
        const other = writes.get(elementKey(key));
        if (other !== undefined) {
          const notes = [
            `Key ${String(key)} was written by operations ${other.index} and ${operation.index}. A long fork can be detected only if each key is written once.`,
          ];
          return { verdict: "unknown", anomalies: [], notes };
        }
        writes.set(elementKey(key), operation);
      }
    }
    const groups = new Map<string, Seen[]>();
    for (const operation of operations) {
      if (operation.outcome !== "ok" || !isSteps(operation.output, "r")) continue;
      const seen = seenBy(operation);
      const group = groups.get(seen.group);
      if (group === undefined) groups.set(seen.group, [seen]);
      else group.push(seen);
    }
    const forks: AnomalyCase[] = [];
    for (const reads of groups.values()) {
      reads.sort((a, b) => a.seen.size - b.seen.size);
      for (let next = 1; next < reads.length; next++) {
        const [fewer, more] = [reads[next - 1]!, reads[next]!];
        const missing = [...fewer.seen].find(([key]) => !more.seen.has(key));
        if (missing !== undefined) forks.push(forkOf(fewer, more, writes));
      }
    }
    if (groups.size === 0) return { verdict: "unknown", anomalies: [], notes: ["No read succeeded."] };
    return { verdict: forks.length > 0 ? "invalid" : "valid", anomalies: anomaly("forks", forks) };
  },
};

interface Seen {
  readonly read: Operation;
  /** The keys that the read requested, joined into one string. */
  readonly group: string;
  /** The keys whose write the read saw, indexed by `elementKey`. */
  readonly seen: ReadonlyMap<unknown, unknown>;
}

function seenBy(read: Operation): Seen {
  const steps = read.output as readonly Step[];
  const group = steps.map(([, key]) => String(elementKey(key))).sort();
  const seen = steps.flatMap(([, key, value]) => (value === null ? [] : [[elementKey(key), key] as const]));
  return { read, group: group.join("\n"), seen: new Map(seen) };
}

function forkOf(a: Seen, b: Seen, writes: ReadonlyMap<unknown, Operation>): AnomalyCase {
  const onlyIn = (one: Seen, other: Seen) => [...one.seen].find(([key]) => !other.seen.has(key))!;
  const [keyOfA, nameOfA] = onlyIn(a, b);
  const [keyOfB, nameOfB] = onlyIn(b, a);
  const written = [writes.get(keyOfA), writes.get(keyOfB)].filter((write) => write !== undefined);
  return {
    message: `One read saw the write of ${nameOfA} but not the write of ${nameOfB}, and another read saw the opposite. No order of the two writes explains both reads.`,
    operations: [...written, a.read, b.read],
  };
}
