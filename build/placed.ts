/**
 * Keeps `import.meta.url` working after bundling. Worker modules become chunks, files of libraries become
 * assets, and any other use refers to the module's original place in the package.
 */

import { readFileSync } from "node:fs";
import path from "node:path";
import { brotliCompressSync } from "node:zlib";
import type { Plugin } from "rolldown";

const WORKER = /new URL\("\.\/([\w-]+)\.ts", import\.meta\.url\)/g;
const LIBRARY_FILE = /new URL\(\s*"(?:\.\.\/)+node_modules\/([^"]+)",\s*import\.meta\.url,?\s*\)/g;
const PISCINA_WORKER = "(0, node_path_1.resolve)(__dirname, 'worker.js')";
const PISCINA_REQUIRES = /handler = await Promise\.resolve\(`\$\{filename\}`\)\.then\(.*\);/;

/** Tests pass `path.win32` here to check a Windows build. */
interface Platform {
  readonly path: typeof path.posix;
  readonly root: string;
}

/** Tests use `plain` assets, because compressing the rasterizer takes most of the time of a build. */
export function placed(
  assets: "compressed" | "plain" = "compressed",
  platform: Platform = { path, root: process.cwd() },
): Plugin {
  const { dirname, join, relative, sep } = platform.path;
  return {
    name: "placed",
    transform(code, id) {
      if (id.startsWith("\0")) return undefined;
      // URLs and the patterns below need forward slashes on every platform.
      const place = relative(platform.root, id).replaceAll(sep, "/");
      if (place.includes("node_modules/")) {
        // This dependency of PDFKit reads a file next to itself. Its version for browsers has the data inline.
        if (place.endsWith("unicode-properties/binaryTrie.node.js"))
          return readFileSync(id.replace(/node\.js$/, "browser.js"), "utf8");
        if (/piscina\/dist\/worker\.js$/.test(place)) {
          if (!PISCINA_REQUIRES.test(code)) this.error("piscina has changed how it loads modules");
          // piscina then falls back to import(), so no thread is blocked in require() of an ES module
          // when the process exits.
          return code.replace(PISCINA_REQUIRES, "throw new Error();");
        }
        if (!/piscina\/dist\/index\.js$/.test(place)) return undefined;
        if (!code.includes(PISCINA_WORKER)) this.error("piscina has changed how it starts threads");
        const worker = join(dirname(id), "worker.js");
        const file = this.emitFile({ type: "chunk", id: worker, name: "thread" });
        return code.replace(PISCINA_WORKER, threadEntry(`import.meta.ROLLUP_FILE_URL_${file}`));
      }
      return code
        .replaceAll(WORKER, (_, name: string) => {
          const file = this.emitFile({ type: "chunk", id: join(dirname(id), `${name}.ts`), name });
          return `new URL(import.meta.ROLLUP_FILE_URL_${file})`;
        })
        .replaceAll(LIBRARY_FILE, (_, library: string) => {
          const file = this.emitFile({
            type: "asset",
            ...assetOf(library, assets === "compressed"),
            // notices.ts uses this path to include the library's licence.
            originalFileName: `node_modules/${library}`,
          });
          return `new URL(import.meta.ROLLUP_FILE_URL_${file})`;
        })
        .replaceAll("import.meta.url", `new URL(${JSON.stringify(`../${place}`)}, import.meta.url).href`);
    },
  };
}

/**
 * Returns an expression for a `data:` URL that imports the thread's module. `href` is an expression too.
 *
 * A thread inherits Node's flags, and under `--input-type` Node rejects an ES module file as its entry point.
 * Removing that flag would mean passing the others explicitly, and a thread then rejects process-wide flags such
 * as `--max-old-space-size`.
 */
function threadEntry(href: string): string {
  return `new URL("data:text/javascript," + encodeURIComponent("import " + JSON.stringify(${href})))`;
}

function assetOf(
  file: string,
  isCompressed: boolean,
): { readonly fileName: string; readonly source: string | Uint8Array } {
  const source = readFileSync(`node_modules/${file}`);
  const fileName = `libraries/${path.basename(file)}`;
  if (/\.(?:wasm|ttf)$/.test(file) && isCompressed)
    return { fileName: `${fileName}.br`, source: brotliCompressSync(source) };
  if (!file.endsWith(".js")) return { fileName, source };
  // Inside an ES module package, Node loads a UMD file only if it ends in .cjs.
  const text = source.toString().replace('require("vega")', 'require("./vega.min.cjs")');
  return { fileName: fileName.replace(/js$/, "cjs"), source: text };
}
