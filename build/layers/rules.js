// @ts-check
/** Applies the table of layers to one import. */

import { isBuiltin } from "node:module";
import { posix } from "node:path";
import { LAYERS, SPECIFIC_SYSTEM } from "./table.js";

/** @import { Layer } from "./table.js" */

/** @type {(layer: Layer | undefined) => string[]} */
export const orderOf = (layer) => layer?.order?.split(/\s+<\s+/) ?? [];

/** @type {(path: string, folder: string) => boolean} */
const isWithin = (path, folder) => folder === "." || `${path}/`.startsWith(`${folder}/`);

/**
 * Returns the name and the explanation of the first rule that an import breaks.
 * @param {string} file The importing file's path from the root.
 * @param {string} specifier A relative path, or the name of a package or of a module of Node.
 * @returns {string | undefined}
 */
export function brokenRule(file, specifier) {
  const target = specifier.startsWith(".") ? posix.join(posix.dirname(file), specifier) : undefined;
  for (const [folder, layer] of Object.entries(LAYERS)) {
    if (!isWithin(file, folder)) continue;
    // An older Node does not know the newer `node:` modules.
    if (layer.simulated && (specifier.startsWith("node:") || isBuiltin(specifier)))
      return `[simulated] ${folder}/ also runs in a browser, so it may not import a module of Node.`;
    if (target === undefined) continue;
    const broken = isWithin(target, folder)
      ? brokenOrder(folder, layer, file, target)
      : brokenBoundary(folder, layer, target);
    if (broken !== undefined) return broken;
  }
  return undefined;
}

/** @type {(folder: string, layer: Layer, file: string, target: string) => string | undefined} */
function brokenOrder(folder, layer, file, target) {
  // The manifest is data, and belongs to no layer.
  if (target === "package.json") return undefined;
  const depth = folder === "." ? 0 : folder.split("/").length;
  const [from = "", to = ""] = [file, target].map((path) => path.split("/")[depth]);
  if (from === to) return undefined;
  const order = orderOf(layer);
  const unlisted = [from, to].find((child) => !order.includes(child));
  if (unlisted !== undefined)
    return layer.complete && `[complete] ${posix.join(folder, unlisted)} is not in the table of layers.`;
  if (order.indexOf(to) < order.indexOf(from)) return undefined;
  return `[order] ${posix.join(folder, from)} is below ${posix.join(folder, to)}. Move the shared code down.`;
}

/** @type {(folder: string, layer: Layer, target: string) => string | undefined} */
function brokenBoundary(folder, layer, target) {
  if (layer.generic && SPECIFIC_SYSTEM.test(target))
    return `[generic] ${folder}/ may not import a specific system. Use the System interface.`;
  const forbidden = layer.never?.find((path) => isWithin(target, path));
  return forbidden && `[never] ${folder}/ may not import ${forbidden}.`;
}
