/**
 * Records the modules that users' programs have loaded on this thread. The hooks in modules.ts report each `import`
 * and `require` as Node resolved it, so the record follows export conditions, links and other loaders.
 */

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { announceRead, type FileRead, stampOf } from "../format/files/file-changes.ts";
import { isOfUser } from "./program-guards.ts";

/** Cache keys include bokisim's version separately. */
export const BOKISIM_SPECIFIER: RegExp = /^bokisim(\/|$)/;

interface Resolution {
  readonly parentURL: string | undefined;
  readonly specifier: string;
  /** For a failed resolution, the file that Node looked for, if it says so. */
  readonly url: string | undefined;
  readonly isMissing?: true;
}

/** The loaded files, each with its stamp from just before it was read. */
const stamps = new Map<string, string>();
/** By importer and specifier. `import` and `require` can resolve one specifier to different files. */
const imports = new Map<string, Map<string, Set<string>>>();

export function recordModule(file: string): void {
  if (stamps.has(file)) return;
  stamps.set(file, stampOf(file));
  announceRead(file);
}

export function recordResolution({ parentURL, specifier, url, isMissing }: Resolution): void {
  if (!parentURL?.startsWith("file:") || BOKISIM_SPECIFIER.test(specifier)) return;
  const importer = fileURLToPath(parentURL);
  if (!isRecorded(importer)) return;
  // An edit of `imports` changes which module is loaded.
  if (specifier.startsWith("#")) announceManifest(dirname(importer));
  if (!url?.startsWith("file:")) return;
  const file = fileURLToPath(url);
  if (isMissing) {
    announceRead(file);
    return;
  }
  recordModule(file);
  const own = imports.get(importer) ?? new Map<string, Set<string>>();
  imports.set(importer, own.set(specifier, (own.get(specifier) ?? new Set<string>()).add(file)));
}

/** The importer need not be a loaded module, because `createRequire` accepts any path. */
export const isRecorded = (importer: string): boolean => stamps.has(importer) || isOfUser(importer);

function announceManifest(directory: string): void {
  const manifest = join(directory, "package.json");
  if (existsSync(manifest)) announceRead(manifest);
  else if (dirname(directory) !== directory) announceManifest(dirname(directory));
}

export function loadedModules(): FileRead[] {
  return [...stamps].map(([file, stamp]) => ({ file, stamp }));
}

/** Returns the files that a module has loaded, by specifier. */
export function importsOf(file: string): ReadonlyMap<string, ReadonlySet<string>> {
  return imports.get(file) ?? new Map();
}
