/** Faults at the operations of function code: the scenario field, and the search that places them. */

import fc from "fast-check";
import { expect, test } from "vitest";
import * as api from "../../../api/functions.ts";
import { evaluateTrial, kindOf } from "../../../experiments/fuzz/scenario-faults/evaluate-trial.ts";
import { scenarioText } from "../../../experiments/fuzz/scenario-faults/found-scenario.ts";
import { listSingleFaults } from "../../../experiments/fuzz/scenario-faults/placements.ts";
import { type FoundTrial, searchFaults } from "../../../experiments/fuzz/scenario-faults/search.ts";
import type { SearchTask } from "../../../experiments/fuzz/scenario-faults/search-work.ts";
import {
  type FailedTrial,
  runTrials,
  shrinkTrial,
} from "../../../experiments/fuzz/scenario-faults/trials.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { variantResult } from "../../../experiments/run/run.ts";
import type { Workers } from "../../../experiments/runner/workers.ts";
import { useFunctions } from "../../../models/applications/program-registry.ts";
import type { OperationFault } from "../../../models/system/operations/faults.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const MILLISECOND = 1e6;

const add = (key: string) => api.ask("tables", "update", { table: "counts", key, add: { n: 1 } });
function* countOf(key: string): api.FunctionSteps<number> {
  return ((yield* api.ask("tables", "get", { table: "counts", key })) as { n: number } | undefined)?.n ?? 0;
}

type Code = (request: number) => api.FunctionSteps<unknown>;

/** Registers the code of `Work.Run`, and the condition that `Auditor.Audit` checks. */
function define(work: Code, isConsistent: () => api.FunctionSteps<boolean>): void {
  const programs = api.defineFunctions({
    work: { description: "", run: (_, { request }) => work(request) },
    audit: {
      description: "",
      measures: ["good", "bad"],
      *run() {
        yield* api.measured((yield* isConsistent()) ? "good" : "bad", yield* api.now());
      },
    },
  });
  useFunctions(programs.functions);
}

const APPLICATION = `name: counts
stores: { tables: { kind: dynamodb } }
functions:
  Work: { language: go, methods: { Run: { steps: [{ run: work }] } } }
  Auditor: { language: go, methods: { Audit: { steps: [{ run: audit }] } } }
requests: { work: { call: Work.Run }, audit: { call: Auditor.Audit } }
mixes: { work: { work: 1 }, audit: { audit: 1 } }
`;
const SCENARIO = `name: counts
system: nightcore
application: counts.app.yaml
warmup: 0s
duration: 4s
workload:
  - { name: users, arrival: { constantRate: { rate: 5/s } }, mix: work, stop: 900ms }
  - { name: auditors, arrival: { constantRate: { rate: [{ from: 3500ms, rate: 10/s }] } }, mix: audit }
heal: 1s
expect: [bad.count = 0, good.count > 0]
`;
const CRASHES = "faults=[{ at: 1ms, for: 1ms, crash: any running worker of Work }]";

const load = (set: readonly string[], text = SCENARIO): AnyScenario =>
  loadAny(text, "counts.yaml", { set, applications: { "counts.app.yaml": APPLICATION } });

/** Searches on this thread, which alone has the programs. Also returns every failing run. */
async function search(set: readonly string[], runs: number, seed = 1) {
  const failed: FailedTrial[] = [];
  const perform = async (_: unknown, task: SearchTask) => {
    if (task.kind === "pilot") return listSingleFaults(task.space, task.seed);
    if (task.kind === "shrink") return shrinkTrial(task.space, task.trial, task.failure, task.attempts);
    const batch = runTrials(task.space, task.seed, task.from, task.count);
    failed.push(...batch.failed);
    return batch;
  };
  const workers = { perform } as Workers;
  return { ...(await searchFaults(load(set), { runs, seed, jobs: 1, workers, shrinkAttempts: 60 })), failed };
}

const saved = (found: FoundTrial): AnyScenario => load([], scenarioText(found, "found", ".", []));

function run(scenario: AnyScenario) {
  const spec = {
    scenario,
    seed: scenario.seed,
    replication: 0,
    mode: "fast",
    recordsOperations: true,
  } as const;
  return variantResult({ name: "base", settings: {}, scenario }, [runReplication(spec)], undefined);
}

/** Two counters that must agree, with a window between their updates. */
function defineWindow(): void {
  define(
    function* () {
      yield* add("first");
      yield* add("second");
    },
    function* () {
      return (yield* countOf("first")) === (yield* countOf("second"));
    },
  );
}

// ---- The search against programs with a known window --------------------------------------------------------

/** Each program makes these requests in order. `window` has the positions of two writes that must both happen. */
const programs = fc
  .record({
    before: fc.array(fc.constantFrom("write", "read"), { maxLength: 1 }),
    between: fc.array(fc.constantFrom("write", "read"), { maxLength: 1 }),
    after: fc.array(fc.constantFrom("write", "read"), { maxLength: 1 }),
    hasBug: fc.boolean(),
    pauses: fc.boolean(),
  })
  .map(({ before, between, after, ...rest }) => ({
    ...rest,
    steps: [...before, "write", ...between, "write", ...after],
    window: [before.length + 1, before.length + between.length + 2] as const,
  }));

