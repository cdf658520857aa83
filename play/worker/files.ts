/** Gives the scenario loader the files that the page embeds. */

import { setMemoryFiles } from "../../scenarios/format/files/memory-files.ts";

/** Call this before loading a scenario. `files` is `PageData.files`. */
export function useFiles(files: Readonly<Record<string, string>>): void {
  setMemoryFiles(files);
}
