/**
 * Extracts the example programs from the guides. `<!-- program: NAME -->` precedes each code block. If the
 * page shows the program's output, `<!-- prints -->` and another block follow. A page can also link to a program in
 * examples/scripts/, which ends with its output in a comment.
 */

import { readFileSync } from "node:fs";

interface Program {
  /** The file name, such as `counter.mts`, or `log.test.mts` for a test that Vitest runs. */
  readonly file: string;
  readonly text: string;
  /** The expected output, if the page shows it. */
  readonly prints: string | undefined;
}

const PAGES = [
  "docs/guides/kernel.md",
  "docs/guides/histories.md",
  "docs/guides/fuzzing.md",
  "docs/guides/experiments.md",
  "docs/guides/custom-protocol.md",
  "docs/guides/functions.md",
  "docs/guides/workflows.md",
  "docs/guides/objects.md",
  "docs/guides/queues.md",
  "docs/guides/state-machines.md",
];
const PROGRAM = /<!-- program: (\S+) -->\n```ts\n(.*?)^```\n(?:\n<!-- prints -->\n```\w*\n(.*?)^```\n)?/gms;
const EXAMPLE_LINK = /\]\(\.\.\/\.\.\/examples\/scripts\/(\S+?)\)/g;

/** Returns the programs of each page, in order. Each runs on its own wherever the package is installed. */
export function programsOfPages(): readonly {
  readonly page: string;
  readonly programs: readonly Program[];
}[] {
  return PAGES.map((page) => {
    const markdown = readFileSync(page, "utf8");
    const shown = [...markdown.matchAll(PROGRAM)].map(([, file, text, prints]) => ({
      file: file!,
      text: text!,
      prints,
    }));
    const linked = [...markdown.matchAll(EXAMPLE_LINK)].map(([, file]) => readExample(file!));
    return { page, programs: [...shown, ...linked] };
  });
}

function readExample(file: string): Program {
  const text = readFileSync(`examples/scripts/${file}`, "utf8");
  const [, output] = text.split("// Prints:\n");
  return { file, text, prints: output!.replaceAll(/^\/\/ /gm, "") };
}
