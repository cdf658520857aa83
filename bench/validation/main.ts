/**
 * Runs the experiments of the talks and every calibration and validation point. Regenerates the tables of
 * docs/results/validation.md, its chart, the list of the talks' values and the README's statement of accuracy.
 *
 *     npm run validate                  simulate everything
 *     npm run validate -- --jobs 1      on one core
 *     npm run validate -- --reuse       simulate only the scenarios that have no result in out/published yet
 *
 * `--reuse` resumes an interrupted run, or uses the results of `npm run gallery`.
 */

import { availableParallelism } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { fillTables, ROOT, read } from "../../build/docs/markdown.ts";
import { savedJson, simulate, simulationOf } from "../../build/published/results.ts";
import { compared } from "../../build/published/talk-comparison.ts";
import { EXPERIMENTS, talkRows } from "../../build/published/talk-rows.ts";
import { chartSvg } from "../../reports/render/svg.ts";
import { writeAtomically } from "../../scenarios/format/files/atomic-write.ts";
import { errorChart } from "./chart.ts";
import { summaryTable, updatePage } from "./page.ts";
import { pointsOf } from "./points.ts";
import { measuredScenarios } from "./runs.ts";
import { compareWithLinux } from "./scheduler.ts";
import { TALKS_FILE, talksCsv, talksTable } from "./talks.ts";
import { THIRD_PARTY_SCENARIOS } from "./third-parties.ts";
import { accuracyText } from "./withheld.ts";

const PAGE = "docs/results/validation.md";

const { values } = parseArgs({
  options: {
    jobs: { type: "string", default: String(availableParallelism()) },
    reuse: { type: "boolean", default: false },
  },
});

for (const scenario of [...Object.keys(EXPERIMENTS), ...measuredScenarios(), ...THIRD_PARTY_SCENARIOS]) {
  const { args, directory } = simulationOf(scenario);
  simulate({ args: [...args, "--jobs", values.jobs], directory }, values.reuse);
}
const points = measuredScenarios().flatMap((scenario) => pointsOf(savedJson(scenario)));
const rows = talkRows();
const talks = Object.keys(EXPERIMENTS).flatMap((scenario) =>
  rows.filter((row) => row.scenario === scenario).map((row) => compared(row)),
);

const files = {
  [PAGE]: updatePage(
    read(PAGE),
    points,
    compareWithLinux(),
    talks,
    THIRD_PARTY_SCENARIOS.map((scenario) => savedJson(scenario)),
  ),
  "docs/images/validation.svg": await chartSvg(errorChart(points)),
  [TALKS_FILE]: talksCsv([...talks, ...rows.filter(({ reason }) => reason !== "")]),
  "README.md": fillTables(read("README.md"), { accuracy: () => accuracyText(talks) }),
};
for (const [file, text] of Object.entries(files)) await writeAtomically(join(ROOT, file), text);
console.log(`${talksTable(talks)}\n\n${summaryTable(points)}\n\nWrote ${Object.keys(files).join(", ")}.`);
