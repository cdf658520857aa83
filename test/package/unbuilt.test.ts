import { readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { folderWith } from "./folder.ts";
import { type Ended, run } from "./installed.ts";

const LAUNCHER = ["cli/launch.cjs", "cli/start.cjs", "cli/check-install.cjs"].map((file) => [
  file,
  readFileSync(file, "utf8"),
]);

test.each([
  ["an installation without source or build", "node_modules/bokisim", []],
  [
    "an installation with only the source",
    "node_modules/bokisim",
    ["cli/bokisim.ts", "node_modules/zod/a.js"],
  ],
  ["a linked clone without dependencies", "bokisim", ["cli/bokisim.ts"]],
])("%s explains how to install bokisim", async (_, place, others) => {
  const files = [...LAUNCHER, ...others.map((file) => [file, 'import "zod";'])];
  const root = folderWith(Object.fromEntries(files.map(([file, text]) => [`${place}/${file}`, text])));
  const ended = await run(process.execPath, [join(root, place, "cli/launch.cjs"), "list"]);
  expect(ended).toEqual({ status: 2, out: "", err: expect.stringMatching(/npm pack.*npm install/s) });
});

const INSTALLED = { "node_modules/zod/package.json": "{}" };
/** Makes this Node report another version. */
const OLD_NODE = {
  ...INSTALLED,
  "old.cjs": 'Object.defineProperty(process.versions, "node", { value: "24.21.0" });',
};

/** Runs a command line as npm runs a script, in a clone that has the given files. */
function inClone(files: Record<string, string>, line: string, options: string): Promise<Ended> {
  const cwd = folderWith({
    ...Object.fromEntries(LAUNCHER),
    "cli/bokisim.ts": "console.log(1 as 1);",
    ...files,
  });
  const env = { PATH: [dirname(process.execPath), "/bin"].join(delimiter), NODE_OPTIONS: options };
  return run("sh", ["-c", line], { cwd, env });
}

/** These scripts run only other tools, or are part of `npm ci` and `npm pack`. */
const UNCHECKED = ["typecheck", "format", "build", "prepack", "postprepare"];
const STARTS = [
  ...Object.entries(manifest.scripts).filter(([name]) => !UNCHECKED.includes(name)),
  ["npx bokisim", "node cli/launch.cjs"],
];

test.each(STARTS)("%s names the version of Node that the manifest requires", async (_, line) => {
  expect(await inClone(OLD_NODE, line, "--require ./old.cjs")).toEqual({
    status: 2,
    out: "",
    err: `bokisim needs Node ${manifest.engines.node.replace(">=", "")} or newer, and this is Node 24.21.0\n`,
  });
});

test("an installed clone starts", async () => {
  expect(await inClone(INSTALLED, manifest.scripts.start, "")).toMatchObject({ status: 0, out: "1\n" });
});

test.each(
  [manifest.scripts.start, "node cli/launch.cjs"].flatMap((line) => [
    [line, "`npm ci`", {}, ""],
    [line, "Remove --no-strip-types", INSTALLED, "--no-strip-types"],
  ]),
)("%s advises %s", async (line, advice, files, options) => {
  const { status, err } = await inClone(files, line, options);
  expect({ status, err }).toEqual({ status: 2, err: expect.stringContaining(advice) });
});
