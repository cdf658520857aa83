/**
 * Checks the metric `success` against a count of the raw history, in which each request has an invocation and at
 * most one completion. Set BOKISIM_CASES for a longer run.
 */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { capacity, compare, loadSystems, report, simulate, sweep } from "../../../api/index.ts";
import { measureReplication } from "../../../experiments/replication/replication.ts";
import { missingShare } from "../../../experiments/run/failures.ts";
import { measuredAt, questionOf } from "../../../experiments/sweep/question.ts";
import { runSweep } from "../../../experiments/sweep/sweep.ts";
import type { Running } from "../../../models/system/run/running.ts";
import { operationColumns } from "../../../reports/documents/run/operations.ts";
import { renderComparison } from "../../../reports/documents/studies/comparison.ts";
import { renderSweep } from "../../../reports/documents/studies/sweep.ts";
import { sweepColumns } from "../../../reports/documents/studies/sweep-columns.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";

const CASES = Number(process.env.BOKISIM_CASES ?? 100);
const MS = 1e6;
const directory = mkdtempSync(join(tmpdir(), "bokisim-success-"));

/** A request that ended in the measured time or was pending at its end. `nanos` is its latency or its age. */
interface Request {
  readonly name: string;
  readonly outcome: HistoryEvent["type"];
  readonly nanos: number;
  /** Whether it succeeded before the end of the run or within `extraNanos` after it. */
  readonly succeeds: boolean;
}

/** Returns options that execute runs in this thread, and the requests of each run. */
function recording(extraNanos = 0) {
  const runs: Request[][] = [];
  async function perform(_, spec) {
    let deployed: Running;
    const { check } = measureReplication({ ...spec, history: true }, undefined, (running) => {
      deployed = running;
    });
    const result = structuredClone(check());
    const { simulation } = deployed;
    const events: HistoryEvent[] = [...simulation.recorder.history];
    if (extraNanos > 0) simulation.run(simulation.nowNanos + extraNanos);
    const successes = new Set(
      simulation.recorder.history.filter(({ type }) => type === "ok").map(({ operation }) => operation),
    );
    const fromNanos = deployed.startUpNanos + spec.scenario.warmupNanos;
    const ends = new Map(
      events.filter(({ type }) => type !== "invoke").map((each) => [each.operation, each]),
    );
    const requests = events
      .filter(({ type }) => type === "invoke")
      .flatMap(({ operation, name, timeNanos }): Request[] => {
        const end = ends.get(operation);
        const endNanos = end?.timeNanos ?? fromNanos + spec.scenario.durationNanos;
        return endNanos < fromNanos
          ? []
          : [
              {
                name,
                outcome: end?.type ?? "invoke",
                nanos: endNanos - timeNanos,
                succeeds: successes.has(operation),
              },
            ];
      });
    runs.push(requests);
    return result;
  }
  return { runs, here: { jobs: 1, workers: { perform } } };
}

/** The true value. A success counts if its latency is at most `latencyNanos`. */
function trueSuccess(
  requests: readonly Request[],
  deadlineNanos: number,
  latencyNanos = deadlineNanos,
): number {
  const decided = requests.filter(({ outcome, nanos }) => outcome !== "invoke" || nanos > deadlineNanos);
  return (
    decided.filter(({ outcome, nanos }) => outcome === "ok" && nanos <= latencyNanos).length / decided.length
  );
}

/** Allows only for the histogram, which may count a latency less than 0.1% below the deadline as late. */
function expectSuccess(measured: number, requests: readonly Request[], deadlineNanos: number): void {
  expect(measured).toBeLessThanOrEqual(trueSuccess(requests, deadlineNanos));
  expect(measured).toBeGreaterThanOrEqual(trueSuccess(requests, deadlineNanos, 0.999 * deadlineNanos));
}

const sourceOf = (fields: object) => ({
  file: "flaky.yaml",
  text: JSON.stringify({
    name: "flaky",
    system: "flaky-server",
    warmup: "200ms",
    duration: "3s",
    workload: [{ name: "users", arrival: { poisson: { rate: "200/s" } }, mix: { get: "100%" } }],
    ...fields,
  }),
});

