/** Opens a case file for a command. */

import type { CaseFile } from "../scenarios/cases/case-file.ts";
import { planWarnings } from "../scenarios/cases/plan-warnings.ts";
import { openCase } from "../scenarios/systems/open-case.ts";
import { printToStderr } from "./output.ts";

export function openCaseAndWarn(text: string, file: string): CaseFile {
  const opened = openCase(text, file);
  for (const warning of planWarnings(opened.case)) printToStderr(`${file}: warning: ${warning}\n`);
  return opened;
}
