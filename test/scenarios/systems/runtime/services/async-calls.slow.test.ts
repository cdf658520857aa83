/**
 * The report of asynchronous calls, against a timetable that is computed by hand.
 *
 * A request arrives every 10 s and calls `job` asynchronously. The job reads a store, which times out while the
 * store is paused, and then sleeps. Each kind of event has its own second within those 10 s, so that the few
 * milliseconds that a runtime adds cannot change their order.
 */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { assess } from "../../../../../experiments/run/health.ts";
import { summaryOf } from "../../../../../reports/documents/run/summary.ts";
import { RUNTIMES, type Runtime } from "../../../../../scenarios/systems/runtime/scenario.ts";
import { run, service, steady } from "./service.ts";

/** All times are in seconds. */
interface Timetable {
  readonly warmup: number;
  readonly end: number;
  readonly sleep: number;
  readonly alwaysFails: boolean;
  readonly pause: readonly [from: number, until: number];
  readonly crash: { readonly at: number; readonly target: string } | undefined;
}

/** Follows each call through its attempts. */
function expected(system: Runtime, { warmup, end, sleep, alwaysFails, pause, crash }: Timetable) {
  const counts = { succeeded: 0, unsuccessful: 0, retrying: 0, retries: 0 };
  for (let arrival = 10; arrival < end; arrival += 10) {
    const waits = system === "lambda" ? [60, 120] : [];
    for (let start = arrival, since = arrival, hasFailed = false; ;) {
      const timesOut = pause[0] < start && start < pause[1];
      let finish = timesOut ? start : start + sleep;
      // The gateway also holds the calls that wait for a retry.
      const exposedFrom = crash?.target === "gateway" ? since : start;
      const crashes = crash !== undefined && exposedFrom < crash.at && crash.at < finish;
      if (crashes) finish = crash.at;
      if (finish > end) {
        if (hasFailed) counts.retrying++;
        break;
      }
      const succeeds = !(timesOut || crashes || alwaysFails);
      const wait = succeeds || (crashes && crash.target === "gateway") ? undefined : waits.shift();
      if (finish > warmup) counts[succeeds ? "succeeded" : wait === undefined ? "unsuccessful" : "retries"]++;
      if (wait === undefined) break;
      [start, since, hasFailed] = [finish + wait, finish, true];
    }
  }
  return counts;
}

const tens = (min: number, max: number, second: number): fc.Arbitrary<number> =>
  fc.integer({ min, max }).map((count) => 10 * count + second);

/** The targets whose crash ends a call that is running. */
function crashTargets(system: Runtime, fromWebServer: boolean): string[] {
  if (system === "lambda") return ["service job", "gateway"];
  if (system === "rpc" || system === "openfaas") return ["service job"];
  return ["service job", fromWebServer ? "gateway" : "engine-1"];
}

function simulate(system: Runtime, timetable: Timetable, fromWebServer = false, settings: object = {}) {
  const { warmup, end, sleep, alwaysFails, pause, crash } = timetable;
  const steps = [{ store: { to: "db", command: "get", timeout: "50ms" } }, { sleep: `${sleep}s` }];
  const application = {
    name: "app",
    stores: { db: { kind: "generic", latency: "1ms" } },
    functions: {
      front: service([{ callAsync: "job.Do" }]),
      job: service(steps, { errorRate: alwaysFails ? 1 : 0, minWorkers: 6, ...settings }),
    },
    requests: { do: fromWebServer ? { web: [{ callAsync: "job.Do" }] } : { call: "front.Do" } },
  };
  return run(system, application, {
    warmup: `${warmup}s`,
    duration: `${end - warmup}s`,
    cluster: { nodes: 1 },
    workload: steady(0.1),
    faults: [
      { at: `${pause[0]}s`, for: `${pause[1] - pause[0]}s`, pause: "store-db" },
      ...(crash === undefined ? [] : [{ at: `${crash.at}s`, for: "200ms", crash: crash.target }]),
    ],
  });
}

const summarize = (variant) => summaryOf({ variants: [variant], warmupNanos: 0, invariantsChecked: false });

