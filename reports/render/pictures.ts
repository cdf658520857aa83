/** Charts as picture files: SVG always, PNG for programs that want pixels. */

import { readFileSync } from "node:fs";
import { lstat, readdir, readFile, rm } from "node:fs/promises";
import { basename, join, parse } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { initWasm, Resvg } from "@resvg/resvg-wasm";
import {
  type Content,
  makeDirectory,
  writeTogether,
  writeWhole,
} from "../../scenarios/format/files/whole-file.ts";
import type { Chart } from "../charts/common/chart.ts";
import { fontData } from "./font.ts";
import { escaped } from "./html-text.ts";
import { chartSvg } from "./svg.ts";

export interface PictureOptions {
  /** Also as PNG. */
  readonly png?: boolean | undefined;
}

/** Pixels of the file for each of the picture: sharp on dense screens and on paper. */
const PNG_SCALE = 2;

/** `NAME.svg` and, if asked, `NAME.png`. `of`: the file of its data, where several commands have pictures in the same place. */
export async function* picture(
  chart: Chart,
  name: string,
  { png = false }: PictureOptions,
  of?: string,
): AsyncGenerator<[path: string, Content]> {
  const svg = await chartSvg(chart, { strict: false });
  yield [`${name}.svg`, svg.replace(/^<svg /, () => beginningOf(name, of))];
  if (png) yield [`${name}.png`, await pngOf(svg)];
  else await removePng(name);
}

/** Tells a picture of ours from those that people keep in the same directory, also from copies of ours under other names. */
const beginningOf = (name: string, of?: string): string =>
  `<svg data-bokisim="${escaped(basename(name))}" ${of === undefined ? "" : `${OF}"${of}" `}`;
const OF = "data-of=";

/** Removes what `picture` made under the name, and nothing else. `of`: not if it is known to be of other data. */
export async function removePicture(name: string, of?: string): Promise<void> {
  const svg = await readFile(`${name}.svg`, "utf8").catch(() => "");
  if (!svg.startsWith(beginningOf(name))) return;
  if (of !== undefined && svg.startsWith(beginningOf(name) + OF) && !svg.startsWith(beginningOf(name, of)))
    return;
  await rm(`${name}.svg`, { force: true });
  await removePng(name);
}

/** Beside a new picture it would show an earlier run. */
async function removePng(name: string): Promise<void> {
  const png = await readFile(`${name}.png`).catch(() => undefined);
  if (png?.includes(SOFTWARE)) await rm(`${name}.png`, { force: true });
}

/**
 * Writes files to a directory, by their names, the data first, and to `charts/` the pictures of charts; returns the paths of the SVGs. Pages and pictures of
 * other data are removed as soon as the new data is there, so that what lies there belongs together, also where the rest cannot be written or the process
 * is killed. `onData`: to do the same for what others have written there.
 */
export async function writeWithPictures(
  directory: string,
  files: Readonly<Record<string, () => Content>>,
  charts: () => readonly Chart[],
  options: PictureOptions,
  onData: () => Promise<void> = async () => {},
): Promise<string[]> {
  await makeDirectory(directory);
  const place = join(directory, "charts");
  const [dataName, ...others] = Object.keys(files);
  const drawn: string[] = [];
  const removeUndrawn = async (): Promise<void> => {
    for (const file of await readdir(place)) {
      const name = join(place, parse(file).name);
      if (file.endsWith(".svg") && !drawn.includes(name)) await removePicture(name, dataName);
    }
  };
  const replaceData = async (path: string, data: Content): Promise<void> => {
    const before = await readFile(path, "utf8").catch(() => undefined);
    await writeWhole(path, data);
    await onData();
    if (before === undefined || isSame(before, data)) return;
    for (const name of others) await removeOwn(join(directory, name));
    // There may be none, and whoever may not remove them is told when the new ones are written.
    await removeUndrawn().catch(() => {});
  };
  async function* all(): AsyncGenerator<[path: string, Content]> {
    for (const [name, make] of Object.entries(files)) {
      const file: [string, Content] = [join(directory, name), make()];
      // Whatever happens while the others are made, the data is there.
      if (name === dataName) await replaceData(...file);
      yield file;
    }
    await makeDirectory(place);
    for (const chart of charts()) {
      const name = join(place, chart.name);
      yield* picture(chart, name, options, dataName);
      drawn.push(name);
    }
  }
  await writeTogether(all());
  await removeUndrawn();
  return drawn.map((name) => `${name}.svg`);
}

function isSame(before: string, data: Content): boolean {
  if (typeof data === "string" || data instanceof Uint8Array || !(Symbol.iterator in data))
    return before === data;
  let length = 0;
  for (const part of data) {
    if (!before.startsWith(part, length)) return false;
    length += part.length;
  }
  return length === before.length;
}

/** What is a link, or protected, somebody has made so. */
async function removeOwn(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined);
  if (found?.isFile() && (found.mode & 0o200) !== 0) await rm(path, { force: true });
}

/** Compressed in an installed package, of which it would be a third. */
const WASM_FILE = new URL("../../node_modules/@resvg/resvg-wasm/index_bg.wasm", import.meta.url);
/** Read with this module: when pictures are drawn, somebody may have updated the package. */
const WASM = readFileSync(WASM_FILE);

let loaded: Promise<void> | undefined;

/** A chunk of a PNG that names the program, with its length and its checksum. */
const SOFTWARE = Buffer.from("0000001074455874536f66747761726500626f6b6973696d29c2bc8a", "hex");
/** The chunk that ends a PNG. */
const END_BYTES = 12;

/** The same bytes on every machine: the library is WebAssembly, and the font comes along. */
export async function pngOf(svg: string): Promise<Uint8Array> {
  loaded ??= initWasm(WASM_FILE.pathname.endsWith(".br") ? brotliDecompressSync(WASM) : WASM);
  await loaded;
  const picture = new Resvg(svg, {
    font: { fontBuffers: [fontData(400)], defaultFontFamily: "Inter", sansSerifFamily: "Inter" },
    fitTo: { mode: "zoom", value: PNG_SCALE },
  });
  const image = picture.render();
  try {
    const png = image.asPng();
    return Buffer.concat([png.subarray(0, -END_BYTES), SOFTWARE, png.subarray(-END_BYTES)]);
  } finally {
    image.free();
    picture.free();
  }
}
