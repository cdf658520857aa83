import fc from "fast-check";
import { expect, test } from "vitest";
import type { TimerEntry } from "../../../sim/events/timer-entry.ts";
import { TimerTable } from "../../../sim/events/timer-table.ts";

const keys = fc.oneof(
  { weight: 100, arbitrary: fc.nat(40) },
  { weight: 100, arbitrary: fc.nat(40).map(String) },
  { weight: 1, arbitrary: fc.constantFrom(Number.NaN, -0, 0.5, 2 ** 40) },
);
const actions = fc.oneof(
  { weight: 100, arbitrary: fc.constant("set") },
  { weight: 50, arbitrary: fc.constant("delete") },
  { weight: 1, arbitrary: fc.constant("clear") },
);

test("a timer table has the contents and the order of a Map, both small and large", () => {
  let sizeMax = 0;
  const property = fc.property(
    fc.array(fc.tuple(actions, keys), { minLength: 150, maxLength: 200 }),
    (steps) => {
      const table = new TimerTable();
      const map = new Map<string | number, TimerEntry>();
      for (const [ticket, [action, key]] of steps.entries()) {
        if (action === "set") {
          const entry = { key, ticket } as TimerEntry;
          if (map.has(key)) table.replace(entry);
          else table.add(entry);
          map.set(key, entry);
        } else {
          table[action](key);
          map[action](key);
        }
        expect(table.get(key)).toBe(map.get(key));
        expect(table.size).toBe(map.size);
        expect([...table.values()].map((each) => each.ticket).join()).toBe(
          [...map.values()].map((each) => each.ticket).join(),
        );
        sizeMax = Math.max(sizeMax, map.size);
      }
    },
  );
  fc.assert(property, { seed: 1, numRuns: 25 });
  expect(sizeMax).toBeGreaterThan(40);
});
