/** Which code it is that simulates. */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
/** What a run depends on. */
const FOLDERS = ["sim", "histories", "models", "scenarios", "experiments"];

/** What a build has in the place of this name (build/rolldown.config.ts): there is no code beside it that could be read. */
declare const BUILT_OF: string | undefined;

/** Of all code that a run depends on, in the folder of a checkout. */
export function codeHash(root: string): string {
  const hash = createHash("sha256");
  for (const folder of FOLDERS) {
    const files = readdirSync(join(root, folder), { recursive: true, encoding: "utf8" });
    // Normalize before sorting, so that Windows hashes the files in the same order.
    const sources = files.filter((each) => each.endsWith(".ts")).map((each) => each.replaceAll("\\", "/"));
    for (const file of sources.sort()) {
      hash.update(`${folder}/${file}\0`).update(readFileSync(join(root, folder, file)));
    }
  }
  return hash.digest("hex").slice(0, 8);
}

/** Nothing that changes while a process has it loaded. */
let ownHash: string | undefined;

/**
 * The version with a hash of the code: `0.2.0+1f0c3a5e`. The number stays while a checkout changes, and so it does between two installations from a git URL;
 * a checkout and what was built of it have the same. What is kept from one run to the next is filed under this.
 */
export function codeVersion(): string {
  ownHash ??= typeof BUILT_OF === "string" ? BUILT_OF : codeHash(ROOT);
  return `${BOKISIM_VERSION}+${ownHash}`;
}

/** The same of a package; undefined in a checkout, where reading all code takes longer than a short run. */
export const builtVersion = (): string | undefined =>
  typeof BUILT_OF === "string" ? codeVersion() : undefined;
