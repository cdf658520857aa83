import { describe, expect, test } from "vitest";
import { runAll } from "../../experiments/run/replications.ts";
import { runScenario } from "../../experiments/run/run.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const scenario = loadAny(
  `
name: small
duration: 100ms
warmup: 20ms
replications: 3
cluster: { engines: 3, workersPerEngine: 8 }
workload:
  - name: callers
    arrival: { poisson: { rate: 3k/s } }
variants: [{ name: a }, { name: b }]
`,
  "small.yaml",
);

describe("a run that is stopped", () => {
  test("returns the replications that had finished, in order", async () => {
    const controller = new AbortController();
    const result = await runScenario(scenario, {
      jobs: 1,
      checked: false,
      signal: controller.signal,
      onProgress: ({ runsDone }) => {
        if (runsDone === 2) controller.abort();
      },
    });
    expect(result.stopped).toEqual({ runsDone: 2, runs: 6 });
    expect(result.variants.map(({ variant, seeds }) => [variant, seeds])).toEqual([["a", [1, 2]]]);
  });

  test("keeps time series only for the first finished replication", async () => {
    const runs = [0, 1, 2].map((replication) => ({
      variant: "a",
      spec: { scenario, seed: 1, replication, mode: "fast" as const },
    }));
    const lengths = async (wanted: typeof runs) =>
      (await runAll(wanted, { jobs: 1 })).map(({ series }) => series.operations.length);
    expect(await lengths(runs)).toEqual([2, 0, 0]);
    expect(await lengths(runs.slice(1))).toEqual([2, 2]);
  });

  test.each([
    [1, "aabbccdd"],
    [2, "aaddbbcc"],
  ])("with %i jobs, variants start in the order %s and are returned in their own", async (jobs, order) => {
    const runs = [..."aabbccdd"].map((variant, seed) => ({
      variant,
      spec: { scenario, seed, replication: 0 },
    }));
    let started = "";
    const workers = {
      async perform(_, { seed }) {
        started += runs[seed].variant;
        return { seed };
      },
    };
    const results = await runAll(runs, { jobs, workers });
    expect([started, results.map(({ seed }) => seed)]).toEqual([order, [...runs.keys()]]);
  });

  test("throws if no replication had finished", async () => {
    const stopped = runScenario(scenario, { jobs: 1, checked: false, signal: AbortSignal.abort() });
    await expect(stopped).rejects.toThrow(/abort/);
  });
});
