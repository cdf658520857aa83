import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { folderWith } from "./folder.ts";
import { run } from "./installed.ts";

test.each([
  ["an installation without source or build", "node_modules/bokisim", []],
  [
    "an installation with only the source",
    "node_modules/bokisim",
    ["cli/bokisim.ts", "node_modules/zod/a.js"],
  ],
  ["a linked clone without dependencies", "bokisim", ["cli/bokisim.ts"]],
])("%s explains how to install bokisim", async (_, place, others) => {
  const files = [
    ...["cli/launch.cjs", "cli/start.cjs"].map((file) => [file, readFileSync(file, "utf8")]),
    ...others.map((file) => [file, 'import "zod";']),
  ];
  const root = folderWith(Object.fromEntries(files.map(([file, text]) => [`${place}/${file}`, text])));
  const ended = await run(process.execPath, [join(root, place, "cli/launch.cjs"), "list"]);
  expect(ended).toEqual({ status: 2, out: "", err: expect.stringMatching(/npm pack.*npm install/s) });
});
