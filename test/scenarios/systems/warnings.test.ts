/** Defaults that depend on other fields, and warnings about settings that have no effect. */

import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { runScenario } from "../../../experiments/run/run.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import type { RuntimeScenario } from "../../../scenarios/systems/runtime/scenario.ts";

const FILE = join(import.meta.dirname, "../../../scenarios/remarked.yaml");
const LOG = `name: remarked
duration: 1s
workload:
  - { name: writers, arrival: { closedLoop: { clients: 4 } } }
`;
const SITE = `name: remarked
system: nightcore
application: apps/guestbook.yaml
duration: 10s
warmup: 1s
workload:
  - { name: visitors, arrival: { timetable: { rate: 2/s, connections: 1 } } }
`;

const withSet = (text: string, ...set: readonly string[]) => loadAny(text, FILE, { set });
const remarksOn = (text: string, ...set: readonly string[]) =>
  (withSet(text, ...set).remarks ?? []).map(({ where, path, message }) => `${where}  ${path} ${message}`);

describe("a default", () => {
  test("replication factor is capped at the number of nodes", () => {
    const { boki } = loadAny(LOG, FILE, {
      set: ["cluster={engines: 2, storages: 1, sequencers: 2}"],
    });
    expect(boki).toMatchObject({ indexReplicas: 2, userlogReplicas: 1, metalogReplicas: 2 });
    expect(loadAny(LOG, FILE).boki).toMatchObject({
      indexReplicas: 3,
      userlogReplicas: 3,
      metalogReplicas: 3,
    });
  });

  test("replication factor is also capped for the log of nightcore-boki", () => {
    const { log } = withSet(
      SITE,
      "system=nightcore-boki",
      "application=apps/ledger.yaml",
      "cluster.nodes=1",
      "log.storages=2",
    ) as RuntimeScenario;
    expect(log.boki).toMatchObject({ indexReplicas: 1, userlogReplicas: 2, metalogReplicas: 3 });
  });

  test("thread count is capped at the connections, and tags per record at the tags", () => {
    const { clients } = withSet(SITE) as RuntimeScenario;
    expect(clients[0]!.load).toMatchObject({ connections: 1, threads: 1 });
    const arrival = "workload.writers.arrival={timetable: {rate: 1k/s, connections: 64}}";
    const { workloads } = loadAny(LOG, FILE, { set: [arrival, "workload.writers.tags.count=0"] });
    expect(workloads[0]).toMatchObject({ arrival: { threads: 4 }, tagsPerRecord: 0 });
  });
});

test("random balancing warns that looping clients may get no worker", () => {
  const published = ["profile=published", "cluster.workersPerEngine=10"];
  const clients = (count: number) => `workload.writers.arrival.closedLoop.clients=${count}`;
  expect(remarksOn(LOG, ...published, clients(10))).toEqual([]);
  expect(remarksOn(LOG, ...published, clients(40))).toEqual([
    expect.stringContaining("some of the 40 looping clients may never start"),
  ]);
  expect(remarksOn(LOG, ...published, clients(40), "boki.gatewayBalancing=roundRobin")).toEqual([]);
});

describe("a setting that has no effect", () => {
  test.each([
    ["cluster.sequencers=5", "the metalog has 3 replicas (boki.metalogReplicas), so 2 of 5 sequencers"],
    ["cluster.spareStorages=1", "spares replace failed nodes, and the scenario has no faults"],
    ["boki.physicalLogs=2", "there is 1 LogBook (workload.logBooks.count), each on one physical log"],
    ["boki.engineCacheSize=2GiB", "boki.engineCache is off"],
    ["boki.storageAuxCacheSize=2GiB", "boki.propagateAuxData is off"],
    ["workload.writers.read=anywhere", "the mix has no readNext or readPrev"],
    ["workload.writers.keepRecords=9", "the mix has no trim"],
  ])("%s causes a warning", (set, message) => {
    const remarks = remarksOn(LOG, set);
    expect(remarks).toHaveLength(1);
    expect(remarks[0]).toContain(`--set ${set}  ${set.slice(0, set.indexOf("="))}`);
    expect(remarks[0]).toContain(message);
  });

  test.each([
    ["cluster.sequencers=5", "boki.metalogReplicas=5"],
    ["cluster.sequencers=5", "faults=[{at: 1s, crash: primary}]"],
    ["cluster.spareStorages=1", "reconfigure=[{at: 1s}]"],
    ["boki.physicalLogs=2", "workload.writers.logBooks.count=8"],
    ["boki.engineCacheSize=2GiB", "boki.engineCache=on"],
  ])("%s causes no warning with %s", (...set) => {
    expect(remarksOn(LOG, ...set)).toEqual([]);
  });

  test("may be a section that the system does not use", () => {
    expect(remarksOn(SITE, "boki.localCut=2ms")).toEqual([
      "--set boki.localCut=2ms  boki has no effect: system is nightcore, and this section applies only to nightcore-boki",
    ]);
  });

  test("causes a warning in the variant that sets it, or once if all variants have it", () => {
    const variants = "variants: [{ name: few }, { name: many, set: { cluster.sequencers: 5 } }]\n";
    const remarks = (text: string) =>
      withSet(text).variants.map(({ scenario }) => (scenario.remarks ?? []).map(({ path }) => path));
    expect(remarks(LOG + variants)).toEqual([[], ["cluster.sequencers"]]);
    expect(remarks(`${LOG}boki: { engineCacheSize: 2GiB }\n${variants}`)).toEqual([
      ["boki.engineCacheSize"],
      ["cluster.sequencers"],
    ]);
  });
});

