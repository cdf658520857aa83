import { describe, expect, test } from "vitest";
import { throttlingWarnings } from "../../../models/baselines/lambda.ts";
import { followPath } from "../../../sim/trace/critical-path.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { load, start } from "./lambda.ts";

/** Each client sends one request at the start. */
const burst = (clients: number) => [
  `workload.users.arrival={ closedLoop: { clients: ${clients} } }`,
  "workload.users.stop=1us",
];

describe("instances on Lambda", () => {
  test("are reported only for functions with instance settings", () => {
    expect(start(load("")).sections?.instances).toBeUndefined();
    expect(start(load("", { own: "coldStart: 1s" })).sections!.instances!.functions).toEqual(["Notes"]);
  });

  test("count against the shared concurrency while they start", () => {
    const lambda = start(
      load("instances: { coldStart: 1s }", { set: [...burst(5), "lambda.concurrency=3"] }),
    );
    expect(lambda.until(0.5)[0]).toMatchObject({ starting: 3, calls: 5, rejected: 2 });
    lambda.until(2);
    expect(lambda.requests()).toMatchObject({ count: 3, failed: 2 });
  });

  test("are added at the scaling rate", () => {
    const set = [
      "workload.users.arrival={ constantRate: { rate: 1k/s, connections: 3000 } }",
      "lambda.concurrency=5000",
    ];
    const lambda = start(load("instances: { coldStart: 1min }", { set }));
    const [{ started }] = lambda.until(2);
    expect(Math.abs(started - 1_200)).toBeLessThan(3);
    expect(throttlingWarnings(lambda.simulation.recorder.counts())).toHaveLength(1);
  });

  test("retry an asynchronous call beyond maxInstances", () => {
    const steps = "[callAsync: Mail.Send, callAsync: Mail.Send]";
    const set = burst(1);
    const [mail] = start(
      load("instances: { functions: { Mail: { maxInstances: 1 } } }", { steps, set }),
    ).until(9);
    expect(mail.calls - mail.rejected).toBe(2);
    expect(mail.busySeconds).toBeCloseTo(2, 1);
  });

  test.each(["{ keepAlive: 1min }", "{ knative: {} }"])(
    "show as a phase of each cold call under %s",
    (scaling) => {
      const set = ["workload.users.arrival={ constantRate: { rate: 10/s } }", "lambda.delay=10ms"];
      const lambda = start(
        load(`instances: { coldStart: 350ms, concurrency: 10, scaling: ${scaling} }`, { set }),
      );
      const { simulation, phases } = lambda;
      const roleOf = (process) => simulation.processes[process].role;
      const waits: number[] = [];
      const tracer = simulation.trace({
        keyOf: phases.keyOf,
        onOperation(operation) {
          const path = followPath(tracer, operation, (process, kind, name) =>
            phases.dependencyOf(roleOf(process), kind, name),
          );
          const cold = path.pieces.filter(
            ({ input, part }) =>
              phases.phaseOf(
                roleOf(tracer.processOf(input)),
                tracer.kindOf(input),
                tracer.nameOf(input),
                part,
              ) === "cold start",
          );
          if (operation.name !== "request") return;
          waits.push(
            Math.round(cold.reduce((sum, each) => sum + each.toNanos - each.fromNanos, 0) / MILLISECOND),
          );
        },
      });
      lambda.until(1);
      expect(waits.toSorted((a, b) => b - a).slice(0, 5)).toEqual([350, 250, 150, 50, 0]);
    },
  );

  test.each([
    ["worker-Notes", "fast"],
    ["gateway", "fast"],
    ["gateway", "checked"],
  ] as const)("stop when %s crashes, and their totals survive (%s mode)", (target, mode) => {
    const lines = `
instances: { coldStart: 500ms, minInstances: 1, maxInstances: 6, overflow: queue, scaling: { keepAlive: 5s } }
faults: [{ at: 300ms, crash: ${target}, for: 1s }, { at: 5s, crash: ${target}, for: 1s }]`;
    const set = ["workload.users.arrival.poisson={ rate: 10/s, connections: 50 }", "workload.users.stop=9s"];
    const lambda = start(load(lines, { steps: "[sleep: 400ms]", set }), mode);
    const [before] = lambda.until(4.999);
    const [after] = lambda.until(5.05);
    expect(before.busy).toBeGreaterThan(1);
    expect(after.busy + after.idle).toBe(0);
    expect(after.stopped).toBeGreaterThanOrEqual(before.started);
    expect(after.busySeconds).toBeGreaterThan(before.busySeconds);
    const served = lambda.requests().count;
    const [end] = lambda.until(60);
    expect(lambda.requests().count).toBeGreaterThan(served + 15);
    expect(end).toMatchObject({ starting: 0, busy: 0, idle: 1, stopped: end.started - 1 });
    expect(lambda.simulation.stateOf(0).executing).toBe(0);
  });
});

