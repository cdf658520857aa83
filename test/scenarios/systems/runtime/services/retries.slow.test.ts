/** Timeouts, retries, budgets and bounded queues, against a queue that is simulated here. */

import { readFileSync } from "node:fs";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { runReplication } from "../../../../../experiments/replication/replication.ts";
import { retrySentences } from "../../../../../reports/documents/run/calls.ts";
import { loadAny } from "../../../../../scenarios/systems/load.ts";
import { RUNTIMES } from "../../../../../scenarios/systems/runtime/scenario.ts";
import { applicationOf, run, service, steady } from "./service.ts";

const REQUESTS = 10;
const GAP = 10_000;
/** The runtimes' own overhead could reorder two events that are closer than this. */
const TIE = 40;

/** A FIFO queue with retrying callers, in milliseconds. Returns undefined if the outcome depends on a near tie. */
function oracle({ time, workers, queueLimit, timeout, attempts, backoff, budget }) {
  const counts = { calls: 0, attempts: 0, timeouts: 0, retriesDenied: 0, failed: 0, rejected: 0, wasted: 0 };
  const events = Array.from({ length: REQUESTS }, (_, i) => ({ at: i * GAP, attempt: 1 }));
  const ends = [];
  let tokens = 200;
  let isTied = Math.abs(time - timeout) < TIE;
  const fail = (at, attempt) => {
    const isDenied = attempt < attempts && budget !== undefined && tokens < 100;
    if (isDenied) counts.retriesDenied++;
    if (isDenied || attempt === attempts) return counts.failed++;
    tokens -= 100;
    events.push({ at: at + backoff * 2 ** (attempt - 1), attempt: attempt + 1 });
  };
  while (events.length > 0) {
    const { at, attempt, expires } = events.sort((a, b) => a.at - b.at).shift();
    isTied ||= [events[0]?.at, ...ends].some((other) => Math.abs(other - at) < TIE);
    if (expires) {
      counts.timeouts++;
      counts.wasted++;
      fail(at, attempt);
      continue;
    }
    counts.attempts++;
    if (attempt === 1) {
      counts.calls++;
      tokens = Math.min(200, tokens + budget);
    }
    if (ends.filter((end) => end > at).length >= workers + queueLimit) {
      counts.rejected++;
      fail(at, attempt);
      continue;
    }
    ends.push(Math.max(at, ends.at(-workers) ?? 0) + time);
    isTied ||= Math.abs(ends.at(-1) - at - timeout) < TIE;
    if (ends.at(-1) > at + timeout) events.push({ at: at + timeout, attempt, expires: true });
  }
  return isTied ? undefined : counts;
}

const queues = fc.noBias(
  fc.record({
    time: fc.integer({ min: 5_000, max: 30_000 }),
    workers: fc.integer({ min: 1, max: 2 }),
    queueLimit: fc.integer({ min: 0, max: 4 }),
    timeout: fc.integer({ min: 8_000, max: 45_000 }),
    attempts: fc.integer({ min: 1, max: 4 }),
    backoff: fc.integer({ min: 500, max: 6_000 }),
    budget: fc.constantFrom(undefined, 10, 50),
  }),
);

const CALLERS = ["rpc", "openfaas", "nightcore"].flatMap((system) =>
  ["call", "client", "store"].map((caller) => [system, caller]),
);

test.each([...CALLERS, ["lambda", "store"]])(
  "on %s, the counts of a %s equal those of the queue",
  (system, caller) => {
    fc.assert(
      fc.property(queues, fc.constantFrom("sleep", "cpu"), (queue, work) => {
        const expected = oracle(caller === "store" ? { ...queue, queueLimit: Infinity } : queue);
        fc.pre(expected !== undefined);
        const { time, workers, queueLimit, timeout, attempts, backoff, budget } = queue;
        const retry = { attempts, backoff: `${backoff}ms`, budget: budget && `${budget}%`, budgetReserve: 2 };
        const policy = { timeout: `${timeout}ms`, retry };
        const back = service([{ [work]: `${time}ms` }], { workers, queueLimit, cores: 2 });
        const step =
          caller === "store"
            ? { store: { to: "db", command: "get", ...policy } }
            : { call: { to: "back.Do", ...policy } };
        const application = {
          name: "app",
          stores: { db: { kind: "generic", latency: `${time}ms`, concurrency: workers } },
          functions: { front: service([step], { workers: REQUESTS }), back },
          requests: { do: { call: caller === "client" ? "back.Do" : "front.Do" } },
        };
        const { calls, request } = run(system, application, {
          duration: "1500s",
          nightcore: { callTimeout: "0s" },
          lambda: { delay: "1ms" },
          workload: steady(1_000 / GAP, {
            stop: `${REQUESTS * GAP + 1}ms`,
            ...(caller === "client" && policy),
          }),
        });
        const totals = Object.keys(expected).map((field) => [
          field,
          calls.reduce((sum, each) => sum + each[field], 0),
        ]);
        expect(Object.fromEntries(totals)).toEqual(expected);
        expect(request.count).toBe(REQUESTS - expected.failed);
        expect(retrySentences({ calls }, "")).toHaveLength(expected.attempts >= 12 ? 1 : 0);
      }),
      { numRuns: 12, endOnFailure: true },
    );
  },
);

