/** Bundles the page's script. In the package, build/debugger-script.ts replaces this module with its result. */

import { fileURLToPath } from "node:url";

export interface Script {
  readonly code: string;
  /** The files that were bundled. */
  readonly modules: readonly string[];
}

let bundled: Promise<Script> | undefined;

export const debuggerScript = (): Promise<Script> => (bundled ??= bundle());

async function bundle(): Promise<Script> {
  // Imported lazily, because most commands write no debugger page.
  const { build } = await import("rolldown");
  const { output } = await build({
    input: fileURLToPath(new URL("browser/main.ts", import.meta.url)),
    platform: "browser",
    checks: { bundlerTimings: false },
    write: false,
    output: { format: "iife", minify: true },
  });
  return { code: output[0].code, modules: output[0].moduleIds };
}