const fractions = fc.constantFrom(0, 0, 0.01, 0.2, 0.6);
const plans = fc.record({
  arrival: fc.constantFrom(
    { poisson: { rate: "200/s" } },
    { poisson: { rate: "15/s" } },
    { closedLoop: { clients: 20, think: "50ms" } },
  ),
  settings: fc.record({
    service: fc.constantFrom("1ms", "10ms", "40ms"),
    failing: fractions,
    hanging: fractions,
    delayed: fractions,
    timeout: fc.constantFrom("80ms", "700ms", "1000s"),
  }),
  faults: fc.constantFrom(
    [],
    [{ at: "1s", for: "500ms", pause: "server" }],
    [{ at: "2900ms", partition: "server" }],
    [{ at: "1s", for: "1s", crash: "server" }],
  ),
  warmup: fc.constantFrom("0s", "200ms"),
  replications: fc.integer({ min: 1, max: 3 }),
  seed: fc.integer({ min: 1, max: 10_000 }),
  deadlineMillis: fc.oneof(fc.integer({ min: 1, max: 200 }), fc.integer({ min: 200, max: 4000 })),
});

beforeAll(() => loadSystems([fileURLToPath(new URL("flaky-server.ts", import.meta.url))]));
afterAll(() => rmSync(directory, { recursive: true }));

test("success agrees with a count of the history", { timeout: 900_000 }, async () => {
  const property = fc.asyncProperty(plans, async ({ arrival, deadlineMillis, ...fields }) => {
    const { runs, here } = recording();
    const source = sourceOf({
      ...fields,
      workload: [{ name: "users", arrival, mix: { get: "70%", put: "30%" } }],
      expect: [`get.success(${deadlineMillis}ms) > 99%`, "get.success > 99%"],
    });
    const [variant] = (await simulate(source, here)).variants;
    const [timely, plain] = variant.expectations.map(({ measured }) => measured);
    const requests = runs.flat().filter(({ name }) => name === "get");
    const deadlineNanos = deadlineMillis * MS;
    const failures = variant.failures?.find(({ operation }) => operation === "get");
    // A backlog is an estimate from the offered load, which can exceed the requests that really arrived.
    const excess = Math.max(0, (failures?.total ?? 0) - requests.length);
    expect(excess).toBeLessThanOrEqual(4 * Math.sqrt(requests.length));
    if (Number.isNaN(trueSuccess(requests, deadlineNanos))) expect(timely).toBeNull();
    else if (excess === 0) expectSuccess(timely, requests, deadlineNanos);
    else {
      const phantoms = new Array<Request>(excess).fill({
        name: "get",
        outcome: "failed",
        nanos: 0,
        succeeds: false,
      });
      expect(timely).toBeLessThanOrEqual(trueSuccess(requests, deadlineNanos));
      expect(timely).toBeGreaterThanOrEqual(
        trueSuccess([...requests, ...phantoms], deadlineNanos, 0.999 * deadlineNanos),
      );
    }

    if (plain === null) {
      expect(requests.filter(({ outcome }) => outcome !== "invoke")).toEqual([]);
      return;
    }
    expect(plain).toBeCloseTo(failures === undefined ? 1 : 1 - missingShare(failures), 12);
    const latencies = requests.filter(({ outcome }) => outcome === "ok").map(({ nanos }) => nanos);
    // A request that has waited for a second, and for ten times the longest latency, is certainly unanswered.
    const certainNanos = Math.max(1000 * MS, 10 * Math.max(0, ...latencies));
    if (fields.warmup === "0s") expect(plain).toBeLessThanOrEqual(trueSuccess(requests, certainNanos));
    expect(plain).toBeGreaterThanOrEqual(latencies.length / (requests.length + excess));
  });
  await fc.assert(property, {
    numRuns: CASES,
    seed: Number(process.env.BOKISIM_SEED ?? 7),
    endOnFailure: true,
  });
});

