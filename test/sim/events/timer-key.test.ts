import fc from "fast-check";
import { expect, test } from "vitest";
import { nameOfKey, timerKey, timerOf } from "../../../sim/events/timer-key.ts";

const text = fc.oneof(
  fc.constantFrom("kind", "a", "b", "z", "10", "9", ""),
  fc.string({ unit: fc.constantFrom(...'aZ0 .:/-_"\\\n\0{}é\u2028', "\ud800"), maxLength: 4 }),
);
const { fields } = fc.letrec<{ value: unknown; fields: Record<string, unknown> }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(
      text,
      fc.double({ noNaN: true, noDefaultInfinity: true }),
      fc.constantFrom(-0, true, false, null),
    ),
    fc.array(tie("value"), { maxLength: 3 }),
    tie("fields"),
  ),
  fields: fc.dictionary(text, fc.option(tie("value"), { nil: undefined }), { maxKeys: 4 }),
}));

function plainJson(value: unknown): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(plainJson).join(",")}]`;
  const byName = new Map(Object.entries(value));
  const others = [...byName.keys()].filter((name) => name !== "kind").sort();
  const names = ["kind", ...others].filter((name) => byName.get(name) !== undefined);
  return `{${names.map((name) => `${JSON.stringify(name)}:${plainJson(byName.get(name))}`).join(",")}}`;
}

test("the key of a timer is its JSON with the kind first and the other fields sorted", () => {
  fc.assert(
    fc.property(text, fields, (kind, data) => {
      const timer = { ...data, kind };
      const key = timerKey(timer);
      expect(key).toBe(`\0${kind}\0${plainJson(timer)}`);
      expect(timerOf({ key, name: nameOfKey(key) })).toEqual(JSON.parse(JSON.stringify(timer)));
    }),
    { seed: 1, numRuns: 1_000, endOnFailure: true },
  );
});

test("the error for invalid data names its path", () => {
  const timer = { kind: "retry", peers: [1, { since: Number.NaN }] };
  expect(() => timerKey(timer)).toThrow("timer.peers[1].since");
});