describe("instance settings", () => {
  const specs = (scenario) => scenario.application.functions.map(({ instances }) => instances);

  test("of a function in the scenario override the section, which overrides the application", () => {
    const lines = "instances: { memory: 1GiB, maxInstances: 5, functions: { Notes: { maxInstances: 7 } } }";
    const own = "memory: 2GiB, minInstances: 2, scaling: { keepAlive: 1.5d }";
    expect(specs(load(lines, { own }))).toMatchObject([
      { memoryBytes: 2 ** 30, minInstances: 2, maxInstances: 7, scaling: { idleNanos: 129_600 * SECOND } },
      { memoryBytes: 2 ** 30, minInstances: 0, maxInstances: 5, scaling: { idleNanos: 600 * SECOND } },
    ]);
  });

  test("switch to another policy in an override or a variant", () => {
    const histogram = "instances: { scaling: { histogram: { range: 2h } } }";
    const scalingWith = (setting) => specs(load(histogram, { set: [setting] }))[0].scaling;
    expect(scalingWith("instances.scaling.keepAlive=5min")).toEqual({
      kind: "keepAlive",
      idleNanos: 300 * SECOND,
    });
    expect(scalingWith("instances.scaling.histogram.margin=0%")).toMatchObject({
      rangeNanos: 7_200 * SECOND,
      margin: 0,
    });
    const { variants } = load(`${histogram}
variants:
  - { name: a, set: { instances.scaling: { keepAlive: 1h } } }
  - { name: b, set: { instances.scaling.knative.stableWindow: 2min } }
  - { name: c }`);
    const kinds = variants.map(({ scenario }) => specs(scenario)[0].scaling.kind);
    expect(kinds).toEqual(["keepAlive", "knative", "histogram"]);
  });

  test.each([
    ["{ minInstances: 3, maxInstances: 2 }", "instances.minInstances"],
    ["{ memory: 2GiB, nodeMemory: 1GiB }", "instances.memory"],
    ["{ memory: 1GiB, nodeMemory: 1GiB, functions: { Mail: { minInstances: 1 } } }", "instances.nodeMemory"],
    ["{ scaling: { evict: lru } }", "instances.scaling"],
    ["{ scaling: { keepAlive: 1s, knative: {} } }", "instances.scaling"],
    ["{ scaling: { histogram: { bin: 1ms } } }", "instances.scaling.histogram"],
    ["{ scaling: { knative: { panicWindow: 2min } } }", "instances.scaling.knative"],
    ["{ functions: { Nots: {} } }", '"Notes"'],
  ])("reject %s", (section, mentioned) => {
    expect(() => load(`instances: ${section}`)).toThrow(mentioned);
  });

  test("reject a minimum above the maximum in the application", () => {
    expect(() => load("", { own: "minInstances: 3, maxInstances: 2" })).toThrow(
      "functions.Notes.maxInstances",
    );
  });

  test("have no effect on RPC servers, with a warning", () => {
    const set = ["system=rpc", "lambda="];
    for (const scenario of [
      load("instances: { coldStart: 1s }", { set }),
      load("", { set, own: "coldStart: 1s" }),
    ]) {
      expect(specs(scenario)).toEqual([undefined, undefined]);
      expect(scenario.remarks).toHaveLength(1);
    }
  });
});
