import { describe, expect, test } from "vitest";
import { settingsAlone } from "../../../scenarios/format/variants.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { EXAMPLE, mistakes } from "../example.ts";

const CLIENTS = "workload.writers.arrival.closedLoop.clients";
const load = (more: string, set: string[] = []) => loadAny(EXAMPLE + more, "x.yaml", { set });

describe("variants", () => {
  test("are the scenario with their overrides applied", () => {
    const { variants, boki } = load(
      "variants:\n  - name: as it is\n  - name: fast\n    set: { boki.localCut: 100us, workload.calls.mix.append: 1 }\n",
    );
    expect(variants.map(({ name, settings }) => [name, settings])).toEqual([
      ["as it is", {}],
      ["fast", { "boki.localCut": "100us", "workload.calls.mix.append": 1 }],
    ]);
    expect(boki.localCutNanos).toBe(300_000);
    expect(variants[0]!.scenario).toEqual({
      ...load(""),
      written: expect.anything(),
      source: undefined,
    });
    expect(variants[1]!.scenario.boki.localCutNanos).toBe(100_000);
    expect(variants[1]!.scenario.workloads[1]!.mix).toEqual({ append: 1, readNext: 1 });
    expect(variants[1]!.scenario.variants).toEqual([]);
  });

  test("are limited to the one that --variant selects", () => {
    const text = `${EXAMPLE}variants: [{ name: a }, { name: "b, and more" }]\n`;
    const only = loadAny(text, "x.yaml", { set: [], variant: "a" });
    expect(only.variants.map(({ name }) => name)).toEqual(["a"]);
    // The selection is recorded so that a result can be reproduced.
    expect(only.source).toMatchObject({ variant: "a" });
    expect(() => loadAny(text, "x.yaml", { set: [], variant: "other" })).toThrow(
      '--variant other  the scenario has no variant "other"; there are: a, "b, and more"',
    );
    expect(() => loadAny(EXAMPLE, "x.yaml", { set: [], variant: "a" })).toThrow(/has no variants/);
  });

  test("keep their names as written, even if YAML parses them as numbers", () => {
    const names = ["1.1", "1.10", "007", "1e3", "True", "-5"];
    const { variants } = load(`variants: [${names.map((name) => `{ name: ${name} }`).join(", ")}]\n`);
    expect(variants.map(({ name }) => name)).toEqual(names);
    // Earlier versions used this name, and existing command lines still do.
    const text = `${EXAMPLE}variants: [{ name: 2.50 }, { name: 1.0 }, { name: True }]\n`;
    const found = ["2.5", "1", "true"].map((variant) => loadAny(text, "x.yaml", { set: [], variant }));
    expect(found.map((each) => each.variants.map(({ name }) => name))).toEqual([["2.50"], ["1.0"], ["True"]]);
  });

  test("keep their own overrides and list the command-line options that they ignore", () => {
    const { variants } = load("variants: [{ name: a }, { name: b, set: { boki.localCut: 100us } }]\n", [
      "boki.localCut=200us",
    ]);
    expect(variants.map(({ scenario }) => scenario.boki.localCutNanos)).toEqual([200_000, 100_000]);
    expect(variants.map(({ ignored }) => ignored)).toEqual([undefined, ["--set boki.localCut=200us"]]);
  });

  test.each([
    ["the same field", { "boki.localCut": "100us" }, "boki.localCut=200us", { "boki.localCut": "200us" }],
    [
      "one field of a mapping that it sets",
      { boki: { localCut: "100us", globalCut: "5ms" } },
      "boki.localCut=200us",
      { boki: { localCut: "100us", globalCut: "5ms" }, "boki.localCut": "200us" },
    ],
    ["the seed", { seed: 3, "boki.localCut": "200us" }, "seed=4", { "boki.localCut": "200us", seed: 4 }],
  ])("let the command line take precedence when run alone: %s", (_, set, given, settings) => {
    const text = `${EXAMPLE}variants: [{ name: a, set: ${JSON.stringify(set)} }, { name: b, set: { boki.localCut: 1ms, seed: 9 } }]\n`;
    const [only] = loadAny(text, "x.yaml", { set: [given], variant: "a" }).variants;
    expect(only).toMatchObject({ settings, scenario: { boki: { localCutNanos: 200_000 } } });
    expect(Object.keys(only!.settings)).toEqual(Object.keys(settings));
    if (given === "seed=4") expect(only!.scenario.seed).toBe(4);
    // The recorded settings must reproduce the same run.
    const again = loadAny(text, "x.yaml", { set: settingsAlone(only!) });
    expect({ ...again, source: undefined, written: undefined }).toEqual({
      ...only!.scenario,
      source: undefined,
      written: undefined,
    });
  });

  test("report an error caused by the command line at its option when run alone", () => {
    const text = `${EXAMPLE}variants: [{ name: a, set: { seed: 1 } }, { name: b, set: { seed: 2 } }]\n`;
    expect(() => loadAny(text, "x.yaml", { set: ["seed=-1"], variant: "a" })).toThrow("--set seed=-1");
  });

  test("reset a field to its default with an empty value", () => {
    const { boki, variants } = load("variants:\n  - name: default\n    set: { boki.localCut: null }\n");
    expect(boki.localCutNanos).toBe(300_000);
    expect(variants[0]!.scenario.boki.localCutNanos).toBe(1_000_000);
  });

  test("also receive the command line's overrides", () => {
    const { variants } = load("variants: [{ name: a, set: { boki.localCut: 100us } }]\n", [
      "boki.globalCut=200us",
    ]);
    expect(variants[0]!.scenario.boki).toMatchObject({ localCutNanos: 100_000, globalCutNanos: 200_000 });
  });

  test.each([
    [
      "[{ name: a, set: { boki.localCutt: 1us } }]",
      '30:30  boki.localCutt: unknown field; did you mean "localCut"? [variant "a"]',
    ],
    [
      "[{ name: a, set: { boki.localCut: 1 } }]",
      '30:45  boki.localCut: found 1, which has no unit; a time is written as 1us, 1ms or 1s [variant "a"]',
    ],
    [
      "[{ name: a, set: { boki.indexReplicas: 5 } }]",
      '30:50  cluster.engines: found 4 engines for 5 replicas of an index (boki.indexReplicas); there must be at least as many [variant "a"]',
    ],
    [
      "[{ name: a, set: { workload.writers.mix: { readPrev: 1 } } }]",
      '30:30  expect.0: found "append.p50 < 2ms"; the workload has no operation "append"; it has: readPrev, readNext, call calls [variant "a"]',
    ],
    [
      "[{ name: a, set: { workload.foo.nested: 1% } }]",
      '30:30  variants.a.set.workload.foo.nested: workload has no entry "foo"; it has: writers, calls',
    ],
    ["[{ name: a, set: { name: b } }]", "30:30  variants.a.set.name: a variant cannot change name"],
    [
      "[{ name: a }, { name: a }]",
      '30:25  variants.a: found the name "a", which another variant already has',
    ],
    ["[{ set: {} }]", "30:12  variants.0.name: is missing; for example: 100us"],
    ["a", '30:11  variants: found "a", which is not a list; each entry of a list begins with "- "'],
  ])("%s are rejected at the variant's line", (variants, message) => {
    expect(mistakes(`${EXAMPLE}variants: ${variants}\n`)).toEqual([`x.yaml:${message}`]);
  });

  test("do not repeat the errors of the base scenario", () => {
    const text = EXAMPLE.replace("localCut: 300us", "localCut: 300");
    expect(mistakes(`${text}variants: [{ name: a }, { name: b, set: { seed: 2 } }]\n`)).toHaveLength(1);
  });

  test("defined on the command line have their errors reported at that option", () => {
    const set = ["variants=[{name: a, set: {seed: -1}}]"];
    expect(mistakes(EXAMPLE, { set })).toEqual([
      `--set ${set[0]}  seed: found -1, but it must be at least 0 [variant "a"]`,
    ]);
  });
});