describe("with few samples", () => {
  const shortRuns = {
    arrival: fc.constantFrom(
      { poisson: { rate: "60/s" } },
      { constantRate: { rate: "8/s" } },
      { closedLoop: { clients: 1, think: "40ms" } },
      { closedLoop: { clients: 6, think: "100ms" } },
    ),
    warmup: fc.constantFrom("0s", "100ms"),
    replications: fc.integer({ min: 1, max: 3 }),
    seed: fc.integer({ min: 1, max: 10_000 }),
  };
  const options = { numRuns: CASES / 2, seed: Number(process.env.BOKISIM_SEED ?? 7), endOnFailure: true };

  /** Returns the result and the true requests of each operation, in each replication. */
  async function counted({ arrival, ...fields }, extraNanos = 0) {
    const { runs, here } = recording(extraNanos);
    const names = ["get", "put"];
    const source = sourceOf({
      ...fields,
      workload: [{ name: "users", arrival, mix: { get: "85%", put: "15%" } }],
      expect: names.map((name) => `${name}.success > 99%`),
    });
    const [variant] = (await simulate(source, here)).variants;
    return names.map((name, i) => ({
      success: variant.expectations[i].measured,
      unanswered: variant.failures?.find(({ operation }) => operation === name)?.unanswered ?? 0,
      impacts: (variant.faults?.periods ?? [])
        .flatMap((each) => (each.togetherFromNanos === undefined ? each.operations : (each.together ?? [])))
        .filter(({ operation }) => operation === name),
      runs: runs.map((requests) => requests.filter((each) => each.name === name)),
    }));
  }
  const pendingIn = (requests: readonly Request[]) => requests.filter(({ outcome }) => outcome === "invoke");
  const successesIn = (requests: readonly Request[]) => requests.filter(({ outcome }) => outcome === "ok");

  test("without faults, a late request counts exactly if it never succeeds", {
    timeout: 900_000,
  }, async () => {
    const faultless = fc.record({
      ...shortRuns,
      duration: fc.constantFrom("60ms", "300ms", "850ms"),
      settings: fc.record({
        service: fc.constantFrom("1ms", "20ms"),
        hanging: fc.constantFrom(0, 0, 0.3, 0.8, 1),
        delayed: fractions,
        timeout: fc.constantFrom("700ms", "1000s"),
      }),
    });
    const property = fc.asyncProperty(faultless, async (plan) => {
      for (const { success, unanswered, runs } of await counted(plan, 10_000 * MS)) {
        const doomed = runs.flatMap((requests) => {
          const longestNanos = Math.max(0, ...successesIn(requests).map(({ nanos }) => nanos));
          return pendingIn(requests).filter(({ succeeds, nanos }) => !succeeds && nanos > 2 * longestNanos);
        });
        expect(unanswered).toBe(doomed.length);
        const successes = successesIn(runs.flat()).length;
        if (doomed.length > 0) expect(success).toBeLessThanOrEqual(successes / (successes + doomed.length));
      }
    });
    await fc.assert(property, options);
  });

  test("a permanent fault counts against it, as in the fault's own row", { timeout: 900_000 }, async () => {
    const faulty = fc.record({
      ...shortRuns,
      kind: fc.constantFrom("crash", "pause", "partition"),
      atMillis: fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 800 })),
      lastsMillis: fc.integer({ min: 150, max: 900 }),
      followsPause: fc.boolean(),
      isDelayed: fc.boolean(),
    });
    const property = fc.asyncProperty(
      faulty,
      async ({ kind, atMillis, lastsMillis, followsPause, isDelayed, ...plan }) => {
        // The waits of an earlier outage must not excuse those of the last one.
        const earlier = followsPause ? [{ at: "150ms", for: "500ms", pause: "server" }] : [];
        const fromMillis = atMillis + (followsPause ? 800 : 0);
        const fields = {
          ...plan,
          settings: { service: "1ms" },
          duration: `${fromMillis + lastsMillis}ms`,
          faults: [
            ...(isDelayed ? [{ at: "0s", delay: { of: "server", by: "1ms" } }] : []),
            ...earlier,
            { at: `${fromMillis}ms`, [kind]: "server" },
          ],
        };
        for (const { success, unanswered, impacts, runs } of await counted(fields)) {
          const pending = pendingIn(runs.flat());
          // The server needs about 1 ms, and a host stalls for at most 16 ms.
          const lost = pending.filter(({ nanos }) => nanos > 60 * MS).length;
          expect(unanswered).toBeGreaterThanOrEqual(lost);
          expect(unanswered).toBeLessThanOrEqual(pending.length);
          const successes = successesIn(runs.flat()).length;
          if (lost > 0) expect(success).toBeLessThanOrEqual(successes / (successes + lost));
          const blamed = impacts.reduce((sum, { unserved }) => sum + (unserved?.unanswered ?? 0), 0);
          expect(unanswered).toBeGreaterThanOrEqual(blamed);
        }
      },
    );
    await fc.assert(property, options);
  });

  test.each(["130ms", "1300ms"])(
    "requests that a lasting delay of %s slows down are in flight",
    async (by) => {
      const source = sourceOf({
        settings: { service: "1ms" },
        duration: "4s",
        workload: ["near", "far"].map((name) => ({
          name,
          arrival: { closedLoop: { clients: 1 } },
          mix: { get: "100%" },
        })),
        faults: [{ at: "300ms", delay: { of: "client-far", to: "server", by } }],
      });
      const [{ failures, faults }] = (await simulate(source, recording().here)).variants;
      expect(failures).toBeUndefined();
      expect(faults.periods[0].operations).toEqual([
        expect.not.objectContaining({ unserved: expect.anything() }),
      ]);
    },
  );

  test("every command counts the appends that a crashed primary leaves waiting", async () => {
    const { here } = recording();
    const source = sourceOf({
      system: "boki",
      warmup: "0s",
      duration: "400ms",
      cluster: { engines: 2 },
      workload: [{ name: "users", arrival: { constantRate: { rate: "100/s" } }, mix: { append: "100%" } }],
      faults: [{ at: "100ms", crash: "primary" }],
      expect: ["append.success > 50%"],
    });
    const aQuarter = expect.closeTo(0.25, 1);
    const [{ expectations, failures, faults }] = (await simulate(source, here)).variants;
    expect(expectations).toMatchObject([{ held: false, measured: aQuarter }]);
    const ofAppend = ({ operation }) => operation === "append";
    expect(failures.find(ofAppend).unanswered).toBe(
      faults.periods[0].operations.find(ofAppend).unserved.unanswered,
    );

    const metric = "append.success";
    const other = { ...source, file: "other.yaml" };
    const compared = await compare([source, other], {
      ...here,
      metric,
      replicationsMin: 2,
      replicationsMax: 2,
    });
    expect(compared.variants[0].compared[0].values).toEqual([aQuarter, aQuarter]);

    const journal = join(directory, "crash.jsonl");
    const swept = await sweep(source, { ...here, journal, over: ["faults.0.at=0s,100ms"], seeds: 1, metric });
    expect(swept.points.map((point) => measuredAt(point, questionOf(swept, metric)).mean)).toEqual([
      0,
      aQuarter,
    ]);

    const searched = await capacity(source, {
      ...here,
      slo: ["append.success > 50%"],
      seeds: 1,
      precision: 0.2,
    });
    expect(searched.variants[0].perSecond).toBeNull();
  });
});

