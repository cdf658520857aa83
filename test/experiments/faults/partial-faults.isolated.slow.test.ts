/**
 * Checks the conclusions about faults that hit some of the requests, or only slow them. The truth comes from the
 * plan and from the server's own log of a run with the faults and one without. Set BOKISIM_CASES for a longer run.
 *
 * Times are in units of the mean time between arrivals, so the same plan applies at every rate.
 */

import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { beforeAll, expect, test } from "vitest";
import { loadSystems, simulate } from "../../../api/index.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { summaryOf } from "../../../reports/documents/run/summary.ts";

const CASES = Number(process.env.BOKISIM_CASES ?? 150);
const seeded = (numRuns) => ({ numRuns, seed: Number(process.env.BOKISIM_SEED ?? 69), endOnFailure: true });
const HERE = { jobs: 1, workers: { perform: async (_, spec) => runReplication(spec) } };

const UNSERVING = ["hang", "timeOut", "fail", "lose"];
const SLOWING = ["delay", "slow", "retry"];

const plans = fc.record({
  kind: fc.constantFrom(...UNSERVING, "hang", ...SLOWING, "slow", "overload", "harmless", "harmless"),
  perSecond: fc.constantFrom(2, 30, 300, 1_000, 4_000),
  arrival: fc.constantFrom("poisson", "poisson", "constantRate", "closedLoop"),
  shards: fc.integer({ min: 1, max: 8 }),
  hitFraction: fc.constantFrom(0.1, 0.3, 0.5, 0.7, 0.9, 1, 1),
  workers: fc.integer({ min: 1, max: 4 }),
  shape: fc.constantFrom("fixed", "exponential", "lognormal", "bimodal"),
  reshuffles: fc.boolean(),
  utilisation: fc.constantFrom(0.05, 0.2, 0.4),
  factor: fc.constantFrom(1.2, 1.5, 2, 4, 10, 30, 100),
  pool: fc.constantFrom(0, 0, 60, 200),
  rejected: fc.constantFrom(0, 0, 0, 5),
  // A long lead at a high rate lets the second before the faults replace the twin run.
  lead: fc.constantFrom(300, 2_600),
  length: fc.constantFrom(20, 50, 120, 300, 400, 600, 900, 1_500),
  occurrences: fc.constantFrom(1, 1, "permanent", 3, 6),
  seed: fc.integer({ min: 1, max: 10_000 }),
});

/** A shorter fault has too few requests to show a fraction or a median, and may be shorter than a slow request. */
const LONG = 300;
const WARMUP = 50;
const CLIENTS = 16;

function worldOf(plan) {
  const { kind, perSecond, arrival, shards, workers, factor, lead, length, occurrences } = plan;
  const unit = 1e9 / perSecond;
  const time = (units) => `${Math.round(units * unit)}ns`;
  const hit = Math.max(1, Math.round(plan.hitFraction * shards));
  const of = Array.from({ length: hit }, (_, i) => `shard-${i + 1}`);
  // A slowed shard keeps up with its load. Every latency stays far below the length of a fault.
  const load = kind === "slow" ? (1.5 * plan.utilisation) / factor : plan.utilisation;
  const service = Math.min(load * shards * workers, SLOWING.includes(kind) ? 8 / factor : 1);
  const overload = (2 * shards * workers) / service;
  const count = occurrences === "permanent" ? 1 : occurrences;
  const period = Math.max(400, 3 * length);
  const faults = Array.from({ length: count }, (_, i) => WARMUP + lead + i * period);
  const end = faults.at(-1) + (occurrences === "permanent" ? length : period);
  const when =
    count > 1
      ? {
          from: time(faults[0] - 250),
          until: time(faults.at(-1) + 1),
          every: time(period),
          for: time(length),
        }
      : { at: time(faults[0]), ...(occurrences === 1 && { for: time(length) }) };
  const shift = count > 1 ? period - 250 : 0;
  if (count > 1) when.until = time(faults.at(-1) + shift + 1);
  const effects = {
    hang: [{ pause: of }],
    delay: [{ delay: { of, by: time((factor - 1) * service) } }],
    slow: [{ slowCpu: { of, factor: `${factor}x` } }],
    overload: [{ slowCpu: { of, factor: `${overload.toFixed(1)}x` } }],
    harmless: [{ pause: "bystander" }, ...(plan.reshuffles ? [{ delay: { of: "clients", by: "3ns" } }] : [])],
  }[kind] ?? [{ partition: of }];
  const isPooled = ["hang", "delay", "slow", "harmless"].includes(kind);
  const deadline = kind === "timeOut" || kind === "fail" ? 40 * service : 9 * end;
  const scenario = {
    name: "partial",
    system: "sharded-server",
    seed: plan.seed,
    warmup: time(WARMUP),
    duration: time(end + shift - WARMUP),
    network: { latency: "10ns", wakeLatency: "1ns" },
    settings: {
      shards,
      workers,
      pool: isPooled ? plan.pool : 0,
      service: time(kind === "retry" ? Math.min(service, 0.3) : service),
      shape: plan.shape,
      reshuffles: plan.reshuffles ? "on" : "off",
      client: { fail: "pings", retry: "retries" }[kind] ?? "waits",
      deadline: time(kind === "retry" ? 40 * Math.min(service, 0.3) : deadline),
      rejected: plan.rejected,
    },
    workload: [
      {
        name: "users",
        arrival:
          arrival === "closedLoop"
            ? { closedLoop: { clients: CLIENTS, think: `exponential ${time(CLIENTS - service)}` } }
            : { [arrival]: { rate: `${perSecond}/s` } },
        mix: { job: "100%" },
      },
    ],
    faults: effects.map((effect) => ({ ...when, ...effect })),
  };
  return { scenario, unit, hit, starts: faults.map((from) => from + shift), duration: end + shift - WARMUP };
}

