import fc from "fast-check";
import { expect, test } from "vitest";
import { raftChecks } from "../../../../models/logs/raft/checks.ts";

const addition = fc.record({
  index: fc.nat(2),
  prevLogTerm: fc.nat(1),
  entry: fc.record(
    { term: fc.constantFrom(2, 10), id: fc.nat(1), trimBelow: fc.nat(1) },
    { requiredKeys: ["term"] },
  ),
});
const additions = fc.array(addition, { maxLength: 12 });
type Addition = typeof addition extends fc.Arbitrary<infer Value> ? Value : never;

function checked(all: readonly Addition[]) {
  const messages: string[] = [];
  const { observe, memory } = raftChecks([0], (_invariant, message) => messages.push(message));
  for (const each of all) observe(0, { kind: "added", ...each }, 0);
  return { messages, memory: JSON.stringify(memory()) };
}

const placeOf = ({ index, entry }: Addition) => `index ${index} in term ${entry.term}`;

function describeAddition({ entry: { term, id, trimBelow }, prevLogTerm }: Addition): string {
  const named = trimBelow === undefined ? `record ${id}` : `trim ${id}`;
  return `${id === undefined ? `the no-op entry of term ${term}` : named} after an entry of term ${prevLogTerm}`;
}

test("Log Matching reports each entry that differs from the last one with its index and term", () => {
  fc.assert(
    fc.property(additions, (all) => {
      const expected = all.flatMap((each, i) => {
        const last = all.slice(0, i).findLast((other) => placeOf(other) === placeOf(each)) ?? each;
        const [own, other] = [each, last].map(describeAddition);
        return own === other ? [] : [`at ${placeOf(each)}, node 0 has ${own}, but another node has ${other}`];
      });
      expect(checked(all).messages).toEqual(expected);
    }),
    { seed: 1, numRuns: 500, endOnFailure: true },
  );
});

test("the memory identifies the last entry of each index and term, in any order of observation", () => {
  fc.assert(
    fc.property(additions, (all) => {
      const lasts = [...new Map(all.map((each) => [placeOf(each), each])).values()].reverse();
      expect(checked(lasts).memory).toBe(checked(all).memory);
      if (all.length > 0) expect(checked(lasts.slice(1)).memory).not.toBe(checked(all).memory);
    }),
    { seed: 1, numRuns: 500, endOnFailure: true },
  );
});
