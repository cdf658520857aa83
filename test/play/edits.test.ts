import fc from "fast-check";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { runReplication } from "../../experiments/replication/replication.ts";
import { withFault, withFields, withoutFault } from "../../play/edits.ts";
import { flatten } from "../../play/scenario-text.ts";
import { variantsOf } from "../../scenarios/format/variants.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const key = fc.constantFrom("a", "b", "c");
const scalar = fc.oneof(fc.integer(), fc.constantFrom("1ms", "on", "x: y", "# no comment", "null", "007"));
const section = fc.dictionary(key, scalar, { noNullPrototype: true });

test("an edit changes one field in any style of YAML, also beside an alias or in an empty section", () => {
  const style = fc.constantFrom("block", "flow");
  fc.assert(
    fc.property(
      section,
      style,
      fc.constantFrom("one", "two", "empty", "absent"),
      key,
      fc.option(scalar),
      (shared, collectionStyle, name, field, value) => {
        // The same object twice becomes an anchor and an alias.
        const text = stringify({ one: shared, two: shared, empty: null }, { collectionStyle });
        const expected = { one: { ...shared }, two: { ...shared }, empty: null };
        if (value !== null) expected[name] = { ...expected[name], [field]: value };
        else delete expected[name]?.[field];
        expect(parse(withFields(text, [[[name, field], value ?? undefined]]))).toEqual(expected);
      },
    ),
    { numRuns: 500 },
  );
});

test("a click adds one line and keeps the comments, and undoing it restores the text", () => {
  const text = "# My cluster.\nname: mine # short\nduration: 2s\n";
  const first = withFault(text, 1_500_000_000, { crash: "node-1" });
  const second = withFault(first, 1_500_001_000, { partition: { of: "node-2" } });
  expect(second.startsWith(first)).toBe(true);
  expect(second.slice(first.length).trimEnd()).not.toContain("\n");
  expect(withoutFault(second, 1)).toBe(first);
  expect(withoutFault(first, 0)).toBe(text);
});

test("a flattened variant runs like the variant", () => {
  const digestOf = (scenario) =>
    runReplication({ scenario, seed: scenario.seed, replication: 0, mode: "fast" }).digest;
  const settings = fc.record(
    {
      seed: fc.nat(99),
      "settings.replicas": fc.integer({ min: 1, max: 5 }),
      "workload.0.arrival.poisson.rate": fc.constantFrom("300/s", "2k/s"),
      "workload.second.arrival.poisson.rate": fc.constantFrom("400/s", "3k/s"),
    },
    { requiredKeys: [], noNullPrototype: true },
  );
  fc.assert(
    fc.property(settings, settings, settings, fc.constantFrom("one", "two"), (one, two, given, variant) => {
      const arrival = { poisson: { rate: "1k/s" } };
      const text = stringify({
        name: "mine",
        system: "abd",
        warmup: "0s",
        duration: "20ms",
        workload: ["first", "second"].map((name) => ({ name, arrival })),
        variants: Object.entries({ one, two }).map(([name, set]) => ({ name, set })),
      });
      const overrides = { variant, set: Object.entries(given).map((entry) => entry.join("=")) };
      const flat = loadAny(flatten(text, "mine.yaml", overrides), "mine.yaml");
      expect(flat.variants).toEqual([]);
      expect(digestOf(flat)).toBe(digestOf(variantsOf(loadAny(text, "mine.yaml", overrides))[0].scenario));
    }),
    { numRuns: 40 },
  );
});
