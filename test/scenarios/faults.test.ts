/** Parsing and validation of faults, reconfigurations and defects in scenario files. */

import { describe, expect, test } from "vitest";
import { createDeployment } from "../../models/boki/deployment/cluster.ts";
import { isWorkerName, processNames } from "../../models/boki/deployment/role-selectors.ts";
import { DEFECT_IDS, PUBLISHED_DEFECTS } from "../../models/boki/protocol/defects.ts";
import { parseSelector } from "../../scenarios/format/faults/selector-field.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { EXAMPLE, mistakes } from "./example.ts";

/** Appended text starts on line 30 of the example. */
const load = (more: string) => loadAny(`${EXAMPLE}${more}\n`, "x.yaml");
const planOf = (fault: string) => load(`faults: [${fault}]`).faults;
const at = (fault: string) => planOf(`{ at: 1s, for: 200ms, ${fault} }`).plan.timed[0]!.fault;

const MILLISECOND = 1_000_000;

describe("a selector", () => {
  test.each([
    ["storage-2", { names: ["storage-2"] }],
    ["zookeeper", { names: ["zookeeper"] }],
    ["storages", { role: "storage" }],
    ["all engines", { role: "engine" }],
    ["any sequencer", { role: "sequencer", count: 1 }],
    ["any 2 storages", { role: "storage", count: 2 }],
    ["primary", { part: "primary" }],
    ["primary of log 2", { part: "primary of log 2" }],
    ["backups", { part: "backups" }],
    ["any backup", { part: "backups", count: 1 }],
    ["any 2 backups of log 3", { part: "backups of log 3", count: 2 }],
    ["any 2 nodes", { part: "nodes", count: 2 }],
    ["any process", { part: "processes", count: 1 }],
    ["stores", { role: "store" }],
    ["any 2 web servers", { role: "web", count: 2 }],
    ["idle workers", { part: "idle worker" }],
    ["any idle worker", { part: "idle worker", count: 1 }],
    ["any 2 running workers of Feed on node 3", { part: "running worker of Feed on node 3", count: 2 }],
    ["launchers of Feed", { part: "launcher of Feed" }],
    ["processes on node 2", { part: "processes on node 2" }],
    ["any process on node 2", { part: "processes on node 2", count: 1 }],
  ])("%j is %j", (written, selector) => {
    expect(parseSelector(written)).toEqual(selector);
  });

  test.each([
    "storage",
    "all storage",
    "any storages",
    "engines of log 2",
    "primary of log 0",
    "idle worker",
    "any idle workers",
    "idle workers on node 0",
  ])("%j is not a group, so it is parsed as a process name", (written) => {
    expect(parseSelector(written)).toEqual({ names: [written] });
  });

  test("may be a list of names", () => {
    expect(at("pause: [storage-1, engine-2]")).toEqual({
      kind: "pause",
      of: { names: ["storage-1", "engine-2"] },
    });
  });
});