const settings = fc.record({
  system: fc.constantFrom("nightcore", "nightcore-boki"),
  arrival: fc.constantFrom(
    "{ constantRate: { rate: 4/s } }",
    "{ poisson: { rate: 100/s } }",
    "{ closedLoop: { clients: 2, think: 150ms } }",
  ),
  warmup: fc.constantFrom("0s", "400ms"),
  nodes: fc.integer({ min: 1, max: 2 }),
  listsCrashes: fc.boolean(),
  seed: fc.integer({ min: 1, max: 1_000 }),
});

const nameOf = ({ kind, when, operation }: Pick<OperationFault, "kind" | "when" | "operation">): string =>
  `${kind} ${when} ${operation}`;

test("a search reports exactly the faults inside a window, with one request and one fault", async () => {
  const property = fc.asyncProperty(programs, settings, async (program, given) => {
    const { steps, window, hasBug, pauses } = program;
    const [first, second] = window;
    define(
      function* () {
        for (const [i, step] of steps.entries()) {
          yield* step === "write" ? add(`key${i + 1}`) : countOf("other");
          if (pauses) yield* api.sleep(MILLISECOND);
        }
      },
      function* () {
        const lead = (yield* countOf(`key${first}`)) - (yield* countOf(`key${second}`));
        return hasBug ? lead === 0 : lead >= 0;
      },
    );
    const kinds = given.listsCrashes ? (["crash"] as const) : (["crash", "timeout", "stall"] as const);
    const all = kinds.flatMap((kind) =>
      steps.flatMap((_, i) =>
        (["before", "after"] as const).map((when) => ({ kind, when, operation: i + 1 })),
      ),
    );
    // A crash or an uncaught timeout ends the call. That matters if only the first write has happened.
    const harmful = all.filter(({ kind, when, operation }) => {
      const done = when === "after" ? operation : operation - 1;
      return hasBug && kind !== "stall" && done >= first && done < second;
    });
    const set = [
      `system=${given.system}`,
      `workload.users.arrival=${given.arrival}`,
      `warmup=${given.warmup}`,
      `cluster.nodes=${given.nodes}`,
      // An engine does not repeat a handshake that a partition has dropped, so it must reconnect after `heal`.
      "nightcore.gatewayRetryWait=1s",
      ...(given.listsCrashes ? [CRASHES] : []),
    ];
    const { failed, findings, variants, outcome } = await search(set, 2 * all.length, given.seed);

    expect(variants[0]!.operationFaults).toMatchObject({ listed: all.length, singles: all.length });
    const placed = failed.flatMap(({ trial }) => trial.operationFaults ?? []).map(nameOf);
    // A crash anywhere can also end a concurrent call inside its window.
    const mayOverlap = hasBug && !given.arrival.includes("constantRate");
    if (mayOverlap) expect(placed).toEqual(expect.arrayContaining(harmful.map(nameOf)));
    else expect(placed.sort()).toEqual(harmful.map(nameOf).sort());
    expect([outcome === "failed", findings.length]).toEqual([hasBug, hasBug ? 1 : 0]);
    for (const found of findings) {
      expect(found.trial).toMatchObject({
        faults: [],
        operationFaults: [{ method: "Work.Run", call: 1, kind: "crash" }],
        requests: { users: 1, auditors: 1 },
      });
      expect(harmful.map(nameOf)).toContain(nameOf(found.trial.operationFaults![0]!));
      const replayed = run(saved(found));
      expect(replayed.expectations.map(({ held }) => held)).toEqual([false, false]);
      expect(replayed.operationTrace).toEqual(found.operationTrace);
    }
  });
  await fc.assert(property, { numRuns: 12, endOnFailure: true });
});

// ---- Examples -----------------------------------------------------------------------------------------------

