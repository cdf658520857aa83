/** The parts of a build that depend on the platform's paths and line endings. */

import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join, win32 } from "node:path";
import { expect, test } from "vitest";
import { placed } from "../../build/placed.ts";
import { folderWith } from "./folder.ts";

const ROOT = "C:\\Users\\ada\\bokisim";

/** Runs the plugin on one module, as the bundler would on Windows. */
function transform(file: string, code: string) {
  const emitted: string[] = [];
  const context = { emitFile: ({ id }: { id: string }) => emitted.push(id), error: expect.unreachable };
  const hook = placed("plain", { path: win32, root: ROOT }).transform as (code: string, id: string) => string;
  return { code: hook.call(context, code, win32.join(ROOT, file)), emitted };
}

test("a module's URL is the same as on other platforms", () => {
  // With backslashes, \r and \t would be escape sequences.
  const { code } = transform("reports/render/template.ts", "import.meta.url");
  const evaluate = new Function("url", `return ${code.replace("import.meta.url", "url")}`);
  expect(evaluate("file:///app/bokisim/dist/page.js")).toBe("file:///app/bokisim/reports/render/template.ts");
});

test("the module of a worker thread is bundled", () => {
  const { emitted } = transform("experiments/run/a.ts", 'new URL("./a-worker.ts", import.meta.url)');
  expect(emitted).toEqual([`${ROOT}\\experiments\\run\\a-worker.ts`]);
});

test("piscina is patched", () => {
  const patch = (file: string) => transform(file, readFileSync(file, "utf8"));
  expect(patch("node_modules/piscina/dist/index.js").emitted).toEqual([
    `${ROOT}\\node_modules\\piscina\\dist\\worker.js`,
  ]);
  expect(patch("node_modules/piscina/dist/worker.js").code).toContain("throw new Error();");
});

test.each([
  ["without .gitattributes", "", "code;\r\n"],
  ["with .gitattributes", readFileSync(".gitattributes", "utf8"), "code;\n"],
])("the line endings of a checkout with core.autocrlf, %s", (_, attributes, expected) => {
  const cwd = folderWith({ ".gitattributes": attributes, "a.ts": "code;\n" });
  const git = (...args: string[]) =>
    execFileSync("git", ["-c", "core.autocrlf=true", ...args], {
      cwd,
      stdio: "ignore",
      env: { PATH: process.env.PATH },
    });
  git("init");
  git("add", ".");
  rmSync(join(cwd, "a.ts"));
  git("checkout", "--", "a.ts");
  expect(readFileSync(join(cwd, "a.ts"), "utf8")).toBe(expected);
});