test("requests that wait in the client count once they are older than the deadline", async () => {
  // One connection serves 100 of the 400 requests per second, so request n waits for about 7.5n ms.
  const arrival = { timetable: { rate: "400/s", connections: 1 } };
  const source = sourceOf({
    warmup: "0s",
    duration: "20s",
    workload: [{ name: "users", arrival, mix: { get: "100%" } }],
    expect: ["get.success > 99%", "get.success(6s) > 99%"],
  });
  const [plain, timely] = (await simulate(source, recording().here)).variants[0].expectations;
  expect(plain.measured).toBeCloseTo(0.25, 1);
  expect(Math.abs(timely.measured - 800 / (400 * 14))).toBeLessThan(0.015);
});

test("a deadline that leaves out unanswered requests gives a warning", async () => {
  const source = sourceOf({
    settings: { hanging: 0.2 },
    expect: ["get.success(10s) > 99%", "get.success(50ms) > 1%"],
  });
  const { warnings } = (await simulate(source, recording().here)).variants[0];
  expect(warnings.filter((each) => each.includes("leaves out"))).toEqual([
    expect.stringContaining("success(10s)"),
  ]);
});

test("a bound that holds on too few requests gives a warning", async () => {
  const bounds = [
    "get.success > 99.99%",
    "get.success > 90%",
    "get.success = 100%",
    "get.success(1ms) > 99.99%",
  ];
  const { warnings } = (await simulate(sourceOf({ expect: bounds }), recording().here)).variants[0];
  expect(warnings.filter((each) => each.includes("success"))).toEqual([expect.stringContaining(bounds[0])]);
});

