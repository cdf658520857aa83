/** Lists the scenarios that ship with bokisim. */

import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";

export interface CatalogueEntry {
  readonly name: string;
  /** A one-line description. */
  readonly summary: string;
  /** The path of the scenario file. */
  readonly file: string;
}

const DIRECTORY = fileURLToPath(new URL("..", import.meta.url));

/** Matches the first top-level field after the file's header (`name` and `summary`). */
const REST = /^(?!name:|summary:)\w+:/m;

/**
 * Returns the scenarios of a directory, sorted by file name. Only the headers are parsed, because parsing
 * every file in full takes longer than many runs. The rest of a file is validated when it is loaded.
 */
export function catalogue(directory: string = DIRECTORY): CatalogueEntry[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith(".yaml"))
    .sort()
    .map((name) => {
      const file = `${directory.replace(/\/$/, "")}/${name}`;
      const [head = ""] = readFileSync(file, "utf8").split(REST, 1);
      const { name: title, summary } = parse(head) as Pick<CatalogueEntry, "name" | "summary">;
      return { name: title, summary, file };
    });
}
