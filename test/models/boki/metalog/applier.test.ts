import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createApplier, finish, provide } from "../../../../models/boki/metalog/applier.ts";
import {
  type CutEntry,
  cutEntry,
  indexInEntry,
  vectorAt,
  vectorOfZeros,
  vectorPlus,
} from "../../../../models/boki/metalog/entry.ts";
import { logspaceId } from "../../../../models/boki/protocol/identifiers.ts";
import { Mutation } from "../../../../models/boki/protocol/mutations.ts";

const SHARDS = 5;
const LOGSPACE = logspaceId(1, 1);

/** Generates a metalog: for each entry, the number of records in each shard. */
function metalogOf(deltasOfEntries: readonly (readonly number[])[]): CutEntry[] {
  let starts = vectorOfZeros(SHARDS);
  let seqnum = 0;
  return deltasOfEntries.map((all, position) => {
    const shards = all.flatMap((delta, shard) => (delta > 0 ? [shard] : []));
    const deltas = shards.map((shard) => all[shard]!);
    const entry = cutEntry(LOGSPACE, position, seqnum, starts, shards, deltas, SHARDS);
    starts = vectorPlus(starts, shards, deltas);
    seqnum += entry.total;
    return entry;
  });
}

const metalog: fc.Arbitrary<CutEntry[]> = fc
  .array(
    fc
      .array(fc.integer({ min: 0, max: 3 }), { minLength: SHARDS, maxLength: SHARDS })
      .filter((deltas) => deltas.some((delta) => delta > 0)),
    { minLength: 1, maxLength: 12 },
  )
  .map(metalogOf);

/** Generates the elements in any order, with some duplicates. */
function delivered(entries: readonly CutEntry[]): fc.Arbitrary<CutEntry[]> {
  return fc
    .subarray([...entries])
    .chain((again) =>
      fc.shuffledSubarray([...entries, ...again], { minLength: entries.length + again.length }),
    );
}

describe("a full applier", () => {
  test("applies each entry once and in order, despite reordering and duplicates", () => {
    fc.assert(
      fc.property(
        metalog.chain((entries) => fc.tuple(fc.constant(entries), delivered(entries))),
        ([entries, arrivals]) => {
          const state = createApplier(LOGSPACE, "full", [], Mutation.none);
          const applied: CutEntry[] = [];
          for (const entry of arrivals) provide(state, entry, (each) => applied.push(each));
          expect(applied).toEqual(entries);
          expect(state.metalogPosition).toBe(entries.length);
          expect(state.seqnumPosition).toBe(entries.reduce((sum, { total }) => sum + total, 0));
          expect(state.early.size).toBe(0);
        },
      ),
    );
  });

  test("stops at a gap, and continues when the gap is filled", () => {
    const [first, second, third] = metalogOf([
      [1, 0, 0, 0, 0],
      [0, 2, 0, 0, 0],
      [1, 1, 0, 0, 0],
    ]) as [CutEntry, CutEntry, CutEntry];
    const state = createApplier(LOGSPACE, "full", [], Mutation.none);
    const applied: number[] = [];
    const apply = ({ position }: CutEntry) => applied.push(position);
    provide(state, third, apply);
    provide(state, first, apply);
    expect(applied).toEqual([0]);
    expect(state.seqnumPosition).toBe(1);
    provide(state, second, apply);
    expect(applied).toEqual([0, 1, 2]);
    expect(state.seqnumPosition).toBe(5);
  });
});

