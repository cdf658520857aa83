/**
 * How memory affects the speed of functions on Lambda. The oracle is a function whose true work is known: the
 * tests record it at one size, simulate the recording at another, and compare the result with the truth.
 */

import { join } from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import { studyWarnings } from "../../../../../experiments/run/study-warnings.ts";
import { bokisim } from "../../../../cli/launch.ts";
import { folderWith } from "../../../../package/folder.ts";
import { importFiles, jaeger, otlp, records, server, withFiles, zipkin } from "../../../import/fixture.ts";
import { load, run, service, steady } from "./service.ts";

/** The real duration of work that takes `millis` on a full core. */
const trueMillis = (millis, mebibytes) => (mebibytes >= 1_769 ? millis : (millis * 1_769) / mebibytes);

const size = fc.oneof(fc.constantFrom(128, 1_769, 10_240), fc.integer({ min: 128, max: 2_500 }));
const work = fc.integer({ min: 100, max: 400 });
const mib = (mebibytes) => `${mebibytes}MiB`;
const QUIET = { lambda: { delay: "0ms" }, duration: "60s", workload: steady(1) };

/** HTTP adds up to 2 ms per function at the smallest size. */
function expectMedian({ request }, millis) {
  expect(request.count).toBeGreaterThan(0);
  expect(Math.abs(request.p50Nanos / 1e6 - millis)).toBeLessThan(0.015 * millis + 4);
}

const NESTINGS = [
  (step) => step,
  (step) => ({ branch: { share: "0%", steps: [], otherwise: [step] } }),
  (step) => ({ repeat: { times: 1, steps: [step] } }),
  (step) => ({ parallel: [[step], [{ sleep: "1ms" }]] }),
];

test("a replayed duration is scaled only from its recorded memory, and a written time from a full core", async () => {
  const place = fc.constantFrom("application", "scenario");
  const inputs = fc.record({
    millis: work,
    recordedAt: size,
    runsAt: fc.option(size, { nil: undefined }),
    statedIn: fc.option(place, { nil: undefined, freq: 2 }),
    sizedIn: fc.constantFrom("application", "instances", "function"),
    computing: fc.constantFrom(1, 0.25),
    hasWritten: fc.boolean(),
    nest: fc.constantFrom(...NESTINGS),
    callerAt: size,
  });
  await fc.assert(
    fc.asyncProperty(inputs, async (given) => {
      const { millis, recordedAt, runsAt, statedIn, sizedIn, computing, hasWritten, nest, callerAt } = given;
      const recorded = Math.round(trueMillis(millis, recordedAt));
      const memory = runsAt && { memory: mib(runsAt) };
      const stated = { recordedMemory: mib(recordedAt) };
      const steps = [
        nest({ cpu: computing === 1 ? "recorded" : ["recorded", computing] }),
        { sleep: ["recorded", 1 - computing] },
        ...(hasWritten ? [{ cpu: "40ms" }] : []),
      ];
      const application = {
        name: "app",
        functions: {
          front: service([{ cpu: "30ms" }, { call: "back.Do" }]),
          back: service(steps, {
            ...(sizedIn === "application" && memory),
            // The scenario's value takes precedence over this wrong one.
            ...(statedIn && (statedIn === "application" ? stated : { recordedMemory: "333MiB" })),
          }),
        },
        requests: { do: { call: "front.Do" } },
      };
      const calls = [0, 20, 40].map((second) => `${second},${recorded}\n`).join("");
      const result = await withFiles({ "calls.csv": `time,duration_ms\n${calls}` }, (folder) =>
        run("lambda", application, {
          ...QUIET,
          workload: [{ name: "users", arrival: { file: join(folder, "calls.csv") } }],
          services: statedIn === "scenario" ? { back: stated } : {},
          instances: {
            ...(sizedIn === "instances" && memory),
            functions: {
              front: { memory: mib(callerAt) },
              ...(sizedIn === "function" && { back: { ...memory } }),
            },
          },
        }),
      );
      const isScaled = statedIn !== undefined && runsAt !== undefined;
      const change = isScaled ? trueMillis(1, runsAt) / trueMillis(1, recordedAt) : 1;
      const written = statedIn === undefined ? trueMillis(40, runsAt ?? Infinity) : 40 * change;
      expectMedian(
        result,
        trueMillis(30, callerAt) +
          recorded * (computing * change + 1 - computing) +
          (hasWritten ? written : 0),
      );
    }),
    { seed: 1, numRuns: 100 },
  );
});