describe("a clockError", () => {
  const READS = `${LOG}  - { name: readers, arrival: { closedLoop: { clients: 1 } }, mix: { readNext: 50%, readPrev: 50% } }\n`;
  const variants = "variants: [{ name: a }, { name: b, set: { measured: { append.p50: 1ms } } }]\n";
  const paths = (text: string, variant?: string) =>
    loadAny(text, FILE, { set: [], ...(variant && { variant }) }).variants.map(({ scenario }) =>
      (scenario.remarks ?? []).map(({ path }) => path),
    );

  test("of an unmeasured operation causes a warning that suggests a measured one", () => {
    expect(remarksOn(`${READS}measured: { readNext.p50: 1ms }\n`, "clockError.readPrev=1ms")).toEqual([
      expect.stringMatching(/^--set \S+ {2}clockError.readPrev has no effect.*"readPrev"; .*readNext/),
    ]);
    expect(remarksOn(`${SITE}clockError: { request: 1ms }\n`)).toEqual([
      expect.stringContaining('clockError.request has no effect: `measured` has no entry for "request"'),
    ]);
  });

  test("causes one warning if no variant measures its operation, even if one runs alone", () => {
    const text = `${READS}clockError: { readNext: 1ms }\n${variants}`;
    expect(paths(text)).toEqual([["clockError.readNext"], []]);
    expect(paths(text, "b")).toEqual([["clockError.readNext"]]);
  });

  test("causes a warning in the variant that sets it", () => {
    const text = `${LOG}variants: [{ name: a }, { name: b, set: { clockError: { append: 1ms } } }]\n`;
    expect(paths(text)).toEqual([[], ["clockError.append"]]);
  });

  test("causes no warning if any variant measures its operation", () => {
    const text = `${LOG}clockError: { append: 1ms }\n${variants}`;
    expect(paths(text)).toEqual([[], []]);
    expect(paths(text, "a")).toEqual([[]]);
  });
});

test("a timetable with many connections and long idle periods causes a warning", async () => {
  const many = "workload.visitors.arrival.timetable.connections=64";
  const { variants } = await runScenario(withSet(SITE, many), { jobs: 1, checked: false });
  expect(variants[0]!.operations.find(({ operation }) => operation === "request")?.count ?? 0).toBe(0);
  expect(variants[0]!.warnings).toEqual([
    "workload.visitors.arrival.timetable.connections 64 connections that share 2/s make a request every 32s each, all at nearly the same time: 0 are due in the measured time, not 20; use fewer connections, or poisson",
  ]);
  expect(remarksOn(SITE)).toEqual([]);
});

test("an application's pool sizes cause no warning in a variant that is compared with Nightcore", () => {
  const variant = (system: string) =>
    `  - { name: ${system}, set: { system: ${system}, application: apps/socialnetwork.yaml } }\n`;
  const remarks = (...systems: string[]) => {
    const text = `name: a\nsystem: nightcore\napplication: apps/socialnetwork.yaml\nduration: 1s
workload: [{ name: users, arrival: { poisson: { rate: 10/s } }, mix: write }]
variants:\n${systems.map(variant).join("")}`;
    return loadAny(text, "scenarios/a.yaml").variants.flatMap(({ scenario }) => scenario.remarks ?? []);
  };
  expect(remarks("nightcore", "rpc")).toEqual([]);
  expect(remarks("rpc", "openfaas")).toHaveLength(2);
});