describe("a lite applier", () => {
  const interested = fc.subarray([0, 1, 2, 3, 4], { minLength: 1 });
  const concerns = (entry: CutEntry, shards: readonly number[]) =>
    shards.some((shard) => indexInEntry(entry, shard) >= 0);

  test("that receives only the entries for its shards applies each once and in order", () => {
    fc.assert(
      fc.property(
        fc
          .tuple(metalog, interested)
          .chain(([entries, shards]) =>
            fc.tuple(
              fc.constant(entries),
              fc.constant(shards),
              delivered(entries.filter((entry) => concerns(entry, shards))),
            ),
          ),
        ([entries, shards, arrivals]) => {
          const state = createApplier(LOGSPACE, "lite", shards, Mutation.none);
          const applied: CutEntry[] = [];
          for (const entry of arrivals) provide(state, entry, (each) => applied.push(each));
          expect(applied).toEqual(entries.filter((entry) => concerns(entry, shards)));
        },
      ),
    );
  });

  test("reaches the same progress whether it receives only its entries or all of them", () => {
    fc.assert(
      fc.property(
        fc
          .tuple(metalog, interested)
          .chain(([entries, shards]) =>
            fc.tuple(
              fc.constant(shards),
              delivered(entries),
              delivered(entries.filter((entry) => concerns(entry, shards))),
              fc.constant(entries),
            ),
          ),
        ([shards, everything, relevant, entries]) => {
          const [all, some] = [everything, relevant].map((arrivals) => {
            const state = createApplier(LOGSPACE, "lite", shards, Mutation.none);
            for (const entry of arrivals) provide(state, entry, () => {});
            return state;
          });
          const last = entries.at(-1)!;
          const ends = vectorPlus(last.starts, last.shards, last.deltas);
          expect(some!.progress).toEqual(shards.map((shard) => vectorAt(ends, shard)));
          expect(all!.progress).toEqual(some!.progress);
        },
      ),
    );
  });

  test("buffers an entry until its shards have reached the entry's starts", () => {
    const [first, , third] = metalogOf([
      [0, 2, 0, 0, 0],
      [3, 0, 0, 0, 0],
      [1, 1, 0, 0, 0],
    ]) as [CutEntry, CutEntry, CutEntry];
    const state = createApplier(LOGSPACE, "lite", [1], Mutation.none);
    const applied: number[] = [];
    const apply = ({ position }: CutEntry) => applied.push(position);
    provide(state, third, apply);
    expect(applied).toEqual([]);
    provide(state, first, apply);
    // The entry between them orders no record of shard 1, so it is not needed.
    expect(applied).toEqual([0, 2]);
    expect(state).toMatchObject({ metalogPosition: 3, seqnumPosition: 7, progress: [3] });
  });

  test("ignores an entry that it has skipped", () => {
    const [first, second, third] = metalogOf([
      [0, 2, 0, 0, 0],
      [3, 0, 0, 0, 0],
      [1, 1, 0, 0, 0],
    ]) as [CutEntry, CutEntry, CutEntry];
    const state = createApplier(LOGSPACE, "lite", [1], Mutation.none);
    const applied: number[] = [];
    for (const entry of [first, third, second])
      provide(state, entry, ({ position }) => applied.push(position));
    expect(applied).toEqual([0, 2]);
    expect(state).toMatchObject({ metalogPosition: 3, seqnumPosition: 7 });
    expect(state.early.size).toBe(0);
  });
});

describe("an applier reaches the same state for any order of the same entries", () => {
  test.each(["full", "lite"] as const)("%s", (mode) => {
    const shards = mode === "lite" ? [1, 3] : [];
    fc.assert(
      fc.property(
        metalog.chain((entries) => fc.tuple(fc.constant(entries), delivered(entries))),
        ([entries, arrivals]) => {
          const [inOrder, shuffled] = [entries, arrivals].map((each) => {
            const state = createApplier(LOGSPACE, mode, shards, Mutation.none);
            for (const entry of each) provide(state, entry, () => {});
            return state;
          });
          expect(shuffled).toEqual(inOrder);
        },
      ),
    );
  });
});

/** Inserts a trim before the entry at each of `places`, and renumbers the positions. */
function withTrims(entries: readonly CutEntry[], places: readonly number[]): CutEntry[] {
  const result: CutEntry[] = [];
  entries.forEach((entry, i) => {
    if (places.includes(i)) result.push(trimBefore(entry, result.length));
    result.push({ ...entry, position: result.length });
  });
  return result;
}

function trimBefore({ startSeqnum, starts }: CutEntry, position: number): CutEntry {
  const entry = cutEntry(LOGSPACE, position, startSeqnum, starts, [], [], SHARDS);
  return { ...entry, trim: { engine: 1, op: 1, logBook: 1, tag: 0, seqnum: startSeqnum } };
}

