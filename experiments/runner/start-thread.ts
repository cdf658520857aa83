/** Starting threads that simulate. */

// Not by name: Node 20 has no compile cache, and an import of what is not there fails.
import nodeModule from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { setFlagsFromString } from "node:v8";
import { Piscina } from "piscina";

/**
 * Room for new objects, in MiB for each thread. V8 begins with much less and grows: meanwhile it collects often, and copies what would be garbage
 * a moment later.
 */
const YOUNG_MIB = 32;

/** A thread that runs the default export of the module, one call after the other. */
export function startThread<Task, Result>(module: URL): Piscina<Task, Result> {
  compileFor(module);
  // A limit of `Worker` has the largest size only.
  for (const end of ["max", "min"]) setFlagsFromString(`--${end}-semi-space-size=${YOUNG_MIB}`);
  return new Piscina<Task, Result>({
    filename: module.href,
    minThreads: 1,
    maxThreads: 1,
    env: compiledEnvironment(),
  });
}

/**
 * TypeScript this thread compiles first, so that others need no type stripper of their own: Node's is WebAssembly, and V8 can fail a check and end
 * the process when instances of it come and go with the threads (https://github.com/nodejs/node/issues/64500).
 */
function compileFor(module: URL): void {
  if (!module.pathname.endsWith(".ts")) return;
  nodeModule.enableCompileCache?.();
  nodeModule.createRequire(module)(fileURLToPath(module));
  nodeModule.flushCompileCache();
}

/**
 * In which threads and processes find compiled what they load: they start in a third of the time. Where the cache cannot be written they work as well,
 * and start slower.
 */
export function compiledEnvironment(): NodeJS.ProcessEnv {
  nodeModule.enableCompileCache?.();
  // In a folder for this version of Node, which they will add to what they are told.
  const directory = nodeModule.getCompileCacheDir?.();
  return directory === undefined ? process.env : { ...process.env, NODE_COMPILE_CACHE: dirname(directory) };
}