test("a finding shows the operations with their values and source lines", async () => {
  defineWindow();
  const [found] = (await search([], 2)).findings;
  expect(found!.operationTrace!.faults).toEqual([
    expect.stringMatching(/^Work\.Run#1: crash after .*"first".*\(operation-faults\.slow\.test\.ts:\d+\)$/),
  ]);
  expect(found!.operationTrace!.lines.join("\n")).toMatch(/Auditor\.Audit#1 .*"first".* -> \{ n: 1 \}/);
  expect(found!.alsoBroken.map(kindOf)).toEqual(["expect2"]);
});

test("pairs find a bug in the recovery from a first fault", async () => {
  define(
    function* () {
      if ((yield* countOf("begun")) === (yield* countOf("ended"))) {
        yield* add("begun");
        yield* add("ended");
        return;
      }
      // The repair is not atomic either, and nothing repairs it.
      yield* add("repairsBegun");
      yield* add("ended");
      yield* add("repairsEnded");
    },
    function* () {
      return (yield* countOf("repairsBegun")) === (yield* countOf("repairsEnded"));
    },
  );
  const { findings } = await search([CRASHES, "nightcore.restart=10ms"], 80);
  expect(findings).toMatchObject([
    { trial: { faults: [], operationFaults: [{ call: 1 }, { call: 2 }], requests: { users: 2 } } },
  ]);
  expect(evaluateTrial(saved(findings[0]!)).broken.map(kindOf)).toContain("expect1");
});

test("a path that only later calls take gets faults, and keeps the requests that lead to it", async () => {
  define(
    function* () {
      yield* add("calls");
      if ((yield* countOf("calls")) !== 3) return;
      yield* add("first");
      yield* add("second");
    },
    function* () {
      return (yield* countOf("first")) === (yield* countOf("second"));
    },
  );
  const { findings } = await search([CRASHES], 24);
  expect(findings).toMatchObject([{ trial: { operationFaults: [{ call: 3 }], requests: { users: 3 } } }]);
});

test("a scenario that lists its faults gets only the crashes that it lists", async () => {
  defineWindow();
  for (const fault of ["pause: gateway", "crash: any idle worker", "crash: any running worker of Auditor"]) {
    const { variants } = await search([`faults=[{ at: 1ms, for: 1ms, ${fault} }]`], 1);
    expect(variants[0]!.operationFaults.listed).toBe(0);
  }
});

test("shrinking keeps the requests that other expectations need", async () => {
  defineWindow();
  const { findings } = await search(['expect=["bad.count = 0", "request work.count >= 3"]'], 2);
  expect(findings).toMatchObject([{ kind: "expect1", trial: { requests: { users: 3, auditors: 1 } } }]);
});

test("expectations that need different cases are separate findings", async () => {
  defineWindow();
  const { findings } = await search(['expect=["request.failed = 0", "bad.count = 0"]'], 8);
  // Run 1 breaks both, and its case for `bad.count` still does.
  expect(findings).toMatchObject([{ kind: "expect2", mergedKinds: ["expect1"] }]);
  define(
    function* () {
      yield* add("other");
      yield* add("first");
      yield* add("second");
    },
    function* () {
      return (yield* countOf("first")) === (yield* countOf("second"));
    },
  );
  const separate = await search(['expect=["request.failed = 0", "bad.count = 0"]'], 8);
  expect(separate.findings.map(({ kind, run }) => [kind, run])).toEqual([
    ["expect1", 1],
    ["expect2", 3],
  ]);
});

// ---- The field ----------------------------------------------------------------------------------------------

const withFault = (fault: string, ...set: string[]): AnyScenario =>
  load([`operationFaults=[{ in: Work.Run, ${fault} }]`, ...set]);

test("a stall ends at `heal`, and a later fault never fires", () => {
  defineWindow();
  const slowest = ({ operations }: ReturnType<typeof run>): number =>
    operations.find(({ operation }) => operation === "request work")!.maxNanos.mean / MILLISECOND;
  expect(slowest(run(withFault("operation: 1, stall: after, for: 300ms")))).toBeGreaterThan(300);
  expect(slowest(run(withFault("operation: 1, stall: after, for: 3s")))).toBeLessThan(1_000);
  const late = run(withFault("call: 4, operation: 1, crash: after", "heal=300ms"));
  expect(late.expectations.every(({ held }) => held)).toBe(true);
  expect(late.warnings).toContainEqual(expect.stringContaining("never fired"));
});

test("recording and checked mode do not change a run", () => {
  defineWindow();
  const scenario = withFault("operation: 1, crash: after");
  const { digest } = runReplication({ scenario, seed: scenario.seed, replication: 0, mode: "checked" });
  expect(run(scenario).digests).toEqual([digest]);
});

test("a long run shows the call with the fault", () => {
  defineWindow();
  const busy = "workload.users.arrival={ constantRate: { rate: 2k/s } }";
  const { lines } = run(withFault("call: 1500, operation: 1, crash: after", busy, "heal=3s")).operationTrace!;
  expect(lines.length).toBeLessThan(80);
  expect(lines.filter((line) => line.includes("Work.Run#1500"))).toHaveLength(3);
  expect(lines.at(-1)).toContain("Auditor.Audit");
});

test.each([
  ["[{ in: Work.Ran, operation: 1, crash: after }]", /Work\.Run/],
  ["[{ in: Work.Run, operation: 0, crash: after }]", /at least 1/],
  ["[{ in: Work.Run, operation: 1 }]", /exactly one of crash, timeout, stall/],
  ["[{ in: Work.Run, operation: 1, crash: after, stall: before }]", /exactly one/],
  ["[{ in: Work.Run, operation: 1, crash: after, for: 1s }]", /only to a stall/],
  [
    "[{ in: Work.Run, operation: 1, crash: after }, { in: Work.Run, operation: 1, stall: before }]",
    /same request/,
  ],
])("operationFaults: %s is rejected", (faults, message) => {
  defineWindow();
  expect(() => load([`operationFaults=${faults}`])).toThrow(message);
});

test("the baselines reject faults at operations", () => {
  defineWindow();
  expect(() => withFault("operation: 1, crash: after", "system=rpc")).toThrow(/nightcore/);
});
