/** The shipped scenarios and applications, their JSON Schemas, and the examples in the guides. */

import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { runReplication } from "../../experiments/replication/replication.ts";
import { systemOf } from "../../models/registry.ts";
import { catalogue } from "../../scenarios/format/catalogue.ts";
import { applicationJsonSchema, scenarioJsonSchema } from "../../scenarios/systems/formats.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { loadApplication } from "../../scenarios/systems/runtime/applications/load.ts";
import { hasStandardSyntax } from "../../scenarios/systems/syntax.ts";
import { EXAMPLE, edited } from "./example.ts";
import { withQuotedNumbers } from "./quote-numbers.ts";

const ROOT = join(import.meta.dirname, "../..");
const SCENARIOS = join(ROOT, "scenarios");
const files = readdirSync(SCENARIOS).filter((name) => name.endsWith(".yaml"));
const applications = readdirSync(join(SCENARIOS, "apps"));
const ajv = new Ajv2020({ allowUnionTypes: true });
const accepts = ajv.compile(scenarioJsonSchema());
const acceptsApplication = ajv.compile(applicationJsonSchema());
const readPage = (file: string): string => readFileSync(join(ROOT, file), "utf8");

describe.each(files)("%s", (name) => {
  const text = readFileSync(join(SCENARIOS, name), "utf8");

  test("is valid, is named after its file and has a summary", () => {
    const scenario = loadAny(text, join(SCENARIOS, name));
    expect(scenario.name).toBe(basename(name, ".yaml"));
    expect(scenario.summary).not.toBe("");
    expect(text).toMatch(/^# yaml-language-server: \$schema=\.\/scenario\.schema\.json\n(#\n)?# /);
  });

  test("is accepted by the JSON Schema", () => {
    accepts(parse(text));
    expect(accepts.errors).toBe(null);
    accepts(parse(withQuotedNumbers(text)));
    expect(accepts.errors).toBe(null);
  });

  test("is still valid with every default filled in", () => {
    const file = join(SCENARIOS, name);
    const scenario = loadAny(text, file);
    accepts(scenario.written);
    expect(accepts.errors).toBe(null);
    // A variant that switches to another syntax cannot inherit the base system's defaults.
    const syntaxOf = (each) => hasStandardSyntax(systemOf(each));
    const switches = scenario.variants.some((each) => syntaxOf(each.scenario) !== syntaxOf(scenario));
    const expected = switches ? loadAny(text, file, { set: ["variants=[]"] }) : scenario;
    const again = loadAny(JSON.stringify(expected.written), file);
    // Only the source text differs.
    expect({ ...again, source: expected.source }).toEqual(expected);
  });
});

describe.each(applications)("apps/%s", (name) => {
  const text = readFileSync(join(SCENARIOS, "apps", name), "utf8");
  const content = parse(text, { merge: true });

  test("is valid with each of its mixes, is named after its file and refers to the schema", () => {
    for (const mix of Object.keys(content.mixes))
      expect(loadApplication(text, name, { mix }).name).toBe(basename(name, ".yaml"));
    expect(content.summary).not.toBe("");
    expect(text).toMatch(/^# yaml-language-server: \$schema=\.\.\/application\.schema\.json\n# /);
  });

  test("is accepted by the JSON Schema", () => {
    acceptsApplication(content);
    expect(acceptsApplication.errors).toBe(null);
    acceptsApplication(parse(withQuotedNumbers(text), { merge: true }));
    expect(acceptsApplication.errors).toBe(null);
  });
});

describe("the JSON Schema", () => {
  test.each([
    ["localCut: 300us", "localCut: 300"],
    ["localCut:", "localCutt:"],
    ["engines: 4", "engines: 0"],
    ["engines: 4", "engines: four"],
    ["latency: 50us", "latency: { uniform: { low: 1us } }"],
    ["latency: 50us", "latency: { constant: 1us, uniform: { low: 1us, high: 2us } }"],
    ["append: 90%", "append: lots"],
    ["read: next", "read: nxt"],
    ["duration: 2s\n", ""],
    ["expect:\n", "faults: [{ at: 1s, crash: 5 }]\nexpect:\n"],
    ["expect:\n", "faults: [{ at: 1s, crsh: primary }]\nexpect:\n"],
    ["expect:\n", "faults: [{ at: 1s, pause: primary, for: exponential }]\nexpect:\n"],
    ["expect:\n", "faults: [{ at: 1s, disk: { of: storages, slow: 10 } }]\nexpect:\n"],
    ["expect:\n", "defects: [P99]\nexpect:\n"],
    ["expect:\n", "reconfigure: [{ sequencers: [1] }]\nexpect:\n"],
  ])("rejects %j replaced by %j", (from, to) => {
    expect(accepts(parse(EXAMPLE))).toBe(true);
    expect(accepts(parse(edited(from, to)))).toBe(false);
  });

  test.each([
    "{ at: 1s, for: 200ms, crash: primary }",
    "{ at: 1s, crash: { of: [storage-1, engine-2], host: off, disk: lost } }",
    "{ every: exponential 500ms, for: uniform 5ms 50ms, pause: any 2 storages }",
    "{ every: { lognormal: { median: 1s, sigma: 0.5 } }, reset: any backup of log 2 }",
    "{ at: 1s, partition: { of: storage-1, from: zookeeper, shape: oneWay } }",
    "{ at: 1s, clock: { of: nodes, offset: -5ms, drift: -100ppm } }",
  ])("accepts the fault %s", (fault) => {
    accepts(parse(edited("expect:\n", `faults: [${fault}]\nexpect:\n`)));
    expect(accepts.errors).toBe(null);
  });

  test.each([
    ["nightcore: {", "nightcore: { engineTreads: 2,"],
    ["balancing: leastLoad", "balancing: leastload"],
    ["system: nightcore", "system: nightcor"],
    ["application: apps/guestbook.yaml\n", ""],
    ["rate: 5k/s", "rate: 5k"],
    ["name: visitors", "name: visitors\n    recordSize: 1KiB"],
  ])("rejects %j replaced by %j in a scenario of an application", (from, to) => {
    const text = readFileSync(join(SCENARIOS, "nightcore-quickstart.yaml"), "utf8");
    expect(text).toContain(from);
    expect(accepts(parse(text))).toBe(true);
    expect(accepts(parse(text.replace(from, to)))).toBe(false);
  });

  test.each([
    ["language: cpp", "language: rust"],
    ["call: Feed.Add", "cal: Feed.Add"],
    ["call: Feed.Add", "call: Feed"],
    ["kind: redis", "kind: postgres"],
    ["integer: [10, 60]", "integer: [10]"],
    ["branch: { share: 5%, steps:", "branch: { share: 5%, then:"],
  ])("rejects %j replaced by %j in an application", (from, to) => {
    const text = readFileSync(join(SCENARIOS, "apps/guestbook.yaml"), "utf8");
    expect(text).toContain(from);
    expect(acceptsApplication(parse(text))).toBe(true);
    expect(acceptsApplication(parse(text.replace(from, to)))).toBe(false);
  });
});

test.each(["scenario", "application"])("the %s schema has no hidden field and no private keyword", (kind) => {
  expect(readPage(`scenarios/${kind}.schema.json`)).not.toMatch(
    /"mutation"|"hidden"|"otherwise": "|"kind": "(amount|time|word)"/,
  );
});

const blocksOf = (page: string): string[] =>
  [...readPage(page).matchAll(/```yaml\n([\s\S]*?)```/g)]
    .map(([, text]) => text!)
    .filter((text) => !text.startsWith("name: broken"));

test("the scenario fragments in the guides are valid", () => {
  const blocks = ["docs/guides/scenarios.md", "docs/guides/faults.md"].flatMap(blocksOf);
  const [first] = blocks as [string];
  expect(loadAny(first, "first.yaml").name).toBe("first");
  const { workload } = parse(first);
  for (const text of blocks) {
    const whole = { name: "part", duration: "5s", workload, ...parse(text) };
    const file = join(SCENARIOS, "part.yaml");
    expect(() => loadAny(JSON.stringify(whole), file), text).not.toThrow();
  }
});

test("docs/guides/scenarios.md shows the real errors of its invalid scenario", () => {
  const example = /```yaml\n(name: broken[\s\S]*?)```[\s\S]*?```text\n([\s\S]*?)\n```/;
  const [, broken, answer] = example.exec(readPage("docs/guides/scenarios.md"))!;
  expect(() => loadAny(broken!, "broken.yaml")).toThrow(expect.objectContaining({ message: answer }));
});

test("docs/guides/applications.md shows the shipped application and valid fragments", () => {
  const [first, ...parts] = blocksOf("docs/guides/applications.md") as [string, ...string[]];
  expect(first).toBe(readPage("scenarios/apps/guestbook.yaml"));
  const functions = (name: string) => ({ [name]: { language: "go", methods: { Write: {}, Store: {} } } });
  // Complete files are run by a separate test.
  for (const text of parts.filter((each) => !each.startsWith("name:"))) {
    const { steps, ...part } = parse(text) ?? {};
    const whole = {
      name: "part",
      stores: { parts: { kind: "redis" } },
      ...part,
      functions: {
        ...functions("Timeline"),
        ...functions("Posts"),
        F: { language: "go", methods: { One: { steps: steps ?? [] } } },
      },
      requests: { go: { call: "F.One" } },
    };
    expect(() => loadApplication(JSON.stringify(whole), "part.yaml"), text).not.toThrow();
  }
});

test("the catalogue lists every shipped scenario with one line", () => {
  const entries = catalogue();
  expect(entries.map(({ file }) => basename(file))).toEqual(files.toSorted());
  for (const { summary } of entries) expect(summary).toMatch(/^.{10,100}$/);
  for (const { name, file } of entries) expect(readFileSync(file, "utf8")).toContain(`\nname: ${name}\n`);
});

test.each(["boki", "raft", "lambda"])(
  "the JSON Schema of %s needs a duration, except for a replay",
  (system) => {
    const arrivals = [
      { file: "calls.csv" },
      { file: { path: "calls.csv", scale: 2 } },
      { poisson: { rate: "1/s" } },
    ];
    const scenarios = arrivals.map((arrival) => ({
      system,
      name: "x",
      workload: [{ name: "day", arrival }],
    }));
    expect(scenarios.map((each) => accepts(each))).toEqual([true, true, false]);
  },
);

test("exactly one of the writes in the warm-up of paxos succeeds", () => {
  const file = join(SCENARIOS, "paxos.yaml");
  const scenario = loadAny(readFileSync(file, "utf8"), file, { set: ["warmup=0s"] });
  const { operations } = runReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
  expect(operations.find(({ operation }) => operation === "write")).toMatchObject({ count: 1 });
});
