/**
 * The built command, for tests that start it often: it starts three times faster than the TypeScript source,
 * and start-up dominates a small run. The first test that needs it builds it.
 */

import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inject } from "vitest";
import manifest from "../../package.json" with { type: "json" };

const ROOT = join(import.meta.dirname, "../..");
/** The folders with data files that the package needs. */
const FOLDERS = ["scenarios", "reports", "play", "docs"];

/** Returns the path of the launcher. */
export function builtCommand(): string {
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
  return join(modules, "bokisim", manifest.bin.bokisim);
}

function build(): string {
  const made = mkdtempSync(join(inject("place"), "making-"));
  const package_ = join(made, "bokisim");
  mkdirSync(join(package_, "cli"), { recursive: true });
  for (const name of ["launch.cjs", "start.cjs"])
    cpSync(join(ROOT, "cli", name), join(package_, "cli", name));
  for (const name of FOLDERS) symlinkSync(join(ROOT, name), join(package_, name));
  for (const name of Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies }))
    symlinkSync(join(ROOT, "node_modules", name), join(made, name));
  const exports = Object.entries(manifest.exports).map(([name, file]) => [
    name,
    file.replace(/^\.\/api\/(.*)\.ts$/, "./dist/$1.js"),
  ]);
  writeFileSync(
    join(package_, "package.json"),
    JSON.stringify({ ...manifest, exports: Object.fromEntries(exports) }),
  );
  const rolldown = join(ROOT, "node_modules/rolldown/bin/cli.mjs");
  const config = join(import.meta.dirname, "rolldown.config.ts");
  execFileSync(process.execPath, [rolldown, "-c", config, "-d", join(package_, "dist")], {
    cwd: ROOT,
    stdio: ["ignore", "ignore", "inherit"],
  });
  return made;
}
