/** The loader's file access in a browser. There are no folders: a file's path is the name that a scenario uses. */

import { InputError } from "../input-error.ts";
import type { FileAccess } from "./file-access.ts";

let texts: Readonly<Record<string, string>> = {};

/** Replaces all files. `files` has the text of each file, by its path. */
export function setMemoryFiles(files: Readonly<Record<string, string>>): void {
  texts = files;
}

export const fileAccess: FileAccess = {
  baseName: (path) => path.slice(path.lastIndexOf("/") + 1),
  pathOf: (name) => name,
  readText(path) {
    if (Object.hasOwn(texts, path)) return texts[path]!;
    throw Object.assign(new Error(`there is no file ${path}`), { code: "ENOENT" });
  },
  isBuiltIn: () => false,
  csvCells() {
    throw new InputError("a page cannot read a `measuredFile`; remove the field, or use `bokisim run`");
  },
  readRecording({ path }) {
    throw new InputError(
      `a page cannot replay the recording ${path}; run this scenario with \`bokisim run\``,
    );
  },
};
