/** `bokisim compare` on the results that `bokisim run` saved. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ComparisonResult } from "../../../experiments/compare/comparison.ts";
import { codeVersion } from "../../../experiments/runner/code-version.ts";
import { commandIn } from "../command.ts";

const scenario = (arrival: string, faults: string): string => `name: study
warmup: 10ms
duration: 50ms
replications: 3
cluster: { engines: 2, workersPerEngine: 4 }
boki: { operationTimeout: 10ms }
workload: [{ name: writers, arrival: ${arrival} }]
faults: [${faults}]
expect: ["append.success(2ms) >= 0%"]
variants: [{ name: a }, { name: b, set: { boki.globalCut: 1ms } }]
`;
const LIGHT = "{ poisson: { rate: 1k/s } }";
const cwd = mkdtempSync(join(tmpdir(), "bokisim-saved-"));
const bokisim = (line: string) => commandIn(cwd)(...line.split(" "));
const read = (name: string): string => readFileSync(join(cwd, name), "utf8");

function store(folder: string, text: string): void {
  mkdirSync(join(cwd, folder), { recursive: true });
  writeFileSync(join(cwd, folder, "result.json"), text);
}

/** Saves only result.json, because the charts take longer than the runs. */
async function save(folder: string, args: string): Promise<void> {
  const { status, out, err } = await bokisim(`run ${args} --json --jobs 1`);
  expect(status, err).toBe(0);
  store(folder, out);
}

async function compare(args: string): Promise<ComparisonResult> {
  const { status, out, err } = await bokisim(`compare ${args} --json`);
  expect(status, err).toBe(0);
  return JSON.parse(out);
}

afterAll(() => rmSync(cwd, { recursive: true }));
beforeAll(async () => {
  writeFileSync(join(cwd, "s.yaml"), scenario(LIGHT, ""));
  await save("a", "s.yaml --variant a");
  await save("both", "s.yaml --seed 2");
  await save("one", "s.yaml --variant b --set replications=1");
  store(
    "old",
    JSON.stringify(JSON.parse(read("a/result.json")), (key, value) => (key === "runs" ? undefined : value)),
  );
  store("cut", read("a/result.json").slice(0, 10));
  store("damaged", read("a/result.json").replaceAll('"warnings"', '"other"'));
}, 60_000);

test("two saved results give the same figures as a comparison of the two variants", async () => {
  const study = fc.record({
    seed: fc.nat(1000),
    count: fc.integer({ min: 2, max: 3 }),
    arrival: fc.constantFrom(LIGHT, "{ poisson: { rate: 20k/s } }", "{ closedLoop: { clients: 3 } }"),
    faults: fc.constantFrom("", "{ at: 25ms, for: 15ms, pause: storage-1 }", "{ at: 40ms, crash: engine-1 }"),
    metric: fc.constantFrom("p50", "max", "throughput", "outage", "success(2ms)"),
  });
  const figures = ({ metric, seeds, precise, variants }: ComparisonResult) => ({
    metric,
    seeds,
    precise,
    variants: variants.map(
      ({ variant, file, code, settings, variedSettings, warnings, warningDetails, timeline, ...rest }) =>
        rest,
    ),
  });
  const property = fc.asyncProperty(study, async ({ seed, count, arrival, faults, metric }) => {
    writeFileSync(join(cwd, "p.yaml"), scenario(arrival, faults));
    await save("before", `p.yaml --variant a --seed ${seed} --set replications=${count + 1}`);
    await save("after", `p.yaml --variant b --seed ${seed + 1} --set replications=${count}`);
    const saved = await compare(`before after/result.json --metric append.${metric}`);
    const direct = await compare(
      `p.yaml --metric append.${metric} --seed ${seed + 1} --min-replications ${count} --max-replications ${count} --jobs 1`,
    );
    // A result saves the timeline of its first replication, which is a common one only in "after".
    expect(saved.variants[0].timeline?.seed).toBe(faults ? seed : undefined);
    expect(saved.variants[1].timeline).toEqual(direct.variants[1].timeline);
    expect(figures(saved)).toEqual(figures(direct));
    for (const [i, { warnings = [] }] of direct.variants.entries())
      expect(saved.variants[i]!.warnings ?? []).toEqual(expect.arrayContaining([...warnings]));
  });
  await fc.assert(property, { seed: 1, numRuns: 10, endOnFailure: true });
}, 120_000);

test("the terminal and the page show both code hashes and the recorded warnings", async () => {
  const edited = JSON.parse(read("a/result.json"));
  edited.source.code = "1.0.0+edited";
  edited.variants[0].warnings.push("Waived.");
  store("edited", JSON.stringify(edited));
  const { out } = await bokisim("compare a edited --out report");
  for (const text of [out, read("report/comparison.html")])
    for (const part of [codeVersion(), "1.0.0+edited", "Waived."]) expect(text).toContain(part);
});

test("--variant selects a variant, and only the common seeds are paired", async () => {
  const { seeds, variants, warnings, provenance } = await compare("a both --variant a");
  expect(seeds).toEqual([2, 3]);
  expect(variants[1]!.compared[0]!.difference).toEqual({ mean: 0, low: 0, high: 0 });
  expect(warnings).toHaveLength(1);
  expect(provenance!.join()).not.toContain("differ");
});

test("a single result compares its variants", async () => {
  expect((await compare("both")).variants.map(({ variant }) => variant)).toEqual(["a", "b"]);
});

test("one replication gives a difference without an interval", async () => {
  const { variants, provenance } = await compare("a one");
  expect(variants[1]!.compared[0]!.difference).toMatchObject({ low: null, high: null });
  expect(provenance![1]).toMatch(/differ.*variant/);
});

test("a folder does not hide the built-in scenario of the same name", async () => {
  store("quickstart", read("a/result.json"));
  expect((await bokisim("compare a quickstart")).err).toContain("quickstart is a scenario");
  expect((await compare("a ./quickstart")).seeds).toEqual([1, 2, 3]);
});

test.each([
  ["a", "second result"],
  ["a a/result.json", "twice"],
  ["a s.yaml", "s.yaml is a scenario"],
  ["a .", "without a result.json"],
  ["a both", '--variant: "a", "b"'],
  ["a both --variant b", 'no variant "b"'],
  ["one both --variant b", "no seed in common"],
  ["a old", "earlier versions"],
  ["a cut", "not JSON"],
  ["a damaged", "warnings is missing"],
  ["a one --metric append.success(7ms)", '"expect"'],
  ["a one --min-replications 5 --seed 1 --no-cache", "--min-replications, --seed, --no-cache cannot"],
  ["s.yaml --variant a", "only to saved results"],
])("compare %s is rejected", async (args, reason) => {
  expect(await bokisim(`compare ${args}`)).toMatchObject({ status: 2, err: expect.stringContaining(reason) });
});
