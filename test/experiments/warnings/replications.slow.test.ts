/** The warnings of several replications, against those of the same seeds run one at a time. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { append, ask, choose, defineFunctions } from "../../../api/functions.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { variantResult } from "../../../experiments/run/run.ts";
import { useFunctions } from "../../../models/applications/program-registry.ts";
import { load, service, steady } from "../../scenarios/systems/runtime/services/service.ts";

/** Returns a program that runs `steps` in one of `odds` calls. */
const rarely = (odds, steps) => ({
  *run() {
    if ((yield* choose(odds)) === 0) yield* steps();
  },
});
const update = (table) => ask("tables", "update", { table, key: "k", add: { n: 1 } });

useFunctions(
  defineFunctions({
    "merged.hot": { run: () => update("views") },
    "merged.read": rarely(4, () => ask("tables", "get", { table: "settings", key: "k" })),
    "merged.write": rarely(25, () => update("settings")),
    "merged.note": rarely(8, function* () {
      yield* append([1 + (yield* choose(1_000))], 100, "note");
    }),
  }).functions,
);

const application = (steps, more = {}) => ({
  name: "app",
  stores: { tables: { kind: "dynamodb" } },
  functions: { front: service(steps, more) },
  requests: { do: { call: "front.Do" } },
});
const poisson = (rate, more = {}) => [{ name: "users", arrival: { poisson: { rate, ...more } } }];

const blockedTrim = (fields) =>
  load("nightcore-boki", application([{ run: "merged.note" }]), {
    duration: "1s",
    workload: steady(10),
    boki: { engineCache: "on", localCut: "2ms", globalCut: "2ms" },
    collection: { objects: "on", checkpointAfter: "200ms", reportEvery: "100ms", snapshotLifetime: "100ms" },
    ...fields,
    cluster: { nodes: 1 },
  });

/** Each scenario is near the threshold of its warning, so that the seed decides. */
const CONDITIONS = [
  {
    name: "a blocked trim",
    needs: "some",
    sentence: /could not trim past a record/,
    scenario: blockedTrim({}),
  },
  {
    name: "a hot key",
    needs: "some",
    sentence: /throttled the key/,
    scenario: load("rpc", application([{ run: "merged.hot" }]), {
      duration: "505ms",
      workload: poisson("3k/s", { connections: 2_000 }),
    }),
  },
  {
    name: "rising latency",
    needs: "some",
    sentence: /^request did not reach a steady state: .* rose/,
    scenario: load("rpc", application([{ sleep: "10ms" }], { workers: 1 }), {
      duration: "3s",
      workload: poisson("100/s"),
    }),
  },
  {
    name: "a fault without a target",
    needs: "some",
    sentence: /never fired/,
    scenario: load("nightcore", application([{ sleep: "10ms" }]), {
      duration: "300ms",
      workload: poisson("70/s"),
      faults: [{ at: "200ms", crash: "any running worker" }],
    }),
  },
  {
    name: "an unwritten table",
    needs: "every",
    sentence: /nothing was ever written/,
    scenario: load("rpc", application([{ run: "merged.read" }, { run: "merged.write" }]), {
      duration: "500ms",
    }),
  },
];

const warningsOf = (scenario, replications) =>
  variantResult({ name: "base", settings: {}, scenario }, replications, undefined).warnings;

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

function expectMerged(scenario, runs, sentence, needs) {
  const raises = runs.map((run) => warningsOf(scenario, [run]).some((each) => sentence.test(each)));
  expect(new Set(raises), "the runs must differ").toEqual(new Set([true, false]));
  fc.assert(
    fc.property(fc.shuffledSubarray([...runs.keys()], { minLength: 2, maxLength: 4 }), (chosen) => {
      const replications = chosen.map((i) => runs[i]);
      const found = warningsOf(scenario, replications).filter((each) => sentence.test(each));
      expect(found).toHaveLength(Number(chosen[needs]((i) => raises[i])));
      const count = chosen.filter((i) => raises[i]).length;
      for (const text of found)
        expect(/(\d+) of (\d+) replications/.exec(text)?.slice(1).map(Number)).toEqual(
          count < chosen.length ? [count, chosen.length] : undefined,
        );
    }),
    { seed: 1, numRuns: 60 },
  );
}

const runsOf = (scenario, seeds) =>
  seeds.map((seed) => runReplication({ scenario, seed, replication: 0, mode: "fast" }));

test.each(CONDITIONS)(
  "$name is reported once if $needs replication has it",
  ({ scenario, sentence, needs }) => {
    expectMerged(scenario, runsOf(scenario, SEEDS), sentence, needs);
  },
);

test("healthy replications do not hide lagging consumers", () => {
  const scenario = load("rpc", application([{ sleep: "1ms" }]), { duration: "500ms" });
  const runs = runsOf(scenario, SEEDS).map((run, i) => {
    const counted = (operation, count) => ({ ...run.operations[0], operation, count });
    return {
      ...run,
      operations: [...run.operations, counted("push", 2_000), counted("delivery", 2_000 - 30 * i)],
    };
  });
  expectMerged(scenario, runs, /fell behind/, "some");
});

test("replications whose trims stop at different tags give one warning", () => {
  const scenario = blockedTrim({ workload: steady(50) });
  const runs = runsOf(scenario, [1, 2]);
  const [first, second, both] = [[runs[0]], [runs[1]], runs].map((some) =>
    warningsOf(scenario, some).filter((each) => each.includes("could not trim")),
  );
  expect([first.length, second.length]).toEqual([1, 1]);
  expect(first).not.toEqual(second);
  expect(both).toEqual(first);
});
