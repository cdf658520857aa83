/**
 * Regenerates the reference pages, the JSON Schemas and the sample output of the tutorials.
 *
 *     npm run docs                  everything
 *     npm run docs -- reference/    only the files whose path contains one of the arguments
 */

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { GENERATED_FILES } from "./generated-files.ts";
import { ROOT, read } from "./markdown.ts";

const filters = process.argv.slice(2);
const selected = GENERATED_FILES.filter(
  ({ file }) => filters.length === 0 || filters.some((filter) => file.includes(filter)),
);
if (selected.length === 0) {
  console.error(`No generated file has ${filters.join(" or ")} in its path.`);
  process.exitCode = 2;
}
for (const { file, text } of selected) {
  const generated = await text();
  if (existsSync(join(ROOT, file)) && read(file) === generated) continue;
  writeFileSync(join(ROOT, file), generated);
  console.log(`updated ${file}`);
}
