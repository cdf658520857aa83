/** Opens a case file for a command. */

import type { CaseFile } from "../scenarios/cases/case-file.ts";
import { lateFaultsWarning } from "../scenarios/cases/run-case.ts";
import { openCase } from "../scenarios/systems/open-case.ts";
import { printToStderr } from "./output.ts";

export function openCaseAndWarn(text: string, file: string): CaseFile {
  const opened = openCase(text, file);
  const warning = lateFaultsWarning(opened.case);
  if (warning !== undefined) printToStderr(`${file}: warning: ${warning}\n`);
  return opened;
}
