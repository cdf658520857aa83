/**
 * Backlogs of systems whose limit follows from their inputs: a bandwidth divided by a size, or a number of
 * workers divided by a service time.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { capacity, loadSystems } from "../../../api/index.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import type { VariantResult } from "../../../experiments/result/result.ts";
import { assess, healthOf } from "../../../experiments/run/health.ts";
import { variantResult } from "../../../experiments/run/run.ts";
import { findingSentences } from "../../../reports/documents/findings.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-backlog-"));
beforeAll(() => loadSystems([fileURLToPath(new URL("write-behind-system.ts", import.meta.url))]));
afterAll(() => rmSync(folder, { recursive: true }));

function run(fields: object, seed = 1): VariantResult {
  const scenario = loadAny(JSON.stringify({ name: "backlog", ...fields }), join(folder, "s.yaml"), {
    set: [],
  });
  const replication = runReplication({ scenario, seed, replication: 0, mode: "fast" });
  return variantResult({ name: "base", settings: {}, scenario }, [replication], undefined);
}

const poisson = (perSecond: number): object => ({ poisson: { rate: `${Math.round(perSecond)}/s` } });

/** The offered load as a multiple of the limit. A short run cannot decide a load close to 1. */
const lightLoads = fc.integer({ min: 20, max: 85 }).map((percent) => percent / 100);
const heavyLoads = fc.integer({ min: 150, max: 600 }).map((percent) => percent / 100);
const loads = fc.oneof(lightLoads, heavyLoads);
const seeds = fc.integer({ min: 1, max: 1_000 });

function expectLimit(result: VariantResult, load: number, place: RegExp, limitPerSecond: number): void {
  if (load < 1) {
    expect(result.backlog).toBeUndefined();
    return;
  }
  expect(result.backlog?.place).toMatch(place);
  expect(Math.abs(result.backlog!.sustainable!.perSecond / limitPerSecond - 1)).toBeLessThan(0.1);
  expect(result.bottleneck).not.toMatch(/^No /);
  expect(assess([healthOf(result)])[0]?.kind).toBe("backlog");
}

/** For each resource, the fields with which it sustains a given number of writes per second. */
const RESOURCES = {
  "server-1/disk": (limit: number) => ({
    settings: { diskBytes: 1e4 },
    disk: { bandwidth: `${10 * limit}kB/s` },
  }),
  // The sender and the receiver have the same limit, so either may be named.
  "/nic-": (limit: number) => ({
    settings: { copyBytes: 1e5 },
    network: { bandwidth: `${100 * limit}kB/s` },
  }),
  "backup-1/io": (limit: number) => ({ settings: { applyTime: `${Math.round(1e6 / limit)}us` } }),
};
type Resource = keyof typeof RESOURCES;

const writeBehind = (resource: Resource, limit: number, arrival: object, more: object = {}): object => ({
  system: "write-behind",
  warmup: "500ms",
  duration: "4s",
  workload: [{ name: "writers", mix: { write: "100%" }, arrival }],
  ...RESOURCES[resource](limit),
  ...more,
});

test("a user's system has a backlog exactly if its load exceeds a resource's limit", () => {
  const resources = fc.constantFrom(...(Object.keys(RESOURCES) as Resource[]));
  // Write-back begins after five seconds, so the times lie on both sides of that.
  const times = fc.record({
    warmup: fc.constantFrom("0s", "300ms", "6s"),
    duration: fc.constantFrom("3s", "8s"),
  });
  fc.assert(
    fc.property(
      resources,
      fc.integer({ min: 80, max: 150 }),
      loads,
      times,
      seeds,
      (of, limit, load, more, seed) =>
        expectLimit(run(writeBehind(of, limit, poisson(load * limit), more), seed), load, RegExp(of), limit),
    ),
    { numRuns: 30 },
  );
});

test("Boki's unsynced writes are limited by the bandwidth of its disks", () => {
  const sizes = fc.integer({ min: 1_024, max: 2_400 });
  const replicas = fc.integer({ min: 1, max: 3 });
  fc.assert(
    fc.property(sizes, replicas, loads, seeds, (bytes, userlogReplicas, load, seed) => {
      // Each engine's records go to `userlogReplicas` of the three nodes.
      const limit = 300;
      const bandwidth = `${Math.round((limit * bytes * userlogReplicas) / 3)}B/s`;
      const fields = {
        duration: "2s",
        cluster: { engines: 3, storages: 3, sequencers: 3 },
        boki: { userlogReplicas },
        disk: { bandwidth },
        workload: [{ name: "writers", recordSize: `${bytes}B`, arrival: poisson(load * limit) }],
      };
      expectLimit(run(fields, seed), load, /storage-\d\/disk/, limit);
    }),
    { numRuns: 8 },
  );
});

const SYSTEMS = ["rpc", "openfaas", "nightcore", "nightcore-boki"];

