/**
 * Stores the type declarations of a release, so that the tests compare every later version with them.
 *
 *     npm run record-types               this checkout
 *     npm run record-types -- CHECKOUT   another checkout, in which `npm ci` has run
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { declarationsOf } from "../declarations.ts";
import { storedDeclarations } from "./stored.ts";

const checkout = process.argv[2] ?? ".";
const { version } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"));
if (storedDeclarations.versions().includes(version)) {
  console.error(
    `The declarations of ${version} are already stored. Raise the version in package.json first.`,
  );
  process.exitCode = 2;
} else console.log(`wrote ${storedDeclarations.write(version, declarationsOf(checkout))}`);
