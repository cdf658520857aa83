/** Collects the files that `bokisim init` copies for an example or a built-in scenario. */

import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import type { CatalogueEntry } from "../../../scenarios/format/catalogue.ts";
import type { Services } from "../../services.ts";
import type { Example } from "./examples.ts";

export interface Template {
  /** The text of each file, by its path from the current directory. */
  readonly files: ReadonlyMap<string, string>;
  /** The command to run next. */
  readonly command: string;
  readonly notes: readonly string[];
}

const EXAMPLES_FOLDER = fileURLToPath(new URL("../../../examples", import.meta.url));
/** An example's README is not copied, because most projects already have one. */
const EXAMPLE_FILE = /\.(mts|yaml)$/;
const SCHEMA_PATH = /(?<=^# yaml-language-server: \$schema=)\S+/;

export function exampleTemplate({ name, command, hasBug }: Example): Template {
  const folder = join(EXAMPLES_FOLDER, name);
  const names = readdirSync(folder).filter((file) => EXAMPLE_FILE.test(file));
  return {
    files: new Map(names.sort().map((file) => [file, readFileSync(join(folder, file), "utf8")])),
    command,
    notes: [
      ...(hasBug ? ["The example has a deliberate bug, so its test fails until you fix it."] : []),
      `Instructions: ${relative(".", join(folder, "README.md"))}`,
    ],
  };
}

export async function scenarioTemplate(
  { name, file }: CatalogueEntry,
  services: Services,
): Promise<Template> {
  const { reads = [] } = await services.load(readFileSync(file, "utf8"), file, { set: [] });
  const files = new Map<string, string>();
  for (const source of [file, ...reads]) {
    // Measurements lie outside the scenarios' folder, but their copy must stay inside the user's.
    const target = relative(dirname(file), source).replace(/^\.\.[\\/]/, "");
    // An editor resolves the schema's path from the YAML file, so the copy needs another path.
    const text = readFileSync(source, "utf8").replace(SCHEMA_PATH, (schema) =>
      relative(dirname(target), join(dirname(source), schema)).replaceAll(sep, "/"),
    );
    files.set(target, text.replace(/^measuredFile: \.\.\//m, "measuredFile: "));
  }
  return {
    files,
    command: `npx bokisim run ${name}.yaml`,
    notes: [`Pass ${name}.yaml to run your copy. Without .yaml, the name means the built-in scenario.`],
  };
}
