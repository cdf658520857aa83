/**
 * Regenerates the reference pages, the JSON Schemas and the tutorials' sample output. It also takes the README's
 * screenshot of the browser simulator.
 *
 *     npm run docs                  everything
 *     npm run docs -- reference/    only the files whose path contains one of the arguments
 */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { GENERATED_FILES } from "./generated-files.ts";
import { ROOT, read } from "./markdown.ts";
import { BROWSER_PATH, PLAY_PICTURE, playPicture } from "./play-picture.ts";

const filters = process.argv.slice(2);
const isSelected = (file: string): boolean =>
  filters.length === 0 || filters.some((filter) => file.includes(filter));
const selected = GENERATED_FILES.filter(({ file }) => isSelected(file));
if (selected.length === 0 && !isSelected(PLAY_PICTURE)) {
  console.error(`No generated file has ${filters.join(" or ")} in its path.`);
  process.exitCode = 2;
}
for (const { file, text } of selected) {
  const generated = await text();
  if (existsSync(join(ROOT, file)) && read(file) === generated) continue;
  writeFileSync(join(ROOT, file), generated);
  console.log(`updated ${file}`);
}
// The picture is not in GENERATED_FILES, which a test compares, because its pixels depend on the browser and fonts.
if (isSelected(PLAY_PICTURE)) await updatePicture();

async function updatePicture(): Promise<void> {
  if (!existsSync(BROWSER_PATH)) {
    console.error(`Skipped ${PLAY_PICTURE}: ${BROWSER_PATH} does not exist (apt-get install chromium).`);
    // A contributor without a browser can still regenerate the text.
    if (selected.length === 0) process.exitCode = 1;
    return;
  }
  const path = join(ROOT, PLAY_PICTURE);
  const picture = await playPicture();
  if (existsSync(path) && readFileSync(path).equals(picture)) return;
  writeFileSync(path, picture);
  console.log(`updated ${PLAY_PICTURE}`);
}
