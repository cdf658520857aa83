import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, test } from "vitest";
import { withFormat } from "../../../scenarios/programs/modules.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-modules-"));
afterAll(() => rmSync(directory, { recursive: true }));

test.each([
  ["import { a } from './a.js';", "module"],
  ["const a = 1;\nexport{a};", "module"],
  ["exports.a = 1;", "commonjs"],
  ["importance = 1;\nmodule.exports = {};", "commonjs"],
])("the module format of JavaScript is detected from its syntax: %s", (text, format) => {
  const file = join(directory, "program.js");
  writeFileSync(file, text);
  const context = { format: "commonjs", conditions: [], importAttributes: {} };
  expect(withFormat(pathToFileURL(file).href, context).format).toBe(format);
});
