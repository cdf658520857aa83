/** `bokisim init`: copies an example or a built-in scenario into the current directory. */

import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve, sep } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import { guess } from "../../../models/system/user-code/suggestion.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { print } from "../../output.ts";
import type { Services } from "../../services.ts";
import { createFiles } from "./create-files.ts";
import { EXAMPLES } from "./examples.ts";
import { exampleTemplate, scenarioTemplate, type Template } from "./templates.ts";

const CHOICES = `Examples:
${EXAMPLES.map(({ name, summary }) => `  bokisim init ${name.padEnd(16)} ${summary}`).join("\n")}

init also copies any scenario that \`bokisim list\` shows, with its application.`;

/** The packages that the examples' tests import. */
const TEST_PACKAGES: readonly string[] = ["vitest", "fast-check"];

export function addInit(program: Command, services: Services): void {
  program
    .command("init")
    .summary("copy an example or a built-in scenario here")
    .description(
      "Copy an example or a built-in scenario into the current directory, and print the next command. If one of its files already exists with different contents, nothing is copied.",
    )
    .argument("[name]", "example or built-in scenario; omit it to list the examples")
    .addHelpText("after", `\n${CHOICES}`)
    .action(async (name) => {
      if (name === undefined) return print(`Choose what to copy into the current directory.\n\n${CHOICES}\n`);
      const template = await templateNamed(name, services);
      await print(describeCopy(template, createFiles(template.files)));
    });
}

async function templateNamed(name: string, services: Services): Promise<Template> {
  const example = EXAMPLES.find((each) => each.name === name);
  if (example !== undefined) return exampleTemplate(example);
  const catalogue = await services.catalogue();
  const scenario = catalogue.find((each) => each.name === name.replace(/\.yaml$/, ""));
  if (scenario !== undefined) return scenarioTemplate(scenario, services);
  const names = [...EXAMPLES, ...catalogue].map((each) => each.name);
  throw new InputError(
    `No example or built-in scenario is named "${name}"${guess(name, names) || "."}\n\n${CHOICES}`,
  );
}

function describeCopy({ files, command, notes }: Template, created: readonly string[]): string {
  const isMissing = (name: string): boolean =>
    [...files.values()].some((text) => text.includes(` from "${name}`)) && !isInstalled(name);
  const packages = TEST_PACKAGES.filter(isMissing);
  const lines = [...files.keys()].map((path) =>
    created.includes(path) ? `Created ${path}` : `Kept ${path}, which is identical`,
  );
  lines.push("", ...notes);
  if (isMissing("bokisim"))
    lines.push('The files import bokisim, which this project has not installed. See "Set up" in its README.');
  lines.push("", "Next:");
  if (packages.length > 0) lines.push(`  npm install --save-dev ${packages.join(" ")}`);
  return `${lines.join("\n")}\n  ${command}\n`;
}

/** Whether a module in the current directory can import the package. */
function isInstalled(name: string): boolean {
  const require = createRequire(resolve("module.js"));
  // pnpm puts bokisim's own dependencies on NODE_PATH, which `require` searches but `import` does not.
  const folder = require.resolve.paths(name)?.find((each) => existsSync(join(each, name)));
  if (folder !== undefined) return join(process.cwd(), sep).startsWith(join(folder, "..", sep));
  // A clone and Yarn's Plug'n'Play resolve packages that are in no such folder.
  try {
    require.resolve(`${name}/package.json`);
    return true;
  } catch {
    return false;
  }
}
