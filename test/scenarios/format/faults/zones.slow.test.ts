/** Zones: host placement, extra latency, faults that target a zone, and validation. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { buildReplication } from "../../../../experiments/replication/build.ts";
import { runReplication } from "../../../../experiments/replication/replication.ts";
import { runScenario } from "../../../../experiments/run/run.ts";
import { ScenarioError } from "../../../../scenarios/format/problems.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";

const FILE = join(import.meta.dirname, "../../../../scenarios/zones.yaml");
const MILLISECOND = 1_000_000;

const LOG = [
  "name: zones",
  "duration: 300ms",
  "warmup: 100ms",
  "check: on",
  "boki: { localCut: 300us, globalCut: 300us }",
  "workload: [{ name: writers, arrival: { closedLoop: { clients: 16, think: 2ms } } }]",
];
const APPLICATION = [
  "name: zones",
  "duration: 300ms",
  "warmup: 100ms",
  "cluster: { nodes: 2 }",
  "workload: [{ name: visitors, arrival: { poisson: { rate: 500/s } } }]",
];
const guestbook = (system: string) => [
  ...APPLICATION,
  `system: ${system}`,
  "application: apps/guestbook.yaml",
];
const LEDGER = [...APPLICATION, "system: nightcore-boki", "application: apps/ledger.yaml"];

const load = (lines: readonly string[]) => loadAny(`${lines.join("\n")}\n`, FILE);
const specOf = (lines: readonly string[]) =>
  ({ scenario: load(lines), seed: 1, replication: 0, mode: "fast" }) as const;

/** Returns the extra latency from one process to another. */
function distances(lines: readonly string[]): (from: string, to: string) => number {
  const build = (text: readonly string[]) => buildReplication(specOf(text)).running.simulation;
  const [near, far] = [build(lines.filter((line) => !line.startsWith("network:"))), build(lines)];
  return (from, to) => {
    const [there, here] = [far, near].map((simulation) => {
      const [sender, receiver] = [from, to].map((name) => simulation.processes[simulation.addressOf(name)]!);
      const { sampler, stream } = simulation.network.link(sender!, receiver!);
      return sampler.draw(stream);
    });
    return Math.round((there! - here!) / 1_000) / 1_000;
  };
}

describe("machines", () => {
  test("of replicas are assigned to zones round-robin, and all others to the first zone", () => {
    const apart = distances([...LOG, "network: { zones: { count: 3, apart: 2ms } }"]);
    expect(apart("storage-1", "storage-2")).toBe(2);
    expect(apart("storage-2", "sequencer-2")).toBe(0);
    expect(apart("engine-5", "storage-2")).toBe(0);
    expect(apart("engine-4", "gateway")).toBe(0);
    expect(apart("client-writers", "gateway")).toBe(0);
    expect(apart("zookeeper", "storage-3")).toBe(2);
    expect(apart("worker-2.1", "engine-2")).toBe(0);
  });

  test("can be spread by role, placed by name, and given per-link latencies", () => {
    const zones =
      "{ count: 3, apart: 2ms, spread: sequencers, members: { zone-3: [storage-2, client-writers] }, links: [{ between: [zone-3, zone-1], apart: 9ms }] }";
    const apart = distances([...LOG, `network: { zones: ${zones} }`]);
    expect(apart("sequencer-1", "sequencer-2")).toBe(2);
    expect(apart("storage-1", "storage-3")).toBe(0);
    expect(apart("storage-1", "storage-2")).toBe(9);
    expect(apart("storage-2", "sequencer-3")).toBe(0);
    expect(apart("client-writers", "gateway")).toBe(9);
  });

  test("can be listed in zones with custom names", () => {
    const zones = "{ apart: 1ms, members: { east: engines, west: [storages, sequencer-2] } }";
    const apart = distances([...LOG, `network: { zones: ${zones} }`]);
    expect(apart("engine-7", "storage-2")).toBe(1);
    expect(apart("sequencer-2", "storage-2")).toBe(0);
    expect(apart("sequencer-1", "engine-1")).toBe(0);
  });

  test.each([
    ["nightcore", guestbook("nightcore"), "engine-2", "gateway"],
    ["rpc", guestbook("rpc"), "server-2.Feed", "server-1.Feed"],
    ["openfaas", guestbook("openfaas"), "watchdog-2.Feed", "gateway"],
    ["nightcore-boki", LEDGER, "engine-2", "storage-3"],
  ])("of %s are also assigned to zones", (_, lines, there, here) => {
    const apart = distances([...lines, "network: { zones: { count: 2, apart: 3ms } }"]);
    expect(apart(there, here)).toBe(3);
    expect(apart(there, there)).toBe(0);
  });
});

