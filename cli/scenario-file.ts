/** Resolves a scenario argument, which is a path or the name of a built-in scenario. */

import { readdir, stat } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { closest, distance } from "fastest-levenshtein";
import { InputError } from "../scenarios/format/input-error.ts";
import type { ScenarioChanges } from "../scenarios/systems/earlier-set-up.ts";
import { printToStderr } from "./output.ts";
import type { Services } from "./services.ts";

/** Returns the path of the scenario `name` that fits a command's options. "-" means standard input. */
export async function scenarioFile(
  services: Services,
  name: string,
  changes: ScenarioChanges = {},
): Promise<string> {
  const file = await namedFile(services, name);
  // Most commands start their threads before they import the loader, which takes a while.
  const { earlierFileOf } = await import("../scenarios/format/catalogue.ts");
  if (earlierFileOf(file) === undefined) return file;
  const { fittingFile } = await import("../scenarios/systems/earlier-set-up.ts");
  return fittingFile(file, changes, (text) => printToStderr(`warning: ${text}\n`));
}

async function namedFile(services: Services, name: string): Promise<string> {
  if (name === "-" || (await isFile(name))) return name;
  const catalogue = await services.catalogue();
  const entry = catalogue.find((each) => each.name === name);
  // The path is relative, so that results do not reveal where bokisim is installed.
  if (entry !== undefined) return relative(process.cwd(), entry.file);
  const names = [...(await siblingYamlFiles(name)), ...catalogue.map((each) => each.name)];
  const found = (await isDirectory(name)) ? "this is a directory" : "no such file";
  throw new InputError(
    `${name}: ${found}, and no built-in scenario has this name${suggestion(name, names)}\n` +
      "Run `bokisim list` to see the built-in scenarios.",
  );
}

/**
 * Whether the path exists and is not a directory. Pipes count, such as those from `<(sed ... scenario.yaml)`.
 */
export const isFile = (path: string): Promise<boolean> =>
  stat(path).then(
    (found) => !found.isDirectory(),
    () => false,
  );

const isDirectory = (path: string): Promise<boolean> =>
  stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );

/** Returns the YAML files in the same directory as `path`. */
async function siblingYamlFiles(path: string): Promise<string[]> {
  const directory = dirname(path);
  const names = await readdir(directory).catch(() => []);
  return names.filter((each) => /\.ya?ml$/.test(each)).map((each) => join(directory, each));
}

/** Names the nearest file or scenario when it is near enough to be a typo. */
function suggestion(name: string, names: readonly string[]): string {
  const bare = (path: string): string => path.replace(/^.*\//, "").replace(/\.ya?ml$/, "");
  const wanted = bare(name);
  const nearest = closest(wanted, names.map(bare));
  if (names.length === 0 || distance(wanted, nearest) > Math.max(2, wanted.length / 3)) return "";
  return `; did you mean ${names.find((each) => bare(each) === nearest)}?`;
}

/**
 * Returns a function that lists the operations of a scenario, and loads it on the first call. The list is empty if
 * the scenario is invalid, which the command reports later.
 */
export function operationsLoader(
  services: Services,
  text: string,
  file: string,
  set: readonly string[] = [],
): () => Promise<readonly string[]> {
  let loading: Promise<readonly string[]> | undefined;
  return () => {
    loading ??= services.load(text, file, { set }).then(
      ({ operations }) => operations?.() ?? [],
      () => [],
    );
    return loading;
  };
}