describe.each(RUNTIMES)("on %s", (system) => {
  test("independent errors fail a call with the error rate to the power of its attempts", () => {
    const application = applicationOf(service([], { errorRate: "50%" }), { retry: { attempts: 2 } });
    const { calls, attempts, failed } = run(system, application, { workload: steady(300) }).callsTo("back");
    expect(attempts / calls).toBeCloseTo(1.5, 1);
    expect(failed / calls).toBeCloseTo(0.25, 1);
  });

  test("work is wasted at every level below the caller that timed out", () => {
    const back = service([{ store: { to: "db", command: "get" } }]);
    const application = applicationOf(back, {}, { stores: { db: { kind: "generic", latency: "200ms" } } });
    const { callsTo, request } = run(system, application, {
      workload: steady(5, { timeout: "100ms", stop: "3s" }),
    });
    expect(request.unknown).toBeGreaterThan(10);
    for (const target of ["front", "back", "store-db"]) expect(callsTo(target).wasted).toBe(request.unknown);
  });

  test("a background message is delivered, but does not delay its sender", () => {
    const queues = { q: { consumer: { name: "reader", steps: [] } } };
    const sending = (wait) =>
      run(system, applicationOf(service([{ publish: { to: "q", wait } }]), {}, { queues }), {
        workload: steady(5, { stop: "3s" }),
        faults: [{ at: "0s", delay: { of: "queue-q", by: "300ms" } }],
      });
    const { request, messages } = sending(false);
    expect(request.p50Nanos).toBeLessThan(50e6);
    expect(messages.find(({ kind }) => kind === "deliver").count).toBe(request.count);
    expect(sending(true).request.p50Nanos).toBeGreaterThan(300e6);
  });

  test("under crashes and partitions, every request ends, the invariants hold and both interpreters agree", () => {
    const policies = fc.record({
      timeout: fc.constantFrom("3ms", "10ms", "40ms"),
      retry: fc.record({
        attempts: fc.integer({ min: 1, max: 3 }),
        backoff: fc.constantFrom("0ms", "5ms"),
        jitter: fc.constant("50%"),
        budget: fc.constantFrom(undefined, "20%"),
      }),
    });
    const faults = fc
      .tuple(
        fc.integer({ min: 0, max: 300 }),
        fc.constantFrom("crash", "pause", "partition"),
        fc.constantFrom("service back", "service front", "store-db"),
      )
      .map(([at, kind, target]) => ({ at: `${at}ms`, for: "80ms", [kind]: target }));
    const languages = fc.constantFrom("go", "cpp", "node");
    const onNightcore = system.startsWith("nightcore");
    fc.assert(
      fc.property(
        policies,
        policies,
        fc.option(policies, { freq: 2 }),
        fc.array(faults, { maxLength: 2 }),
        languages,
        fc.boolean(),
        (call, store, client, faults, language, isLarge) => {
          const size = isLarge ? "4KiB" : "64B";
          const log = system === "nightcore-boki" ? [{ log: { operation: "append" } }] : [];
          const steps = [
            { cpu: "exponential 2ms" },
            ...log,
            { store: { to: "db", command: "get", ...store } },
          ];
          const calling = [{ call: { to: "back.Do", input: size, ...call } }, ...log];
          const application = {
            name: "app",
            stores: { db: { kind: "generic", latency: "exponential 4ms" } },
            functions: {
              front: service(language === "cpp" ? calling : [{ parallel: [calling, calling] }], { language }),
              back: {
                language,
                replicas: 3,
                workers: 2,
                queueLimit: 1,
                errorRate: "10%",
                methods: { Do: { steps, output: size } },
              },
            },
            requests: { do: { call: "front.Do" } },
          };
          const fields = {
            duration: "4s",
            check: onNightcore,
            cluster: { nodes: 2 },
            healthCheck: { detectionTime: "50ms" },
            faults,
            workload: steady(100, { stop: "400ms", ...client }),
          };
          const fast = run(system, application, fields);
          expect(fast.violations).toEqual([]);
          expect(fast.unfinished).toBe(0);
          expect(run(system, application, fields, "checked").digests).toEqual(fast.digests);
        },
      ),
      { numRuns: 6, endOnFailure: true },
    );
  });
});

test("jitter and the maximum shorten the backoff", () => {
  // One in three successful calls has waited for one backoff.
  const meanOf = (retry) =>
    run(
      "rpc",
      applicationOf(service([], { errorRate: "50%" }), {
        retry: { attempts: 2, backoff: "300ms", ...retry },
      }),
      { duration: "20s", workload: steady(500) },
    ).request.meanNanos / 100e6;
  expect(meanOf({})).toBeCloseTo(1, 0.7);
  expect(meanOf({ jitter: "100%" })).toBeCloseTo(0.5, 1);
  expect(meanOf({ maxBackoff: "60ms" })).toBeCloseTo(0.2, 1);
});

test.each(["rpc", "openfaas", "lambda"])(
  "%s times out a call only if the scenario says so, and reports it",
  (system) => {
    const application = applicationOf(service([{ sleep: "60s" }]));
    const fields = { duration: "100s", workload: steady(1, { stop: "5500ms" }) };
    expect(run(system, application, fields).request).toMatchObject({ count: 5, failed: 0 });
    const timed = run(system, application, { ...fields, nightcore: { callTimeout: "30s" } });
    expect(timed.request.failed).toBe(5);
    expect(timed.warnings.join()).toMatch(/nightcore.callTimeout .* 5 calls/);
  },
);

test("the shipped retry storm outlasts its burst, except with the budget", () => {
  const file = "scenarios/retry-storm.yaml";
  const [storm, budgeted] = loadAny(readFileSync(file, "utf8"), file, { set: [] }).variants.map(
    ({ scenario }) => {
      const { operations, intervalNanos } = runReplication({
        scenario,
        seed: 1,
        replication: 0,
        mode: "fast",
      }).series;
      return operations[0].completed.slice(30e9 / intervalNanos).reduce((sum, each) => sum + each) / 30;
    },
  );
  // The shortest calls still finish in time, because they share the threads with the backlog.
  expect(storm).toBeLessThan(40);
  expect(budgeted).toBeGreaterThan(190);
});
