/** Writes charts as SVG and, optionally, PNG files. */

import { lstat, readdir, readFile, rm } from "node:fs/promises";
import { basename, join, parse } from "node:path";
import {
  type Content,
  makeDirectory,
  writeAtomically,
  writeTogether,
} from "../../scenarios/format/files/atomic-write.ts";
import type { Chart } from "../charts/common/chart.ts";
import { escaped } from "./html-text.ts";
import { pngOf, SOFTWARE } from "./png.ts";
import { chartSvg } from "./svg.ts";

export interface PictureOptions {
  /** Also writes the charts as PNG. */
  readonly png?: boolean | undefined;
}

/**
 * Yields `name`.svg and, if requested, `name`.png. `of` names the chart's data file, which distinguishes the
 * charts of commands that share a directory.
 */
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

/**
 * Returns the marker that starts every generated SVG. It distinguishes them from the user's own files,
 * including renamed copies.
 */
const beginningOf = (name: string, of?: string): string =>
  `<svg data-bokisim="${escaped(basename(name))}" ${of === undefined ? "" : `${OF}"${of}" `}`;
const OF = "data-of=";

/**
 * Removes the generated images with this name, but never a user's file. With `of`, it keeps images that
 * belong to another data file.
 */
export async function removePicture(name: string, of?: string): Promise<void> {
  const svg = await readFile(`${name}.svg`, "utf8").catch(() => "");
  if (!svg.startsWith(beginningOf(name))) return;
  if (of !== undefined && svg.startsWith(beginningOf(name) + OF) && !svg.startsWith(beginningOf(name, of)))
    return;
  await rm(`${name}.svg`, { force: true });
  await removePng(name);
}

/** Removes a generated PNG, which would show an earlier run next to the new SVG. */
async function removePng(name: string): Promise<void> {
  const png = await readFile(`${name}.png`).catch(() => undefined);
  if (png?.includes(SOFTWARE)) await rm(`${name}.png`, { force: true });
}

/**
 * Writes `files` to a directory and the charts to its `charts/`, and returns the paths of the SVGs. The first
 * file is the data. As soon as it is written, pages and images of earlier data are removed, so the directory
 * stays consistent even if later writes fail or the process is killed. `onData` is called at that point, to
 * remove other stale files.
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
    await writeAtomically(path, data);
    await onData();
    if (before === undefined || isSame(before, data)) return;
    for (const name of others) await removeOwn(join(directory, name));
    // Errors are ignored: the directory may not exist, and a permission error is reported when the new charts
    // are written.
    await removeUndrawn().catch(() => {});
  };
  async function* all(): AsyncGenerator<[path: string, Content]> {
    for (const [name, make] of Object.entries(files)) {
      const file: [string, Content] = [join(directory, name), make()];
      // Write the data immediately, so that it survives a failure in rendering the other files.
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

/** Removes a file, unless the user has made it a symlink or read-only. */
async function removeOwn(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined);
  if (found?.isFile() && (found.mode & 0o200) !== 0) await rm(path, { force: true });
}
