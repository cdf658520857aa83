/** `bokisim list`: lists the built-in scenarios. */

import type { Command } from "@commander-js/extra-typings";
import type { CatalogueEntry } from "../../scenarios/format/catalogue.ts";
import { approximateTime } from "../../scenarios/format/catalogue-record.ts";
import { print, printJson, printReport, printToStderr } from "../output.ts";
import type { Services } from "../services.ts";

const COLUMNS = 80;

const HELP = `
A terminal shows the scenarios in groups, and ends with the ten to try first. A pipe or a file gets one
line per scenario, and starts with those ten.

The second column is the approximate CPU time of "bokisim run". Variants and replications run in parallel,
so several cores can shorten the wait.

Examples:
  bokisim list
  bokisim list --json`;

export function addList(program: Command, services: Services): void {
  program
    .command("list")
    .summary("list the built-in scenarios")
    .description("List the built-in scenarios. Run one by its name: bokisim run quickstart")
    .option(
      "--json",
      "print each scenario's name, summary, file and CPU seconds as JSON, sorted by file name",
    )
    .addHelpText("after", HELP)
    .action(async ({ json }) => {
      const entries = await services.catalogue();
      if (json) return printJson(`${JSON.stringify(entries, null, 2)}\n`);
      const { FIRST_SCENARIOS } = await import("../../scenarios/format/catalogue.ts");
      const first = FIRST_SCENARIOS.flatMap((name) => entries.filter((entry) => entry.name === name));
      const others = entries.filter((entry) => !first.includes(entry));
      const { catalogueHints, renderCatalogue } = await import("../../reports/documents/catalogue.ts");
      const { isTTY, columns } = process.stdout;
      // A terminal whose size was never set has 0 columns.
      if (isTTY) return printReport((colour) => renderCatalogue(first, others, columns || COLUMNS, colour));
      // A pipe gets only one line per scenario, because scripts read it.
      await print(linesOf(first) + linesOf(others));
      printToStderr(`\n${catalogueHints(first, COLUMNS)}\n`);
    });
}

function linesOf(entries: readonly CatalogueEntry[]): string {
  const width = Math.max(0, ...entries.map(({ name }) => name.length));
  return entries
    .map(
      ({ name, summary, cpuSeconds }) =>
        `${name.padEnd(width)}  ${approximateTime(cpuSeconds).padStart(6)}  ${summary}\n`,
    )
    .join("");
}
