/**
 * Checks the conclusions of `run`, `compare`, `sweep` and `capacity` against a server that stops, drops requests
 * or slows down exactly when told. The truth is computed from the plan alone. Set BOKISIM_CASES for a longer run.
 *
 * Times are in units of the mean time between arrivals, so the same plan applies at every rate.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { capacity, compare, loadSystems, simulate, sweep } from "../../../api/index.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { summaryOf } from "../../../reports/documents/run/summary.ts";
import { verdicts } from "../../../reports/documents/studies/comparison.ts";

const CASES = Number(process.env.BOKISIM_CASES ?? 40);
const seeded = (numRuns) => ({ numRuns, seed: Number(process.env.BOKISIM_SEED ?? 50), endOnFailure: true });
// Starting a thread would take longer than most of these runs.
const HERE = { jobs: 1, workers: { perform: async (_, spec) => runReplication(spec) } };
const directory = mkdtempSync(join(tmpdir(), "bokisim-known-"));

const plans = fc.record({
  perSecond: fc.constantFrom(1, 3, 20, 150, 1_000, 6_000, 20_000),
  arrival: fc.constantFrom("poisson", "constantRate", "closedLoop"),
  workers: fc.integer({ min: 1, max: 6 }),
  utilisation: fc.constantFrom(0.05, 0.2, 0.4),
  // A second workload of half the rate joins at this fraction of the run.
  stepAt: fc.option(
    fc.integer({ min: 1, max: 9 }).map((tenths) => tenths / 10),
    { freq: 2 },
  ),
  // A long lead at a high rate lets the second before the faults replace the twin run.
  lead: fc.constantFrom(30, 300, 2_600),
  kind: fc.constantFrom("stop", "drop", "slow", "harmless"),
  lengths: fc.array(fc.integer({ min: 5, max: 200 }), { minLength: 1, maxLength: 3 }),
  isLastPermanent: fc.boolean(),
  replications: fc.integer({ min: 1, max: 3 }),
  seed: fc.integer({ min: 1, max: 10_000 }),
});

const WARMUP = 20;
const DELAY = 25;
const DEADLINE = 4;

function worldOf(plan) {
  const { perSecond, arrival, workers, utilisation, stepAt, lead, kind, lengths, isLastPermanent } = plan;
  const unit = 1e9 / perSecond;
  const time = (units) => `${Math.round(units * unit)}ns`;
  const service = utilisation * workers;
  let at = WARMUP + lead;
  const faults = lengths.map((length, i) => {
    const isPermanent = isLastPermanent && i === lengths.length - 1;
    // A shorter permanent slowdown is indistinguishable from a run that ended during a wait.
    const fault = { from: at, length: isPermanent ? length + 4 * DELAY : length, isPermanent };
    at += isPermanent ? fault.length : 4 * length + 150;
    return fault;
  });
  const duration = at - WARMUP;
  const arrivalOf = (fraction) =>
    arrival === "closedLoop"
      ? { closedLoop: { clients: 8 * fraction, think: time(8 - service) } }
      : { [arrival]: { rate: `${fraction * perSecond}/s` } };
  const effect = {
    stop: { pause: "server" },
    drop: { partition: "server" },
    slow: { delay: { of: "server", by: time(DELAY) } },
    harmless: { pause: "bystander" },
  }[kind];
  const scenario = {
    name: "known",
    system: "fixed-server",
    seed: plan.seed,
    warmup: time(WARMUP),
    duration: time(duration),
    replications: plan.replications,
    network: { latency: "1us", wakeLatency: "1ns" },
    settings: {
      // Each closed-loop client gets a worker. Otherwise a fault could synchronise them and leave a queue.
      workers: arrival === "closedLoop" ? 12 : workers,
      service: time(service),
      deadline: time(kind === "drop" ? DEADLINE + 8 * service : 9 * at),
    },
    workload: [
      { name: "first", arrival: arrivalOf(1), mix: { job: "100%" } },
      ...(stepAt === null
        ? []
        : [
            {
              name: "second",
              arrival: arrivalOf(0.5),
              mix: { job: "100%" },
              start: time(WARMUP + stepAt * duration),
            },
          ]),
    ],
    faults: faults.map(({ from, length, isPermanent }) => ({
      at: time(from),
      ...(!isPermanent && { for: time(length) }),
      ...effect,
    })),
  };
  return { scenario, faults, unit, service, duration };
}

const sourceOf = (scenario) => ({ text: JSON.stringify(scenario), file: "known.yaml" });
const run = async (scenario) => simulate(sourceOf(scenario), HERE);

/** Checks one replication's figures against the plan. */
function expectTruth(plan, { faults, unit, service, duration }, found) {
  const { kind, arrival, utilisation, stepAt, isLastPermanent } = plan;
  const [outage, recovery] = [found.outageNanos / unit, found.recoveryNanos / unit];
  if (kind === "harmless") {
    expect(found).toMatchObject({ faults: [], outageNanos: 0, recoveryNanos: 0, availability: 1 });
    expect([found.notRecovered, found.slowdown]).toEqual([undefined, undefined]);
    return;
  }
  // Clients see nothing between their requests. Random arrivals leave gaps of up to about 12 mean gaps.
  const blind = { constantRate: 1, closedLoop: 8, poisson: 12 }[arrival];
  const tolerance = blind + 2 * service + (kind === "drop" ? DEADLINE + 8 * service : 0) + 0.5;
  // A wait is an outage only if it is clearly longer than the waits of the baseline.
  const visible = 2 * tolerance + (arrival === "poisson" ? 8 * service : 2 * service);
  const longest = Math.max(...faults.map(({ length }) => length));
  const total = faults.reduce((sum, { length }) => sum + length, 0);

  if (kind === "slow") {
    // The first delayed responses leave one gap, and closed-loop clients may leave one in each round.
    expect(outage).toBeLessThan(2 * DELAY + tolerance);
    if (longest <= visible) return;
    expect(found.slowdown.degradedP99Nanos / unit).toBeGreaterThan(DELAY);
    expect(found.slowdown.degradedP99Nanos / unit).toBeLessThan(2 * DELAY + visible);
    expect(found.slowdown.baselineP99Nanos / unit).toBeLessThan(6 * service + 0.5);
    expect(found.notRecovered !== undefined).toBe(isLastPermanent);
    expect(recovery).toBeGreaterThan(longest - tolerance - DELAY);
    expect(recovery).toBeLessThan(longest + 4 * DELAY + visible);
    return;
  }
  expect(outage).toBeLessThan(longest + tolerance);
  expect(found.availability).toBeGreaterThan(1 - (total + faults.length * tolerance) / duration);
  expect(found.notRecovered).toBe(isLastPermanent ? "stopped" : undefined);
  if (longest <= visible) return;
  expect(outage).toBeGreaterThan(longest - tolerance);
  const seen = faults.reduce((sum, { length }) => sum + (length > visible ? length - tolerance : 0), 0);
  expect(found.availability).toBeLessThan(1 - seen / duration);
  expect(recovery).toBeGreaterThan(longest - tolerance);
  // The requests that arrive during a stop queue up, and drain at the server's spare capacity.
  const isQueued = kind === "stop" && arrival !== "closedLoop";
  const drained = (load) => longest / (1 - (isQueued ? load : 0));
  const noise = arrival === "poisson" ? 0.5 * longest + visible : 0;
  expect(recovery).toBeLessThan(drained(utilisation * (stepAt === null ? 1 : 1.5)) + 2 * visible + noise);
  if (isQueued && !isLastPermanent && arrival === "constantRate")
    expect(recovery).toBeGreaterThan(drained(utilisation) - visible);
}

