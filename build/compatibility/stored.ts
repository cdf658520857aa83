/** The type declarations and valid overrides of each release, which are stored because a checkout may have no git history. */

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { Declarations } from "../declarations.ts";
import type { StoredOverrides } from "./overrides.ts";

const STORED = join(import.meta.dirname, "../../test/compatibility");

/** One kind of file, of which each release has at most one. */
interface Store<Content> {
  versions(): string[];
  read(version: string): Content;
  /** Returns the file that it wrote. */
  write(version: string, content: Content): string;
}

function storeOf<Content>(name: string): Store<Content> {
  const fileOf = (version: string): string => join(STORED, version, `${name}.json.gz`);
  return {
    versions: () => readdirSync(STORED).filter((version) => existsSync(fileOf(version))),
    read: (version) => JSON.parse(gunzipSync(readFileSync(fileOf(version))).toString()),
    write(version, content) {
      const file = fileOf(version);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, gzipSync(JSON.stringify(content), { level: 9 }));
      return file;
    },
  };
}

export const storedDeclarations: Store<Declarations> = storeOf("declarations");
export const storedOverrides: Store<StoredOverrides> = storeOf("overrides");
