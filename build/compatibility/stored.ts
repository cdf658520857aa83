/** The type declarations of each release, which are stored because a checkout may have no git history. */

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { Declarations } from "../declarations.ts";

const STORED = join(import.meta.dirname, "../../test/compatibility");

const fileOf = (version: string): string => join(STORED, version, "declarations.json.gz");

export const storedVersions = (): string[] => readdirSync(STORED).filter((name) => existsSync(fileOf(name)));

export const storedDeclarations = (version: string): Declarations =>
  JSON.parse(gunzipSync(readFileSync(fileOf(version))).toString());

/** Returns the file that it wrote. */
export function storeDeclarations(version: string, declarations: Declarations): string {
  const file = fileOf(version);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, gzipSync(JSON.stringify(declarations), { level: 9 }));
  return file;
}
