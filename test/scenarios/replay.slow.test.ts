/** Scenarios with `arrival: { file }`. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { rateFields } from "../../experiments/capacity/load.ts";
import { faultSpacesOf } from "../../experiments/fuzz/scenario-faults/fault-space.ts";
import { scenarioText } from "../../experiments/fuzz/scenario-faults/found-scenario.ts";
import { FAULT_SEARCH } from "../../experiments/fuzz/scenario-faults/search-work.ts";
import { runReplication } from "../../experiments/replication/replication.ts";
import { taskOf } from "../../experiments/reuse/run-task.ts";
import { REPLICATION } from "../../experiments/run/replications.ts";
import { runScenario } from "../../experiments/run/run.ts";
import { readResult } from "../../experiments/run/stored-result.ts";
import { idOf } from "../../experiments/runner/queue/serialize.ts";
import { threads } from "../../experiments/runner/threads.ts";
import { applicationsHash } from "../../experiments/sweep/subject.ts";
import { describeRecordings } from "../../scenarios/format/replay/recording-files.ts";
import { applicationsOf, loadAny } from "../../scenarios/systems/load.ts";
import { MILLISECOND, SECOND } from "../../sim/units.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-replay-"));
afterAll(() => rmSync(directory, { recursive: true }));

function write(name, ...lines) {
  writeFileSync(join(directory, name), `${lines.join("\n")}\n`);
  return name;
}

function load(fields, file, workload = {}, overrides = {}) {
  const content = { name: "replay", workload: [{ name: "day", arrival: { file }, ...workload }], ...fields };
  return loadAny(JSON.stringify(content), join(directory, "scenario.yaml"), { set: [], ...overrides });
}

function problemsOf(...args) {
  try {
    load(...args);
  } catch (error) {
    return error.problems.map(({ path }) => path);
  }
  return [];
}

const run = (scenario, mode = "fast") => runReplication({ scenario, seed: 1, replication: 0, mode });
const countsOf = (scenario) =>
  Object.fromEntries(run(scenario).operations.map((each) => [each.operation, each.count]));
const latencyOf = (scenario, name) => run(scenario).operations.find(({ operation }) => operation === name);

const application = (name, step) =>
  write(
    name,
    "name: shop",
    `functions: { Shop: { language: go, methods: { Run: { steps: [${step}] } } } }`,
    "requests: { view: { call: { to: Shop.Run } }, buy: { call: { to: Shop.Run } } }",
    "mixes: { viewers: { view: 1 }, buyers: { buy: 1 } }",
  );
const LAMBDA = { system: "lambda", application: application("shop.yaml", "{ sleep: recorded }") };
const CALLS = write(
  "calls.csv",
  "time (s),request,duration (ms)",
  "0,view,100",
  "1,buy,900",
  "1,view,300",
  "2,view,",
  "4,view,500",
);
const FILE = "workload.day.arrival.file";

describe("every system", () => {
  test.each(["lambda", "openfaas", "rpc", "nightcore", "nightcore-boki"])(
    "%s serves every recorded call",
    (system) => {
      const counts = countsOf(load({ ...LAMBDA, system }, CALLS));
      expect(counts).toMatchObject({ request: 5, "request view": 4, "request buy": 1 });
    },
  );

  const LOG = write(
    "log.csv",
    "time (s),request",
    "0,append",
    "0.01,look",
    "0.02,append",
    "0.03,",
    "0.04,look",
  );
  test.each([
    ["boki", "checkTail", { nested: "50%" }],
    ["raft", "tail", {}],
  ])("%s performs the named operations, and the mix for the others", (system, tail, workload) => {
    const scenario = load(
      { system },
      { path: LOG, requests: { look: tail } },
      { mix: { [tail]: 1 }, ...workload },
    );
    expect(countsOf(scenario)).toMatchObject({ append: 2, [tail]: 3 });
    expect(run(scenario, "checked").digest).toBe(run(scenario).digest);
  });
});

describe("options", () => {
  test("a window includes its start and excludes its end, and speed shortens the run", () => {
    const scenario = load(LAMBDA, { path: CALLS, from: "1s", until: "4s", speed: 10 });
    expect([scenario.warmupNanos, scenario.durationNanos]).toEqual([0, 300 * MILLISECOND]);
    expect(countsOf(scenario)).toMatchObject({ "request view": 2, "request buy": 1 });
  });

  test("an override can add an option to the short form", () => {
    expect(countsOf(load(LAMBDA, CALLS, {}, { set: [`${FILE}.scale=3`] })).request).toBe(15);
  });

  test("requests: mix ignores the names", () => {
    const counts = countsOf(load(LAMBDA, { path: CALLS, requests: "mix" }, { mix: "buyers" }));
    expect(counts).toEqual({ request: 5, "request buy": 5 });
  });

  test.each([
    ["a missing file", LAMBDA, "absent.csv", FILE],
    ["an unknown option", LAMBDA, { path: CALLS, scal: 2 }, `${FILE}.scal`],
    ["an empty window", LAMBDA, { path: CALLS, from: "1h" }, FILE],
    ["unknown names", {}, CALLS, FILE],
    ["an unknown target", LAMBDA, { path: CALLS, requests: { buy: "by" } }, `${FILE}.requests.buy`],
    ["an automatic warm-up", { ...LAMBDA, warmup: "auto" }, CALLS, "warmup"],
    ["a warm-up beyond the recording", { ...LAMBDA, warmup: "5s" }, CALLS, "warmup"],
    ["a missing application", { system: "lambda" }, CALLS, "application"],
    ["missing durations", LAMBDA, write("bare.csv", "time (s),request", "0,view"), "workload.day.arrival"],
  ])("%s is an error", (_, fields, file, path) => {
    expect(problemsOf(fields, file)).toEqual([path]);
  });

  test("a capacity search is refused, even if another workload has a rate", () => {
    const workload = [{ arrival: { poisson: { rate: "1/s" } } }, { arrival: { file: CALLS } }];
    expect(rateFields({ workload }).ok).toBe(false);
  });
});

describe("how a file was read", () => {
  const seconds = write(
    "seconds.csv",
    "time,region",
    ...Array.from({ length: 60 }, (_, i) => `09:00:0${i % 3},eu`),
  );
  const SLEEP = {
    system: "lambda",
    application: application("sleep.yaml", "{ sleep: 1ms }"),
    instances: { coldStart: "0ms" },
  };

  test("is described, with the ignored columns", () => {
    const { source } = load(SLEEP, seconds, { mix: "viewers" });
    expect(describeRecordings(source.recordings)).toEqual([
      expect.stringMatching(/^seconds.csv: 60 calls.*`time`.*`region`/),
    ]);
  });

  test("whole seconds become bursts only on request", () => {
    const started = (file) => run(load(SLEEP, file, { mix: "viewers" })).instances[0].started;
    expect(started(seconds)).toBeLessThan(started({ path: seconds, resolution: "0s" }) / 2);
  });

  test("bursts at whole seconds are all cold with `resolution: 0s`, and are otherwise spread", () => {
    const times = Array.from({ length: 10 * 8 }, (_, call) => String(15 * Math.floor(call / 8)));
    const path = write("bursts.csv", "time (s)", ...times);
    const fields = {
      ...SLEEP,
      instances: { coldStart: "300ms", scaling: { keepAlive: "5s" } },
    };
    const started = (file) => run(load(fields, file, { mix: "viewers" })).instances[0].started;
    expect(started({ path, resolution: "0s" })).toBe(times.length);
    expect(started(path)).toBeLessThan(times.length);
  });

  test("a rate beyond the limit is an error, unless it is scaled down", () => {
    const path = write("huge.csv", "time_s,request,count", "0,view,6e7", "0,buy,6e7", "1,view,1");
    expect(problemsOf(SLEEP, path)).toEqual([FILE]);
    expect(problemsOf(SLEEP, { path, scale: 0.5 })).toEqual([]);
  });

  test("functions that share an Azure application cause a warning", () => {
    const warnings = (app) =>
      load(
        { system: "lambda" },
        write(`${app}.csv`, "app,func,end_timestamp,duration", "a,f,2,1", `${app},g,3,1`),
      ).remarks ?? [];
    expect([warnings("a").length, warnings("b").length]).toEqual([1, 0]);
  });
});

describe("length of the run", () => {
  test("a duration that cuts or outlasts the recording causes a warning", () => {
    const warnings = (duration) => load({ ...LAMBDA, duration }, CALLS).remarks?.map(({ path }) => path);
    expect([undefined, "4.1s", "3s", "1min"].map(warnings)).toEqual([
      undefined,
      undefined,
      ["duration"],
      ["duration"],
    ]);
    expect(countsOf(load({ ...LAMBDA, duration: "3s" }, CALLS)).request).toBe(4);
  });

  test("the run waits for a long last call, while other workloads stop", () => {
    const file = write("long.csv", "time (s),request,duration (s)", "0,view,1", "10.5,view,200");
    const workload = [
      { name: "day", arrival: { file } },
      { name: "steady", arrival: { constantRate: { rate: "1/s" } }, mix: "buyers" },
    ];
    expect(countsOf(load({ ...LAMBDA, workload }, file))).toMatchObject({
      "request view": 2,
      "request buy": 10,
    });
  });
});

test("a step takes the recorded duration, or the median of its request", () => {
  const { meanNanos } = latencyOf(load(LAMBDA, CALLS), "request view");
  const doubled = load(
    { ...LAMBDA, application: application("twice.yaml", "{ sleep: [recorded, 2] }") },
    CALLS,
  );
  expect((latencyOf(doubled, "request view").meanNanos - meanNanos) / MILLISECOND).toBeCloseTo(300, -1);
});

test("a burst does not wait for connections", () => {
  const file = write("burst.csv", "time (s),request,duration (s)", "0,view,10");
  const scenario = load({ ...LAMBDA, lambda: { concurrency: 2_000 } }, { path: file, scale: 1_500 });
  const { count, maxNanos } = latencyOf(scenario, "request");
  expect(count).toBe(1_500);
  expect(maxNanos).toBeLessThan(11 * SECOND);
});

describe("Azure files", () => {
  test("each recorded function becomes a function and a request with its durations", () => {
    const [one, other] = ["0", "1"].map((last) => `abcdef${last.repeat(58)}`);
    const rows = ["a,run,3,2", "b,run,9,4", "b,run,20,4", `${one},${one},5,1`, `${one},${other},6,1`];
    const scenario = load(
      { system: "lambda" },
      write("azure.csv", "app,func,end_timestamp,duration", ...rows),
    );
    expect(countsOf(scenario)).toEqual({
      request: 5,
      "request a-run": 1,
      "request b-run": 2,
      "request fn-abcdef-abcdef": 1,
      "request fn-abcdef-abcdef-2": 1,
    });
    expect(latencyOf(scenario, "request b-run").meanNanos / SECOND).toBeCloseTo(4, 0);
  });

  test("companion files give the functions their durations and memory, and instances their cold starts", () => {
    const minutes = Array.from({ length: 1_440 }, (_, i) => i + 1);
    const file = {
      path: write(
        "hourly.csv",
        `HashOwner,HashApp,HashFunction,Trigger,${minutes}`,
        `o,shop,tidy,timer,${minutes.map((minute) => Number(minute % 60 === 0))}`,
      ),
      durations: write(
        "durations.csv",
        "HashOwner,HashApp,HashFunction,Average,percentile_Average_0,percentile_Average_50,percentile_Average_100",
        "o,shop,tidy,2500,2000,2500,3000",
      ),
      memory: write("memory.csv", "HashOwner,HashApp,AverageAllocatedMb", "o,shop,300"),
    };
    const [short, long] = ["10min", "2h"].map((keepAlive) =>
      run(load({ system: "lambda", instances: { coldStart: "1ms", scaling: { keepAlive } } }, file)),
    );
    expect(short.instances).toMatchObject([{ calls: 24, coldCalls: 24, memoryBytes: 300 * 2 ** 20 }]);
    expect(long.instances).toMatchObject([{ calls: 24, coldCalls: 1 }]);
    expect(long.operations[0].meanNanos / SECOND).toBeCloseTo(2.5, 0);
  });

  test("counts per minute are replayed exactly, also in checked mode", () => {
    const minutes = Array.from({ length: 1_440 }, (_, i) => i + 1);
    const file = write(
      "minutes.csv",
      `HashOwner,HashApp,HashFunction,Trigger,${minutes}`,
      `o,shop,view,http,${minutes.map((minute) => (minute % 100 === 0 ? 2 : 0))}`,
      `o,shop,tidy,timer,${minutes.map((minute) => (minute % 720 === 0 || minute === 100 ? 3 : 0))}`,
    );
    const scenario = load({ system: "lambda" }, file);
    expect(countsOf(scenario)).toEqual({ request: 37, "request shop-view": 28, "request shop-tidy": 9 });
    expect(run(scenario, "checked").digest).toBe(run(scenario).digest);
  });
});

describe("identity", () => {
  const rows = (last) => ["time (s),request,duration (ms)", "0,view,1", `${last},buy,1`, "9,view,1"];
  const keysOf = (scenario) => [idOf(REPLICATION, taskOf({ scenario, seed: 1 })), applicationsHash(scenario)];

  test("cached results and journals depend on the content of the file, not on its path", () => {
    const first = load(LAMBDA, write("first.csv", ...rows(1)));
    expect(keysOf(load(LAMBDA, write("second.csv", ...rows(1))))).toEqual(keysOf(first));
    const edited = keysOf(load(LAMBDA, write("first.csv", ...rows(2))));
    for (const [i, key] of keysOf(first).entries()) expect(edited[i]).not.toBe(key);
    // A sweep that is in progress keeps the recording that it began with.
    expect(keysOf(load(LAMBDA, "first.csv", {}, applicationsOf(first)))).toEqual(keysOf(first));
  });

  test("a stored result cannot be loaded with a recording that has changed", () => {
    const [recording] = load(LAMBDA, CALLS).source.recordings;
    expect(problemsOf(LAMBDA, CALLS, {}, { recordings: [{ ...recording, id: "another" }] })).toEqual([FILE]);
  });

  test("a fault search needs no file on its workers, and saves a scenario that finds the file", async () => {
    const [space] = faultSpacesOf(load({ ...LAMBDA, system: "nightcore" }, write("search.csv", ...rows(3))));
    const saved = scenarioText(
      { space, trial: { seed: 1, faults: [], load: 0.5 } },
      "found",
      join(directory, "out"),
      [],
    );
    expect(loadAny(saved, join(directory, "out", "found.yaml")).clients[0].load.scale).toBe(0.5);
    rmSync(join(directory, "search.csv"));
    const batch = await threads.perform(FAULT_SEARCH, { kind: "batch", space, seed: 1, from: 0, count: 1 });
    expect(batch).toMatchObject({ succeeded: 3, failed: [] });
  });

  test("threads receive the recording, and the result does not contain it", async () => {
    const many = Array.from({ length: 20_000 }, (_, i) => `${i},view,1`);
    const scenario = load(LAMBDA, {
      path: write("many.csv", "time (s),request,duration (ms)", ...many),
      scale: 0.01,
    });
    expect(JSON.stringify(scenario).length).toBeLessThan(20_000);
    const result = await runScenario(scenario, { jobs: 1, checked: false });
    expect(result.variants[0].digests).toEqual([run(scenario).digest]);
    expect(readResult(JSON.stringify(result), "result.json").source.recordings).toEqual(
      scenario.source.recordings,
    );
  });
});

test("recorded calls that outlast Nightcore's call timeout cause a warning", () => {
  const warningsWith = (fields) => (load({ ...LAMBDA, ...fields }, CALLS).remarks ?? []).length;
  expect(warningsWith({ system: "nightcore", nightcore: { callTimeout: "800ms" } })).toBe(1);
  expect(warningsWith({ system: "nightcore", nightcore: { callTimeout: "0s" } })).toBe(0);
  expect(warningsWith({ system: "nightcore" })).toBe(0);
});
