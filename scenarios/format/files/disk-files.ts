/** The loader's file access in Node. */

import { basename } from "node:path";
import type { ParseError } from "papaparse";
import libraries from "../../recordings/libraries.cjs";
import { isBuiltIn } from "../catalogue.ts";
import { openRecording } from "../replay/open-recording.ts";
import type { FileAccess } from "./file-access.ts";
import { announceRead } from "./file-changes.ts";
import { fileNamed } from "./paths.ts";
import { readTextFileSync } from "./text-file.ts";

export const fileAccess: FileAccess = {
  baseName: basename,
  pathOf: fileNamed,
  readText(path) {
    announceRead(path);
    return readTextFileSync(path);
  },
  isBuiltIn,
  csvCells(row, delimiter) {
    const { Parser } = libraries.csv();
    // Papa Parse accepts spaces after a closing quote only before a line break.
    const { data, errors } = new Parser({ delimiter, newline: "\n" }).parse(`${row}\n`, 0, false);
    const has = (code: string): boolean => errors.some((error: ParseError) => error.code === code);
    return { cells: data[0], isOpen: has("MissingQuotes"), isMalformed: has("InvalidQuotes") };
  },
  readRecording: openRecording,
};
