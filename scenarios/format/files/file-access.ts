/**
 * What the scenario loader needs from a file system. The loader imports `#file-access`, which package.json
 * resolves to disk-files.ts in Node and to memory-files.ts in a bundle for a browser.
 */

import type { StoredRecording } from "../../../models/system/replay/recording-store.ts";
import type { Recording } from "../../recordings/recording.ts";
import type { FileFields } from "../replay/fields.ts";

export interface FileAccess {
  /** Returns the last part of a path. */
  baseName(path: string): string;
  /** Returns the path of a file that a scenario names. */
  pathOf(name: string, scenarioFile: string): string;
  /** Throws an error with the code `ENOENT` if there is no such file, and a `ScenarioError` if it is not text. */
  readText(path: string): string;
  /** Whether a scenario is one that ships with bokisim. */
  isBuiltIn(file: string, text: string): boolean;
  /** Splits delimited text into rows. `line` is the line on which a row starts. */
  csvRows(text: string, delimiter: string): { readonly cells: readonly string[]; readonly line: number }[];
  /** Throws an `InputError` if the file cannot be read as a recording. */
  readRecording(fields: FileFields, scenarioFile: string): OpenedRecording;
}

export interface OpenedRecording
  extends Pick<Recording, "names" | "functions" | "spanNanos" | "files" | "description" | "warnings"> {
  readonly id: string;
  readonly rows: StoredRecording;
}
