/** `bokisim list`: lists the built-in scenarios. */

import type { Command } from "@commander-js/extra-typings";
import { print, printJson } from "../output.ts";
import type { Services } from "../services.ts";

const HELP = `
Examples:
  bokisim list
  bokisim list --json`;

export function addList(program: Command, services: Services): void {
  program
    .command("list")
    .summary("list the built-in scenarios")
    .description("List the built-in scenarios. Run one by its name: bokisim run quickstart")
    .option("--json", "print each scenario's name, summary and file as JSON")
    .addHelpText("after", HELP)
    .action(async ({ json }) => {
      const entries = await services.catalogue();
      if (json) return printJson(`${JSON.stringify(entries, null, 2)}\n`);
      const width = Math.max(0, ...entries.map((entry) => entry.name.length));
      await print(entries.map((entry) => `${entry.name.padEnd(width)}  ${entry.summary}\n`).join(""));
    });
}
