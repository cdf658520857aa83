/** Provides the temporary folder in which all test files share one build (built.ts). */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

declare module "vitest" {
  interface ProvidedContext {
    readonly place: string;
  }
}

export default function setup({ provide }: TestProject): () => void {
  const place = mkdtempSync(join(tmpdir(), "bokisim-tests-"));
  provide("place", place);
  return () => rmSync(place, { recursive: true });
}