describe("a server with known faults", { timeout: 3_600_000 }, () => {
  beforeAll(() => loadSystems([fileURLToPath(new URL("fixed-server.ts", import.meta.url))]));
  afterAll(() => rmSync(directory, { recursive: true }));

  test("run reports the true outage, recovery, availability and slowdown", async () => {
    const property = fc.asyncProperty(plans, async (plan) => {
      const world = worldOf(plan);
      const result = await run(world.scenario);
      const { service } = result.variants[0]!.faults!;
      expect(service).toHaveLength(plan.replications);
      for (const each of service!) expectTruth(plan, world, each);
      const { verdict, sentences } = summaryOf(result);
      if (plan.kind === "harmless") expect(verdict).toBe("untested");
      else if (plan.isLastPermanent) expect(sentences[0]).toMatch(/did not recover|stayed slower/);
    });
    await fc.assert(property, seeded(CASES));
  });

  test("run, compare and sweep give the same figures and the same assessment", async () => {
    let journals = 0;
    const metrics = fc.constantFrom("outage", "recovery", "availability", "p50", "unknown");
    const property = fc.asyncProperty(plans, metrics, async (plan, metric) => {
      const { scenario } = worldOf({ ...plan, lead: 30, replications: 2 });
      const alone = await Promise.all(
        [0, 1].map((i) => run({ ...scenario, replications: 1, seed: plan.seed + i })),
      );
      const values = alone.map(({ variants: [{ operations, faults }] }) => {
        const [[job], [service]] = [operations, faults.service];
        const { outageNanos: outage, recoveryNanos: recovery, availability } = service;
        return { outage, recovery, availability, p50: job.p50Nanos.mean, unknown: job.unknown }[metric];
      });
      const variants = [{ name: "healthy", set: { faults: [] } }, { name: "faulty" }];
      const options = { metric: `job.${metric}`, ...HERE };
      const compared = await compare(sourceOf({ ...scenario, variants }), {
        ...options,
        replicationsMin: 2,
        replicationsMax: 2,
      });
      expect(compared.variants[1].compared[0].values).toEqual(values);
      expect(compared.variants[0].findings).toBeUndefined();
      const journal = join(directory, `${journals++}.jsonl`);
      const over = [`settings.workers=${scenario.settings.workers}`];
      const swept = await sweep(sourceOf(scenario), { ...options, over, seeds: 2, journal });
      expect(swept.points[0].runs.map((each) => each.service)).toEqual(
        alone.map(({ variants }) => variants[0].faults.service),
      );
      if (plan.isLastPermanent && (plan.kind === "stop" || plan.kind === "drop")) {
        const [first, ...others] = verdicts(compared);
        expect(first).toContain('stopped and did not recover with "faulty"');
        if (metric === "p50") expect(others.join()).not.toMatch(/lower|significant/);
      }
    });
    await fc.assert(property, seeded(Math.ceil(CASES / 5)));
  });

  test("capacity is the server's true limit, and never a load that run calls an overload", async () => {
    const property = fc.asyncProperty(plans, fc.constantFrom(400, 1_500), async (plan, calls) => {
      const arrival = plan.arrival === "closedLoop" ? "poisson" : plan.arrival;
      const { scenario, unit } = worldOf({ ...plan, arrival, kind: "stop", stepAt: null });
      const limit = plan.perSecond / plan.utilisation;
      const duration = `${Math.round(calls * plan.utilisation * unit)}ns`;
      const steady = { ...scenario, faults: [], duration };
      // No latency can miss this target, so only falling behind limits the load.
      const options = { slo: ["p50<24h"], seeds: 2, precision: 0.02, ...HERE };
      const { mean } = (await capacity(sourceOf(steady), options)).variants[0].perSecond;
      expect(mean).toBeLessThan(1.02 * limit);
      expect(mean).toBeGreaterThan((arrival === "poisson" ? 0.8 : 0.96) * limit);
      const workload = [
        { ...steady.workload[0], arrival: { [arrival]: { rate: `${mean.toPrecision(5)}/s` } } },
      ];
      expect((await run({ ...steady, workload })).variants[0].shortfall).toBeUndefined();
    });
    await fc.assert(property, seeded(Math.ceil(CASES / 10)));
  });

  test("capacity finds no load for a server that does not recover, and says why", async () => {
    const [plan] = fc.sample(plans, { numRuns: 1, seed: 1 });
    const { scenario } = worldOf({
      ...plan,
      arrival: "poisson",
      kind: "stop",
      stepAt: null,
      lead: 2_600,
      lengths: [5],
      isLastPermanent: true,
    });
    const { variants } = await capacity(sourceOf(scenario), { slo: ["p50<24h"], seeds: 1, ...HERE });
    expect(variants[0].perSecond).toBeNull();
    expect(variants[0].findings[0]).toMatchObject({ kind: "notRecovered" });
  });

  test.each([
    [{ delay: { of: "bystander", by: "1s" } }, true],
    [{ partition: "bystander" }, true],
    [{ slowCpu: { of: "bystander", factor: "10x" } }, true],
    [{ loss: { of: "server", share: "50%" } }, false],
  ])("%j touches nothing: %s", async (fault, isUntouched) => {
    const [plan] = fc.sample(plans, { numRuns: 1, seed: 1 });
    const { scenario } = worldOf({ ...plan, kind: "drop", lead: 30, lengths: [100] });
    const { partition: _, ...when } = scenario.faults[0];
    const result = await run({ ...scenario, faults: [{ ...when, ...fault }] });
    expect(result.variants[0].faults.periods[0].untouched === true).toBe(isUntouched);
    expect(summaryOf(result).sentences[0].includes("touched nothing")).toBe(isUntouched);
  });
});
