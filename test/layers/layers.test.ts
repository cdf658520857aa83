import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { posix, resolve } from "node:path";
import { expect, test } from "vitest";
import { importsOf } from "../../build/layers/imports.ts";
import { brokenRule, orderOf } from "../../build/layers/rules.ts";
import { LAYERS } from "../../build/layers/table.ts";
import { folderWith } from "../package/folder.ts";

test.each([
  ["sim/a.ts", "../histories/b.ts", "order"],
  ["sim/a.ts", "./events/../../models/b.ts", "order"],
  ["models/stores/deep/a.ts", "../../libraries/b.ts", "order"],
  ["scenarios/format/a.ts", "../cases/b.ts", "order"],
  ["experiments/faults/a.ts", "../run/b.ts", "order"],
  ["experiments/run/a.ts", "../library.ts", "order"],
  ["experiments/new/a.ts", "../run/b.ts", "complete"],
  ["cli/a.ts", "../test/b.ts", "complete"],
  ["reports/a.ts", "../models/boki/b.ts", "generic"],
  ["cli/a.ts", "../scenarios/systems/boki/b.ts", "generic"],
  ["scenarios/systems/standard/a.ts", "../runtime/b.ts", "generic"],
  ["models/system/a.ts", "../registry.ts", "never"],
  ["cli/a.ts", "../api/index.ts", "never"],
  ["sim/a.ts", "node:fs", "simulated"],
  ["models/stores/a.ts", "fs/promises", "simulated"],
])("%s may not import %s (%s)", (file, specifier, rule) => {
  expect(brokenRule(file, specifier)).toContain(`[${rule}]`);
});

test.each([
  ["histories/a.ts", "./models/b.ts"],
  ["models/boki/a.ts", "../applications/b.ts"],
  ["models/system-x/a.ts", "../boki/b.ts"],
  ["experiments/run/a.ts", "../faults/b.ts"],
  ["reports/a.ts", "../models/registry.ts"],
  ["cli/a.ts", "../scenarios/systems/load.ts"],
  ["scenarios/systems/standard/a.ts", "./b.ts"],
  ["scenarios/a.ts", "node:fs"],
  ["sim/a.ts", "immer"],
])("%s may import %s", (file, specifier) => {
  expect(brokenRule(file, specifier)).toBeUndefined();
});

test.each([
  'import "x";',
  'import { a } from "x";',
  'import type { A } from "x";',
  'import a = require("x");',
  'export * from "x";',
  'export type { A } from "x";',
  'const load = () => import("x");',
  "await import(`x`);",
  'type A = import("x").A;',
  'require("x");',
])("%s is an import, unlike comments and strings", (code) => {
  const text = `// ${"µ".repeat(50)} import "y";\nexport const s = 'import "z"';\n${code}\n\n`;
  expect(importsOf("a.ts", text)).toEqual([{ specifier: "x", line: 3 }]);
});

test("every path in the table exists, so that a rename cannot disable a rule", () => {
  const paths = Object.entries(LAYERS).flatMap(([folder, layer]) => [
    folder,
    ...orderOf(layer).map((child) => posix.join(folder, child)),
    ...(layer.never ?? []),
  ]);
  expect(paths.filter((path) => !existsSync(path))).toEqual([]);
});

test.each([
  ["../a.ts", 0, /^$/],
  ["../../cli/a.ts", 1, /^sim\/events\/b\.ts:2: .*\[order\]/],
])("the checker's exit status for an import of %s is %i", (specifier, status, message) => {
  const cwd = folderWith({
    ...Object.fromEntries(orderOf(LAYERS["."]).map((folder) => [`${folder}/a.ts`, ""])),
    "sim/events/b.ts": `\nimport "${specifier}";`,
  });
  const ended = spawnSync(process.execPath, [resolve("build/layers/main.ts")], { cwd, encoding: "utf8" });
  expect(ended).toMatchObject({ status, stderr: expect.stringMatching(message) });
});
