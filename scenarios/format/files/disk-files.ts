/** The loader's file access in Node. */

import { basename } from "node:path";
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
  csvRows(text, delimiter) {
    const { data } = libraries
      .csv()
      .parse<string[]>(text.replaceAll(/\r\n?/g, "\n"), { delimiter, newline: "\n" });
    let next = 1;
    return data.map((cells) => {
      const line = next;
      next += cells.join("").split("\n").length;
      return { cells, line };
    });
  },
  readRecording: openRecording,
};
