/**
 * Stores overrides that a release accepts for its built-in scenarios, so that the tests load them with every later version.
 *
 *     npm run record-overrides              this checkout
 *     npm run record-overrides -- PROJECT   another checkout, or a project that has installed bokisim
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parse } from "yaml";
import { candidatesFor } from "./overrides.ts";
import { storedOverrides } from "./stored.ts";

const require = createRequire(resolve(process.argv[2] ?? ".", "package.json"));
const entry = require.resolve("bokisim");
// Early releases do not export their package.json.
const rootOf = (path: string): string => (existsSync(join(path, "scenarios")) ? path : rootOf(dirname(path)));
const { version } = require(join(rootOf(entry), "package.json")) as { version: string };
const { load } = (await import(pathToFileURL(entry).href)) as {
  load(file: string, changes: { set: readonly string[] }): unknown;
};

function isValid(file: string, set: readonly string[]): boolean {
  try {
    load(file, { set });
    return true;
  } catch {
    return false;
  }
}

function validFor(file: string): string[][] {
  const content = parse(readFileSync(file, "utf8"), { merge: true });
  return [[], ...candidatesFor(content).filter((set) => isValid(file, set))];
}

if (storedOverrides.versions().includes(version)) {
  console.error(`The overrides of ${version} are already stored. Raise the version in package.json first.`);
  process.exitCode = 2;
} else {
  const folder = join(rootOf(entry), "scenarios");
  const files = readdirSync(folder).filter((name) => name.endsWith(".yaml"));
  const valid = files.map((name) => [basename(name, ".yaml"), validFor(join(folder, name))]);
  console.log(`wrote ${storedOverrides.write(version, Object.fromEntries(valid))}`);
}