test("an append waits for the zones of its storage and metalog replicas", async () => {
  const run = async (...more: readonly string[]) => {
    const { variants } = await runScenario(load([...LOG, ...more]), { jobs: 1, checked: false });
    expect(variants[0]!.violations).toEqual([]);
    return variants[0]!.operations.find(({ operation }) => operation === "append")!.p50Nanos.mean;
  };
  const near = await run();
  const spread = await run("network: { zones: { count: 3, apart: 2ms, spread: sequencers } }");
  // One round trip to a metalog backup, plus up to one more while the previous cut is replicated.
  expect(spread - near).toBeGreaterThan(4 * MILLISECOND);
  expect(spread - near).toBeLessThan(9 * MILLISECOND);
});

test("sequencers in three zones make appends slower, and five of them do not", async () => {
  const page = readFileSync(join(import.meta.dirname, "../../../../docs/guides/scenarios.md"), "utf8");
  const [, text] = /```yaml\n(name: sequencers-in-zones\n[\s\S]*?)```/.exec(page)!;
  const scenario = loadAny(text!, FILE, { set: ["duration=300ms", "warmup=100ms", "replications=1"] });
  const { variants } = await runScenario(scenario, { jobs: 1, checked: false });
  const [today, zones, five, both] = variants.map(
    ({ operations }) => operations.find(({ operation }) => operation === "append")!.p50Nanos.mean,
  );
  expect(zones! / today!).toBeGreaterThan(3);
  expect(five! / today!).toBeLessThan(1.1);
  expect(both! / zones!).toBeCloseTo(1, 1);
});

describe("a fault that targets a zone", () => {
  const struckBy = (lines: readonly string[], fault: string): readonly string[] => {
    const network = "network: { zones: { count: 2, apart: 500us } }";
    const scenario = [...lines, network, `faults: [{ at: 150ms, for: 50ms, ${fault} }]`];
    return runReplication(specOf(scenario)).faults!.periods[0]!.struck;
  };

  test("affects every process in it", () => {
    const struck = struckBy(LOG, "partition: zone-2");
    expect(struck).toEqual(["sequencer-2", "storage-2", "engine-2", "engine-4", "engine-6", "engine-8"]);
  });

  test("crashes its hosts but not its clients", () => {
    const lines = guestbook("nightcore");
    const struck = struckBy(lines, "crash: zone-2");
    expect(struck).toContain("engine-2");
    expect(struck.every((name) => /-2(\.|$)/.test(name))).toBe(true);
    expect(struckBy(lines, "crash: zone-1")).not.toContain("client-visitors");
  });

  test("can affect only the links between two zones", () => {
    expect(struckBy(LEDGER, "delay: { of: zone-1, to: zone-2, by: 5ms, bothWays: on }")).toContain(
      "storage-3",
    );
  });
});

test.each([
  ["{ apart: 1ms }", "network.zones: found no zones"],
  ["{ count: 3 }", "network.zones.apart: is missing; for example: 1ms"],
  ["{ count: 3, apart: 1 }", "network.zones.apart: found 1, which has no unit"],
  ["{ counts: 3, apart: 1ms }", 'network.zones.counts: unknown field; did you mean "count"?'],
  [
    "{ count: 3, apart: 1ms, spread: sequencer }",
    'found "sequencer"; there is no process "sequencer"; did you mean',
  ],
  ["{ count: 3, apart: 1ms, spread: primary }", 'found "primary"; this group can change'],
  ["{ apart: 1ms, spread: storages, members: { a: storage-1, b: storage-2 } }", "needs count"],
  [
    "{ count: 2, apart: 1ms, members: { zone-3: storage-1 } }",
    'there is no zone "zone-3"; did you mean "zone-1"?',
  ],
  ["{ apart: 1ms, members: { gateway: storage-1, b: storage-2 } }", "already the name of a process or role"],
  [
    "{ apart: 1ms, members: { a: storage-1, b: storage-9 } }",
    'there is no process "storage-9"; did you mean',
  ],
  [
    "{ count: 2, apart: 1ms, links: [{ between: [zone-1, zone-5], apart: 1ms }] }",
    'there is no zone "zone-5"',
  ],
  ["{ count: 2, apart: 1ms, links: [{ between: [zone-1], apart: 1ms }] }", "must be two zones"],
])("%s is rejected", (zones, message) => {
  let error: unknown;
  try {
    load([...LOG, `network: { zones: ${zones} }`]);
  } catch (thrown) {
    error = thrown;
  }
  expect(error).toBeInstanceOf(ScenarioError);
  expect((error as Error).message).toContain(message);
  expect((error as Error).message).toMatch(/zones\.yaml:7:\d+/);
});

test("crashing ZooKeeper's zone or targeting an unknown zone is rejected", () => {
  const strike = (fault: string) => () =>
    load([...LOG, "network: { zones: { count: 2, apart: 1ms } }", `faults: [{ at: 150ms, ${fault} }]`]);
  expect(strike("crash: zone-1")).toThrow('found "zone-1", which contains ZooKeeper');
  expect(strike("crash: zone-2")).not.toThrow();
  expect(strike("partition: zone-3")).toThrow('there is no process "zone-3"; did you mean "zone-1"?');
});
