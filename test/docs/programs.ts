/**
 * The programs that the guides show, as files. Above the code block of each stands `<!-- program: NAME -->`; below it, where the page shows what it
 * prints, `<!-- prints -->` and another block.
 */

import { readFileSync } from "node:fs";

interface Program {
  /** A name for the file: `counter.ts`, or `log.test.ts` for a test file that Vitest runs. */
  readonly file: string;
  readonly text: string;
  /** What it prints, where the page says so. */
  readonly prints: string | undefined;
}

const PAGES = [
  "docs/guides/kernel.md",
  "docs/guides/histories.md",
  "docs/guides/property-tests.md",
  "docs/guides/experiments.md",
  "docs/guides/custom-protocol.md",
  "docs/guides/functions.md",
  "docs/guides/workflows.md",
  "docs/guides/objects.md",
  "docs/guides/state-machines.md",
];
const PROGRAM = /<!-- program: (\S+) -->\n```ts\n(.*?)^```\n(?:\n<!-- prints -->\n```\w*\n(.*?)^```\n)?/gms;

/** The programs of each page, in the order of the page. Each runs by itself where the package is installed. */
export function programsOfPages(): readonly {
  readonly page: string;
  readonly programs: readonly Program[];
}[] {
  return PAGES.map((page) => ({
    page,
    programs: [...readFileSync(page, "utf8").matchAll(PROGRAM)].map(([, file, text, prints]) => ({
      file: file!,
      text: text!,
      prints,
    })),
  }));
}
