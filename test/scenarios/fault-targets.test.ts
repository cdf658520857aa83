/** Faults accept the names that reports use: processes, hosts and dynamic roles. */

import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { buildReplication } from "../../experiments/replication/build.ts";
import { runReplication } from "../../experiments/replication/replication.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { replicate } from "../docs/replicate.ts";

const log = (head: string) =>
  `name: t\n${head}\nwarmup: 20ms\nduration: 60ms\nworkload: [{ name: w, arrival: { constantRate: { rate: 200/s } } }]\n`;
const kv = (name: string) => log(`system: replicated-kv\nsettings: { log: ${name} }`);
const BOKI = log("cluster: { workersPerEngine: 2 }");
const application = (system: string) => log(`system: ${system}\napplication: apps/guestbook.yaml`);

const load = (text: string, faults: string, ...set: string[]) =>
  loadAny(`${text}faults: [${faults}]\n`, join(import.meta.dirname, "../../scenarios/t.yaml"), { set });
const specOf = (scenario: ReturnType<typeof load>) =>
  ({ scenario, seed: 1, replication: 0, mode: "fast" }) as const;
const struckBy = (...args: Parameters<typeof load>) =>
  runReplication(specOf(load(...args))).faults!.periods.map(({ struck }) => struck);

test.each([
  ["boki", BOKI],
  ["scalog", log("system: scalog")],
  ["replicated-kv", kv("boki")],
  ...["nightcore", "nightcore-boki", "rpc", "openfaas", "lambda"].map((each) => [each, application(each)]),
])("every host and station prefix of %s is a target", (_, text) => {
  const scenario = load(text!, "", "warmup=0s", "duration=1ms");
  const { hosts } = buildReplication(specOf(scenario)).running.simulation;
  const prefixes = runReplication(specOf(scenario)).stations.map(({ station }) => station.split("/")[0]);
  const names = [...new Set([...prefixes, ...hosts.map(({ name }) => name)])];
  const all = load(text!, `{ at: 30ms, pause: [${names.join(", ")}] }`);
  expect(() => buildReplication(specOf(all))).not.toThrow();
});

test.each(["nightcore", "rpc"])("crash: node-1 takes down that host of %s and no other", (system) => {
  const scenario = load(application(system), "{ at: 0s, crash: node-1 }", "cluster.nodes=2");
  expect(scenario.faults.plan.timed[0]!.fault).toMatchObject({ wholeHost: true });
  const { simulation, startUpNanos } = buildReplication(specOf(scenario)).running;
  simulation.start();
  simulation.run(startUpNanos + 1);
  const isUp = (name: string) =>
    simulation.processes.some(({ host, address }) => host.name === name && simulation.isUp(address));
  expect([isUp("node-1"), isUp("node-2")]).toEqual([false, true]);
});

describe("leader", () => {
  test.each([
    ["node-1", log("system: raft")],
    ["orderer-1", log("system: scalog")],
    ["replica-1", log("system: erwin")],
    ["sequencer-1", log("system: corfu")],
    ["sequencer-1", BOKI],
    ["node-1", kv("raft")],
    ["sequencer-1", kv("boki")],
  ])("is %s at first", (name, text) => {
    expect(struckBy(text, "{ at: 50ms, crash: leader }")).toEqual([[name]]);
  });

  test("is the new leader while the old one is paused, and nobody during an election", () => {
    const raft = log("system: raft\nsettings: { heartbeat: 2ms, electionTimeout: 10ms }");
    const faults = (first: string, at: string) =>
      `{ at: 30ms, ${first}: leader }, { at: ${at}, crash: leader }`;
    expect(struckBy(raft, faults("pause", "75ms"))).toEqual([
      ["node-1"],
      [expect.stringMatching(/node-[23]/)],
    ]);
    expect(struckBy(raft, faults("crash", "31ms"))).toEqual([["node-1"]]);
  });

  test("has followers in Raft, and backups in Boki", () => {
    expect(struckBy(log("system: raft"), "{ at: 50ms, pause: followers }")).toEqual([["node-2", "node-3"]]);
    expect(struckBy(kv("boki"), "{ at: 50ms, pause: primary }, { at: 60ms, pause: backups }")).toEqual([
      ["sequencer-1"],
      ["sequencer-2", "sequencer-3"],
    ]);
  });

  test("is rejected by a system without one", () => {
    expect(() => load(application("nightcore"), "{ at: 50ms, crash: leader }")).toThrow(/leader/);
  });
});

