/** Different systems side by side in one scenario, through the System interface. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { load } from "../../api/index.ts";
import { runInputs } from "../../experiments/inputs/run-inputs.ts";
import { runScenario } from "../../experiments/run/run.ts";
import { BUILT_IN } from "../../models/built-in.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const fromCatalogue = (name: string, set: string[] = []) =>
  loadAny(readFileSync(`scenarios/${name}.yaml`, "utf8"), `scenarios/${name}.yaml`, { set });

test("built-in systems have distinct names", () => {
  expect(new Set(BUILT_IN.map(({ name }) => name)).size).toBe(BUILT_IN.length);
});

describe("a scenario with variants of Raft and Boki", () => {
  const text = `name: mixed
system: raft
duration: 100ms
warmup: 2s
check: on
settings: { durable: off }
workload:
  - { name: writers, start: 2s, arrival: { poisson: { rate: 500/s } } }
variants:
  - name: Raft
  - { name: Boki, set: { system: boki, settings: null, warmup: 0s, workload.writers.start: 0s } }
`;

  test("runs and checks both, and only Boki has an append anatomy", async () => {
    const result = await runScenario(loadAny(text, "mixed.yaml"), { jobs: 1, checked: false });
    expect(result).toMatchObject({ held: true, invariantsChecked: true });
    for (const { operations } of result.variants)
      expect(operations.find(({ operation }) => operation === "append")!.count).toBeGreaterThan(20);
    expect(result.variants.map(({ anatomy }) => anatomy.length)).toEqual([0, 1]);
    expect(result.variants.map(({ series }) => series.pools)).toEqual([undefined, undefined]);
  });

  test("is rejected if a field does not fit the variant's system", () => {
    expect(() => loadAny(text.replace("settings: null, ", ""), "mixed.yaml")).toThrow(/settings.*Boki/);
  });

  test("keeps the released `kind` in the public API", () => {
    const { kind, variants } = load({ text, file: "mixed.yaml" });
    expect([kind, ...variants.map(({ scenario }) => scenario.kind)]).toEqual(["defined", "defined", "log"]);
    expect(load("noop").kind).toBe("runtime");
  });
});

test("the Boki variant of logs-compared is the run of logs-compared-boki", () => {
  const variant = fromCatalogue("logs-compared").variants.find(({ name }) => name === "Boki")!.scenario;
  expect(runInputs({ ...variant, name: "" })).toEqual(
    runInputs({ ...fromCatalogue("logs-compared-boki"), name: "" }),
  );
});

test("the code of a simulation thread loads neither the YAML parser nor zod", () => {
  const script = `
    import { registerHooks } from "node:module";
    const seen = new Set();
    registerHooks({ resolve: (specifier, context, next) => (seen.add(specifier), next(specifier, context)) });
    await import("./experiments/replication/replication.ts");
    await import("./scenarios/systems/load-systems.ts");
    console.log(["immer", "yaml", "zod"].filter((name) => seen.has(name)).join());`;
  expect(execFileSync(process.execPath, ["--input-type=module", "-e", script], { encoding: "utf8" })).toBe(
    "immer\n",
  );
});
