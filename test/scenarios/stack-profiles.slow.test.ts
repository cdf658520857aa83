/**
 * Compares, end to end, a gateway that gets engine membership from ZooKeeper with one that relies on
 * connections.
 */

import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { runReplication } from "../../experiments/replication/replication.ts";
import { RELEASED_WITH_BOKI } from "../../models/nightcore/protocol/config.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import type { RuntimeScenario } from "../../scenarios/systems/runtime/scenario.ts";

const FILE = "scenarios/functions-on-log.yaml";
const TEXT = readFileSync(FILE, "utf8");

function load(fault: string, set: readonly string[]): RuntimeScenario {
  const text = fault === "" ? TEXT : `${TEXT}\nfaults:\n  - ${fault}\n`;
  const light = ["warmup=100ms", "expect=[]", "workload.clients.arrival.poisson.rate=500/s"];
  return loadAny(text, FILE, { set: [...light, ...set] }) as RuntimeScenario;
}

function requestsUnder(fault: string, ...set: string[]) {
  const result = runReplication({ scenario: load(fault, set), seed: 1, replication: 0, mode: "fast" });
  const { failed, maxNanos } = result.operations.find(({ operation }) => operation === "request")!;
  const stuck = result.stuck.find(({ operation }) => operation === "request")?.count ?? 0;
  return { failed, stuck, maxMillis: maxNanos / 1e6, violations: result.violationCounts };
}

describe("membership by ZooKeeper", () => {
  const CUT_OFF = "{ at: 500ms, for: 4s, partition: { of: engine-3, from: zookeeper } }";
  /** Sessions expire after 1.3 to 3 s. */
  const SESSION = "boki.zookeeperSessionTimeout=2s";

  test("routes calls away from an engine that is cut off from ZooKeeper and excluded from the view", () => {
    const byZooKeeper = requestsUnder(CUT_OFF, SESSION, "duration=5500ms");
    const byConnections = requestsUnder(
      CUT_OFF,
      SESSION,
      "duration=5500ms",
      "nightcore.membership=connections",
    );
    expect(byZooKeeper).toMatchObject({ failed: 0, stuck: 0, violations: {} });
    expect(byConnections).toMatchObject({ failed: 0, stuck: 0, violations: {} });
    expect(byZooKeeper.maxMillis).toBeLessThan(100);
    expect(byConnections.maxMillis).toBeGreaterThan(1_000);
  });

  test("detects a crashed engine host sooner than broken connections do", () => {
    const outage = "{ at: 500ms, for: 4s, crash: engine-3 }";
    const byZooKeeper = requestsUnder(outage, SESSION, "duration=7s");
    const byConnections = requestsUnder(outage, SESSION, "duration=7s", "nightcore.membership=connections");
    expect(byZooKeeper.violations).toEqual({});
    expect(byConnections.violations).toEqual({});
    // 25% of 500 requests/s fail until the crash is detected.
    expect(byZooKeeper.failed).toBeGreaterThan(100);
    expect(byConnections.failed).toBeGreaterThan(1.5 * byZooKeeper.failed);
  });
});

describe("the profiles of functions on the log", () => {
  test("select the released runtime with all defects of the released log, or both as designed", () => {
    const published = load("", ["profile=published"]);
    expect(published.nightcore).toMatchObject(RELEASED_WITH_BOKI);
    expect(published.log.defects).toContain("P15");
    const intended = load("", []);
    expect(intended.nightcore).toMatchObject({ membership: "zookeeper", failureHandling: true });
    expect(intended.log.defects).toEqual([]);
    expect(load("", ["profile=published", "nightcore.workerLost=fail"]).nightcore.workerLost).toBe("fail");
  });

  test("calls on a crashed engine never get a response as released, but do as designed", () => {
    const crash = "{ at: 500ms, for: 100ms, crash: engine-3 }";
    expect(requestsUnder(crash, "duration=3s")).toMatchObject({ stuck: 0, violations: {} });
    expect(requestsUnder(crash, "duration=3s", "profile=published", "check=off").stuck).toBeGreaterThan(5);
  });

  test("as released, every engine stops when the gateway crashes, and calls in flight are lost", () => {
    const crash = "{ at: 500ms, for: 500ms, crash: gateway }";
    const engineCrashes = (...set: string[]) => {
      const scenario = load(crash, ["duration=2s", "check=off", ...set]);
      const { counters } = runReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
      return counters["engine.crash.gatewayLost"] ?? 0;
    };
    expect(engineCrashes()).toBe(0);
    expect(engineCrashes("profile=published")).toBeGreaterThanOrEqual(4);
  });
});
