/** Lists the entry points of the package. */

import { readFileSync } from "node:fs";
import { join, posix } from "node:path";

export interface PackageEntry {
  /** The import specifier, such as `bokisim/kernel`. */
  readonly specifier: string;
  /** The name of its files without an extension, such as `kernel`. */
  readonly name: string;
  /** Such as `api/kernel.ts`. */
  readonly source: string;
}

export function entryPointsOf(checkout: string): PackageEntry[] {
  const { exports } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"));
  return Object.entries<string>(exports)
    .filter(([, file]) => file.startsWith("./api/"))
    .map(([path, file]) => {
      const { name } = posix.parse(file);
      return { specifier: posix.join("bokisim", path), name, source: `api/${name}.ts` };
    });
}
