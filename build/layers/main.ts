/** Checks the imports of the checkout in the current folder against table.ts. */

import { readdirSync, readFileSync } from "node:fs";
import { importsOf } from "./imports.ts";
import { brokenRule, orderOf } from "./rules.ts";
import { LAYERS } from "./table.ts";

const files = orderOf(LAYERS["."]).flatMap((folder) =>
  readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.[cm]?[jt]sx?$/.test(name))
    .map((name) => `${folder}/${name.replaceAll("\\", "/")}`)
    .sort(),
);
const errors = files.flatMap((file) =>
  importsOf(file, readFileSync(file, "utf8")).flatMap(({ specifier, line }) => {
    const rule = brokenRule(file, specifier);
    return rule === undefined ? [] : [`${file}:${line}: imports "${specifier}": ${rule}`];
  }),
);
if (errors.length > 0) {
  console.error([...errors, "The rules are in build/layers/table.ts."].join("\n"));
  process.exitCode = 1;
} else {
  console.log(`Checked the imports of ${files.length} files.`);
}
