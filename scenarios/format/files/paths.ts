/** Resolves the file names in a scenario to paths on disk. */

import { dirname, isAbsolute, join } from "node:path";

/** Resolves a name relative to the scenario's file. */
export const fileNamed = (name: string, scenarioFile: string): string =>
  isAbsolute(name) ? name : join(dirname(scenarioFile), name);