/** Runs a scenario, and returns its result and the requests of its first simulation, in units. */
async function run(scenario, unit) {
  globalThis.requestLog = [];
  const result = await simulate({ text: JSON.stringify(scenario), file: "partial.yaml" }, HERE);
  const log = globalThis.requestLog;
  // A twin run follows in the same log, and begins at the first time again.
  const twin = log.findIndex(({ from }, i) => i > 0 && from < log[i - 1].from / 2);
  const requests = log.slice(0, twin < 0 ? undefined : twin).map(({ shard, from, arrived, until }) => ({
    shard,
    from: from / unit,
    arrived: arrived / unit,
    latency: (until - from) / unit,
    isOk: until !== undefined,
  }));
  return { result, requests };
}

const quantile = (requests, fraction) => {
  const latencies = requests.flatMap(({ isOk, latency }) => (isOk ? [latency] : [])).sort((a, b) => a - b);
  return latencies[Math.ceil(fraction * latencies.length) - 1];
};

/** Returns what each occurrence of the fault really did, compared with the run without faults. */
function truthOf({ length, kind }, { starts, hit }, faulty, healthy) {
  return starts.map((start) => {
    const during = (requests) => requests.filter(({ from }) => start <= from && from < start + length);
    const [own, usual] = [during(faulty), during(healthy)];
    const served = own.filter(({ isOk, shard, arrived, from, latency }) =>
      kind === "overload"
        ? isOk && from + latency < start + length
        : isOk && shard >= hit && arrived < start + length,
    );
    const demand =
      Math.max(own.length, usual.length) * (usual.filter(({ isOk }) => isOk).length / usual.length);
    return {
      unserved: Math.max(0, 1 - served.length / demand),
      p50: quantile(own, 0.5) / quantile(usual, 0.5),
      p99: quantile(own, 0.99) / quantile(usual, 0.99),
    };
  });
}

const sum = (values) => values.reduce((total, each) => total + each, 0);

