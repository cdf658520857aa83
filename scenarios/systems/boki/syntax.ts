/** The syntax of scenarios of Boki's log. */

import type { BokiScenario } from "../../../models/boki/scenario.ts";
import type { ScenarioSyntax } from "../scenario-syntax.ts";
import { withLeaderAsPrimary } from "./leader.ts";
import { resolve } from "./resolve.ts";
import { bokiErrors } from "./rules.ts";
import { type ScenarioFields, scenarioFormat, scenarioReader } from "./schema.ts";
import { bokiWarnings } from "./warnings.ts";

export const BOKI_SYNTAX: ScenarioSyntax<ScenarioFields, BokiScenario> = {
  fields: scenarioReader,
  format: scenarioFormat,
  warningsFor: bokiWarnings,
  resolve(given, { file }, written) {
    const fields = withLeaderAsPrimary(given);
    const findings = bokiErrors(fields);
    return findings.length > 0 ? { findings } : { scenario: resolve(fields, file, written) };
  },
};
