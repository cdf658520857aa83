import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { runReplication } from "../../experiments/replication/replication.ts";
import { createInvariants } from "../../models/boki/invariants/invariants.ts";
import { createNightcoreBoki, type NightcoreBokiDeployment } from "../../models/nightcore-boki/cluster.ts";
import { isLogObservation, logPart } from "../../models/nightcore-boki/inspect.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { loadApplication } from "../../scenarios/systems/runtime/applications/load.ts";
import type { RuntimeScenario } from "../../scenarios/systems/runtime/scenario.ts";
import { SECOND } from "../../sim/units.ts";

const FILE = "scenarios/functions-on-log.yaml";
const TEXT = readFileSync(FILE, "utf8");
const SHORT = ["duration=300ms", "warmup=100ms", "expect=[]"];

const load = (...set: string[]) => loadAny(TEXT, FILE, { set: [...SHORT, ...set] }) as RuntimeScenario;

function run(scenario: RuntimeScenario, mode: "fast" | "checked" = "fast") {
  return runReplication({ scenario, seed: 1, replication: 0, mode });
}

const countOf = ({ operations }: ReturnType<typeof run>, name: string): number =>
  operations.find(({ operation }) => operation === name)!.count;

describe("functions on the shared log", () => {
  test("append and read end to end without violating an invariant, identically in both modes", () => {
    const result = run(load());
    expect(result.violationCounts).toEqual({});
    expect(result.stuck).toEqual([]);
    const deposits = countOf(result, "request deposit");
    const balances = countOf(result, "request balance");
    expect(deposits).toBeGreaterThan(300);
    // A deposit and the function that it calls each append once, apart from calls in flight at the window's
    // edges.
    expect(Math.abs(countOf(result, "append") - 2 * deposits)).toBeLessThan(30);
    expect(Math.abs(countOf(result, "checkTail") - deposits)).toBeLessThan(30);
    expect(Math.abs(countOf(result, "readPrev") / balances - 1.2)).toBeLessThan(0.1);
    for (const { operation, failed, unknown } of result.operations) {
      expect({ operation, failed, unknown }).toEqual({ operation, failed: 0, unknown: 0 });
    }
    const shorter = load("duration=100ms");
    expect(run(shorter, "checked").digest).toBe(run(shorter).digest);
  });

  test("have their log operations, but not their calls, received by kernel threads", () => {
    const { stations, messages } = run(load("duration=100ms"));
    const jobsOf = (pool: string) =>
      stations
        .filter(({ station }) => /^engine-\d+\//.test(station) && station.endsWith(pool))
        .reduce((sum, { jobsPerSecond }) => sum + jobsPerSecond / 10, 0);
    const ofLog = ["append", "read", "setAux", "metalogs", "indexData", "readResult", "remoteRead"];
    const sent = (kinds: readonly string[]) =>
      messages.reduce((sum, { kind, count }) => sum + (kinds.includes(kind) ? count : 0), 0);
    // Storage nodes also receive metalog entries.
    expect(jobsOf("kernel")).toBeGreaterThan(sent(ofLog) - sent(["metalogs"]));
    expect(jobsOf("kernel")).toBeLessThan(sent(ofLog));
    expect(jobsOf("io") - jobsOf("kernel")).toBeGreaterThan(sent(["externalCall", "invoke"]));
  });

  test.each([
    ["primary", "{ crash: primary }"],
    ["a storage node", "{ crash: storage-2 }"],
    ["an engine", "{ crash: engine-3 }"],
    ["the gateway", "{ crash: gateway }"],
    ["a process with workers", "{ crash: worker-1.Audit.1 }"],
    ["a link between engine and storage node", "{ partition: { of: storage-1, from: engine-1 } }"],
  ])("keep the invariants of both models while %s fails and recovers", (_, fault) => {
    const [, words] = /^\{ (.*) \}$/.exec(fault)!;
    const text = `${TEXT}\nfaults:\n  - { at: 200ms, for: 100ms, ${words} }\n`;
    const set = ["duration=2s", "warmup=100ms", "expect=[]", "workload.clients.arrival.poisson.rate=500/s"];
    const result = run(loadAny(text, FILE, { set }) as RuntimeScenario);
    expect(result.violationCounts).toEqual({});
    expect(result.faults!.periods).toHaveLength(1);
    expect(countOf(result, "request")).toBeGreaterThan(700);
  });

  test("are lost, not left waiting, if their engine crashes with its workers", () => {
    const text = `${TEXT}\nfaults:\n  - { at: 200ms, for: 100ms, crash: { of: engine-3, host: off } }\n`;
    const set = ["duration=2s", "warmup=100ms", "expect=[]", "check=off"];
    const { stuck, lost } = run(loadAny(text, FILE, { set }) as RuntimeScenario);
    expect(stuck).toEqual([]);
    expect(lost.map(({ operation }) => operation)).toContain("append");
  });

  test("violate an invariant if a caller misses what its callee saw (released defect P15)", () => {
    const { application, cluster, nightcore, network, clients, log } = load("check=off");
    const invariants = createInvariants({
      blockingReadLimitNanos: log.boki.blockingReadLimitNanos,
      inspected: () => logPart(deployment),
    });
    const [deposit] = application.methods;
    // After the call, the caller reads the tail again and gets a record older than the callee's append.
    const check = deposit!.code.find(({ op }) => op === "log")!;
    const look = { ...check, operation: "readPrev", tag: { factor: 2_000, variables: [] } } as typeof check;
    const methods = application.methods.map((each) =>
      each === deposit ? { ...each, code: each.code.toSpliced(-1, 0, look) } : each,
    );
    const deployment: NightcoreBokiDeployment = createNightcoreBoki({
      seed: 1,
      mode: "fast",
      cluster,
      nightcore,
      network,
      clients,
      costs: {},
      mutation: 0,
      application: { ...application, methods },
      boki: log.boki,
      logCluster: log.cluster,
      disk: log.disk,
      zookeeperDelay: log.zookeeperDelay,
      defects: ["P15"],
      observer: (at, observed, nowNanos) => {
        if (isLogObservation(deployment, at, observed)) invariants.observe(at, observed, nowNanos);
      },
    });
    deployment.simulation.start();
    deployment.simulation.run(2 * SECOND);
    expect([...invariants.counts.keys()]).toContain("H2");
  });
});

describe("a scenario of functions on the log", () => {
  const problems = (...set: string[]): string => {
    try {
      load(...set);
      return "";
    } catch (error) {
      return (error as Error).message;
    }
  };

  test("is rejected on a system without a log", () => {
    expect(problems("system=nightcore")).toMatch(
      /Account\.Deposit uses the shared log, which nightcore does not have; use nightcore-boki/,
    );
  });

  test("is rejected if it has more replicas than nodes", () => {
    expect(problems("boki.indexReplicas=5")).toMatch(
      /boki\.indexReplicas: found 5 replicas, but cluster\.nodes is 4/,
    );
    expect(problems("boki.userlogReplicas=4")).toMatch(
      /userlogReplicas: found 4 replicas, but log\.storages is 3/,
    );
  });

  test("can target the log's nodes with faults, but not unknown ones", () => {
    expect(problems('faults=[{at: 1ms, for: 1ms, crash: "sequencer-3"}]')).toBe("");
    expect(problems('faults=[{at: 1ms, for: 1ms, crash: "sequencer-4"}]')).toMatch(
      /there is no process "sequencer-4"/,
    );
  });

  test("lets only functions use the log", () => {
    const text = readFileSync("scenarios/apps/ledger.yaml", "utf8").replace(
      "deposit: { call: { to: Account.Deposit, input: 256B } }",
      "deposit: { web: [{ log: { operation: append } }] }",
    );
    expect(() => loadApplication(text, "ledger.yaml")).toThrow(
      /requests\.deposit\.web\.0\.log: only functions can use the log/,
    );
  });
});
