/** Registers the systems and function code that users' programs export. */

import { isMainThread } from "node:worker_threads";
import { loadPrograms, programHash } from "../programs/programs.ts";
import { definitionOf } from "./program-definitions.ts";

/**
 * Loads programs that define systems or function code, as `--load` does. A program's default export is
 * `defineSystem({ ... })`, `defineFunctions({ ... })`, `defineDesign({ ... })`, or a list of those. Scenarios
 * and applications can then refer to them by name:
 *
 *     await loadSystems([new URL("my-log.ts", import.meta.url)]);
 *     const result = await simulate("my.yaml");
 *
 * The function takes files instead of values because runs execute on other threads, which must import the
 * programs too. Paths are relative to the working directory. A file is loaded only once. Throws
 * `ProgramError` if a program is invalid.
 */
export function loadSystems(files: readonly (string | URL)[]): Promise<void> {
  return loadPrograms(files, {
    expected: '"export default defineSystem({ ... })", or defineFunctions({ ... }) or defineDesign({ ... })',
    // Each worker thread loads the system again, and would repeat the warnings.
    definitionOf: (exported) => definitionOf(exported, { warns: isMainThread, programHash }),
  });
}