function mailer(limitedBy: string, servers: number, millis: number): string {
  const steps = [{ sleep: `${millis}ms` }];
  const api = (step: object): object => ({ language: "go", methods: { Get: { steps: [step] } } });
  const mail = { language: "go", [limitedBy]: servers, methods: { Send: { steps } } };
  const parts =
    limitedBy === "threads"
      ? {
          functions: { api: api({ publish: { to: "mail" } }) },
          queues: { mail: { consumer: { name: "mail", threads: servers, steps } } },
        }
      : { functions: { api: api({ callAsync: "mail.Send" }), mail } };
  const application = { name: "mailer", ...parts, requests: { get: { call: "api.Get" } } };
  writeFileSync(join(folder, "mailer.yaml"), JSON.stringify(application));
  return "mailer.yaml";
}

test.each([
  ...SYSTEMS.map((system) => [system, "workers"] as const),
  ...SYSTEMS.slice(1).map((system) => [system, "maxInstances"] as const),
  ...[...SYSTEMS, "lambda"].map((system) => [system, "threads"] as const),
])("asynchronous work on %s is limited by its %s", (system, limitedBy) => {
  const sizes = fc.tuple(fc.integer({ min: 2, max: 4 }), fc.integer({ min: 30, max: 60 }));
  fc.assert(
    fc.property(sizes, lightLoads, heavyLoads, seeds, ([servers, millis], light, heavy, seed) => {
      const limit = (servers * 1_000) / millis;
      const application = mailer(limitedBy, servers, millis);
      for (const load of [light, heavy]) {
        const workload = [{ name: "users", arrival: poisson(load * limit) }];
        expectLimit(run({ system, application, duration: "3s", workload }, seed), load, / mail/, limit);
      }
    }),
    { numRuns: 2 },
  );
});

test("Lambda's retries of throttled asynchronous calls are a backlog", () => {
  const fields = { system: "lambda", application: mailer("maxInstances", 2, 40), duration: "3s" };
  const at = (rate: number) => run({ ...fields, workload: [{ name: "users", arrival: poisson(rate) }] });
  expect(at(150).backlog?.place).toBe("throttled asynchronous calls");
  expect(at(10).backlog).toBeUndefined();
});

test("Boki's flush thread and Erwin's ordering can fall behind", () => {
  const workload = [{ name: "writers", mix: { append: "100%" }, arrival: poisson(400) }];
  const cluster = { engines: 2, storages: 3, sequencers: 3 };
  expectLimit(run({ duration: "2s", cluster, costs: { flushRecord: "5ms" }, workload }), 2, /flush/, 200);
  const erwin = { system: "erwin", duration: "2s", workload };
  expect(run({ ...erwin, disk: { bandwidth: "400kB/s" } }).backlog).toBeDefined();
  expect(run({ ...erwin, disk: { bandwidth: "2MB/s" } }).backlog).toBeUndefined();
});

test("bursts at a sustainable mean rate are no backlog, wherever they lie in the run", () => {
  const bursts = fc.record({ at: fc.integer({ min: 6, max: 40 }), tenths: fc.integer({ min: 1, max: 5 }) });
  fc.assert(
    fc.property(bursts, seeds, ({ at, tenths }, seed) => {
      // The burst adds 200 writes to 80, and the disk can take 400.
      const mix = { write: "100%" };
      const times = { start: `${100 * at}ms`, stop: `${100 * (at + tenths)}ms` };
      const workload = [
        { name: "steady", mix, arrival: poisson(20) },
        { name: "burst", mix, arrival: poisson(2_000 / tenths), ...times },
      ];
      const result = run(writeBehind("server-1/disk", 100, {}, { workload }), seed);
      expect(result.backlog).toBeUndefined();
      expect(result.bottleneck).toMatch(/^No bottleneck|(during|after) workload burst/);
    }),
    { numRuns: 15 },
  );
});

test("a disk's utilisation includes the writes that are still in its cache", () => {
  const { stations } = run(writeBehind("server-1/disk", 400, poisson(240)));
  expect(stations.find(({ kind }) => kind === "disk")!.utilisation.mean).toBeCloseTo(0.6, 1);
});

test("closed-loop clients get the sustainable rate too", () => {
  const arrival = { closedLoop: { clients: 1 } };
  const result = run(writeBehind("server-1/disk", 100, arrival, { warmup: "10ms", duration: "200ms" }));
  expectLimit(result, 2, /disk/, 100);
  const [sentence] = findingSentences([{ findings: assess([healthOf(result)]), where: "" }], ["backlog"]);
  expect(sentence).toMatch(/server-1\/disk grows by [\d.]+ MiB\/s.*write at (9\d|10\d)/);
});

test("a temporary fault neither causes nor hides a backlog, and a permanent one can cause one", () => {
  const slow = { at: "1500ms", disk: { of: "server-1", slow: "4x" } };
  const at = (rate: number, fault: object) =>
    run(writeBehind("server-1/disk", 200, poisson(rate), { faults: [fault] })).backlog;
  expect(at(100, { ...slow, for: "2900ms" })).toBeUndefined();
  expect(at(600, { ...slow, for: "500ms" })?.sustainableShare).toBeCloseTo(1 / 3, 1);
  expect(at(100, slow)?.sustainableShare).toBeCloseTo(0.5, 1);
});