describe("a fault", () => {
  test.each([
    ["crash: primary", { kind: "crash", of: { part: "primary" }, wholeHost: true, disk: "kept" }],
    ["crash: engine-1", { kind: "crash", of: { names: ["engine-1"] }, wholeHost: true, disk: "kept" }],
    ["crash: controller", { kind: "crash", of: { names: ["controller"] }, wholeHost: false, disk: "kept" }],
    [
      "crash: { of: any storage, host: off, disk: lost }",
      { kind: "crash", of: { role: "storage", count: 1 }, wholeHost: false, disk: "lost" },
    ],
    ["pause: zookeeper", { kind: "pause", of: { names: ["zookeeper"] } }],
    ["slowCpu: { of: engines, factor: 2.5x }", { kind: "slowCpu", of: { role: "engine" }, factor: 2.5 }],
    [
      "partition: { of: storage-1, from: zookeeper }",
      {
        kind: "partition",
        shape: "symmetric",
        of: { names: ["storage-1"] },
        from: { names: ["zookeeper"] },
      },
    ],
    ["partition: { of: nodes, shape: ring }", { kind: "partition", shape: "ring", of: { part: "nodes" } }],
    [
      "loss: { of: storages, to: sequencers, share: 5%, bothWays: on }",
      {
        kind: "link",
        of: { role: "storage" },
        to: { role: "sequencer" },
        bothWays: true,
        rule: { lossShare: 0.05 },
      },
    ],
    [
      "delay: { of: zookeeper, by: uniform 10ms 20ms }",
      {
        kind: "link",
        of: { names: ["zookeeper"] },
        bothWays: false,
        rule: { extraLatency: { kind: "uniform", low: 10 * MILLISECOND, high: 20 * MILLISECOND } },
      },
    ],
    [
      "bandwidth: { of: storage-1, slow: 100x }",
      { kind: "link", of: { names: ["storage-1"] }, bothWays: false, rule: { slowdown: 100 } },
    ],
    [
      "reorder: storages",
      { kind: "link", of: { role: "storage" }, bothWays: false, rule: { reorder: true } },
    ],
    [
      "disk: { of: storages, slow: 10x, writeErrors: 1% }",
      { kind: "disk", of: { role: "storage" }, rule: { slowdown: 10, writeErrorShare: 0.01 } },
    ],
    [
      "clock: { of: any node, offset: -5ms, drift: 100ppm }",
      { kind: "clock", of: { part: "nodes", count: 1 }, offsetNanos: -5 * MILLISECOND, driftPpm: 100 },
    ],
  ])("{ %s } is %j", (written, fault) => {
    expect(at(written)).toEqual(fault);
  });

  test("occurs once or recurs", () => {
    const { plan, labels } = load(
      `faults:
  - { every: exponential 500ms, for: uniform 5ms 50ms, until: 2s, pause: any storage }
  - { at: 1s, for: 200ms, crash: primary }
  - { at: 1s, reset: any backup }
heal: 2s`,
    ).faults;
    expect(plan).toMatchObject({
      timed: [
        { atNanos: 1_000 * MILLISECOND, forNanos: 200 * MILLISECOND, fault: { kind: "crash" } },
        { atNanos: 1_000 * MILLISECOND, fault: { kind: "reset" } },
      ],
      repeated: [
        {
          // The end of the warm-up.
          fromNanos: 500 * MILLISECOND,
          untilNanos: 2_000 * MILLISECOND,
          everyNanos: { kind: "exponential", mean: 500 * MILLISECOND },
          lengthNanos: { kind: "uniform", low: 5 * MILLISECOND, high: 50 * MILLISECOND },
          fault: { kind: "pause" },
        },
      ],
      healAtNanos: 2_000 * MILLISECOND,
    });
    expect(labels).toEqual(["crash primary", "reset any backup", "pause any storage"]);
  });
});

test("reconfigurations and defects are passed to the model", () => {
  const scenario = load("reconfigure: [{ at: 1s, sequencers: [3, 1, 2] }, { at: 2s }]\ndefects: [P9, P3]");
  expect(scenario.reconfigurations).toEqual([
    { atNanos: 1_000 * MILLISECOND, sequencers: [3, 1, 2] },
    { atNanos: 2_000 * MILLISECOND },
  ]);
  expect(scenario.defects).toEqual(["P3", "P9"]);
  expect(load("profile: published").defects).toEqual(PUBLISHED_DEFECTS);
  expect(load("profile: published\ndefects: [P20]").defects).toEqual(DEFECT_IDS);
  expect(load("").boki.gatewayBalancing).toBe("roundRobin");
  expect(load("profile: published").boki.gatewayBalancing).toBe("random");
});

test("the names that selectors accept match the deployed processes", () => {
  const scenario = load("");
  const { simulation } = createDeployment({
    ...scenario,
    mode: "fast",
    cluster: { ...scenario.cluster, spareEngines: 1, spareStorages: 2, spareSequencers: 1 },
  });
  const byRole: Record<string, string[]> = {};
  for (const { role, name } of simulation.processes) byRole[role] = [...(byRole[role] ?? []), name];
  const cluster = { ...scenario.cluster, spareEngines: 1, spareStorages: 2, spareSequencers: 1 };
  const { worker, ...others } = byRole;
  expect(processNames(cluster, ["writers", "calls"])).toEqual(others);
  expect(worker!.every((name) => isWorkerName(name, cluster))).toBe(true);
  for (const name of ["worker-6.1", "worker-1.17", "worker-0.1", "worker-1.0", "worker-1", "worker-1.01"]) {
    expect(isWorkerName(name, cluster), name).toBe(false);
  }
});

const KINDS =
  "crash, pause, slowCpu, reset, partition, loss, packetLoss, duplicate, corrupt, delay, reorder, bandwidth, disk, clock";

