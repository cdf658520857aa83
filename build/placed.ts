/** Modules that read files beside them, or run on threads, find these in the package as they do in the checkout. */

import { readFileSync } from "node:fs";
import { basename, relative } from "node:path";
import { brotliCompressSync } from "node:zlib";
import type { Plugin } from "rolldown";

const WORKER = /new URL\("\.\/([\w-]+)\.ts", import\.meta\.url\)/g;
const LIBRARY_FILE = /new URL\("(?:\.\.\/)+node_modules\/([^"]+)", import\.meta\.url\)/g;
const PISCINA_WORKER = "(0, node_path_1.resolve)(__dirname, 'worker.js')";
const PISCINA_REQUIRES = /handler = await Promise\.resolve\(`\$\{filename\}`\)\.then\(.*\);/;

/** `plain`: for tests, because compressing the drawing library takes most of the time of a build. */
export function placed(assets: "compressed" | "plain" = "compressed"): Plugin {
  return {
    name: "placed",
    transform(code, id) {
      if (id.includes("node_modules")) {
        if (/piscina\/dist\/worker\.js$/.test(id)) {
          if (!PISCINA_REQUIRES.test(code)) this.error("piscina loads modules in another way than it did");
          // It then imports the module. Node 20 aborts the process where that ends while a thread has `require` load an ES module.
          return code.replace(PISCINA_REQUIRES, "throw new Error();");
        }
        if (!/piscina\/dist\/index\.js$/.test(id)) return undefined;
        if (!code.includes(PISCINA_WORKER))
          this.error("piscina starts its threads in another way than it did");
        const worker = id.replace(/index\.js$/, "worker.js");
        const file = this.emitFile({ type: "chunk", id: worker, name: "thread" });
        return code.replace(PISCINA_WORKER, `new URL(import.meta.ROLLUP_FILE_URL_${file})`);
      }
      if (id.startsWith("\0")) return undefined;
      const place = relative(process.cwd(), id);
      return code
        .replaceAll(WORKER, (_, name: string) => {
          const file = this.emitFile({ type: "chunk", id: `./${place}/../${name}.ts`, name });
          return `new URL(import.meta.ROLLUP_FILE_URL_${file})`;
        })
        .replaceAll(LIBRARY_FILE, (_, library: string) => {
          const file = this.emitFile({
            type: "asset",
            ...assetOf(library, assets === "compressed"),
            // Of whom the notices have to speak.
            originalFileName: `node_modules/${library}`,
          });
          return `new URL(import.meta.ROLLUP_FILE_URL_${file})`;
        })
        .replaceAll("import.meta.url", `new URL("../${place}", import.meta.url).href`);
    },
  };
}

function assetOf(
  path: string,
  isCompressed: boolean,
): { readonly fileName: string; readonly source: string | Uint8Array } {
  const source = readFileSync(`node_modules/${path}`);
  const fileName = `libraries/${basename(path)}`;
  if (path.endsWith(".wasm") && isCompressed)
    return { fileName: `${fileName}.br`, source: brotliCompressSync(source) };
  if (!path.endsWith(".js")) return { fileName, source };
  // Below a package of ES modules only this name lets Node load it; a browser takes what it is given.
  const text = source.toString().replace('require("vega")', 'require("./vega.min.cjs")');
  return { fileName: fileName.replace(/js$/, "cjs"), source: text };
}
