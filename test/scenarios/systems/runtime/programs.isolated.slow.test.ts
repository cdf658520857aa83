/** Users' function programs in a run: their measurements, errors and caching. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { faultSpacesOf } from "../../../../experiments/fuzz/scenario-faults/fault-space.ts";
import { type FailedTrial, runTrials } from "../../../../experiments/fuzz/scenario-faults/trials.ts";
import { load, simulate, sweep } from "../../../../experiments/library.ts";
import { runReplication } from "../../../../experiments/replication/replication.ts";
import { retireProgramThreads, threads } from "../../../../experiments/runner/threads.ts";
import { runSweep } from "../../../../experiments/sweep/sweep.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";
import { loadSystems } from "../../../../scenarios/systems/load-systems.ts";
import type { RuntimeScenario } from "../../../../scenarios/systems/runtime/scenario.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-programs-"));
afterAll(() => rmSync(folder, { recursive: true }));

beforeAll(async () => {
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));
  mkdirSync(join(folder, "node_modules/quays"));
  writeFileSync(
    join(folder, "node_modules/quays/package.json"),
    '{ "type": "module", "exports": "./quays.js" }',
  );
  writeFileSync(join(folder, "node_modules/quays/quays.js"), 'export const harbour = "leith";');
  const program = (body: string) => `{ description: "It is run.", *run() {\n${body}\n} }`;
  writeFileSync(
    join(folder, "programs.mts"),
    `import { readFileSync } from "node:fs";
import { harbour } from "quays";
import { call, cpu, defineFunctions, measured, now } from "bokisim/functions";
let calls = 0;
let tide;
export default defineFunctions({
computes: ${program('const since = yield* now(); yield* cpu(200_000); yield* measured("it", since);')},
misspells: ${program('yield* call("F.Rnu");')},
remembers: ${program("yield* cpu(1_000 * ++calls);")},
reads: ${program('yield* cpu((tide ??= Number(readFileSync(new URL("./tides/" + harbour + ".txt", import.meta.url)))));')},
});`,
  );
  writeFileSync(join(folder, "tides.json"), "1");
  await loadSystems([join(folder, "programs.mts")]);
});

function textWith(program: string): string {
  const steps = `steps: [{ cpu: 50us }, { run: ${program} }]`;
  const app = `name: one\nfunctions: { F: { language: go, methods: { Run: { ${steps} } } } }\nrequests: { run: { call: F.Run } }\n`;
  writeFileSync(join(folder, "one.yaml"), app);
  const load = "workload: [{ name: all, arrival: { constantRate: { rate: 100/s } } }]";
  return `name: one\nsystem: nightcore\napplication: one.yaml\nwarmup: 0s\nduration: 100ms\ncluster: { neighbourNoise: 0 }\n${load}\n`;
}

const scenarioWith = (program: string) => loadAny(textWith(program), join(folder, "scenario.yaml"));

const ran = (program: string) =>
  runReplication({ scenario: scenarioWith(program), seed: 1, replication: 0, mode: "fast" });

test("a measurement without a wait covers the CPU time in between", () => {
  const { operations } = ran("computes");
  const measured = operations.find(({ operation }) => operation === "it")!;
  expect(measured.p50Nanos).toBeGreaterThanOrEqual(200_000);
  expect(measured.p50Nanos).toBeLessThan(300_000);
});

test("an unknown store or method is reported with the line that uses it", () => {
  let error = new Error();
  try {
    ran("misspells");
  } catch (thrown) {
    error = thrown as Error;
  }
  expect(error.message).toContain("Error in user code: misspells calls F.Rnu");
  expect(error.stack).toMatch(/programs\.mts:11/);
});

test("fuzzing reports a program that keeps state between runs", () => {
  const [space] = faultSpacesOf(scenarioWith("remembers") as RuntimeScenario);
  const [{ broken }] = runTrials(space!, 1, 0, 1).failed as [FailedTrial];
  expect(broken).toMatchObject([{ kind: "unsteady", message: expect.stringContaining("digests") }]);
  expect(runTrials(faultSpacesOf(scenarioWith("computes") as RuntimeScenario)[0]!, 1, 0, 1).failed).toEqual(
    [],
  );
});

test("a thread is not reused after the environment has changed", async () => {
  const module = join(folder, "thread.mjs");
  writeFileSync(module, "export default () => process.env.TIDE;");
  const tideOf = (variable: string): Promise<unknown> => {
    vi.stubEnv("TIDE", variable);
    // Each call of the API loads a scenario.
    load("quickstart");
    return threads.perform({ name: "tide", module: pathToFileURL(module) }, undefined);
  };
  expect([await tideOf("high"), await tideOf("low")]).toEqual(["high", "low"]);
  vi.unstubAllEnvs();
});

test("cached runs are repeated if a file that a program reads has changed, whatever its name", async () => {
  mkdirSync(join(folder, "tides"));
  const made = async (tide: string, renew = false) => {
    writeFileSync(join(folder, "tides/leith.txt"), tide);
    const { resumed, points } = await sweep(
      { text: textWith("reads"), file: join(folder, "scenario.yaml") },
      { journal: join(folder, "tides.jsonl"), over: ["cluster.nodes=1"], seeds: 1, renew },
    );
    return { resumed, digest: points[0]!.runs[0]!.digest };
  };
  const low = await made("200000");
  expect(await made("200000")).toEqual({ ...low, resumed: 1 });
  const high = await made("900000");
  expect([low.resumed, high.resumed]).toEqual([0, 0]);
  expect(high.digest).not.toBe(low.digest);
  // An explicit request to rerun covers changes that cannot be detected.
  expect(await made("900000", true)).toEqual(high);
});

test("a program's writes to a stream are flushed when the run ends", async () => {
  writeFileSync(
    join(folder, "tells.mts"),
    `import { createWriteStream } from "node:fs";
import { cpu, defineFunctions } from "bokisim/functions";
let log;
export default defineFunctions({ tells: { description: "It is run.", *run() {
  (log ??= createWriteStream(new URL("./told.log", import.meta.url))).write("called\\n");
  yield* cpu(1_000);
} } });`,
  );
  await loadSystems([join(folder, "tells.mts")]);
  const { variants } = await simulate({ text: textWith("tells"), file: join(folder, "scenario.yaml") });
  const { count } = variants[0]!.operations.find(({ operation }) => operation === "request")!;
  expect(count).toBeGreaterThan(5);
  expect(readFileSync(join(folder, "told.log"), "utf8")).toContain("called\n".repeat(count));
});

test("runs of another version are not reported as current if a loaded program no longer reproduces them", async () => {
  const journal = join(folder, "older.jsonl");
  const over = [{ path: "cluster.nodes", values: ["1"] }];
  const sweepWith = (version, tide) => {
    writeFileSync(join(folder, "tides/leith.txt"), tide);
    retireProgramThreads();
    const options = { journal, over, seeds: 1, jobs: 1, set: [] };
    return runSweep(textWith("reads"), join(folder, "scenario.yaml"), version, options);
  };
  await sweepWith("1.0.0", "200000");
  expect((await sweepWith("1.1.0", "200000")).notContinued).toBe(undefined);
  expect((await sweepWith("1.2.0", "900000")).notContinued).toBe("model");
});
