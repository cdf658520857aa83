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
  /** Splits the text of one CSV row into cells. */
  csvCells(row: string, delimiter: string): CsvCells;
  /** Throws an `InputError` if the file cannot be read as a recording. */
  readRecording(fields: FileFields, scenarioFile: string): OpenedRecording;
}

export interface CsvCells {
  readonly cells: readonly string[];
  /** Whether the text ends within a quoted cell. */
  readonly isOpen: boolean;
  /** Whether a quoted cell has a quote that is neither doubled nor at the cell's end. */
  readonly isMalformed: boolean;
}

export interface OpenedRecording
  extends Pick<Recording, "names" | "functions" | "spanNanos" | "files" | "description" | "warnings"> {
  readonly id: string;
  readonly rows: StoredRecording;
}
