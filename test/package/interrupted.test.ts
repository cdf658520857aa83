import { execFile, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { folderWith } from "./folder.ts";

const SCRIPT = new URL("../../build/npm.js", import.meta.url).pathname;

test("if npm is killed while it packs, the clone gets its original files back", async () => {
  const originals = { "package.json": '{ "scripts": {} }\n', "docs/a.md": "[source](../a.ts)\n" };
  const clone = folderWith({
    "node_modules/.bokisim-originals.json": JSON.stringify(originals),
    "package.json": "{}\n",
    "docs/a.md": "source\n",
  });
  const npm = spawn(process.execPath, ["-e", "process.stdin.resume()"], {
    stdio: ["pipe", "ignore", "ignore"],
  });
  const env = { ...process.env, npm_lifecycle_event: "guard" };
  const guard = promisify(execFile)(process.execPath, [SCRIPT, String(npm.pid)], { cwd: clone, env });
  npm.kill("SIGKILL");
  await guard;
  for (const [file, text] of Object.entries(originals))
    expect(readFileSync(join(clone, file), "utf8")).toBe(text);
});
