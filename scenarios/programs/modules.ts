/**
 * Module hooks that let Node import a user's program from any directory. TypeScript and JavaScript files load
 * as ES modules whatever the nearest package.json says, and `bokisim` resolves to the running installation. The
 * hooks also record what a program loads (loaded-modules.ts).
 */

import { readFileSync } from "node:fs";
import {
  createRequire,
  isBuiltin,
  type LoadFnOutput,
  type LoadHookContext,
  Module,
  type ResolveHookContext,
  registerHooks,
} from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { BOKISIM_SPECIFIER, isRecorded, recordResolution } from "./loaded-modules.ts";
import { needsCompiler } from "./typescript-syntax.ts";

/** A line that starts with syntax that CommonJS does not allow. */
export const MODULE_SYNTAX: RegExp = /^(import|export)\b\s*["'{*\w]/m;

let isReady = false;

/** Registers the hooks. Each thread calls this before it imports a program. */
export function prepareModules(): void {
  if (isReady) return;
  isReady = true;
  registerHooks({
    resolve(specifier, context, next) {
      const { parentURL } = context;
      try {
        const resolved = next(specifier, importerOf(specifier, context));
        recordResolution({ parentURL, specifier, url: resolved.url });
        return resolved;
      } catch (error) {
        const url = (error as { url?: string } | null)?.url?.toString();
        recordResolution({ parentURL, specifier, url, isMissing: true });
        throw error;
      }
    },
    load: (url, context, next) => compiled(url, asModule(url, next(url, withFormat(url, context)))),
  });
  recordRequires();
}

/** Wraps `require`, because under Yarn's Plug'n'Play it bypasses the module hooks. */
function recordRequires(): void {
  const { prototype } = Module;
  const { require } = prototype;
  const seen = new Set<string>();
  prototype.require = function (this: NodeJS.Module, specifier: string) {
    const key = `${this?.filename}\0${specifier}`;
    // Code that runs for every request may call `require` each time.
    if (this?.filename && !seen.has(key)) recordRequire(this.filename, specifier);
    seen.add(key);
    return require.call(this, specifier);
  };
}

function recordRequire(importer: string, specifier: string): void {
  if (!isRecorded(importer) || isBuiltin(specifier)) return;
  try {
    const { href: url } = pathToFileURL(createRequire(importer).resolve(specifier));
    recordResolution({ parentURL: pathToFileURL(importer).href, specifier, url });
  } catch {
    // `require` itself throws the same error.
  }
}

/** Compiles TypeScript that Node cannot run itself, unless another loader has done so. */
function compiled(url: string, loaded: LoadFnOutput): LoadFnOutput {
  if (!isTypeScript(url) || loaded.format !== "module-typescript") return loaded;
  const text = typeof loaded.source === "string" ? loaded.source : new TextDecoder().decode(loaded.source);
  if (process.features.typescript && !needsCompiler(text)) return loaded;
  const compiler = fileURLToPath(new URL("./compile-types.ts", import.meta.url));
  const { compileTypes } = createRequire(compiler)(compiler) as typeof import("./compile-types.ts");
  try {
    return { ...loaded, format: "module", source: compileTypes(text, url) };
  } catch (error) {
    // Node may know syntax that the compiler does not, and otherwise gives the better message.
    if (process.features.typescript) return loaded;
    throw error;
  }
}

/** Resolves `bokisim` from this module: the program's directory may have no copy, or another version. */
function importerOf<Context extends ResolveHookContext>(specifier: string, context: Context): Context {
  return BOKISIM_SPECIFIER.test(specifier) && isOfUser(context.parentURL)
    ? { ...context, parentURL: import.meta.url }
    : context;
}

/** Treats a file with ES module syntax as an ES module, although `npm init` declares packages CommonJS. */
export function withFormat(url: string, context: LoadHookContext): LoadHookContext {
  if (!isOfUser(url) || context.format?.startsWith("module")) return context;
  if (isTypeScript(url)) return { ...context, format: "module-typescript" };
  return moduleSource(url) === undefined ? context : { ...context, format: "module" };
}

/**
 * Corrects the result of Yarn's loader, which ignores `withFormat` and follows package.json. A result that has
 * source text is kept, because another loader may have compiled the file to CommonJS.
 */
function asModule(url: string, loaded: LoadFnOutput): LoadFnOutput {
  if (!isOfUser(url) || loaded.format !== "commonjs" || loaded.source) return loaded;
  const source = moduleSource(url);
  return source === undefined ? loaded : { ...loaded, format: "module", source };
}

/** Returns the text of a `.js` file that has ES module syntax, and undefined for any other file. */
function moduleSource(url: string): string | undefined {
  const source = url.endsWith(".js") ? readFileSync(fileURLToPath(url), "utf8") : "";
  return MODULE_SYNTAX.test(source) ? source : undefined;
}

const isTypeScript = (url: string): boolean => isOfUser(url) && /\.m?ts$/.test(url);

const isOfUser = (url = ""): boolean => url.startsWith("file:") && !url.includes("/node_modules/");