describe.each(RUNTIMES)("on %s", (system) => {
  test("the summary accounts for every asynchronous call that did not succeed", () => {
    const cases = fc.boolean().chain((fromWebServer) =>
      fc.record({
        fromWebServer: fc.constant(fromWebServer),
        settings: fc.constantFrom({}, { workers: 6 }, { coldStart: "5ms" }, { language: "cpp" }),
        timetable: fc.record({
          warmup: tens(0, 8, 9.5),
          end: tens(system === "lambda" ? 15 : 10, system === "lambda" ? 45 : 14, 9.5),
          sleep: fc.constantFrom(0.5, 20.5),
          alwaysFails: fc.boolean(),
          pause: fc
            .tuple(tens(0, 9, 9), tens(1, 9, 0))
            .map(([from, length]) => [from, from + length] as const),
          crash: fc.option(
            fc.record({ at: tens(1, 9, 3), target: fc.constantFrom(...crashTargets(system, fromWebServer)) }),
            { nil: undefined, freq: 4 },
          ),
        }),
      }),
    );
    fc.assert(
      fc.property(cases, ({ timetable, fromWebServer, settings }) => {
        const result = simulate(system, timetable, fromWebServer, settings);
        const {
          succeeded = 0,
          failed = 0,
          lost = 0,
          retrying = 0,
          retries = 0,
        } = result.asyncCalls?.[0] ?? {};
        const truth = expected(system, timetable);
        expect({ succeeded, unsuccessful: failed + lost, retrying, retries }).toEqual(truth);
        if (timetable.crash === undefined) expect(lost).toBe(0);

        const bad = truth.unsuccessful + truth.retrying;
        const sentence = summarize(result).sentences.find((each) => each.includes("asynchronous call"));
        if (bad === 0) return void expect(sentence).toBeUndefined();
        const [, percent, total] = /^([\d.]+)% of (\d+) .* job /.exec(sentence!)!;
        expect(Number(total)).toBe(bad + truth.succeeded);
        expect(Math.abs(Number(percent) - (100 * bad) / Number(total))).toBeLessThanOrEqual(0.5);
      }),
      { numRuns: system === "lambda" ? 60 : 20, endOnFailure: true },
    );
  });

  test("failures come first in a summary whose requests all succeeded", () => {
    const functions = { front: service([{ callAsync: "job.Do" }]), job: service([], { errorRate: "100%" }) };
    const result = run(system, { name: "app", functions, requests: { do: { call: "front.Do" } } });
    const { verdict, sentences } = summarize(result);
    expect(result.request.failed).toBe(0);
    expect(verdict).toBe("warning");
    expect(sentences[0]).toMatch(/^100(\.0)?% of \d+ asynchronous calls to job/);
  });
});

test.each([
  ["nightcore", "failed", []],
  ["rpc", "lost", [{ at: "4s", crash: "service job" }]],
] as const)("%s reports the accepted calls that it drops from a queue as %s", (system, outcome, faults) => {
  const job = service([{ sleep: "1min" }], { workers: 1, ...(system === "nightcore" && { queueLimit: 2 }) });
  const functions = { front: service([{ callAsync: "job.Do" }]), job };
  const { asyncCalls, request } = run(
    system,
    { name: "app", functions, requests: { do: { call: "front.Do" } } },
    { faults, cluster: { nodes: 1 }, workload: steady(5, { requests: 10 }) },
  );
  expect(request.count).toBe(10);
  expect(asyncCalls[0][outcome]).toBe(outcome === "failed" ? 7 : 10);
});

test("the assessment of several runs also counts the runs in which all calls succeeded", () => {
  const calls = (target: string, succeeded: number, failed: number) => ({
    target,
    succeeded,
    failed,
    lost: 0,
    retrying: 0,
    retries: 0,
  });
  const runs = [{ asyncCalls: [calls("a", 9, 1), calls("b", 5, 0)] }, { asyncCalls: [calls("a", 10, 0)] }];
  expect(assess(runs)).toMatchObject([{ kind: "asyncFailures", targets: ["a"], succeeded: 19, failed: 1 }]);
});
