/**
 * Runs the commands of docs/results/reproducing.md in out/gallery, and rewrites the figures and tables that come
 * from their results.
 *
 *     npm run gallery                everything
 *     npm run gallery -- --reuse     simulates only what out/gallery does not have yet
 *     npm run gallery -- queues      only the figures whose names contain one of the arguments, and no table
 */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { RESULT_FILES } from "../../reports/figures/saved/read.ts";
import { fillTables, ROOT, read } from "../docs/markdown.ts";
import { claimTables } from "./claims.ts";
import { experimentsIn, GALLERY_PAGE } from "./commands.ts";

const { values, positionals } = parseArgs({
  options: { reuse: { type: "boolean" } },
  allowPositionals: true,
});
const place = join(ROOT, "out/gallery");
mkdirSync(place, { recursive: true });

function bokisim(args: readonly string[]): string {
  console.log(`bokisim ${args.join(" ")}`);
  return execFileSync(process.execPath, [join(ROOT, "cli/bokisim.ts"), ...args], {
    cwd: place,
    encoding: "utf8",
  });
}

const experiments = experimentsIn(read(GALLERY_PAGE)).filter(
  ({ figure }) => positionals.length === 0 || positionals.some((each) => figure.includes(each)),
);
if (experiments.length === 0) {
  console.error(`No figure has ${positionals.join(" or ")} in its name.`);
  process.exitCode = 2;
}
for (const { figure, simulations, plot } of experiments) {
  for (const { args, directory } of simulations) {
    const isSaved = RESULT_FILES.some((file) => existsSync(join(place, directory, file)));
    if (!(values.reuse && isSaved)) bokisim([...args, "--quiet"]);
  }
  console.log(bokisim([...plot, "--out", join(ROOT, "docs/images/gallery", `${figure}.svg`)]));
}
if (positionals.length === 0) {
  const tables = claimTables(place);
  for (const page of [GALLERY_PAGE, "docs/results/studies.md"])
    writeFileSync(join(ROOT, page), fillTables(read(page), tables));
}