describe("a trim in the metalog", () => {
  test("does not change which cuts a lite applier applies, in any order of arrival", () => {
    fc.assert(
      fc.property(
        metalog
          .chain((entries) => fc.tuple(fc.constant(entries), fc.subarray(entries.map((_, i) => i))))
          .map(([entries, places]) => withTrims(entries, places))
          .chain((entries) => fc.tuple(fc.constant(entries), delivered(entries))),
        ([entries, arrivals]) => {
          const state = createApplier(LOGSPACE, "lite", [0, 3], Mutation.none);
          const applied: CutEntry[] = [];
          for (const entry of arrivals) provide(state, entry, (each) => applied.push(each));
          const concerned = (entry: CutEntry) => indexInEntry(entry, 0) >= 0 || indexInEntry(entry, 3) >= 0;
          expect(applied.filter(concerned)).toEqual(entries.filter(concerned));
          expect(state.metalogPosition).toBe(entries.length);
          expect(state.early.size).toBe(0);
        },
      ),
    );
  });

  const [first, second] = metalogOf([
    [1, 0, 0, 0, 0],
    [1, 0, 0, 0, 0],
  ]) as [CutEntry, CutEntry];
  const end = { logspace: LOGSPACE, final: 2, tail: [first, trimBefore(second, 1)] };

  test("just before the final position advances the applier like a cut", () => {
    const state = createApplier(LOGSPACE, "lite", [0], Mutation.none);
    provide(state, first, () => {});
    expect(finish(state, end, () => {})).toBe("reached");
    expect(state).toMatchObject({ metalogPosition: 2, seqnumPosition: 1 });
  });

  test.each<["lite" | "full", string, number, boolean, string]>([
    ["lite", "the mutation", Mutation.liteIgnoresTrim, false, "behind"],
    ["lite", "P20", Mutation.none, true, "behind"],
    ["full", "the mutation", Mutation.liteIgnoresTrim, false, "reached"],
    ["full", "P20", Mutation.none, true, "reached"],
  ])("with a %s applier under %s ends as: %s", (mode, _, mutation, liteIgnoresTrim, standing) => {
    const state = createApplier(LOGSPACE, mode, [0], mutation, liteIgnoresTrim);
    expect(finish(state, end, () => {})).toBe(standing);
  });
});

describe("applying the sealed tail", () => {
  const entries = metalogOf([
    [1, 0, 0, 0, 0],
    [0, 2, 0, 0, 0],
    [1, 1, 0, 0, 0],
    [0, 0, 1, 0, 0],
  ]);
  const ends = (final: number, from = 0) => ({ logspace: LOGSPACE, final, tail: entries.slice(from, final) });

  function applierAt(position: number, mutation: number = Mutation.none) {
    const state = createApplier(LOGSPACE, "full", [], mutation);
    for (const entry of entries.slice(0, position)) provide(state, entry, () => {});
    return state;
  }

  test.each([
    ["there", 3, ends(3), []],
    ["reached", 1, ends(3, 1), [1, 2]],
    ["reached", 1, ends(3), [1, 2]],
    ["behind", 0, ends(3, 1), []],
    ["oneAhead", 3, ends(2), []],
    ["tooFarAhead", 4, ends(2), []],
  ] as const)("reports %s for an applier at position %i", (standing, position, end, expected) => {
    const applied: number[] = [];
    expect(finish(applierAt(position), end, (entry) => applied.push(entry.position))).toBe(standing);
    expect(applied).toEqual(expected);
  });

  test("brings a lite applier to the final position through entries of other shards", () => {
    const state = createApplier(LOGSPACE, "lite", [3], Mutation.none);
    expect(finish(state, ends(4, 3), () => {})).toBe("reached");
  });

  test("buffers the entries after a gap until the missing ones are fetched", () => {
    const state = applierAt(0);
    finish(state, ends(3, 1), () => {});
    provide(state, entries[0]!, () => {});
    expect(state.metalogPosition).toBe(3);
  });

  test("applies entries twice under the mutation tailWithoutDuplicateCheck", () => {
    const applied: number[] = [];
    const state = applierAt(2, Mutation.tailWithoutDuplicateCheck);
    finish(state, ends(3), (entry) => applied.push(entry.position));
    expect(applied).toEqual([0, 1, 2]);
  });
});
