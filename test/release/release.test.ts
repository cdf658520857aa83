/** Tests `npm run release` with steps that only write their names to a file. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { release } from "../../build/release/release.ts";
import { type Step, stepsOf } from "../../build/release/steps.ts";
import manifest from "../../package.json" with { type: "json" };
import { folderWith } from "../package/folder.ts";

/** The step fails while the file `broken` has its name. */
const step = (name: string, more: Partial<Step> = {}): Step => ({
  name,
  purpose: `Does ${name}.`,
  command: ["sh", "-c", `echo ${name}$SUFFIX >> log && ! grep -qx ${name} broken`],
  ...more,
});

function project(steps = [step("a"), step("b"), step("c")]) {
  const cwd = folderWith({ log: "", broken: "" });
  return {
    breakStep: (name: string) => writeFileSync(join(cwd, "broken"), name),
    run(...args: string[]) {
      writeFileSync(join(cwd, "log"), "");
      const lines: string[] = [];
      const status = release(args, { cwd, stepsFor: () => steps, print: (line) => lines.push(line) });
      return { status, ran: readFileSync(join(cwd, "log"), "utf8").split("\n").slice(0, -1), lines };
    },
  };
}

test.each([
  [[], ["a", "b", "c"]],
  [
    ["--from", "b"],
    ["b", "c"],
  ],
  [
    ["c", "a"],
    ["a", "c"],
  ],
])("the arguments %j run the steps %j", (args, ran) => {
  expect(project().run(...args)).toMatchObject({ status: 0, ran });
});

test("--list prints each step and runs none", () => {
  const lines = ["a  Does a.", "b  Does b.", "c  Does c."];
  expect(project().run("--list")).toEqual({ status: 0, ran: [], lines });
});

test.each([
  [[], ["b", "c"]],
  [["a", "b"], ["b"]],
])("with %j, a failure stops the release, and the printed command resumes it", (args, remaining) => {
  const { run, breakStep } = project();
  breakStep("b");
  const failed = run("--baseline", "v1", ...args);
  expect(failed).toMatchObject({ status: 1, ran: ["a", "b"] });
  const resume = failed.lines.at(-1)!.split("npm run release -- ")[1]!.split(" ");
  expect(resume.slice(0, 2)).toEqual(["--baseline", "v1"]);
  breakStep("none");
  expect(run(...resume)).toMatchObject({ status: 0, ran: remaining });
});

test("a program that cannot start is a failure", () => {
  const { run } = project([step("a", { command: ["./missing"] }), step("b")]);
  expect(run()).toMatchObject({ status: 1, ran: [] });
});

test("a step's environment reaches only that step", () => {
  expect(project([step("a", { env: { SUFFIX: "!" } }), step("b")]).run().ran).toEqual(["a!", "b"]);
});

test.each([["d"], ["--from", "d"], ["--from", "a", "b"], ["--form", "a"]])("rejects %s %s", (...args) => {
  expect(project().run(...args)).toMatchObject({ status: 2, ran: [] });
});

test("an obstacle of a selected step is reported before any step runs", () => {
  const { run } = project([step("a"), step("b", { obstacle: "It is recorded." })]);
  expect(run()).toMatchObject({ status: 2, ran: [], lines: [expect.stringContaining("It is recorded.")] });
  expect(run("a")).toMatchObject({ status: 0, ran: ["a"] });
});

describe("the real steps", () => {
  const recorded = { types: ["1.0.0"], overrides: ["1.0.0"] };
  const blocked = (version: string, baseline?: string) =>
    stepsOf({ version, baseline, recorded }).flatMap(({ name, obstacle }) => (obstacle ? [name] : []));

  test("call npm scripts that exist", () => {
    const steps = stepsOf({ version: "1.1.0", baseline: "v1", recorded });
    const scripts = steps.flatMap(({ command }) => (command[0] === "npm" ? [command[2]] : []));
    expect(scripts).toContain("catalogue");
    expect(Object.keys(manifest.scripts)).toEqual(expect.arrayContaining(scripts));
  });

  test("need a baseline and a new version", () => {
    expect(blocked("1.1.0", "v1")).toEqual([]);
    expect(blocked("1.1.0")).toEqual(["benchmark"]);
    expect(blocked("1.0.0", "v1")).toEqual(["record-types", "record-overrides"]);
  });
});
