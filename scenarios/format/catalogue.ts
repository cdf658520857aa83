/** Lists the scenarios that ship with bokisim. */

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { CATALOGUE_RECORD } from "./catalogue-record.ts";
import { DEFAULT_SYSTEM } from "./defaults.ts";

export interface CatalogueEntry {
  readonly name: string;
  /** A one-line description. */
  readonly summary: string;
  /** The path of the scenario file. */
  readonly file: string;
  /** The recorded CPU time of `bokisim run`. Absent until `npm run catalogue` has run a new scenario. */
  readonly cpuSeconds?: number | undefined;
}

/** The scenarios that a newcomer should try, in that order: the log, its faults, functions, then other systems. */
export const FIRST_SCENARIOS: readonly string[] = [
  "quickstart",
  "primary-crash",
  "lossy-network",
  "cut-interval",
  "nightcore-quickstart",
  "functions-on-log",
  "workflow-operations",
  "workflow-crash",
  "retry-storm",
  "raft",
];

const DIRECTORY = fileURLToPath(new URL("..", import.meta.url));

/** Matches the first top-level field after the file's header (`name` and `summary`). */
const REST = /^(?!name:|summary:)\w+:/m;

/**
 * Returns the scenarios of a directory, sorted by file name. A file is named after its scenario, so finding one by
 * name reads no file. A summary is parsed from the file's header when it is needed.
 */
export function catalogue(directory: string = DIRECTORY): CatalogueEntry[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith(".yaml"))
    .sort()
    .map((name) => {
      const file = `${directory.replace(/\/$/, "")}/${name}`;
      return {
        name: basename(name, ".yaml"),
        get summary(): string {
          const [head = ""] = readFileSync(file, "utf8").split(REST, 1);
          return (parse(head) as Pick<CatalogueEntry, "summary">).summary;
        },
        file,
        cpuSeconds: CATALOGUE_RECORD[basename(name, ".yaml")]?.cpuSeconds,
      };
    });
}

/** Returns the system that a scenario's `system` field names. Its variants may use others. */
export const systemIn = ({ file }: CatalogueEntry): string =>
  /^system: ([\w-]+)/m.exec(readFileSync(file, "utf8"))?.[1] ?? DEFAULT_SYSTEM;

/**
 * Whether a scenario is built in: its `text`, or that of its file, is the same. Paths are not compared, because they
 * differ for a remote worker, and cannot be resolved under Yarn's Plug'n'Play.
 */
export function isBuiltIn(file: string, text?: string): boolean {
  if (!file.endsWith(".yaml")) return false;
  return [DIRECTORY, join(DIRECTORY, EARLIER)].some((folder) => {
    const own = textIfAny(join(folder, basename(file)));
    return own !== undefined && (own === text || own === textIfAny(file));
  });
}

/** Leaves a pipe alone, which can be read only once. */
const textIfAny = (file: string): string | undefined =>
  existsSync(file) && statSync(file).isFile() ? readFileSync(file, "utf8") : undefined;

const EARLIER = "earlier";

/** Returns the file with the earlier set-up of a built-in scenario, if it has one. */
export function earlierFileOf(file: string): string | undefined {
  const earlier = join(dirname(file), EARLIER, basename(file));
  return existsSync(earlier) && isBuiltIn(earlier) ? earlier : undefined;
}
