/** Bundles the script of an interactive page. The package has the results instead (build/prebuilt-scripts.ts). */

import { fileURLToPath } from "node:url";

export interface Script {
  readonly code: string;
  /** The files that were bundled. */
  readonly modules: readonly string[];
}

/** Returns a function that bundles `entry` when it is first called. */
export function scriptOf(entry: URL): () => Promise<Script> {
  let bundled: Promise<Script> | undefined;
  return () => (bundled ??= bundle(entry));
}

async function bundle(entry: URL): Promise<Script> {
  // Imported lazily, because most commands write no interactive page.
  const { build } = await import("rolldown");
  const { output } = await build({
    input: fileURLToPath(entry),
    platform: "browser",
    // The histogram library uses eval() in its encoder, which bokisim never calls.
    checks: { eval: false, bundlerTimings: false },
    write: false,
    output: { format: "iife", minify: true },
  });
  return { code: output[0].code, modules: output[0].moduleIds };
}
