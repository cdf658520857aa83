/** An override that outdates a measurement or an expectation, or that fits only the earlier set-up of a built-in scenario. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { checkReplication } from "../../experiments/explain/run-explain.ts";
import { flatten } from "../../play/scenario-text.ts";
import { variantsOf } from "../../scenarios/format/variants.ts";
import { fittingFile } from "../../scenarios/systems/earlier-set-up.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const fileOf = (name: string) => join(import.meta.dirname, `../../scenarios/${name}.yaml`);
const builtIn = (name: string, ...set: string[]) =>
  loadAny(readFileSync(fileOf(name), "utf8"), fileOf(name), { set });

const own = (more: string, rows: string, ...set: string[]) =>
  loadAny(
    `name: t
duration: 50ms
measuredFile: rows.csv
workload: [{ name: w, arrival: { poisson: { rate: 1k/s } }, mix: { append: 50%, readPrev: 50% } }]
${more}`,
    "t.yaml",
    { set, applications: { "rows.csv": `metric,value\nappend.p50,1ms\n${rows}` } },
  );
const APPENDS = "workload.w.mix={append: 100%}";

describe("an override that removes an operation", () => {
  test("leaves out its measurements with a warning, and keeps the others", () => {
    const more = "measured: { readPrev.p99: 3ms, append.p99: 2ms }\nclockError: { readPrev: 1us }";
    const { measurements, remarks } = own(more, "readPrev.p50,1ms", APPENDS);
    expect(measurements.map(({ operation, metric }) => `${operation}.${metric}`)).toEqual([
      "append.p50",
      "append.p99",
    ]);
    expect(remarks.map(({ path }) => path).sort()).toEqual(["clockError", "measured", "measuredFile"]);
  });

  test.each([undefined, "a", "b", "c"])(
    "warns once about the variants' rows, with the variant %s",
    (variant) => {
      const { variants } = loadAny(
        `name: t
duration: 50ms
measuredFile: rows.csv
cluster: { spareEngines: 1 }
workload: [{ name: w, arrival: { poisson: { rate: 1k/s } }, mix: { append: 50%, readPrev: 50% } }]
variants: [{ name: a }, { name: b }, { name: c }]`,
        "t.yaml",
        {
          set: [APPENDS],
          variant,
          applications: { "rows.csv": "variant,metric,value\nb,readPrev.p50,1ms\nc,readPrev.p50,1ms" },
        },
      );
      const paths = variants.flatMap(({ scenario }) => scenario.remarks ?? []).map(({ path }) => path);
      // All variants share the warning about the spare.
      expect(paths).toEqual(["cluster.spareEngines", ...(variant === "a" ? [] : ["measuredFile"])]);
    },
  );

  test("hides no typo in the file or on the command line", () => {
    expect(() => own("", "apend.p99,1ms", APPENDS)).toThrow("apend");
    expect(() => own("", "", APPENDS, "measured={readPrev.p50: 1ms}")).toThrow("readPrev");
    expect(() => builtIn("paxos", "expect=[raed.p99 < 1ms]")).toThrow("raed");
    expect(() => builtIn("paxos", "variants=[{name: a, set: {expect: [raed.p99 < 1ms]}}]")).toThrow("raed");
  });

  test.each([
    ["paxos", "workload.readers.mix={write: 1}"],
    ["primary-crash", "workload.readers.mix={readNext: 1}"],
    ["logbook-append-scaling", "workload.0.mix={readNext: 1}"],
  ])("leaves out the same entries of %s in the text for `play`", (name, setting) => {
    const text = flatten(readFileSync(fileOf(name), "utf8"), fileOf(name), {
      set: [setting, "measuredFile="],
    });
    const [{ scenario }] = variantsOf(builtIn(name, setting));
    expect(loadAny(text, "mine.yaml").expectations).toEqual(scenario.expectations);
  });

  test("leaves out its expectations only in a built-in scenario", () => {
    const { expectations, remarks } = builtIn(
      "primary-crash",
      "workload.readers.mix={readNext: 1}",
      "faults=[]",
    );
    expect(expectations.map(({ expression }) => expression)).toEqual(["append.failed = 0"]);
    expect(remarks.filter(({ path }) => path === "expect")).toHaveLength(1);
    expect(() => own("expect: [readPrev.failed = 0]", "", APPENDS)).toThrow("readPrev");
  });
});

const ENGINE_8 = "faults=[{at: 60ms, crash: engine-8}]";
const replicas = [{ path: "cluster.storages", values: ["3", "5"] }];
const sizes = [{ path: "workload.writers.recordSize", values: ["1KiB", "2KiB"] }];

test.each([
  ["logbook-append-scaling", { set: [ENGINE_8] }, true],
  ["logbook-append-scaling", { set: ["faults=[{at: 60ms, crash: engine-4}]"] }, false],
  ["logbook-append-scaling", { set: ["faults=[{at: 60ms, crash: engine-9}]"] }, false],
  ["logbook-read-latency", { over: sizes }, true],
  ["logbook-read-latency", { over: sizes, variant: "remote index, cache hit" }, false],
  ["logbook-read-latency", { over: replicas }, false],
  ["logbook-read-latency", { set: ["workload.readers.mix={readNext: 100%}"] }, true],
  ["logbook-read-latency", { set: ["workload.readers.mix={append: 1, readNext: 4}"] }, false],
  ["paxos", { set: ["expect=[write.count = 1]"] }, true],
  ["paxos", { op: "write" }, true],
  ["paxos", { metric: "write.p50" }, true],
  ["paxos", { set: ["faults=[{at: 100ms, crash: nodes}]"] }, true],
  ["paxos", { set: ["faults=[{at: 100ms, crash: nodes}]", "warmup=2s"] }, false],
  ["paxos", { set: ["faults=[{at: 300ms, crash: nodes}]"] }, false],
  ["paxos", { op: "read" }, false],
  ["paxos", { set: ["duration=500ms"] }, false],
  ["quickstart", { set: [ENGINE_8, "cluster.engines=2"] }, false],
])("%s with %j uses its earlier set-up: %s", (name, changes, isEarlier) => {
  const warnings = [];
  const file = fittingFile(fileOf(name), changes, (text) => warnings.push(text));
  expect(file).toBe(fileOf(isEarlier ? `earlier/${name}` : name));
  expect(warnings).toHaveLength(isEarlier ? 1 : 0);
});

test("a workload without a mix gets the one named default", () => {
  const { clients } = builtIn("workflow-operations", "workload.callers.mix=");
  expect(clients).toEqual(builtIn("workflow-operations").clients);
});

test("a built-in scenario has the replications that an earlier release ran", () => {
  expect(() => checkReplication(builtIn("backup-crash"), 3)).not.toThrow();
  expect(() => checkReplication(own("", ""), 3)).toThrow("there is no replication 3");
});
