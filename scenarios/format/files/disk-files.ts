/** The loader's file access in Node. */

import { basename } from "node:path";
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
  readRecording: openRecording,
};