function expectUnserved(plan, world, truth, found, first) {
  const { kind, length, occurrences, shards, arrival, pool } = plan;
  const lost = (1 - found.availability) * world.duration;
  const trulyLost = sum(truth.map(({ unserved }) => unserved * length));
  // Closed-loop clients that never get a response stay blocked after the fault.
  if (kind === "lose" && arrival === "closedLoop") {
    expect(lost).toBeGreaterThan(0.8 * truth[0].unserved * length);
    expect(found.notRecovered).toBeDefined();
    return;
  }
  const isPaired = arrival !== "closedLoop" && plan.rejected === 0;
  const tolerance = truth.length * (isPaired ? 10 : 10 + 4 * Math.sqrt(length)) + 0.1 * trulyLost;
  expect(Math.abs(lost - trulyLost)).toBeLessThan(tolerance);
  expect(found.notRecovered !== undefined).toBe(occurrences === "permanent");
  expect(first).toMatch(/unavailable|blocked|failed|lost \d+% of its throughput/);
  if (world.hit === shards) {
    expect(Math.abs(found.outageNanos / world.unit - length)).toBeLessThan(25);
    if (truth.length > 1) expect(first).toContain(`${truth.length} times`);
  } else if (arrival !== "closedLoop" && (pool === 0 || kind !== "hang")) {
    // Gaps between the other shards' responses are not outages.
    expect(found.outageNanos).toBe(0);
    expect(Math.abs(found.partial.share - trulyLost / truth.length / length)).toBeLessThan(
      isPaired ? 0.05 : 0.1,
    );
    expect(Math.abs(found.partial.totalNanos / world.unit / truth.length / length - 1)).toBeLessThan(0.25);
    expect(found.partial.count).toBe(truth.length);
    expect(first).toMatch(/\d%/);
    if (truth.length > 1) expect(first).toContain(`${truth.length} times`);
  }
}

function expectSlowdown(plan, world, truth, found, sentences) {
  const { kind, length, occurrences, reshuffles, shape, arrival, shards } = plan;
  // If every client tries a dead shard first, nothing is served until the first ones time out.
  const isSilent = kind === "retry" && (world.hit === shards || arrival === "closedLoop");
  if (!isSilent) expect([found.outageNanos, found.availability]).toEqual([0, 1]);
  const worst = (field) => Math.max(...truth.map((each) => each[field]));
  if (worst("p50") > 1.15 || worst("p99") > 1.4) expect(sentences.join(" ")).not.toContain("no effect");
  // Without the same service times as in the twin, a few hundred samples show only larger changes.
  const isExact = arrival !== "closedLoop" && (!reshuffles || shape === "fixed");
  const isClear = world.hit === shards && worst("p50") > (isExact ? 1.19 : 2.5);
  if (!isClear && worst("p99") < 10) return;
  expect(found.slowdown).toBeDefined();
  expect(found.notRecovered !== undefined).toBe(occurrences === "permanent");
  expect(Math.abs(found.recoveryNanos / world.unit / length - 1)).toBeLessThan(0.35);
  if (!isSilent)
    expect(sentences.find((each) => !each.includes("did not succeed"))).toMatch(/median rose|p99 rose/);
  if (!isClear) return;
  const factor = found.slowdown.degradedP50Nanos / found.slowdown.baselineP50Nanos;
  expect(Math.min(...truth.map(({ p50 }) => Math.abs(factor / p50 - 1)))).toBeLessThan(0.2);
}

function expectShortFault({ kind, length, occurrences, arrival, rejected }, world, truth, found, sentences) {
  const lost = (1 - found.availability) * world.duration;
  const isBlockedForever = kind === "lose" && arrival === "closedLoop";
  if (occurrences !== "permanent" && !isBlockedForever) expect(found.notRecovered).toBeUndefined();
  if (!isBlockedForever) expect(lost).toBeLessThan(truth.length * (length + 60));
  if (truth.some(({ p50 }) => p50 > 1.2)) expect(sentences.join(" ")).not.toContain("no effect");
  if (!UNSERVING.includes(kind) || occurrences === "permanent" || isBlockedForever) return;
  const trulyLost = sum(truth.map(({ unserved }) => unserved * length));
  const isPaired = arrival !== "closedLoop" && rejected === 0;
  if (isPaired && trulyLost > 10 * truth.length) expect(found.faults).not.toEqual([]);
  expect(Math.abs(lost - trulyLost)).toBeLessThan(
    truth.length * (12 + (isPaired ? 0 : 4 * Math.sqrt(length))) + 0.2 * trulyLost,
  );
}