/** Each encoder puts the attributes where its format has a resource's. */
const FORMATS = {
  otlp(all, resource) {
    const document = otlp(all);
    for (const each of document.resourceSpans)
      for (const [key, value] of Object.entries(resource))
        each.resource.attributes.push({ key, value: { stringValue: String(value) } });
    return document;
  },
  jaeger(all, resource) {
    const document = jaeger(all);
    for (const { processes } of document.data)
      processes.p0.tags = Object.entries(resource).map(([key, value]) => ({ key, value }));
    return document;
  },
  zipkin: (all, tags) => zipkin(all.map((each) => ({ ...each, tags }))),
  xRay: (all) => ({
    Traces: all.map(({ id, trace, service: name, micros, durationMicros }) => {
      const times = { start_time: micros / 1e6, end_time: (micros + durationMicros) / 1e6 };
      return { Segments: [{ Document: JSON.stringify({ id, trace_id: trace, name, ...times }) }] };
    }),
  }),
};

const spansOf = (millis) => records(Array.from({ length: 6 }, () => server("resize", "GET /", 0, millis)));

test("imported times predict another memory if the traces report theirs, and otherwise stay unchanged", async () => {
  const inputs = fc.record({
    millis: work,
    recordedAt: size,
    runsAt: size,
    format: fc.constantFrom(...Object.keys(FORMATS)),
    unit: fc.constantFrom(undefined, 1, 2 ** 20),
    provider: fc.constantFrom(undefined, "aws", "gcp"),
    system: fc.constantFrom("rpc", "lambda"),
    selfTime: fc.constantFrom("cpu", "cpu", "sleep"),
    // Imports before 0.13.0 have no `recorded` section, and users rewrite the summary.
    without: fc.constantFrom("nothing", "recorded", "summary"),
  });
  await fc.assert(
    fc.asyncProperty(
      inputs,
      async ({ millis, recordedAt, runsAt, format, unit, provider, without, ...options }) => {
        const resource = {
          ...(unit && { "faas.max_memory": recordedAt * unit }),
          ...(provider && { "cloud.provider": provider }),
        };
        const recorded = trueMillis(millis, recordedAt);
        const { app } = await importFiles(
          { "traces.json": FORMATS[format](spansOf(recorded), resource) },
          options,
        );
        const result = run(
          "lambda",
          { ...app, [without]: undefined },
          { ...QUIET, instances: { memory: mib(runsAt) } },
        );
        const isKnown = unit !== undefined && provider !== "gcp" && format !== "xRay";
        const isScaled = isKnown && options.selfTime === "cpu";
        expectMedian(result, isScaled ? trueMillis(millis, runsAt) : recorded);
      },
    ),
    { seed: 1, numRuns: 100 },
  );
});

test("traces of several memory sizes give no recorded memory", async () => {
  const spans = spansOf(100).map((each, i) => ({
    ...each,
    tags: { "faas.max_memory": i < 3 ? "128" : "512" },
  }));
  const { app } = await importFiles({ "traces.json": zipkin(spans) });
  expect(Object.keys(app.functions.resize)).toEqual(["language", "methods"]);
});

const applicationWith = (more = {}, own = {}) => ({
  name: "app",
  functions: { back: service([{ cpu: "100ms" }], own) },
  requests: { do: { call: "back.Do" } },
  ...more,
});
const IMPORTED = { recorded: { rates: ["100000/s"] } };

test.each(["memoryPerCore", "memoryPerCoreSize"])("lambda.%s sets the memory of a full core", (name) => {
  const fields = { ...QUIET, instances: { memory: "128MiB" }, lambda: { delay: "0ms", [name]: "512MiB" } };
  expectMedian(run("lambda", applicationWith(), fields), 400);
  // A lowered value is also the recorded memory.
  expectMedian(run("lambda", applicationWith(IMPORTED), fields), 400);
});

