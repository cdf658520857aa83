/** A temporary project that has bokisim installed and holds a copy of the files stored with a release. */

import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";
import { builtCommand } from "../package/built.ts";

export function projectWithFilesOf(version: string): string {
  const directory = mkdtempSync(join(tmpdir(), "bokisim-released-"));
  afterAll(() => rmSync(directory, { recursive: true }));
  cpSync(join(import.meta.dirname, version), directory, { recursive: true });
  symlinkSync(join(builtCommand(), "../../.."), join(directory, "node_modules"));
  return directory;
}
