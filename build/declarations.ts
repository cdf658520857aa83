/** Generates the type declarations of the entry points, and ships only the files that those import. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import type { Plugin } from "rolldown";

const ENTRIES = ["index", "kernel", "histories", "system", "functions"];
const RELATIVE_IMPORT = /((?:from |import\()")(\.{1,2}\/[^"]+)\.ts(")/g;

export function declarations(): Plugin {
  return {
    name: "declarations",
    writeBundle({ dir = "dist" }) {
      const all = mkdtempSync(join(tmpdir(), "bokisim-types-"));
      try {
        execFileSync(process.execPath, ["node_modules/typescript/bin/tsc", "-p", "build", "--outDir", all], {
          stdio: "inherit",
        });
        for (const file of reached(all)) {
          const target = join(dir, "types", relative(all, file));
          mkdirSync(dirname(target), { recursive: true });
          writeFileSync(target, readFileSync(file, "utf8").replaceAll(RELATIVE_IMPORT, "$1$2.js$3"));
        }
      } finally {
        rmSync(all, { recursive: true });
      }
    },
  };
}

/** The entry points' declarations and all that they import. */
function reached(all: string): ReadonlySet<string> {
  const found = new Set(ENTRIES.map((entry) => join(all, "api", `${entry}.d.ts`)));
  // The loop also visits the files that it adds to the set.
  for (const file of found) {
    for (const [, , imported] of readFileSync(file, "utf8").matchAll(RELATIVE_IMPORT)) {
      found.add(resolve(dirname(file), `${imported}.d.ts`));
    }
  }
  return found;
}