describe("a sweep", () => {
  test("creates one variant per value", () => {
    const { variants } = load(`sweep: { path: ${CLIENTS}, values: [1, 8, 64] }\n`);
    expect(variants.map(({ name, settings }) => [name, settings])).toEqual([
      ["clients=1", { [CLIENTS]: 1 }],
      ["clients=8", { [CLIENTS]: 8 }],
      ["clients=64", { [CLIENTS]: 64 }],
    ]);
    expect(variants.map(({ scenario }) => scenario.workloads[0]!.arrival)).toMatchObject([
      { clients: 1 },
      { clients: 8 },
      { clients: 64 },
    ]);
  });

  test("can set several fields together and have a custom label", () => {
    const { variants } = load(
      "sweep: { paths: [boki.localCut, boki.globalCut], values: [100us, 1ms], label: cut }\n",
    );
    expect(variants.map(({ name }) => name)).toEqual(["cut=100us", "cut=1ms"]);
    expect(variants[0]!.scenario.boki).toMatchObject({ localCutNanos: 100_000, globalCutNanos: 100_000 });
  });

  test("is combined with other sweeps and with variants", () => {
    const { variants } = load(
      `variants: [{ name: a }, { name: b, set: { check: on } }]\nsweep:\n  - { path: seed, values: [1, 2] }\n  - { path: ${CLIENTS}, values: [3, 4] }\n`,
    );
    expect(variants.map(({ name }) => name)).toEqual([
      "a, seed=1, clients=3",
      "a, seed=1, clients=4",
      "a, seed=2, clients=3",
      "a, seed=2, clients=4",
      "b, seed=1, clients=3",
      "b, seed=1, clients=4",
      "b, seed=2, clients=3",
      "b, seed=2, clients=4",
    ]);
    expect(variants[7]!.scenario).toMatchObject({ seed: 2, check: true });
  });

  test.each([
    ["{ path: seed, values: [] }", "30:22  sweep.values: must have at least one value"],
    ["{ values: [1] }", '30:1  sweep: needs either "path" or "paths"'],
    [
      "{ path: seed, values: [1, 1] }",
      '30:34  sweep.values.1: found the name "seed=1", which another variant already has',
    ],
    ["{ path: seed, values: [1, x] }", '30:34  seed: found "x", which is not an integer [variant "seed=x"]'],
    ["{ path: sead, values: [1] }", '30:31  sead: unknown field; did you mean "seed"? [variant "sead=1"]'],
    ["3", "30:8  sweep: found 3, which is neither a mapping nor a list"],
  ])("%s is rejected", (sweep, message) => {
    expect(mistakes(`${EXAMPLE}sweep: ${sweep}\n`)).toEqual([`x.yaml:${message}`]);
  });

  test("with too many combinations is rejected before it is expanded", () => {
    const values = `[${Array.from({ length: 100 }, (_, i) => i).join(", ")}]`;
    const sweep = `[${`{ path: seed, values: ${values} }, `.repeat(9)}]`;
    expect(mistakes(`${EXAMPLE}sweep: ${sweep}\n`)).toEqual([
      "x.yaml:30:1  sweep: found 1000000000000000000 variants, counting all combinations; the limit is 1000",
    ]);
  });

  test("makes --set on the same field an error", () => {
    expect(mistakes(`${EXAMPLE}sweep: { path: seed, values: [1, 2] }\n`, { set: ["seed=3"] })).toEqual([
      "--set seed=3  seed: has no effect, because every variant sets this field itself; choose one with --variant to change it there",
    ]);
    expect(
      mistakes(`${EXAMPLE}variants: [{ name: a }, { name: b, set: { seed: 2 } }]\n`, { set: ["seed=3"] }),
    ).toEqual([]);
  });
});