describe("every command measures it", () => {
  const settings = { failing: 0.05, hanging: 0.02 };

  test("the export of a run has a column for each deadline", async () => {
    const source = sourceOf({ settings, expect: ["get.success > 1%", "get.success(1.5ms) > 1%"] });
    const result = await simulate(source, recording().here);
    const [plain, timely] = result.variants[0].expectations;
    expect(operationColumns(result).slice(-2)).toMatchObject([
      { name: "success", values: [plain.measured] },
      { name: "successWithin1.5ms", values: [timely.measured] },
    ]);
  });

  test("compare", async () => {
    const { runs, here } = recording();
    const variants = [{ name: "fast" }, { name: "slow", set: { "settings.delayed": 0.3 } }];
    const options = { ...here, metric: "get.success(20ms)", replicationsMin: 3, replicationsMax: 3 };
    const result = await compare(sourceOf({ settings, variants }), options);
    const [fast, slow] = result.variants.map(({ compared }) => compared[0]);
    expectSuccess(fast.values[0], runs[0], 20 * MS);
    expectSuccess(slow.values[0], runs[1], 20 * MS);
    expect(slow.difference.high).toBeLessThan(0);
    expect(renderComparison(result, false)).toContain("get success(20ms)");
  });

  test("sweep repeats its runs once for each new deadline", async () => {
    const journal = join(directory, "deadlines.jsonl");
    const over = ["settings.delayed=0.1,0.3"];
    const swept = async (metric: string) => {
      const { runs, here } = recording();
      const result = await sweep(sourceOf({ settings }), { ...here, journal, over, seeds: 1, metric });
      return { runs, result, value: measuredAt(result.points[0], questionOf(result, metric)).mean };
    };
    const first = await swept("get.success(20ms)");
    expectSuccess(first.value, first.runs[0], 20 * MS);
    await expect(report(first.result, directory, { metric: "get.success(5ms)" })).rejects.toThrow(
      /did not measure/,
    );
    const second = await swept("get.success(5ms)");
    expect(second.result.resumed).toBe(0);
    expectSuccess(second.value, first.runs[0], 5 * MS);
    expect(await swept("get.success(20ms)")).toMatchObject({ value: first.value, result: { resumed: 2 } });
    expect(await swept("get.success")).toMatchObject({ result: { resumed: 2 } });
    expect(
      sweepColumns(second.result)
        .slice(-3)
        .map(({ name }) => name),
    ).toEqual(["success", "successWithin5ms", "successWithin20ms"]);
  });

  test("a load sweep keeps the deadline", async () => {
    const metric = "get.success(1ms)";
    const options = { ...recording().here, journal: join(directory, "load.jsonl"), seeds: 1, metric };
    const result = await sweep(sourceOf({}), options);
    const text = renderSweep(result, questionOf(result, metric), false);
    expect(text).toContain("get success(1ms)");
    expect(text).not.toContain("100%");
  });

  test("sweep needs --renew to add a deadline to the runs of another version", async () => {
    const { text, file } = sourceOf({ settings });
    const journal = join(directory, "versions.jsonl");
    const over = [{ path: "settings.delayed", values: ["0.1"] }];
    const options = { ...recording().here, journal, over, seeds: 1, set: [] };
    await runSweep(text, file, "1.0.0", options);
    const before = readFileSync(journal, "utf8");
    const metric = "get.success(20ms)";
    await expect(runSweep(text, file, "2.0.0", { ...options, metric })).rejects.toThrow(/--renew/);
    expect(readFileSync(journal, "utf8")).toBe(before);
    expect(await runSweep(text, file, "2.0.0", { ...options, metric: "get.success" })).toMatchObject({
      resumed: 1,
    });
    const renewed = await runSweep(text, file, "2.0.0", { ...options, metric, renew: true });
    expect(measuredAt(renewed.points[0], questionOf(renewed, metric))).toBeDefined();
  });

  test("capacity allows as many failures as the SLO does", async () => {
    const workload = [
      { name: "users", arrival: { timetable: { rate: "100/s", connections: 2 } }, mix: { get: "100%" } },
    ];
    const source = sourceOf({ settings: { failing: 0.1 }, workload, duration: "10s" });
    const searched = async (slo: string) =>
      (await capacity(source, { ...recording().here, slo: [slo], seeds: 1, precision: 0.1 })).variants[0];
    const { perSecond } = await searched("success(100ms) >= 80%");
    // Two connections serve at most 200 requests per second.
    expect(perSecond.mean).toBeGreaterThan(120);
    expect(perSecond.mean).toBeLessThan(200);
    expect(await searched("get.success > 99%")).toMatchObject({
      perSecond: null,
      failures: { allowedShare: 0.01 },
    });
  });
});
