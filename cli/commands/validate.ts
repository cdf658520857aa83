/** `bokisim validate`: checks scenario and application files without running them. */

import type { Command } from "@commander-js/extra-typings";
import { isCaseText, isExploredCaseText } from "../../scenarios/cases/case-text.ts";
import { isApplicationText } from "../../scenarios/format/application-text.ts";
import type { Problem } from "../../scenarios/format/input-error.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { EXIT_INVALID_INPUT, EXIT_OK } from "../exit-codes.ts";
import { print, printJson, printToStderr } from "../output.ts";
import { scenarioFile } from "../scenario-file.ts";
import type { LoadedScenario, Services } from "../services.ts";
import { readInput } from "../text.ts";

const HELP = `
Reports every error with its file, line and column, what was found and what was expected.

Examples:
  bokisim validate my-scenario.yaml
  bokisim validate scenarios/*.yaml
  bokisim validate apps/my-application.yaml
  bokisim validate my-scenario.yaml --json | jq '.[].problems[] | {line, column, path, message}'

Exit status:
  0    all files are valid
  2    at least one file is invalid`;

export function addValidate(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("validate")
    .summary("check scenario and application files without running them")
    .description("Check scenario files and the applications they use, without running them.")
    .argument("<files...>", "scenario files, application files or built-in scenario names")
    .option("--json", "print each file's errors as JSON, with line, column and field")
    .addHelpText("after", HELP)
    .action(async (files, { json }) => finish(await validate(services, files, json === true)));
}

/**
 * Validates a scenario, application or case file and returns its warnings and recordings. Throws `InputError` if
 * the file is invalid.
 */
async function readOne(
  services: Services,
  name: string,
): Promise<Pick<LoadedScenario, "remarks" | "recordings">> {
  const file = await scenarioFile(services, name);
  const text = await readInput(file);
  if (isExploredCaseText(text)) {
    const { openExploredCase } = await import("../../scenarios/systems/open-explored-case.ts");
    openExploredCase(text, file);
  } else if (isCaseText(text)) {
    const { openCaseAndWarn } = await import("../open-case.ts");
    openCaseAndWarn(text, file);
  } else if (isApplicationText(text)) {
    await services.checkApplication(text, file);
  } else {
    return services.load(text, file, { set: [] });
  }
  return {};
}

/** Validates every file, even after one has failed, so that the user sees all errors together. */
async function validate(services: Services, files: readonly string[], json: boolean): Promise<number> {
  const found: {
    file: string;
    right: boolean;
    message?: string;
    problems: readonly Problem[];
    warnings?: readonly Problem[];
    recordings?: readonly string[];
  }[] = [];
  for (const file of files) {
    try {
      const { remarks: warnings = [], recordings = [] } = await readOne(services, file);
      found.push({
        file,
        right: true,
        problems: [],
        ...(warnings.length === 0 ? {} : { warnings }),
        ...(recordings.length > 0 && { recordings }),
      });
      if (!json) for (const line of recordings) await print(`${line}\n`);
      if (!json && warnings.length > 0) {
        const { formatProblems } = await import("../../scenarios/format/problems.ts");
        await print(`${formatProblems(warnings, "warning: ")}\n`);
      }
      if (!json) await print(`${file}: valid\n`);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      const { message, problems } = error;
      found.push({ file, right: false, message, problems });
      if (!json) printToStderr(`${message}\n`);
    }
  }
  if (json) await printJson(`${JSON.stringify(found, undefined, 2)}\n`);
  return found.every(({ right }) => right) ? EXIT_OK : EXIT_INVALID_INPUT;
}
