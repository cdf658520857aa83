/** The real implementation of `Services`. Its imports are lazy, so that `--help` starts quickly. */

import { ALL_REQUESTS } from "../models/system/run/operation-names.ts";
import type { Services } from "./services.ts";

export const scenarioServices: Services = {
  async prepareRun() {
    const { startThreadAhead } = await import("../experiments/run/replications.ts");
    startThreadAhead();
  },

  async load(text, file, options) {
    const [{ applicationFiles, loadAny }, { variantsOf }, { systemOf }, { describeRecordings }] =
      await Promise.all([
        import("../scenarios/systems/load.ts"),
        import("../scenarios/format/variants.ts"),
        import("../models/registry.ts"),
        import("../scenarios/format/replay/recording-files.ts"),
      ]);
    const scenario = loadAny(text, file, options);
    // Only the first variant's history is recorded.
    const { historyLines, recordCalls } = systemOf(variantsOf(scenario)[0]!.scenario);
    return {
      name: scenario.name,
      hasSeparateCallHistory: historyLines !== undefined && recordCalls !== undefined,
      lengthNanos: scenario.detectWarmup ? undefined : scenario.warmupNanos + scenario.durationNanos,
      reads: applicationFiles(scenario, file),
      recordings: describeRecordings(scenario.source?.recordings),
      remarks: variantsOf(scenario).flatMap(({ scenario: { remarks = [] } }) => remarks),
      hasVariants: variantsOf(scenario).length > 1,
      operations: async () =>
        variantsOf(scenario).flatMap(({ scenario: each }) => {
          const system = systemOf(each);
          return system.measuredOperations(each) ?? [...Object.keys(system.operations), ALL_REQUESTS];
        }),
      runs: variantsOf(scenario).reduce((sum, { scenario: { replications } }) => sum + replications, 0),
      run: async (runOptions) => {
        const { runScenario } = await import("../experiments/run/run.ts");
        return runScenario(scenario, runOptions);
      },
    };
  },

  async checkApplication(text, file) {
    const { checkApplication } = await import("../scenarios/systems/formats.ts");
    checkApplication(text, file);
  },

  async catalogue() {
    const { catalogue } = await import("../scenarios/format/catalogue.ts");
    return catalogue();
  },

  async schema(kind) {
    if (kind !== "scenario" && kind !== "application") {
      const { resultSchema } = await import("../reports/export/result-schemas.ts");
      return resultSchema(kind);
    }
    const { applicationJsonSchema, scenarioJsonSchema } = await import("../scenarios/systems/formats.ts");
    return kind === "scenario" ? scenarioJsonSchema() : applicationJsonSchema();
  },
};
