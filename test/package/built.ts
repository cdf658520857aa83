/**
 * The built command, for tests that start it often: it starts three times faster than the TypeScript source,
 * and start-up dominates a small run. The first test that needs it builds it.
 */

import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, renameSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { inject } from "vitest";
import manifest from "../../package.json" with { type: "json" };

const ROOT = join(import.meta.dirname, "../..");
/** The folders with data files that the package needs. */
const FOLDERS = ["scenarios", "reports", "play", "docs", "examples", "data"];
/** Node would resolve links to these files, and then find the source next to them. */
const COPIED = ["package.json", "api/entries", "cli/launch.cjs", "cli/start.cjs", "cli/check-install.cjs"];

/** Returns the path of the launcher. */
export const builtCommand = (): string => join(builtPackage(), manifest.bin.bokisim);

/** Returns the folder of the package. */
export function builtPackage(): string {
  const modules = join(inject("place"), "node_modules");
  if (!existsSync(modules)) {
    const made = build();
    try {
      renameSync(made, modules);
    } catch (error) {
      // Another test process may have finished its build first.
      if (!existsSync(modules)) throw error;
    }
  }
  return join(modules, "bokisim");
}

function build(): string {
  const made = mkdtempSync(join(inject("place"), "making-"));
  const package_ = join(made, "bokisim");
  for (const name of COPIED) cpSync(join(ROOT, name), join(package_, name), { recursive: true });
  for (const name of FOLDERS) symlinkSync(join(ROOT, name), join(package_, name));
  for (const name of Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies }))
    symlinkSync(join(ROOT, "node_modules", name), join(made, name));
  const rolldown = join(ROOT, "node_modules/rolldown/bin/cli.mjs");
  const config = join(import.meta.dirname, "rolldown.config.ts");
  execFileSync(process.execPath, [rolldown, "-c", config, "-d", join(package_, "dist")], {
    cwd: ROOT,
    stdio: ["ignore", "ignore", "inherit"],
  });
  return made;
}
