/**
 * Runs the commands of docs/results/reproducing.md in out/published, and rewrites the figures, sentences and tables
 * that come from their results. Also rewrites the simulated numbers of studies.md and calibration.md.
 *
 *     npm run gallery                everything
 *     npm run gallery -- --reuse     simulates only what out/published does not have yet
 *     npm run gallery -- queues      only the figures and tables whose names contain one of the arguments
 */

import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import { fillTables, ROOT, read } from "../docs/markdown.ts";
import { bokisim, PLACE, savedJson, simulate, simulationOf } from "../published/results.ts";
import { pointsIn, withAgreement } from "./agreement.ts";
import { TABLES } from "./claims.ts";
import { experimentsIn, GALLERY_PAGE } from "./commands.ts";
import { valuesFrom } from "./values.ts";

const { values, positionals } = parseArgs({
  options: { reuse: { type: "boolean", default: false } },
  allowPositionals: true,
});
const isWanted = (name: string): boolean =>
  positionals.length === 0 || positionals.some((each) => name.includes(each));
const rewrite = (page: string, edit: (text: string) => string): void =>
  writeFileSync(join(ROOT, page), edit(read(page)));

const experiments = experimentsIn(read(GALLERY_PAGE)).filter(({ figure }) => isWanted(figure));
const tables = Object.entries(TABLES).filter(([name]) => isWanted(name));
if (experiments.length + tables.length === 0) {
  console.error(`No figure or table has ${positionals.join(" or ")} in its name.`);
  process.exitCode = 2;
}
for (const { figure, example, simulations, plot } of experiments) {
  // `init` would keep the files of an earlier version.
  if (example !== undefined) cpSync(join(ROOT, "examples", example), PLACE, { recursive: true });
  for (const simulation of simulations) simulate(simulation, values.reuse);
  const outputs = [join(ROOT, "docs/images/gallery", `${figure}.svg`), `${figure}.csv`, `${figure}.png`];
  console.log(bokisim([...plot, ...outputs.flatMap((file) => ["--out", file])]));
  const csv = readFileSync(join(PLACE, `${figure}.csv`), "utf8");
  const points = pointsIn(csv, () => savedJson(basename(simulations[0]!.directory)));
  rewrite(GALLERY_PAGE, (page) => withAgreement(page, figure, points));
}
const simulated = valuesFrom((simulation) => {
  simulate(simulation, values.reuse);
  return savedJson(basename(simulation.directory));
});
for (const [name, { page, runs, build }] of tables) {
  for (const scenario of runs) simulate(simulationOf(scenario), values.reuse);
  const content = build(simulated);
  const block = new RegExp(`<!-- generated: ${name} -->[^]*?<!-- end -->`);
  rewrite(page, (text) => text.replace(block, (old) => fillTables(old, { [name]: () => content })));
}
