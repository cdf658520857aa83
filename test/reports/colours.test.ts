import fc from "fast-check";
import { expect, test } from "vitest";
import { operationDomain } from "../../reports/charts/common/colours.ts";
import { COLOURS_COUNT } from "../../reports/charts/common/theme.ts";

const KNOWN = ["append", "readPrev", "readNext", "checkTail", "trim", "request"];

test("a log operation has the same colour in every report", () => {
  const operations = fc.uniqueArray(fc.constantFrom(...KNOWN, "call a", "call b", "request x"));
  fc.assert(
    fc.property(operations, (names) => {
      const domain = operationDomain(names);
      for (const name of names.filter((each) => KNOWN.includes(each))) {
        expect(domain.indexOf(name)).toBe(operationDomain([name]).indexOf(name));
      }
    }),
    { seed: 3 },
  );
});

test("operations get distinct colours until the palette is used up", () => {
  const names = fc.uniqueArray(fc.stringMatching(/^[a-z]{1,9}$/), { maxLength: 20 });
  fc.assert(
    fc.property(names, (operations) => {
      const domain = operationDomain(operations);
      expect(new Set(domain).size).toBe(domain.length);
      const places = operations.map((each) => domain.indexOf(each));
      expect(places).not.toContain(-1);
      const colours = new Set(places.map((place) => place % COLOURS_COUNT));
      expect(colours.size).toBe(Math.min(operations.length, COLOURS_COUNT));
    }),
    { seed: 4 },
  );
});
