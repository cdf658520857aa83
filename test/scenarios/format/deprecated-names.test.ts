import { readFileSync } from "node:fs";
import { Ajv2020 } from "ajv/dist/2020.js";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { load as loadInProgram } from "../../../api/load-and-simulate.ts";
import { useSystem } from "../../../models/registry.ts";
import { ScenarioError } from "../../../scenarios/format/problems.ts";
import { applicationJsonSchema, scenarioJsonSchema } from "../../../scenarios/systems/formats.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { openCase } from "../../../scenarios/systems/open-case.ts";
import { loadApplication } from "../../../scenarios/systems/runtime/applications/load.ts";
import { register } from "../../models/system/kit.ts";

useSystem(register);

const scenario = (system, settings, more = "") => `name: test
system: ${system}
settings: { ${settings} }
duration: 100ms
workload: [{ name: users, arrival: { poisson: { rate: 1k/s } } }]
${more}`;

const load = (text, ...set) => loadAny(text, "test.yaml", { set });

function problemsOf(read) {
  try {
    read();
  } catch (error) {
    if (error instanceof ScenarioError) return error.problems;
    throw error;
  }
  return [];
}

describe("a deprecated setting", () => {
  test.each([
    ["raft", "patience", "requestTimeout", "7ms"],
    ["corfu", "giveUp", "operationTimeout", "7s"],
    ["scalog", "patience", "requestTimeout", "7ms"],
    ["erwin", "copies", "shardReplicas", "2"],
    ["boki-queue", "patience", "requestTimeout", "7ms"],
    ["boki-store", "patience", "requestTimeout", "7ms"],
    ["boki-flow", "patience", "requestTimeout", "7ms"],
    ["replicated-kv", "copies", "replicas", "2"],
    ["replicated-kv", "giveUp", "operationTimeout", "7s"],
    ["replicated-kv", "erwinCopies", "erwinShardReplicas", "2"],
    ["replicated-kv", "appendsAtOnce", "maxAppendsInFlight", "7"],
    ["replicated-kv", "readsAtOnce", "maxReadsInFlight", "7"],
  ])("of %s: %s means %s", (system, old, standard, value) => {
    const { settings } = load(scenario(system, `${old}: ${value}`));
    expect(settings).toEqual(load(scenario(system, `${standard}: ${value}`)).settings);
    expect(settings).not.toEqual(load(scenario(system, "")).settings);
  });

  test.each([
    ["patience", "requestTimeout"],
    ["requestTimeout", "patience"],
  ])("written as %s is overridden and reset as %s", (inFile, override) => {
    const text = scenario("raft", `${inFile}: 7ms`);
    expect(load(text, `settings.${override}=9ms`).settings.requestTimeout).toBe(9e6);
    expect(load(text, `settings.${override}=`).settings).toEqual(load(scenario("raft", "")).settings);
  });

  test("works in variants and sweeps, which keep the name that was written", () => {
    const more = `variants: [{ name: a, set: { settings.giveUp: 7s } }]
sweep: { path: settings.patience, values: [9ms] }`;
    const [variant] = load(scenario("raft", "requestTimeout: 7ms", more)).variants;
    expect(variant.name).toBe("a, patience=9ms");
    expect(variant.settings).toEqual({ "settings.giveUp": "7s", "settings.patience": "9ms" });
    expect(variant.scenario.settings).toMatchObject({ requestTimeout: 9e6, operationTimeout: 7e9 });
  });

  test("may be left empty", () => {
    expect(problemsOf(() => load(scenario("raft", "patience: ")))).toEqual([]);
  });

  test("is an error together with its standard name, in a file and in a variant", () => {
    expect(problemsOf(() => load(scenario("raft", "requestTimeout: 7ms, patience: 9ms")))).toMatchObject([
      { path: "settings.patience", line: 3 },
    ]);
    const variants = "variants: [{ name: a, set: { settings.patience: 7ms, settings.requestTimeout: 9ms } }]";
    expect(problemsOf(() => load(scenario("raft", "", variants)))).toMatchObject([{ line: 6 }]);
  });

  test("with an invalid value is reported where it was written", () => {
    expect(problemsOf(() => load(scenario("raft", "patience: soon")))).toMatchObject([
      { path: "settings.patience", line: 3, column: 23 },
    ]);
    expect(problemsOf(() => load(scenario("raft", ""), "settings.giveUp=1ms"))).toMatchObject([
      { where: "--set settings.giveUp=1ms", path: "settings.giveUp" },
    ]);
  });

  test("does not affect a user's system that has a setting of that name", () => {
    expect(load(scenario("register", "patience: 7ms")).settings.patience).toBe(7e6);
    expect(problemsOf(() => load(scenario("register", "requestTimeout: 7ms")))).toHaveLength(1);
  });

  test("can still be read from a scenario that a program loads", () => {
    const { settings, written } = loadInProgram("raft", { set: ["settings.requestTimeout=7ms"] });
    expect([settings.patience, written.settings.patience]).toEqual([7e6, "7ms"]);
  });

  test("works in a saved case", () => {
    const open = (settings) =>
      openCase(`format: bokisim-case-2\ncase: { system: corfu, settings: { ${settings} } }`, "case.yaml");
    expect(open("patience: 5000000").case.settings).toEqual({ requestTimeout: 5e6 });
    expect(problemsOf(() => open("patience: 5, requestTimeout: 5"))).toMatchObject([
      { path: "case.settings.patience" },
    ]);
  });
});

