/** The syntax of scenarios of Boki's log. */

import type { BokiScenario } from "../../../models/boki/scenario.ts";
import { OPERATION_NAMES } from "../../../models/boki/workload/operations.ts";
import { resolveMeasured } from "../../format/measured/resolve.ts";
import { bindOperations } from "../../format/replay/request-names.ts";
import type { ScenarioSyntax } from "../scenario-syntax.ts";
import { withLeaderAsPrimary } from "./leader.ts";
import { operationsOf } from "./measured-operations.ts";
import { resolve } from "./resolve.ts";
import { bokiErrors } from "./rules.ts";
import { type ScenarioFields, scenarioFormat, scenarioReader } from "./schema.ts";
import { bokiWarnings } from "./warnings.ts";

export const BOKI_SYNTAX: ScenarioSyntax<ScenarioFields, BokiScenario> = {
  fields: scenarioReader,
  format: scenarioFormat,
  warningsFor: bokiWarnings,
  resolve(given, from, written) {
    const { file, recorded } = from;
    const bound = bindOperations(given.workload, recorded, OPERATION_NAMES);
    if (bound.findings.length > 0) return { findings: bound.findings };
    const fields = withLeaderAsPrimary({ ...given, workload: bound.workload });
    const measured = resolveMeasured(fields, from, {
      operations: operationsOf(fields.workload),
      isDisturbed: fields.faults.length + fields.reconfigure.length > 0,
    });
    const findings = [...bokiErrors(fields), ...measured.findings];
    if (findings.length > 0) return { findings };
    return { scenario: { ...resolve(fields, file, written, bound.replays), ...measured.part } };
  },
};
