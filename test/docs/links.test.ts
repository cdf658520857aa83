/** test/package/package.slow.test.ts runs the same check on the installed package. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { folderWith } from "../package/folder.ts";
import { brokenLinks, pagesIn } from "./links.ts";

const ROOT = join(import.meta.dirname, "../..");

test("no page of the repository has a broken link", () => {
  expect(pagesIn(ROOT)).toContain(join(ROOT, "README.md"));
  expect(brokenLinks(ROOT)).toEqual([]);
});

test.each(pagesIn(join(ROOT, "docs")))("the source files that %s names exist", (page) => {
  const source =
    /(?<=`)(api|bench|build|cli|experiments|histories|models|play|reports|scenarios|sim|test)\/[\w./-]+(\.[jt]s|\.md|\/)(?=`)/g;
  const paths = readFileSync(page, "utf8").match(source) ?? [];
  expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});

const check = (page: string) =>
  brokenLinks(
    folderWith({
      "docs/page.md": `# Top\n\n${page}\n`,
      "docs/a b.png": "",
      "other.md":
        '# The `--on` flag, [*again*](other.md)?\n## Limits\n## Limits\n<a id="old"></a>\n\n```\n# comment\n```',
    }),
  );

test.each([
  "[a](../other.md) [b](#top) [c](../docs) ![d](a%20b.png) [e](https://example.org/none#none)",
  "[a](../other.md#the---on-flag-again) [b](../other.md#limits-1) [c](../other.md#old)",
  "`[code](none.md)`\n\n```\n[code](none.md)\n```",
])("accepts %j", (page) => {
  expect(check(page)).toEqual([]);
});

test.each([
  ["[a](none.md)", "none.md"],
  ["![a](none.png)", "none.png"],
  ['<img src="none.png">', "none.png"],
  ["[a][b]\n\n[b]: none.md", "none.md"],
  ["| a |\n|---|\n| [a](none.md) |", "none.md"],
  ["- [a](#none)", "#none"],
  ["[a](../other.md#limits-2)", "../other.md#limits-2"],
  ["[a](../other.md#comment)", "../other.md#comment"],
  ["[a](../..)", "../.."],
])("rejects %j", (page, link) => {
  expect(check(page)).toEqual([`docs/page.md: ${link}`]);
});
