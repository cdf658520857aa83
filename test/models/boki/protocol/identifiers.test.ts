import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  formatSeqnum,
  hashLogBook,
  highOf,
  join,
  keyOf,
  logspaceId,
  positionOf,
  SEQNUM_MAX,
  sequencerOf,
  viewOf,
  viewOfJoined,
} from "../../../../models/boki/protocol/identifiers.ts";

const view = fc.integer({ min: 0, max: 2_047 });
const sequencer = fc.integer({ min: 0, max: 1_023 });
const position = fc.integer({ min: 0, max: 2 ** 32 - 1 });
const parts = fc.tuple(view, sequencer, position);

function seqnumOf([v, s, p]: readonly [number, number, number]): number {
  return join(logspaceId(v, s), p);
}

/** Returns the real system's 64-bit seqnum: 16 bits of view, 16 of sequencer and 32 of position. */
function wideSeqnum([v, s, p]: readonly [number, number, number]): bigint {
  return (BigInt(v) << 48n) | (BigInt(s) << 32n) | BigInt(p);
}

describe("a seqnum", () => {
  test("decodes to the view, sequencer and position that it was built from", () => {
    fc.assert(
      fc.property(parts, ([v, s, p]) => {
        const seqnum = seqnumOf([v, s, p]);
        expect(Number.isSafeInteger(seqnum)).toBe(true);
        const logspace = highOf(seqnum);
        expect([viewOf(logspace), sequencerOf(logspace), positionOf(seqnum)]).toEqual([v, s, p]);
        expect(viewOfJoined(seqnum)).toBe(v);
      }),
    );
  });

  test("sorts in the same order as the real system's 64-bit value", () => {
    fc.assert(
      fc.property(parts, parts, (a, b) => {
        expect(seqnumOf(a) < seqnumOf(b)).toBe(wideSeqnum(a) < wideSeqnum(b));
        expect(seqnumOf(a) === seqnumOf(b)).toBe(wideSeqnum(a) === wideSeqnum(b));
      }),
    );
  });

  test("is formatted as the real system's 16 hexadecimal digits", () => {
    expect(formatSeqnum(seqnumOf([1, 2, 255]))).toBe("00010002000000ff");
    fc.assert(
      fc.property(parts, (each) => {
        expect(formatSeqnum(seqnumOf(each))).toBe(wideSeqnum(each).toString(16).padStart(16, "0"));
      }),
    );
  });

  test("never exceeds the seqnum that checkTail starts from", () => {
    expect(seqnumOf([2_047, 1_023, 2 ** 32 - 1])).toBe(SEQNUM_MAX);
  });
});

describe("a logspace", () => {
  test.each([
    [2_048, 0],
    [0, 1_024],
  ])("of view %i and sequencer %i does not fit and is rejected", (v, s) => {
    expect(() => logspaceId(v, s)).toThrow(RangeError);
  });
});

describe("the hash of a LogBook", () => {
  test("is an unsigned 32-bit integer that depends on the seed", () => {
    fc.assert(
      fc.property(position, fc.integer(), (logBook, seed) => {
        const hash = hashLogBook(logBook, seed);
        expect(hash >>> 0).toBe(hash);
      }),
    );
    expect(hashLogBook(1, 1)).not.toBe(hashLogBook(1, 2));
  });

  test("spreads consecutive LogBooks evenly over a few logs", () => {
    const counts = [0, 0, 0, 0];
    for (let logBook = 0; logBook < 4_000; logBook++) counts[hashLogBook(logBook, 7) % 4]!++;
    // 1,000 each, with a standard deviation of 27.
    for (const count of counts) expect(Math.abs(count - 1_000)).toBeLessThan(120);
  });
});

describe("the key of a seqnum", () => {
  /** Values near the limits of the small keys. Sequencer ids start at 1. */
  const near = fc.tuple(
    fc.constantFrom(0, 1),
    fc.integer({ min: 1, max: 9 }),
    fc.constantFrom(0, 1, 2 ** 27 - 1, 2 ** 27, 2 ** 28, 2 ** 32 - 1),
  );

  test("is unique", () => {
    fc.assert(
      fc.property(fc.array(fc.oneof(near, near, parts), { minLength: 50 }), (all) => {
        const seqnums = all.filter(([, its]) => its > 0).map(seqnumOf);
        expect(new Set(seqnums.map(keyOf)).size).toBe(new Set(seqnums).size);
      }),
    );
  });

  test("fits in 31 bits for the first 100 million records of the first logs", () => {
    expect(keyOf(seqnumOf([0, 7, 1e8]))).toBeLessThan(2 ** 30);
  });
});
