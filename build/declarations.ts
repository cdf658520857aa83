/** Generates the type declarations of the entry points, and ships only the files that those import. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, posix } from "node:path";
import type { Plugin } from "rolldown";
import { entryPointsOf } from "./entry-points.ts";

const RELATIVE_IMPORT = /((?:from |import\()")(\.{1,2}\/[^"]+)\.ts(")/g;

export interface Declarations {
  /** The declaration file of each entry point, by its specifier, such as `bokisim/kernel`. */
  readonly entries: Readonly<Record<string, string>>;
  /** The text of the entry points' declarations and of all that they import, by relative path. */
  readonly files: Readonly<Record<string, string>>;
}

export function declarations(): Plugin {
  return {
    name: "declarations",
    writeBundle({ dir = "dist" }) {
      writeDeclarations(declarationsOf("."), join(dir, "types"));
    },
  };
}

export function writeDeclarations({ files }: Declarations, folder: string): void {
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
}

/** Returns the declarations that the package of a checkout publishes. */
export function declarationsOf(checkout: string): Declarations {
  const all = mkdtempSync(join(tmpdir(), "bokisim-types-"));
  try {
    execFileSync(process.execPath, ["node_modules/typescript/bin/tsc", "-p", "build", "--outDir", all], {
      cwd: checkout,
      stdio: "inherit",
    });
    const entries = Object.fromEntries(
      entryPointsOf(checkout).map(({ specifier, name }) => [specifier, `api/${name}.d.ts`]),
    );
    const files: Record<string, string> = {};
    const reached = new Set(Object.values(entries));
    // The loop also visits the files that it adds to the set.
    for (const file of reached) {
      const text = readFileSync(join(all, file), "utf8");
      files[file] = text.replaceAll(RELATIVE_IMPORT, "$1$2.js$3");
      for (const [, , imported] of text.matchAll(RELATIVE_IMPORT))
        reached.add(posix.join(posix.dirname(file), `${imported}.d.ts`));
    }
    return { entries, files };
  } finally {
    rmSync(all, { recursive: true });
  }
}
