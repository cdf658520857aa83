/** Bundles the debugger page's script at build time, so that the package does not need the bundler. */

import type { Plugin } from "rolldown";
import { debuggerScript } from "../reports/debugger/script.ts";

export function prebuiltDebugger(): Plugin {
  return {
    name: "debugger-script",
    async load(id) {
      if (!id.replaceAll("\\", "/").endsWith("/reports/debugger/script.ts")) return undefined;
      const { code, modules } = await debuggerScript();
      const file = this.emitFile({
        type: "asset",
        fileName: "libraries/debugger.cjs",
        source: code,
        // notices.ts uses this path to include the library's licence.
        originalFileName: modules.find((module) => module.includes("preact"))!,
      });
      return `import { readFileSync } from "node:fs";
const code = readFileSync(new URL(import.meta.ROLLUP_FILE_URL_${file}), "utf8");
export const debuggerScript = async () => ({ code, modules: [] });`;
    },
  };
}
