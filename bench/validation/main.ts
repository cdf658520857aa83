/**
 * Runs every calibration and validation point, and regenerates the tables of docs/results/validation.md and
 * its chart.
 *
 *     npm run validate                  simulate everything
 *     npm run validate -- --jobs 1      on one core
 *     npm run validate -- --reuse       simulate only the scenarios that have no result in out/validate yet
 *
 * `--reuse` resumes an interrupted run, or redraws the page after a change to this folder.
 */

import { availableParallelism } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ROOT, read } from "../../build/docs/markdown.ts";
import { chartSvg } from "../../reports/render/svg.ts";
import { writeAtomically } from "../../scenarios/format/files/atomic-write.ts";
import { errorChart } from "./chart.ts";
import { summaryTable, updatePage } from "./page.ts";
import { type Point, pointsOf } from "./points.ts";
import { measuredScenarios, resultOf } from "./runs.ts";
import { compareWithLinux } from "./scheduler.ts";

const PAGE = "docs/results/validation.md";
const CHART = "docs/images/validation.svg";

const { values } = parseArgs({
  options: {
    jobs: { type: "string", default: String(availableParallelism()) },
    reuse: { type: "boolean", default: false },
  },
});
const options = { directory: join(ROOT, "out/validate"), reuse: values.reuse, jobs: Number(values.jobs) };

const scenarios = measuredScenarios();
const points: Point[] = [];
for (const [index, scenario] of scenarios.entries()) {
  console.error(`[${index + 1}/${scenarios.length}] ${scenario}`);
  points.push(...pointsOf(await resultOf(scenario, options)));
}

await writeAtomically(join(ROOT, PAGE), updatePage(read(PAGE), points, compareWithLinux()));
await writeAtomically(join(ROOT, CHART), await chartSvg(errorChart(points)));
console.log(`${summaryTable(points)}\n\nWrote ${PAGE} and ${CHART}.`);
