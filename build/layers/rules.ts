/** Applies the table of layers to one import. */

import { isBuiltin } from "node:module";
import { posix } from "node:path";
import { LAYERS, type Layer, SPECIFIC_SYSTEM } from "./table.ts";

export const orderOf = (layer: Layer | undefined): string[] => layer?.order?.split(/\s+<\s+/) ?? [];

const isWithin = (path: string, folder: string): boolean =>
  folder === "." || `${path}/`.startsWith(`${folder}/`);

/**
 * Returns the name and the explanation of the first rule that an import breaks.
 * @param file The importing file's path from the root.
 * @param specifier A relative path, or the name of a package or of a module of Node.
 */
export function brokenRule(file: string, specifier: string): string | undefined {
  const target = specifier.startsWith(".") ? posix.join(posix.dirname(file), specifier) : undefined;
  for (const [folder, layer] of Object.entries(LAYERS)) {
    if (!isWithin(file, folder)) continue;
    if (layer.simulated && isBuiltin(specifier))
      return `[simulated] ${folder}/ also runs in a browser, so it may not import a module of Node.`;
    if (target === undefined) continue;
    const broken = isWithin(target, folder)
      ? brokenOrder(folder, layer, file, target)
      : brokenBoundary(folder, layer, target);
    if (broken !== undefined) return broken;
  }
  return undefined;
}

function brokenOrder(folder: string, layer: Layer, file: string, target: string): string | undefined {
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

function brokenBoundary(folder: string, layer: Layer, target: string): string | undefined {
  if (layer.generic && SPECIFIC_SYSTEM.test(target))
    return `[generic] ${folder}/ may not import a specific system. Use the System interface.`;
  const forbidden = layer.never?.find((path) => isWithin(target, path));
  return forbidden && `[never] ${folder}/ may not import ${forbidden}.`;
}
