/** Follows docs/guides/testing.md against the installed package. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { expect } from "vitest";
import { run } from "./installed.ts";

export const TESTING_TUTORIAL = "docs/guides/testing.md";

const page = readFileSync(TESTING_TUTORIAL, "utf8");

/** Returns the code block that follows a marker. */
const block = (marker: string): string =>
  /^```\w+\n(.*?)^```/ms.exec(page.split(`<!-- ${marker} -->\n`)[1]!)![1]!;

/** A line of three dots in an excerpt stands for omitted lines. */
function expectExcerpt(name: string, output: string): void {
  for (const part of block(`excerpt: ${name}`).split(/^\.\.\.\n/m)) expect(output).toContain(part);
}

/** `folder` has the page's programs, and is directly inside a project that has installed bokisim. */
export async function followTestingTutorial(folder: string, vitest: string): Promise<void> {
  const write = (file: string, text: string): void => writeFileSync(join(folder, file), text);
  async function expectExit(status: number, program: string, ...args: string[]): Promise<string> {
    const ended = await run(program, args, { cwd: folder });
    const output = stripVTControlCharacters(ended.out + ended.err);
    expect(ended.status, output).toBe(status);
    return output;
  }
  const runTests = (status: number, ...files: string[]) =>
    expectExit(status, vitest, "run", "--root", ".", ...files);
  const shopTest = block("program: shop.test.mts");
  function runWithOptions(options: string): Promise<string> {
    write("shop.test.mts", shopTest.replace("  }),\n", `  }, ${options}),\n`));
    return runTests(1, "shop.test.mts");
  }

  const failure = await runTests(1, "shop.test.mts");
  expectExcerpt("vitest", failure);
  const [replay] = /\{ replay: ".*?" \}/.exec(failure)!;
  expect(await runWithOptions(replay)).toContain(/AssertionError: .*/.exec(failure)![0]);

  const [before, after] = block("fix")
    .split("\n")
    .map((line) => line.slice(1));
  write(
    "shop.mts",
    block("program: shop.mts").replace(before!, () => after!),
  );
  expect(await runWithOptions('{ library: "unsafe" }')).toContain("failed with one fault");
  write("shop.test.mts", shopTest);
  expect(await runTests(0)).toMatch(/Tests +4 passed/);

  for (const file of ["shop.app.yaml", "shop.yaml"]) write(file, block(`file: ${file}`));
  const command = block("command").trim().replace("npx bokisim", "../node_modules/bokisim/cli/launch.cjs");
  expectExcerpt("run", await expectExit(0, process.execPath, ...command.split(" ")));
  const [chart] = /out\/shop\/charts\/\S+\.svg/.exec(page)!;
  expect(existsSync(join(folder, chart)), chart).toBe(true);
}
