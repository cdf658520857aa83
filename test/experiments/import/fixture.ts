import { join } from "node:path";
import { fitResources } from "../../../experiments/import/fit.ts";
import { loadImported } from "../../../experiments/import/simulate.ts";
import { summarizeImport } from "../../../experiments/import/summary.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { filesOf, importTraces } from "../../../scenarios/import/import-traces.ts";
import { readRecording } from "../../../scenarios/import/recording.ts";
import { withFiles } from "../../scenarios/import/fixture.ts";

/** Imports each document as a recording. `run` simulates the written files at a rate, as `bokisim run` does. */
export const importRecordings = (documents, stated = {}) =>
  withFiles({ ...documents }, async (folder) => {
    const recordings = documents.map((_, i) => readRecording([join(folder, String(i))], stated));
    const options = { name: "test", system: "rpc", selfTime: "cpu", schemas: "." };
    const fit = await fitResources(importTraces(recordings, options));
    const files = filesOf(fit.imported);
    function run(perSecond, requests, settings = []) {
      const scenario = loadImported(files, [
        `workload=[{ name: users, arrival: { poisson: { rate: ${perSecond.toFixed(1)}/s } } }]`,
        `duration=${Math.ceil(requests / perSecond)}s`,
        ...settings,
      ]);
      const { operations } = runReplication({ scenario, seed: 7, replication: 0, mode: "fast" });
      return Object.fromEntries(operations.map((each) => [each.operation, each]));
    }
    return { ...summarizeImport(fit, []), ...files, run };
  });

export const errorOf = (value, truth) => Math.abs(value / truth - 1);
