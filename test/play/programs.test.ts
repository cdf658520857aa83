import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { embedPrograms } from "../../play/programs.ts";
import { scriptOf } from "../../reports/render/browser-script.ts";
import { inlineCode } from "../../reports/render/interactive-page.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { bokisim, node } from "../cli/launch.ts";
import { PROGRAM, SCENARIO } from "../models/system/program.ts";
import { folderWith } from "../package/folder.ts";

const MAIN = `
// A comment may mention require("node:fs"), <!-- and <script> or </script>.
import type { ScenarioResult } from "bokisim";
import system from "./parts/register.ts";
import data from "./data.json" with { type: "json" };
if (data.tag !== "</" + "script>" || !/<\\/?script>/.test("<script>")) throw new Error("the text has changed");
export default [system];
`;

const example = (name) => readFileSync(join("examples/design", name), "utf8");

test.each([
  ["system", MAIN, SCENARIO],
  ["design", example("designs.mts"), example("replicas.yaml").replace(/variants:.*/s, "design: majority")],
])("an embedded %s gives the digest of `bokisim run`", async (_, main, scenario) => {
  const cwd = folderWith({
    "main.mts": main,
    "parts/register.ts": PROGRAM,
    "data.json": '{ "tag": "</script>" }',
    "mine.yaml": scenario,
  });
  const { code } = await scriptOf(new URL("digest-worker.ts", import.meta.url))();
  const source = inlineCode(embedPrograms([join(cwd, "main.mts")]) + code);
  expect(source).not.toMatch(/<\/?script/i);
  expect(source).not.toContain(cwd);
  writeFileSync(join(cwd, "worker.cjs"), `globalThis.scenarioText = ${JSON.stringify(scenario)};${source}`);
  const worker = await node(["--disallow-code-generation-from-strings", "worker.cjs"], { cwd });
  const run = await bokisim(["run", "mine.yaml", "--load", "main.mts", "--json", "--quiet"], { cwd });
  expect(worker.out.trim(), worker.err.slice(-2_000)).toBe(JSON.parse(run.out).variants[0].digests[0]);
});

test.each([
  ['import "node:fs";', "node:fs"],
  ['export const read = () => import("node:fs");', "node:fs"],
  ['import { simulate } from "bokisim";', '"bokisim"'],
  ['export * from "yaml";', '"yaml"'],
  ['import "./old.cjs";', "old.cjs"],
  ["export const here = import.meta.url;", "import.meta"],
  ["await 1;", "await"],
])("%s cannot be embedded", (text, reason) => {
  const folder = folderWith({ "main.mts": 'import "./part.mts";', "part.mts": text, "old.cjs": "" });
  const embed = (): string => embedPrograms([join(folder, "main.mts")]);
  expect(embed).toThrow(InputError);
  expect(embed).toThrow(reason);
});
