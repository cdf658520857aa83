/** The type declarations and valid overrides of each release, which are stored because a checkout may have no git history. */

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { Declarations } from "../declarations.ts";
import type { StoredOverrides } from "./overrides.ts";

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

const overridesFileOf = (version: string): string => join(STORED, version, "overrides.json.gz");

export const versionsWithOverrides = (): string[] =>
  readdirSync(STORED).filter((name) => existsSync(overridesFileOf(name)));

export const storedOverrides = (version: string): StoredOverrides =>
  JSON.parse(gunzipSync(readFileSync(overridesFileOf(version))).toString());

/** Returns the file that it wrote. */
export function storeOverrides(version: string, overrides: StoredOverrides): string {
  const file = overridesFileOf(version);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, gzipSync(JSON.stringify(overrides), { level: 9 }));
  return file;
}
