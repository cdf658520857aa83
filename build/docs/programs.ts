/** The page that lists the built-in function programs, grouped by the prefix of their names. */

import { LIBRARY } from "../../models/workloads/built-in-programs.ts";
import { code, codeList, type GeneratedFile, page, plain, table } from "./markdown.ts";

export const PROGRAMS_PAGE: GeneratedFile = { file: "docs/reference/programs.md", text: programsPage };

function programsPage(): string {
  const programs = Object.entries(LIBRARY);
  const prefixes = [...new Set(programs.map(([name]) => name.split(".")[0]))];
  return page(
    "Built-in programs",
    "models/workloads/built-in-programs.ts and models/workloads/",
    `An application can run these programs with the \`run\` step, without \`--load\`. Arguments are shown with their
defaults; sizes are in bytes and times in nanoseconds. The \`movie\`, \`travel\` and \`operations\` programs are
[workflows](../guides/workflows.md) that call the methods of the applications with those names. To write your own
program, see [Functions in TypeScript](../guides/functions.md).`,
    ...prefixes.flatMap((prefix) => [
      `## ${prefix}`,
      table(
        ["program", "arguments", "description"],
        programs
          .filter(([name]) => name.split(".")[0] === prefix)
          .map(([name, { description = "", arguments: defaults = {} }]) => [
            code(name),
            codeList(Object.entries(defaults).map(([argument, value]) => `${argument}: ${value}`)),
            plain(description),
          ]),
      ),
    ]),
  );
}
