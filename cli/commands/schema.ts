/**
 * `bokisim schema`: prints the JSON Schema of an input file (for editors) or an output file (for scripts).
 */

import { Argument, type Command } from "@commander-js/extra-typings";
import { printJson } from "../output.ts";
import { SCHEMAS, type Services } from "../services.ts";

const HELP = `
Editors with a YAML language server complete and validate a scenario that starts with
  # yaml-language-server: $schema=scenario.schema.json

Kinds other than scenario and application describe output: the file <kind>.json, and what --json prints.

Examples:
  bokisim schema > scenario.schema.json
  bokisim schema application > application.schema.json
  bokisim schema result > result.schema.json`;

export function addSchema(program: Command, services: Services): void {
  program
    .command("schema")
    .summary("print the JSON Schema of an input or output file")
    .description("Print the JSON Schema of an input or output file, for editors and validators.")
    .addArgument(new Argument("[kind]", "kind of file").choices(SCHEMAS).default("scenario" as const))
    .option("--json", "no effect; the output is always JSON")
    .addHelpText("after", HELP)
    .action(async (kind) => printJson(`${JSON.stringify(await services.schema(kind), null, 2)}\n`));
}
