/** The syntax of scenarios of Boki's log. */

import type { BokiScenario } from "../../../models/boki/scenario.ts";
import { OPERATION_NAMES } from "../../../models/boki/workload/operations.ts";
import { bindOperations } from "../../format/replay/request-names.ts";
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
  resolve(given, { file, recorded }, written) {
    const bound = bindOperations(given.workload, recorded, OPERATION_NAMES);
    if (bound.findings.length > 0) return { findings: bound.findings };
    const fields = withLeaderAsPrimary({ ...given, workload: bound.workload });
    const findings = bokiErrors(fields);
    return findings.length > 0 ? { findings } : { scenario: resolve(fields, file, written, bound.replays) };
  },
};
