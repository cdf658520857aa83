/** Bundles the scripts of interactive pages at build time, so that the package does not need the bundler. */

import { brotliCompressSync, constants } from "node:zlib";
import type { Plugin } from "rolldown";
import * as playScripts from "../play/script.ts";
import * as debuggerScripts from "../reports/debugger/script.ts";
import type { Script } from "../reports/render/browser-script.ts";

/** The modules to replace, by the end of their path. Each of their exports returns a script. */
const MODULES: Readonly<Record<string, Readonly<Record<string, () => Promise<Script>>>>> = {
  "/reports/debugger/script.ts": debuggerScripts,
  "/play/script.ts": playScripts,
};

/** Tests use `fast` compression, because the best takes several seconds. */
export function prebuiltScripts(compression: "best" | "fast" = "best"): Plugin {
  const params = {
    [constants.BROTLI_PARAM_QUALITY]: compression === "best" ? constants.BROTLI_MAX_QUALITY : 1,
  };
  return {
    name: "prebuilt-scripts",
    async load(id) {
      const [, scripts] =
        Object.entries(MODULES).find(([end]) => id.replaceAll("\\", "/").endsWith(end)) ?? [];
      if (scripts === undefined) return undefined;
      const lines = [
        'import { readFileSync } from "node:fs";',
        'import { brotliDecompressSync } from "node:zlib";',
      ];
      const bundled: string[] = [];
      for (const [name, script] of Object.entries(scripts)) {
        const { code, modules } = await script();
        bundled.push(...modules);
        const source = brotliCompressSync(code, { params });
        const file = this.emitFile({ type: "asset", fileName: `libraries/${name}.js.br`, source });
        lines.push(
          `const ${name}Bytes = readFileSync(new URL(import.meta.ROLLUP_FILE_URL_${file}));`,
          `export const ${name} = async () => ({ code: brotliDecompressSync(${name}Bytes).toString(), modules: [] });`,
        );
      }
      // notices.ts uses `bundled` to include the licences of the scripts' libraries.
      return { code: lines.join("\n"), meta: { bundled } };
    },
  };
}