test("the deprecated value goOn means continue, in a scenario and in a saved case", () => {
  const file = "test/compatibility/0.1.0/scenarios/shop.yaml";
  const withValue = (value) =>
    loadAny(readFileSync(file, "utf8"), file, { set: [`nightcore.gatewayLost=${value}`] }).written;
  expect(withValue("goOn")).toEqual(withValue("continue"));
  const saved = "test/compatibility/0.1.0/cases/I14-seed1-run33.yaml";
  expect(openCase(readFileSync(saved, "utf8"), saved).case.settings.gatewayLost).toBe("continue");
});

test("programs read the released words from a loaded scenario and application", () => {
  const loaded = loadInProgram("test/compatibility/0.1.0/scenarios/shop.yaml", {
    set: ["nightcore.gatewayLost=continue"],
  });
  expect(loaded.nightcore.gatewayLost).toBe("goOn");
  const compiled = loadApplication(application("sample", "integer", "afterFound"), "a.yaml");
  expect(JSON.stringify(compiled)).toContain('"place":"behindFound"');
});

const application = (sample, integer, afterFound, range = "[1, 6]") => `name: test
variables: { whole: { ${integer}: [1, 3] }, draw: 2 }
functions:
  A:
    language: go
    methods:
      B:
        steps:
          - repeat: { times: whole, steps: [{ ${sample}: { draw: { ${integer}: ${range} } } }] }
          - log: { operation: readNext, tag: draw, at: ${afterFound} }
requests: { b: { call: A.B } }
`;

describe("deprecated names in an application", () => {
  test("mean the standard ones, and do not affect variables of the same name", () => {
    expect(loadApplication(application("draw", "whole", "behindFound"), "a.yaml")).toEqual(
      loadApplication(application("sample", "integer", "afterFound"), "a.yaml"),
    );
  });

  test("appear in errors as they were written", () => {
    expect(
      problemsOf(() => loadApplication(application("draw", "whole", "found", "[6, 1]"), "a.yaml")),
    ).toMatchObject([{ path: "functions.A.methods.B.steps.0.repeat.steps.0.draw.draw.whole", line: 9 }]);
  });
});

test("the schemas for editors accept deprecated names and mark them", () => {
  const ajv = new Ajv2020({ strict: false });
  const accepts = (schema, text) => ajv.validate(schema, parse(text));
  expect(accepts(scenarioJsonSchema(), scenario("raft", "patience: 7ms"))).toBe(true);
  expect(accepts(applicationJsonSchema(), application("draw", "whole", "behindFound"))).toBe(true);
  expect(accepts(applicationJsonSchema(), application("draw", "whole", "elsewhere"))).toBe(false);
  expect(applicationJsonSchema().$defs.step.properties.draw.deprecated).toBe(true);
});