async function check(plan) {
  const world = worldOf(plan);
  const { result, requests } = await run(world.scenario, world.unit);
  const [found] = result.variants[0].faults.service;
  const { sentences } = summaryOf(result);
  if (plan.kind === "harmless") {
    expect(found).toMatchObject({ faults: [], outageNanos: 0, recoveryNanos: 0, availability: 1 });
    expect([found.notRecovered, found.slowdown, found.partial]).toEqual([undefined, undefined, undefined]);
    expect(sentences.join(" ")).toMatch(plan.reshuffles ? /no (clear )?effect/ : /no effect/);
    return;
  }
  const healthy = await run({ ...world.scenario, faults: [] }, world.unit);
  const truth = truthOf(plan, world, requests, healthy.requests);
  if (plan.length < LONG) expectShortFault(plan, world, truth, found, sentences);
  else if (UNSERVING.includes(plan.kind)) expectUnserved(plan, world, truth, found, sentences[0]);
  else if (SLOWING.includes(plan.kind)) expectSlowdown(plan, world, truth, found, sentences);
  else {
    // The overloaded shards serve half of their load. Closed-loop clients send less instead, and only wait longer.
    expect(found.slowdown).toBeDefined();
    expect(found.notRecovered !== undefined).toBe(plan.occurrences === "permanent");
    const [lost, trulyLost] = [
      (1 - found.availability) * world.duration,
      truth.map((each) => each.unserved * plan.length),
    ];
    expect(lost).toBeLessThan(1.2 * sum(trulyLost) + 20 * truth.length);
    if (plan.arrival !== "closedLoop" && Math.min(...trulyLost) > 300)
      expect(lost).toBeGreaterThan(0.7 * sum(trulyLost));
  }
}

beforeAll(() => loadSystems([fileURLToPath(new URL("sharded-server.ts", import.meta.url))]));

test("run reports the true unserved fraction and slowdown", { timeout: 3_600_000 }, async () => {
  await fc.assert(fc.asyncProperty(plans, check), seeded(CASES));
});

test("overlapping pauses of different shards each block their fraction", { timeout: 3_600_000 }, async () => {
  const pauses = fc.array(
    fc.record({ from: fc.integer({ min: 400, max: 900 }), length: fc.integer({ min: 300, max: 900 }) }),
    { minLength: 2, maxLength: 3 },
  );
  const property = fc.asyncProperty(plans, pauses, async (base, times) => {
    const arrival = base.arrival === "closedLoop" ? "poisson" : base.arrival;
    const fixed = { kind: "hang", shards: 4, pool: 0, rejected: 0, lead: 300, length: 1_500, occurrences: 1 };
    const { scenario, unit, duration } = worldOf({ ...base, ...fixed, arrival });
    const time = (units) => `${Math.round(units * unit)}ns`;
    const faults = times.map(({ from, length }, i) => ({
      at: time(from),
      for: time(length),
      pause: `shard-${i + 1}`,
    }));
    const { result, requests } = await run({ ...scenario, faults }, unit);
    const blocked = requests.filter(
      ({ shard, from }) => times[shard]?.from <= from && from < times[shard].from + times[shard].length,
    );
    const [found] = result.variants[0].faults.service;
    expect([found.outageNanos, found.partial?.kind]).toEqual([0, "blocked"]);
    // While one pause goes on, the requests in the backlog of another count as blocked too.
    const ratio = ((1 - found.availability) * duration) / blocked.length;
    expect(ratio).toBeGreaterThan(0.8);
    expect(ratio).toBeLessThan(1.35);
  });
  await fc.assert(property, seeded(Math.ceil(CASES / 8)));
});

test("many short delays show their slowdown together", { timeout: 3_600_000 }, async () => {
  const property = fc.asyncProperty(plans, fc.integer({ min: 2, max: 10 }), async (base, length) => {
    const arrival = base.arrival === "closedLoop" ? "poisson" : base.arrival;
    const fixed = {
      kind: "harmless",
      utilisation: 0.05,
      reshuffles: false,
      lead: 300,
      length: 900,
      occurrences: 1,
    };
    const { scenario, unit } = worldOf({ ...base, ...fixed, arrival });
    const time = (units) => `${Math.round(units * unit)}ns`;
    const delay = { of: "shards", by: `${Math.round(Number.parseInt(scenario.settings.service, 10) / 2)}ns` };
    const { result } = await run(
      { ...scenario, faults: [{ every: time(3 * length), for: time(length), delay }] },
      unit,
    );
    const [found] = result.variants[0].faults.service;
    expect([found.outageNanos, found.availability]).toEqual([0, 1]);
    expect(summaryOf(result).sentences.find((each) => !each.includes("did not succeed"))).toMatch(
      /median rose/,
    );
  });
  await fc.assert(property, seeded(Math.ceil(CASES / 8)));
});