describe("ZooKeeper", () => {
  test.each([
    ["zookeeper", kv("boki")],
    ["control", kv("boki")],
    ["{ of: controller, host: on }", kv("boki")],
    ["zone-1", `${kv("boki")}network: { zones: { count: 3, apart: 1ms } }\n`],
    ["{ of: controller, disk: lost }", kv("boki")],
    ["zookeeper", application("nightcore-boki")],
    ["{ of: controller, host: on }", application("nightcore-boki")],
    ["{ of: gateway, host: on }", application("nightcore-boki")],
  ])("is crashed through %s, with a warning", (target, text) => {
    const scenario = load(text, `{ at: 50ms, crash: ${target} }`);
    expect(scenario.remarks?.map(({ path }) => path)).toEqual(["faults.0.crash"]);
    const { simulation, startUpNanos } = buildReplication(specOf(scenario)).running;
    simulation.start();
    simulation.run(startUpNanos + 80e6);
    expect(simulation.isUp(simulation.addressOf("zookeeper"))).toBe(false);
  });

  test.each([
    ["controller", kv("boki")],
    ["any 4 nodes", kv("boki")],
    ["gateway", application("nightcore-boki")],
  ])("causes no warning if %s crashes", (target, text) => {
    expect(load(text, `{ at: 50ms, crash: ${target} }`).remarks ?? []).toEqual([]);
  });

  test.each([
    ["zookeeper", BOKI],
    ["gateway-host", BOKI],
  ])("cannot be crashed through %s in Boki itself", (target, text) => {
    expect(() => load(text, `{ at: 50ms, crash: ${target} }`)).toThrow(/fault-tolerant/);
  });

  test("survives a crash of a zone that has the name of its host", () => {
    const zones =
      "network: { zones: { apart: 50us, members: { east: sequencers, gateway-host: storage-1 } } }\n";
    expect(struckBy(BOKI + zones, "{ at: 50ms, crash: gateway-host }")).toEqual([["storage-1"]]);
  });

  test("survives a crash of the controller or of all nodes", () => {
    const [controller, nodes] = struckBy(
      kv("boki"),
      "{ at: 50ms, crash: controller }, { at: 60ms, crash: nodes }",
    );
    expect(controller).toEqual(["controller"]);
    expect(nodes).toContain("storage-1");
    expect(nodes).not.toContain("zookeeper");
  });
});

describe("a process that never fails", () => {
  const zones = "network: { zones: { count: 2, apart: 1ms } }\n";

  test.each([
    ["boki-flow", "log-1"],
    ["boki-flow", "[worker-1, store-1]"],
    ["boki-flow", "{ of: log-1, host: off }"],
    ["beldi", "any store"],
    ["boki-store", "log-1"],
    ["boki-queue", "nodes"],
  ])("of %s cannot be crashed through %s, but can be paused", (system, target) => {
    const text = log(`system: ${system}`);
    expect(() => load(text, `{ at: 30ms, for: 1ms, crash: ${target} }`)).toThrow(
      /(log|store)-1 cannot crash/,
    );
    expect(() => load(text, "{ at: 30ms, for: 1ms, pause: nodes }")).not.toThrow();
  });

  test("cannot be restarted through its zone, by heal, or for the final checks", () => {
    const text = log("system: boki-flow");
    expect(() => load(text + zones, "{ at: 30ms, for: 1ms, crash: zone-1 }")).toThrow(/cannot crash/);
    expect(() => load(text, "{ at: 30ms, crash: log-1 }", "heal=50ms")).toThrow(/cannot crash/);
    expect(() => load(text, "{ at: 30ms, for: 1s, crash: log-1 }", "check=on")).toThrow(/cannot crash/);
  });

  test.each([
    ["boki-flow", "{ at: 30ms, crash: log-1 }", "on"],
    ["beldi", "{ at: 30ms, crash: store-1 }", "on"],
    ["boki-store", "{ at: 0s, for: 30ms, crash: log-1 }", "on"],
    ["boki-queue", "{ at: 30ms, for: 1s, crash: log-1 }", "off"],
  ])("of %s loses no data by %s, which causes only a warning", async (system, fault, check) => {
    const scenario = load(log(`system: ${system}`), fault, `check=${check}`);
    expect(scenario.remarks).toMatchObject([{ path: "faults.0.crash" }]);
    expect((await replicate(scenario)).violations ?? []).toEqual([]);
  });

  test.each([
    ["boki-flow", "log-1"],
    ["beldi", "store-1"],
    ["boki-store", "log-1"],
    ["boki-queue", "log-1"],
  ])("of %s may restart before the workload starts, but not afterwards", async (system, target) => {
    const text = log(`system: ${system}`).replace("name: w,", "name: w, start: 30ms,");
    const scenario = load(text, `{ at: 10ms, for: 10ms, crash: ${target} }`, "check=on");
    expect(scenario.remarks).toMatchObject([{ path: "faults.0.crash" }]);
    expect((await replicate(scenario)).violations ?? []).toEqual([]);
    expect(() => load(text, `{ at: 31ms, for: 10ms, crash: ${target} }`)).toThrow(/cannot crash/);
  });

  test("survives a crash of all nodes, unlike the log that Beldi does not use", () => {
    const others = ["worker-1", "worker-2", "restarter-1"];
    expect(struckBy(log("system: boki-flow"), "{ at: 30ms, crash: nodes }")).toEqual([others]);
    expect(struckBy(log("system: beldi"), "{ at: 30ms, crash: nodes }")).toEqual([["log-1", ...others]]);
  });
});

test.each(["corfu", "erwin"])(
  "a crash of the register that stores the views of %s causes a warning",
  (system) => {
    const { remarks } = load(log(`system: ${system}`), "{ at: 30ms, for: 1ms, crash: auxiliary-1 }");
    expect(JSON.stringify(remarks)).toContain("stands for a fault-tolerant service");
  },
);
