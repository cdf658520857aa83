/** Identifies the exact code that runs simulations. */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
/** The source folders that can affect a run. */
const FOLDERS = ["sim", "histories", "models", "scenarios", "experiments"];

/**
 * The code hash, substituted at build time (build/rolldown.config.ts), because a package has no sources to
 * hash.
 */
declare const BUILT_OF: string | undefined;

/** Hashes all sources in a checkout that can affect a run. */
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

/** Cached, because loaded code does not change during a process's lifetime. */
let ownHash: string | undefined;

/**
 * Returns the version with a hash of the code, such as `0.2.0+1f0c3a5e`. Cached runs are keyed by it. The
 * version number alone is not enough: it stays the same while a checkout changes, and between two
 * installations from a git URL. A checkout and the package built from it have the same hash.
 */
export function codeVersion(): string {
  ownHash ??= typeof BUILT_OF === "string" ? BUILT_OF : codeHash(ROOT);
  return `${BOKISIM_VERSION}+${ownHash}`;
}

/**
 * Returns `codeVersion()` in a built package. Returns undefined in a checkout, where hashing takes longer
 * than a short run.
 */
export const builtVersion = (): string | undefined =>
  typeof BUILT_OF === "string" ? codeVersion() : undefined;
