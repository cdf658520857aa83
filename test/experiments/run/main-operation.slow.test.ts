/**
 * Checks the choice of the main operation against deployments whose answer is known by construction. The oracle
 * reads the deployment, whereas bokisim sees only the names and counts of the operations.
 */

import fc from "fast-check";
import { expect, test } from "vitest";
import { compareScenarios } from "../../../experiments/compare/comparison.ts";
import { mainOperation, mainOperations } from "../../../experiments/run/operation-order.ts";
import { verdicts } from "../../../reports/documents/studies/comparison.ts";

interface Deployment {
  readonly isApplication: boolean;
  readonly counts: Readonly<Record<string, number>>;
  readonly expected: string;
  /** Whether the names alone show the answer, as they must in a result of an earlier version. */
  readonly isEvident: boolean;
}

const count = fc.integer({ min: 100, max: 10_000 });
const some = (names: readonly string[]): fc.Arbitrary<Record<string, number>> =>
  fc.dictionary(fc.constantFrom(...names), fc.integer({ min: 0, max: 100_000 }));
const logSteps = some(["append", "readPrev", "readNext", "setAuxData", "trim"]);

/** Open-loop workloads on Boki, of which one has most of the calls. */
const openLoop = fc
  .tuple(fc.shuffledSubarray(["a", "m", "z"], { minLength: 1 }), count, logSteps)
  .map(([names, calls, steps]): Deployment => {
    const own = names.map((name, i) => [`call ${name}`, i === 0 ? calls : Math.floor(calls / 5)]);
    const counts = { ...steps, ...Object.fromEntries(own) };
    return { isApplication: false, counts, expected: `call ${names[0]}`, isEvident: true };
  });

/** Clients that call a log or a user's system directly. */
const direct = fc
  .tuple(fc.constantFrom("append", "place", "put"), count, fc.constantFrom("get", "read"), some(["comeBack"]))
  .map(([usual, calls, rare, events]): Deployment => {
    const counts = { ...events, [usual]: calls, [rare]: Math.floor(calls / 10) };
    return { isApplication: false, counts, expected: usual, isEvident: true };
  });

const application = fc
  .record({
    requests: count,
    isEndless: fc.boolean(),
    listsFailedRequests: fc.boolean(),
    measures: fc.constantFrom("nothing", "delivery", "each request", "rare requests"),
    name: fc.constantFrom("Checkout", "payment"),
    steps: logSteps,
    others: some(["restart", "conflict", "handler Cart"]),
  })
  .filter(({ isEndless, measures }) => !isEndless || measures !== "nothing")
  .map(({ requests, isEndless, listsFailedRequests, measures, name, steps, others }): Deployment => {
    const ended = isEndless ? 0 : requests;
    const isListed = !isEndless || listsFailedRequests;
    const own = {
      nothing: {},
      delivery: { push: requests, pop: requests, delivery: Math.floor(requests / 3), done: requests },
      "each request": { [name]: requests },
      "rare requests": { [name]: Math.floor(requests / 20) },
    }[measures];
    const isRepresentative = measures === "each request" || (measures === "rare requests" && isEndless);
    return {
      isApplication: true,
      counts: { ...steps, ...others, ...own, ...(isListed && { request: ended, "request buy": ended }) },
      expected: measures === "delivery" ? "delivery" : isRepresentative ? name : "request",
      isEvident: isListed || measures === "delivery",
    };
  });

const runOf = ({ counts }: Deployment) => ({
  operations: Object.entries(counts).map(([operation, count]) => ({ operation, count })),
});

test("the main operation is the application's own measurement, or else what the clients see", () => {
  fc.assert(
    fc.property(fc.oneof(openLoop, direct, application), (deployment) => {
      const run = runOf(deployment);
      const reversed = { operations: run.operations.toReversed() };
      expect(mainOperation(run, deployment.isApplication)).toBe(deployment.expected);
      expect(mainOperation(reversed, deployment.isApplication)).toBe(deployment.expected);
      expect(mainOperations([[{ ...run, main: deployment.expected }]])).toEqual([deployment.expected]);
      if (deployment.isEvident) expect(mainOperation(run)).toBe(deployment.expected);
    }),
    { numRuns: 1_000, endOnFailure: true },
  );
});

test("different systems are each compared by what their clients see", () => {
  fc.assert(
    fc.property(openLoop, direct, (boki, other) => {
      expect(mainOperations([[runOf(other)], [runOf(boki)]])).toEqual([other.expected, boki.expected]);
    }),
    { numRuns: 300, endOnFailure: true },
  );
});

test("the default metric shows a pause in full, whatever the system and the number of workers", async () => {
  const others = [
    "{ system: corfu, faults.0.pause: sequencer-1 }",
    "{ system: raft, settings: { nodes: 1 }, faults.0.pause: node-1 }",
  ];
  const cases = fc.record({
    pauseMillis: fc.integer({ min: 60, max: 90 }),
    workers: fc.integer({ min: 1, max: 2 }),
    other: fc.constantFrom(...others),
  });
  await fc.assert(
    fc.asyncProperty(cases, async ({ pauseMillis, workers, other }) => {
      const text = `
name: paused
duration: 700ms
warmup: 100ms
workload: [{ name: w, arrival: { poisson: { rate: 1k/s } }, mix: { append: 100% } }]
faults: [{ at: 300ms, for: ${pauseMillis}ms, pause: primary }]
variants:
  - { name: Boki, set: { cluster: { engines: 2, workersPerEngine: ${workers} } } }
  - { name: other, set: ${other} }`;
      const options = {
        metric: undefined,
        precision: 1,
        replicationsMin: 2,
        replicationsMax: 2,
        jobs: 1,
        set: [],
      };
      const result = await compareScenarios([{ file: "paused.yaml", text }], "0", options);
      // The slowest 1% of the requests arrive in the first 7 ms of the pause, and wait for the rest of it.
      for (const { compared } of result.variants)
        expect(compared[0]!.value.mean / 1e6).toBeGreaterThan(pauseMillis - 20);
      // Fewer than 1% of the appends can hold a worker, so their p99 misses the pause.
      expect(verdicts(result).filter((each) => each.includes("append omits most"))).toHaveLength(1);
      expect(result.variants[1]!.warnings ?? []).toEqual([]);
    }),
    { numRuns: 4, endOnFailure: true },
  );
});
