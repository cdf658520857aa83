/**
 * Regenerates the reference pages, the JSON Schemas and the tutorials' sample output. It also takes the
 * screenshots of the browser simulator.
 *
 *     npm run docs                  everything
 *     npm run docs -- reference/    only the files whose path contains one of the arguments
 */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { GENERATED_FILES } from "./generated-files.ts";
import { ROOT, read } from "./markdown.ts";
import { BROWSER_PATH, PLAY_PICTURES, takePicture } from "./play-pictures.ts";
import { followPage } from "./tutorials/follow.ts";
import { FOLLOWED_PAGES } from "./tutorials/pages.ts";

const filters = process.argv.slice(2);
const isSelected = (file: string): boolean =>
  filters.length === 0 || filters.some((filter) => file.includes(filter));
const selected = GENERATED_FILES.filter(({ file }) => isSelected(file));
const pages = FOLLOWED_PAGES.filter(isSelected);
const pictures = Object.keys(PLAY_PICTURES).filter(isSelected);
if (selected.length + pages.length + pictures.length === 0) {
  console.error(`No generated file has ${filters.join(" or ")} in its path.`);
  process.exitCode = 2;
}
for (const { file, text } of selected) updateText(file, await text());
for (const page of pages) for (const [file, text] of Object.entries(followPage(page))) updateText(file, text);
// The pictures are not in GENERATED_FILES, which a test compares, because their pixels depend on the browser and fonts.
for (const file of pictures) await updatePicture(file);

function updateText(file: string, text: string): void {
  if (existsSync(join(ROOT, file)) && read(file) === text) return;
  writeFileSync(join(ROOT, file), text);
  console.log(`updated ${file}`);
}

async function updatePicture(file: string): Promise<void> {
  if (!existsSync(BROWSER_PATH)) {
    console.error(`Skipped ${file}: ${BROWSER_PATH} does not exist (apt-get install chromium).`);
    // A contributor without a browser can still regenerate the text.
    if (selected.length + pages.length === 0) process.exitCode = 1;
    return;
  }
  const path = join(ROOT, file);
  const picture = await takePicture(PLAY_PICTURES[file]!);
  if (existsSync(path) && readFileSync(path).equals(picture)) return;
  writeFileSync(path, picture);
  console.log(`updated ${file}`);
}
