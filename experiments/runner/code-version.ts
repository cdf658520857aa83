/** Identifies the exact code that runs simulations. */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
/** The source folders that can affect a run. */
const FOLDERS = ["sim", "histories", "models", "scenarios", "experiments", "api"];

/**
 * The code hash, substituted at build time (build/rolldown.config.ts), because a package has no sources to
 * hash.
 */
declare const BUILT_OF: string | undefined;

const sourcesIn = (root: string): string[] =>
  FOLDERS.flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
      .filter((each) => each.endsWith(".ts"))
      // Normalize before sorting, so that Windows hashes the files in the same order.
      .map((each) => `${folder}/${each.replaceAll("\\", "/")}`)
      .sort(),
  );

/** Hashes all sources in a checkout that can affect a run, and the pinned versions of the libraries. */
export function codeHash(root: string, sources: readonly string[] = sourcesIn(root)): string {
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const hash = createHash("sha256").update(JSON.stringify([dependencies, devDependencies]));
  for (const file of sources) hash.update(`${file}\0`).update(readFileSync(join(root, file)));
  return hash.digest("hex").slice(0, 8);
}

let ownSources: readonly string[] | undefined;
const sources = (): readonly string[] => (ownSources ??= sourcesIn(ROOT));

/** Whether a source of this checkout has changed since a time, by default the start of the process. */
export function isCodeEdited(sinceMillis: number = performance.timeOrigin): boolean {
  if (typeof BUILT_OF === "string") return false;
  const nowMillis = Date.now();
  return sources().some((file) => {
    const changedMillis = statSync(join(ROOT, file), { throwIfNoEntry: false })?.ctimeMs ?? nowMillis;
    // A time in the future comes from the clock of another machine.
    return changedMillis >= sinceMillis && changedMillis <= nowMillis + CLOCK_SKEW_MILLIS;
  });
}

const CLOCK_SKEW_MILLIS = 1_000;

/** Cached, because loaded code does not change during a process's lifetime. */
let ownHash: string | undefined;

/**
 * Returns the version with a hash of the code, such as `0.2.0+1f0c3a5e`. Cached runs are keyed by it. The
 * version number alone is not enough: it stays the same while a checkout changes, and between two
 * installations from a git URL. A checkout and the package built from it have the same hash.
 */
export function codeVersion(): string {
  ownHash ??= typeof BUILT_OF === "string" ? BUILT_OF : codeHash(ROOT, sources());
  return `${BOKISIM_VERSION}+${ownHash}`;
}

/**
 * Returns `codeVersion()` in a built package. Returns undefined in a checkout, where hashing takes longer
 * than a short run.
 */
export const builtVersion = (): string | undefined =>
  typeof BUILT_OF === "string" ? codeVersion() : undefined;
