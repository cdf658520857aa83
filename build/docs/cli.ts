/** The page with the help text of every command. */

import { Command } from "@commander-js/extra-typings";
import { addCommands } from "../../cli/commands/all.ts";
import { addLoadOption } from "../../cli/load-programs.ts";
import { scenarioServices } from "../../cli/scenarios.ts";
import { anchorOf, type GeneratedFile, page, plain, table } from "./markdown.ts";

const WIDTH = 110;

export const CLI_PAGE: GeneratedFile = { file: "docs/reference/cli.md", text: cliPage };

function cliPage(): string {
  let printed = "";
  const program = new Command("bokisim").helpOption("-h, --help", "print this help").configureOutput({
    writeOut: (text) => {
      printed += text;
    },
    getOutHelpWidth: () => WIDTH,
    getOutHasColors: () => false,
  });
  addCommands(program, scenarioServices, () => {});
  addLoadOption(program);
  return page(
    "Command line",
    "the commands in cli/",
    "Run a command as `npx bokisim COMMAND`. `npx bokisim help COMMAND` prints the same text as this page.",
    table(
      ["command", "purpose"],
      program.commands.map((command) => [
        `[${command.name()}](#${anchorOf(command.name())})`,
        plain(command.summary()),
      ]),
    ),
    ...program.commands.flatMap((command) => {
      printed = "";
      command.outputHelp();
      return [`## ${command.name()}`, `\`\`\`text\n${printed.trim()}\n\`\`\``];
    }),
  );
}