describe("validation of", () => {
  test.each([
    [
      "{ at: 1s, crash: primry }",
      '30:27  faults.0.crash: found "primry"; there is no process "primry"; did you mean "primary"?',
    ],
    [
      "{ at: 1s, crash: everybody }",
      '30:27  faults.0.crash: found "everybody"; there is no process "everybody"; there are zookeeper, controller, operator, gateway, sequencer-1 to sequencer-3, storage-1 to storage-3, engine-1 to engine-4, client-writers to client-calls, worker-1.1 to worker-4.16; groups are primary, backups, nodes, storages, any storage, any 2 storages and so on',
    ],
    [
      "{ at: 1s, partition: { of: storage-4 } }",
      '30:37  faults.0.partition.of: found "storage-4"; there is no process "storage-4"; did you mean "storage-1"?',
    ],
    [
      "{ at: 1s, pause: [storage-1, enigne-2] }",
      '30:20  faults.0.pause: found "storage-1, enigne-2"; there is no process "enigne-2"; did you mean "engine-2"?',
    ],
    ["{ at: 1s, crash: any 4 storages }", '30:27  faults.0.crash: found "any 4 storages"; there are only 3'],
    [
      "{ at: 1s, crash: primary of log 2 }",
      '30:27  faults.0.crash: found "primary of log 2"; there is 1 physical log (boki.physicalLogs)',
    ],
    ["{ at: 1s, crash: any 3 backups }", '30:27  faults.0.crash: found "any 3 backups"; there are only 2'],
    [
      "{ at: 1s, crash: zookeeper }",
      "30:27  faults.0.crash: ZooKeeper is modelled as a fault-tolerant ensemble; it can be paused or partitioned, but not crashed",
    ],
    [
      "{ at: 1s, crash: { of: gateway, host: on } }",
      '30:48  faults.0.crash.host: found host: on for "gateway", which shares its host with ZooKeeper, and ZooKeeper cannot crash',
    ],
    [
      "{ at: 1s, disk: { of: engine-1, full: on } }",
      '30:32  faults.0.disk.of: found "engine-1"; only storage nodes and sequencers have a modelled disk',
    ],
    [
      "{ at: 1s, disk: { of: storages } }",
      "30:20  faults.0.disk: a disk fault needs at least one of slow, stalled, full, writeErrors, unsyncedLoss, torn, misdirected, corrupt, readErrors",
    ],
    ["{ at: 1s, clock: { of: storages } }", "30:20  faults.0.clock: a clock fault needs offset or drift"],
    [
      "{ at: 1s, disk: { of: storages, slow: 10 } }",
      "30:48  faults.0.disk.slow: found 10, which has no unit; a slowdown is written as 10x",
    ],
    [
      "{ at: 1s, disk: { of: storages, slow: 0.5x } }",
      '30:48  faults.0.disk.slow: found "0.5x", but it must be at least 1x',
    ],
    [
      "{ at: 1s, clock: { of: storages, drift: 5 } }",
      "30:50  faults.0.clock.drift: found 5, which has no unit; a drift is written as 5ppm",
    ],
    ["{ at: 1s, crsh: primary }", '30:20  faults.0.crsh: unknown field; did you mean "crash"?'],
    ["{ at: 1s }", `30:10  faults.0: found no fault; exactly one of ${KINDS} is needed`],
    [
      "{ at: 1s, crash: primary, pause: primary }",
      `30:10  faults.0: found crash and pause; exactly one of ${KINDS} is needed`,
    ],
    [
      "{ crash: primary }",
      '30:10  faults.0: needs a time: "at" for a single fault, or "every" for a recurring one',
    ],
    [
      "{ at: 1s, every: 1s, for: 1ms, crash: primary }",
      "30:10  faults.0: found both at and every; use only one of them",
    ],
    [
      "{ at: 1s, until: 2s, crash: primary }",
      "30:27  faults.0.until: until can only be used with every, not with at",
    ],
    [
      "{ at: 1s, for: uniform 1ms 2ms, crash: primary }",
      "30:25  faults.0.for: found a distribution, but a fault with `at` needs a fixed duration",
    ],
    [
      "{ at: 1s, for: uniform 2ms 1ms, crash: primary }",
      '30:25  faults.0.for: found "uniform 2ms 1ms", which has a minimum that is greater than its maximum',
    ],
    [
      "{ at: 1s, for: exponential, crash: primary }",
      '30:25  faults.0.for: found "exponential", but it must have a mean, a time, such as 300us, after the word exponential',
    ],
    [
      "{ at: 1s, for: exponential 5, crash: primary }",
      '30:25  faults.0.for: found "exponential 5", which has "5", which has no unit; a time is written as 5us, 5ms or 5s',
    ],
    ["{ at: 1s, for: 0s, crash: primary }", "30:25  faults.0.for: must be more than 0"],
    [
      "{ at: 1s, for: 1s, reset: primary }",
      "30:25  faults.0.for: a reset is instantaneous, so it cannot have a duration",
    ],
    [
      "{ at: 3s, crash: primary }",
      "30:16  faults.0.at: found 3s, but the run ends after 2.5s (warmup + duration)",
    ],
    [
      "{ every: 1s, crash: primary }",
      "30:19  faults.0.every: a recurring fault needs `for`, the duration of each occurrence",
    ],
    ["{ every: 5us, for: 1us, crash: primary }", "30:19  faults.0.every: must be at least 10us on average"],
    [
      "{ every: 1s, for: 1ms, until: 400ms, crash: primary }",
      "30:40  faults.0.until: found 400ms, which is not after the start at 500ms",
    ],
    [
      "{ every: 1s, for: 1ms, from: 2500ms, crash: primary }",
      "30:39  faults.0.from: found 2.5s, but the run ends after 2.5s (warmup + duration)",
    ],
    [
      "storage-1",
      '30:10  faults.0: found "storage-1", which is not a mapping of fields; valid fields: at, every, for, from, until, crash, pause, slowCpu, reset, partition, loss, packetLoss, duplicate, corrupt, delay, reorder, bandwidth, disk, clock',
    ],
  ])("faults: [%s] reports an error", (fault, message) => {
    expect(mistakes(`${EXAMPLE}faults: [${fault}]\n`)).toEqual([`x.yaml:${message}`]);
  });

  test.each([
    ["heal: 2s", "30:7  heal: has no effect, because the scenario has no faults"],
    [
      "faults: [{ at: 1s, crash: primary }]\nheal: 1s",
      "30:16  faults.0.at: found 1s, but all faults end at 1s (heal)",
    ],
    [
      "faults: [{ at: 1s, crash: primary }]\nheal: 3s",
      "31:7  heal: found 3s, but the run ends after 2.5s (warmup + duration)",
    ],
    [
      "reconfigure: [{ at: 3s }]",
      "30:21  reconfigure.0.at: found 3s, but the run ends after 2.5s (warmup + duration)",
    ],
    [
      "reconfigure: [{ at: 1s, sequencers: [1, 2, 4] }]",
      "30:44  reconfigure.0.sequencers.2: found 4, but there are 3 sequencers, spares included",
    ],
    ["reconfigure: [{ at: 1s, sequencers: [1, 2, 2] }]", "30:44  reconfigure.0.sequencers.2: found 2 twice"],
    [
      "reconfigure: [{ at: 1s, sequencers: [1, 2] }]",
      "30:25  reconfigure.0.sequencers: found 2 sequencers; a view needs at least 3 (boki.metalogReplicas, boki.physicalLogs)",
    ],
    [
      "defects: [P99]",
      '30:11  defects.0: found "P99", which is not one of P1, P2, P3, P4, P5, P6, P7, P8, P9, P10, P11, P12, P13, P14, P15, P16, P17, P18, P19, P20, P21, P22',
    ],
  ])("%j reports an error", (more, message) => {
    expect(mistakes(`${EXAMPLE}${more}\n`)).toEqual([`x.yaml:${message}`]);
  });

  test.each([
    [
      "append.outage < 3s",
      'found "append.outage < 3s"; this metric measures the effect of faults, and the scenario has no faults',
    ],
    [
      "p99 < 3s",
      'found "p99 < 3s"; only outage, recovery and availability can be used without an operation; "p99" needs an operation before it, as in "append.p50 < 2ms"',
    ],
    ["recovery < 3", 'found "recovery < 3"; "3" has no unit; a time is written as 3us, 3ms or 3s'],
  ])("the expectation %j without faults reports an error", (expectation, message) => {
    const text = EXAMPLE.replace("append.p50 < 2ms", expectation);
    expect(mistakes(text)).toEqual([`x.yaml:28:5  expect.0: ${message}`]);
  });
});

test("fault metrics can be expected of one operation or of all", () => {
  const text = EXAMPLE.replace("append.p50 < 2ms", "append.outage < 3s\n  - recovery <= 5s");
  const faults = "faults: [{ at: 1s, for: 1ms, pause: primary }]\n";
  expect(loadAny(text + faults, "x.yaml").expectations).toMatchObject([
    { operation: "append", metric: "outage", comparison: "<", value: 3_000 * MILLISECOND },
    { operation: undefined, metric: "recovery", comparison: "<=", value: 5_000 * MILLISECOND },
    { operation: "call calls" },
  ]);
});
