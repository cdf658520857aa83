/** Checks the fraction of internal calls against applications whose calls are counted while they are generated. */

import fc from "fast-check";
import { expect, test } from "vitest";
import type { ScenarioResult } from "../../../experiments/result/result.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { internalCallShare } from "../../../experiments/run/runtime-metrics.ts";
import { variantsTable } from "../../../reports/documents/run/operation-tables.ts";
import { renderTable } from "../../../reports/render/table.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

interface Call {
  readonly how: "call" | "callAsync" | "twice";
  readonly nested: readonly Call[];
}

interface Graph {
  readonly calls: readonly Call[];
  /** The calls that a web server makes to the root function. With 0, the client calls it. */
  readonly webCalls: number;
  /** Whether the root publishes a message, whose consumer calls a function. */
  readonly publishes: boolean;
  /** The root's last step makes `attempts` calls, which fail or are mostly rejected. */
  readonly ending: "none" | "failing" | "rejected";
  readonly attempts: number;
}

const callsOf = (depth: number, minLength = 0): fc.Arbitrary<Call[]> =>
  depth === 0
    ? fc.constant([])
    : fc.array(
        fc.record({ how: fc.constantFrom("call", "callAsync", "twice"), nested: callsOf(depth - 1) }),
        {
          minLength,
          maxLength: 2,
        },
      );

const graphs: fc.Arbitrary<Graph> = fc.record({
  calls: callsOf(3, 1),
  webCalls: fc.integer({ min: 0, max: 3 }),
  publishes: fc.boolean(),
  ending: fc.constantFrom("none", "failing", "rejected"),
  attempts: fc.integer({ min: 2, max: 4 }),
});

const countOf = (calls: readonly Call[]): number =>
  calls.reduce((sum, { how, nested }) => sum + (how === "twice" ? 2 : 1) * (1 + countOf(nested)), 0);

/** The fraction for one call of the root. More such calls do not change it. */
function trueShare({ calls, publishes, ending, attempts }: Graph): number {
  const internal = countOf(calls) + (ending === "none" ? 0 : attempts);
  return internal / (internal + 1 + Number(publishes));
}

const fn = (steps: readonly object[], fields: object = { minWorkers: 4 }): object => ({
  language: "go",
  methods: { Run: { steps } },
  ...fields,
});

const concurrently = (count: number, call: string): object => ({
  parallel: Array.from({ length: count }, () => [{ call }]),
});

function applicationOf({ calls, webCalls, publishes, ending, attempts }: Graph): object {
  const functions: Record<string, object> = {
    Leaf: fn([]),
    Failing: fn([], { errorRate: "100%" }),
    Full: fn([{ sleep: "5ms" }], { workers: 1, queueLimit: 0 }),
  };
  const stepsOf = (all: readonly Call[], caller: string): object[] =>
    all.map(({ how, nested }, i) => {
      const name = `${caller}${i}`;
      functions[name] = fn(stepsOf(nested, name));
      return how === "twice" ? concurrently(2, `${name}.Run`) : { [how]: `${name}.Run` };
    });
  const last = {
    none: [],
    failing: [{ call: { to: "Failing.Run", retry: { attempts } } }],
    rejected: [concurrently(attempts, "Full.Run")],
  }[ending];
  functions.Root = fn([...stepsOf(calls, "F"), ...(publishes ? [{ publish: { to: "jobs" } }] : []), ...last]);
  return {
    name: "graph",
    queues: { jobs: { consumer: { name: "Consumer", steps: [{ call: "Leaf.Run" }] } } },
    functions,
    requests: { go: webCalls === 0 ? { call: "Root.Run" } : { web: [concurrently(webCalls, "Root.Run")] } },
  };
}

/** The measured period starts and ends between two requests, so it holds only whole call graphs. */
function run(graph: Graph, fields: object): Promise<ScenarioResult> {
  const scenario = {
    name: "graph",
    system: "nightcore",
    application: "graph.yaml",
    warmup: "150ms",
    duration: "200ms",
    workload: [{ name: "users", arrival: { constantRate: { rate: "10/s" } } }],
    ...fields,
  };
  const applications = { "graph.yaml": JSON.stringify(applicationOf(graph)) };
  return runScenario(loadAny(JSON.stringify(scenario), "run.yaml", { set: [], applications }), {
    checked: false,
    jobs: 1,
  });
}

const CHAIN: Graph = {
  calls: [
    { how: "twice", nested: [] },
    { how: "call", nested: [] },
  ],
  webCalls: 0,
  publishes: false,
  ending: "none",
  attempts: 2,
};

test("the fraction of internal calls is that of the call graph, including failed and rejected calls", async () => {
  const deployments = fc.record({
    system: fc.constantFrom("nightcore", "nightcore-boki"),
    cluster: fc.record({ nodes: fc.integer({ min: 1, max: 3 }) }),
    nightcore: fc.record({
      socketChannels: fc.constantFrom("on", "off"),
      nestedPipes: fc.constantFrom("on", "off"),
    }),
    replications: fc.integer({ min: 1, max: 2 }),
  });
  await fc.assert(
    fc.asyncProperty(graphs, deployments, async (graph, deployment) => {
      const { variants } = await run(graph, deployment);
      expect(internalCallShare(variants[0]!)).toBeCloseTo(trueShare(graph), 10);
    }),
    { seed: 1, numRuns: 25, endOnFailure: true },
  );
});

test("the fraction is unknown without the fast path, and on other systems", async () => {
  const sets = [{ "nightcore.internalFastPath": "off" }, { system: "rpc" }, { system: "openfaas" }];
  const { variants } = await run(CHAIN, { variants: sets.map((set, i) => ({ name: `v${i}`, set })) });
  expect(variants.map(internalCallShare)).toEqual([undefined, undefined, undefined]);
});

test("--details shows the fraction of one variant, and the table of variants compares fractions that differ", async () => {
  const result = await run(CHAIN, {});
  expect(renderTable(result, { details: true, colour: false })).toContain("75.0% of the function calls");
  const deeper = await run({ ...CHAIN, ending: "failing", attempts: 4 }, {});
  const shows = ({ variants }: ScenarioResult, brief: boolean): boolean =>
    JSON.stringify(
      variantsTable({ ...result, variants: [...result.variants, ...variants] }, { brief }),
    ).includes("75.0%");
  expect([shows(deeper, true), shows(result, true), shows(result, false)]).toEqual([true, false, true]);
});
