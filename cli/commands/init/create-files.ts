/** Creates files without overwriting any. */

import { lstatSync, mkdirSync, readFileSync, type Stats, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { InputError } from "../../../scenarios/format/input-error.ts";

/**
 * Returns the paths that it created. A file that already has the same text is kept, so that two scenarios can
 * share an application. Any other conflict throws `InputError` before the first write.
 */
export function createFiles(files: ReadonlyMap<string, string>): string[] {
  const conflicts = new Set([...files].flatMap(([path, text]) => conflictAt(path, text) ?? []));
  if (conflicts.size > 0) {
    throw new InputError(
      [
        "Nothing was copied, because init never overwrites a file:",
        ...[...conflicts].map((conflict) => `  ${conflict}`),
        `Rename ${conflicts.size === 1 ? "it" : "them"}, or run init in another directory.`,
      ].join("\n"),
    );
  }
  const missing = [...files].filter(([path]) => !exists(path));
  for (const [path, text] of missing) {
    mkdirSync(dirname(path), { recursive: true });
    // This flag fails if another process has created the file since the check.
    writeFileSync(path, text, { flag: "wx" });
  }
  return missing.map(([path]) => path);
}

function conflictAt(path: string, text: string): string | undefined {
  const directory = dirname(path);
  if (exists(directory) && !targetOf(directory)?.isDirectory())
    return `${directory} exists and is not a directory`;
  if (!exists(path)) return undefined;
  if (!targetOf(path)?.isFile()) return `${path} exists and is not a regular file`;
  return readFileSync(path, "utf8") === text ? undefined : `${path} exists with different contents`;
}

/** Unlike `existsSync`, this is true for a dangling symlink. */
const exists = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

const targetOf = (path: string): Stats | undefined => statSync(path, { throwIfNoEntry: false });
