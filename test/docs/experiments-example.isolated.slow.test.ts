/** Runs the program of docs/guides/experiments.md, "From TypeScript", and checks its results. */

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  capacity,
  compare,
  explain,
  load,
  report,
  ScenarioError,
  simulate,
  spaceTime,
  states,
  sweep,
} from "bokisim";
import { expect, onTestFinished, test } from "vitest";
import { programsOfPages } from "./programs.ts";

const { programs } = programsOfPages().find(({ page }) => page === "docs/guides/experiments.md")!;
const program = programs[0]!.text;
const [, text = ""] = /const text = `\n([\s\S]*?)`;/.exec(program) ?? [];

test("the program of the page runs, compares and reports", async () => {
  for (const name of ["compare", "explain", "report", "simulate"]) expect(program).toContain(`${name}(`);
  const directory = mkdtempSync(join(tmpdir(), "bokisim-example-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const two = { text, file: "two.yaml" };
  const result = await simulate(two);
  expect(result.variants.map(({ variant }) => variant)).toEqual(["slow", "fast"]);
  await report(result, directory);
  expect(existsSync(join(directory, "report.html"))).toBe(true);
  const explanation = await explain(two, { operation: "append", variant: "slow" });
  expect(await report(explanation, directory)).toBe(join(directory, "explanation.html"));
  const { variants } = await compare(two, { metric: "append.p50", precision: 0.05, replicationsMax: 10 });
  expect(variants[1]!.compared[0]!.difference!.high).toBeLessThan(0);
});

test("sweeps, capacity searches and inspection work from a program, with the commands' defaults", async () => {
  const directory = mkdtempSync(join(tmpdir(), "bokisim-example-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const one = { text: text.replace(/variants:[\s\S]*$/, ""), file: "one.yaml" };
  const set = ["duration=50ms", "warmup=10ms"];
  const over = ["boki.globalCut=200us,1ms"];
  const swept = await sweep(one, { over, journal: join(directory, "journal.jsonl"), set });
  expect(swept.points.flatMap(({ runs }) => runs)).toHaveLength(2 * 3);
  const found = await capacity(one, { slo: ["append.p99<5ms"], seeds: 1, precision: 0.3, set });
  expect(found.variants[0]!.perSecond).not.toBeNull();
  const seen = await states(one, { node: "storage-1", atNanos: 30e6, set });
  expect(seen.node).toBe("storage-1");
  const diagram = await spaceTime(one, { of: { operation: "append", percentile: 99 }, set });
  expect(diagram.messages.length).toBeGreaterThan(5);
});

test("a scenario can be given by name, as on the command line, or as text", () => {
  expect(load("quickstart", { set: ["replications=1"] }).replications).toBe(1);
  expect(load("scenarios/trim.yaml").name).toBe("trim");
  expect(() => load("quikstart")).toThrow('did you mean "quickstart"');
  expect(() => load({ text: "nmae: x\n", file: "wrong.yaml" })).toThrow(ScenarioError);
});
