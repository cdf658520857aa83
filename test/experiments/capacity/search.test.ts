import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { searchCapacity, startNear } from "../../../experiments/capacity/search.ts";

/** A system that passes up to `limit`, where its busiest station has the given utilisation. */
const upTo =
  (limit: number, atLimit = 0.8) =>
  async (factor: number) => ({
    factor,
    held: factor <= limit,
    utilisation: Math.min(1, (atLimit * factor) / limit),
  });

describe("the bisection search", () => {
  test("finds any limit to the requested precision", async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.double({ min: 1 / 60, max: 60, noNaN: true }),
        fc.double({ min: 0.001, max: 0.3, noNaN: true }),
        fc.double({ min: 1, max: 2, noNaN: true }),
        fc.double({ min: 0, max: 1, noNaN: true }),
        fc.constantFrom({}, { isNear: true }, { isResumed: true }),
        async (limit, precision, start, atLimit, kindOfStart) => {
          const brackets = [];
          const result = await searchCapacity(upTo(limit, atLimit), {
            precision,
            spread: 128,
            start,
            ...kindOfStart,
            onProbe: (_, bracket) => brackets.push(bracket),
          });
          expect(result.kind).toBe("found");
          if (result.kind !== "found") return;
          expect(result.factor / limit).toBeLessThanOrEqual(1 + precision);
          expect(limit / result.factor).toBeLessThanOrEqual(1 + precision);
          expect(result.probes.length).toBeLessThan(40);
          expect(brackets.map(({ low, high }) => low <= limit && limit < high)).toEqual(
            result.probes.map(() => true),
          );
          expect(brackets.at(-1).high / brackets.at(-1).low).toBeLessThanOrEqual(1 + precision);
        },
      ),
      { seed: 5 },
    );
  });

  test.each([2, 3, 4, 6, 8])("ends on a different value in each of %i searches", async (searches) => {
    const found = await Promise.all(
      Array.from({ length: searches }, async (_, i) => {
        const options = {
          precision: 0.02,
          spread: 64,
          start: i === 0 ? 1 : startNear(3.7, i, 0.02),
          isNear: i > 0,
        };
        const result = await searchCapacity(upTo(3.7), options);
        return result.kind === "found" ? result.factor.toPrecision(6) : result.kind;
      }),
    );
    expect(new Set(found).size).toBe(searches);
  });

  test("reports if no load or every load in its range passes", async () => {
    const options = { precision: 0.02, spread: 8, start: 1 };
    const never = await searchCapacity(upTo(0.01), options);
    expect(never.kind).toBe("never");
    expect(never.probes.at(-1)!.factor).toBe(0.125);
    const always = await searchCapacity(upTo(100), options);
    expect(always.kind).toBe("always");
    expect(always.probes.at(-1)!.factor).toBe(8);
  });

  test("jumps to the load at which the busiest station nears saturation", async () => {
    const { probes } = await searchCapacity(upTo(3.5, 0.75), { precision: 0.02, spread: 64, start: 1 });
    expect(probes[1]!.factor / 3.5).toBeCloseTo(0.8 / 0.75);
  });

  test("needs at most four runs if another seed's result is close", async () => {
    for (const seed of [1, 2]) {
      const options = { precision: 0.02, spread: 64, start: startNear(3.7, seed, 0.02), isNear: true };
      expect((await searchCapacity(upTo(3.72), options)).probes.length).toBeLessThanOrEqual(4);
    }
  });

  test("stops lowering the load once that is hopeless", async () => {
    const isHopeless = (probes) => probes.length === 2;
    const { kind, probes } = await searchCapacity(upTo(0), {
      precision: 0.02,
      spread: 64,
      start: 1,
      isHopeless,
    });
    expect([kind, probes.length]).toEqual(["never", 2]);
  });

  test("rejects a precision of zero", async () => {
    await expect(searchCapacity(upTo(1), { precision: 0, spread: 8, start: 1 })).rejects.toThrow(RangeError);
  });
});