test.each<Resource>(["server-1/disk", "backup-1/io"])(
  "capacity stops at the limit of %s",
  async (resource) => {
    const scenario = { name: "backlog", ...writeBehind(resource, 100, poisson(150), { duration: "10s" }) };
    const source = { text: JSON.stringify(scenario), file: "backlog.yaml" };
    const [variant] = (await capacity(source, { slo: ["p99<50ms"], precision: 0.04, seeds: 1, jobs: 1 }))
      .variants;
    expect(Math.abs(variant!.perSecond!.mean / 100 - 1)).toBeLessThan(0.1);
    expect(variant!.limit!.broken).toMatchObject([{ expression: "backlog", place: resource }]);
  },
);

/** Faults that stop or slow background work. `growth` is the backlog's growth at a given rate of writes. */
const BLOCKING = [
  { fault: { disk: { of: "server-1", stalled: "on" } }, place: "server-1/disk", growth: 1e4 },
  // The disk is loaded to 25%, so it now does half of the work.
  { fault: { disk: { of: "server-1", slow: "8x" } }, place: "server-1/disk", growth: 0.5e4 },
  { fault: { pause: "backup-1" }, place: "backup-1", growth: 1 },
];

test("a backlog that begins with a fault is reported exactly if the fault lasts to the end", () => {
  const startMillis = fc.integer({ min: 100, max: 4_000 });
  // A temporary fault ends at least 100 ms before the run does, so its backlog has drained or is draining.
  const lasts = fc.option(fc.integer({ min: 10, max: 100 }), { freq: 2, nil: undefined });
  const rates = fc.integer({ min: 300, max: 600 });
  fc.assert(
    fc.property(
      fc.constantFrom(...BLOCKING),
      startMillis,
      lasts,
      rates,
      seeds,
      (each, at, percent, rate, seed) => {
        const until = percent === undefined ? {} : { for: `${Math.round(((4_400 - at) * percent) / 100)}ms` };
        const settings = { diskBytes: 1e4, applyTime: "1ms" };
        const faults = [{ at: `${at}ms`, ...until, ...each.fault }];
        const { backlog } = run(
          writeBehind("server-1/disk", 4 * rate, poisson(rate), { settings, faults }),
          seed,
        );
        if (percent !== undefined) {
          expect(backlog).toBeUndefined();
          return;
        }
        expect(backlog?.place).toBe(each.place);
        expect(backlog!.growthPerSecond / (each.growth * rate)).toBeGreaterThan(0.5);
        expect(backlog!.growthPerSecond / (each.growth * rate)).toBeLessThan(1.5);
      },
    ),
    { numRuns: 60, endOnFailure: true },
  );
});

test.each([
  ["boki", { disk: { of: "storage-1", full: "on" } }, "storage-1/flush"],
  ["boki", { disk: { of: "storage-2", stalled: "on" } }, "storage-2/disk"],
])("on %s, %j leaves a growing backlog unless it ends", (system, fault, place) => {
  const workload = [{ name: "writers", mix: { append: "100%" }, arrival: poisson(300) }];
  const backlogWith = (times: object) =>
    run({ system, warmup: "100ms", duration: "1s", workload, faults: [{ ...times, ...fault }] }).backlog;
  for (const at of ["50ms", "900ms"]) expect(backlogWith({ at })).toMatchObject({ place, afterFault: true });
  expect(backlogWith({ at: "200ms", for: "600ms" })).toBeUndefined();
});

test("a paused or crashed consumer leaves a growing backlog unless it returns", () => {
  const application = mailer("threads", 4, 5);
  const workload = [{ name: "users", arrival: poisson(200) }];
  for (const kind of ["pause", "crash"]) {
    const backlogWith = (times: object) =>
      run({
        system: "rpc",
        application,
        duration: "2s",
        workload,
        faults: [{ ...times, [kind]: "consumer-mail" }],
      }).backlog;
    expect(backlogWith({ at: "1500ms" })?.place).toMatch(/mail/);
    expect(backlogWith({ at: "600ms", for: "1s" })).toBeUndefined();
  }
});

test("a fault that leaves enough capacity causes no backlog", () => {
  const faults = fc.constantFrom(
    { disk: { of: "server-1", slow: "1.7x" } },
    { slowCpu: { of: "backup-1", factor: "1.7x" } },
  );
  fc.assert(
    fc.property(faults, fc.integer({ min: 100, max: 4_300 }), seeds, (fault, at, seed) => {
      // Both resources go from a load of 50% to 85%.
      const more = { settings: { diskBytes: 1e4, applyTime: "2ms" }, faults: [{ at: `${at}ms`, ...fault }] };
      expect(run(writeBehind("server-1/disk", 500, poisson(250), more), seed).backlog).toBeUndefined();
    }),
    { numRuns: 60, endOnFailure: true },
  );
});