test("the recorded memory has no effect on other systems", () => {
  const application = applicationWith({}, { memory: "256MiB", recordedMemory: "128MiB" });
  expectMedian(run("openfaas", application, { duration: "10s", workload: steady(1) }), 100);
});

test.each([
  [applicationWith(), "128MiB", [expect.stringContaining("13.8 times")]],
  [applicationWith(), "2GiB", []],
  [applicationWith({}, { recordedMemory: "1769MiB" }), "128MiB", []],
  [applicationWith(IMPORTED), "128MiB", []],
  [applicationWith(IMPORTED), undefined, []],
  [applicationWith({}, { recordedMemory: "1GiB" }), undefined, [expect.stringContaining("sets no memory")]],
])("a run warns only if it assumes a speed: %#", (application, memory, warnings) => {
  const { remarks = [] } = load("lambda", application, { instances: { coldStart: "1ms", memory } });
  expect(remarks.map(({ message }) => message)).toEqual(warnings);
});

test.each([
  ["run", "run variants.yaml"],
  ["compare", "compare variants.yaml --min-replications 2 --max-replications 2"],
  ["compare of files", "compare small.yaml large.yaml --min-replications 2 --max-replications 2"],
  ["sweep", "sweep small.yaml --over instances.functions.back.memory=128MiB,1GiB --seeds 1"],
  ["load sweep", "sweep loads.yaml --seeds 1"],
  ["capacity", "capacity variants.yaml --set lambda.concurrency=10 --slo p50<1s --precision 50% --seeds 1"],
])("%s warns once about a memory that imported times do not follow", async (_, line) => {
  const scenario = (name, memory, more = {}) =>
    JSON.stringify({
      name,
      system: "lambda",
      application: "app.yaml",
      warmup: "200ms",
      duration: "1s",
      replications: 1,
      workload: steady(20),
      instances: { memory },
      ...more,
    });
  const variants = (more = {}) => ({
    variants: [{ name: "small" }, { name: "large", set: { "instances.memory": "1GiB", ...more } }],
  });
  const files = {
    "app.yaml": JSON.stringify(applicationWith(IMPORTED)),
    "small.yaml": scenario("small", "128MiB"),
    "large.yaml": scenario("large", "1GiB"),
    "variants.yaml": scenario("variants", "128MiB", variants()),
    "loads.yaml": scenario(
      "loads",
      "128MiB",
      variants({ "workload.users.arrival.constantRate.rate": "40/s" }),
    ),
  };
  const args = [...line.split(" "), "--jobs", "1", "--quiet"];
  const { status, out, err } = await bokisim(args, { cwd: folderWith(files) });
  expect(status, out + err).toBe(0);
  expect(out.match(/services\.NAME\.recordedMemory/g)).toHaveLength(1);
});

test("a study warns only about the functions whose memory it varies", () => {
  const application = {
    ...applicationWith(IMPORTED),
    functions: {
      back: service([{ cpu: "1ms" }]),
      idle: service([{ sleep: "1ms" }]),
      other: service([{ cpu: "1ms" }]),
      known: service([{ cpu: "1ms" }], { recordedMemory: "512MiB" }),
    },
  };
  const at = (system, name, memory) =>
    load(system, application, { instances: { functions: { [name]: { memory } } } });
  const warningsOf = (system, name) =>
    studyWarnings(["128MiB", "1GiB"].map((memory) => at(system, name, memory)));
  expect(warningsOf("lambda", "back")).toEqual([expect.stringContaining("of back,")]);
  expect(warningsOf("lambda", "idle")).toEqual([]);
  expect(warningsOf("lambda", "known")).toEqual([]);
  expect(warningsOf("openfaas", "back")).toEqual([]);
  expect(studyWarnings([at("lambda", "back", "1GiB"), at("lambda", "back", "1024MiB")])).toEqual([]);
});
