/** Starts simulation threads. */

import { createRequire, enableCompileCache, flushCompileCache, getCompileCacheDir } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { setFlagsFromString } from "node:v8";
import { Piscina } from "piscina";

/**
 * The size of each thread's young generation. V8 starts with much less, and until it grows, frequent
 * collections copy objects that are about to become garbage.
 */
const YOUNG_MIB = 32;
export const YOUNG_GENERATION_FLAGS: readonly string[] = ["max", "min"].map(
  (end) => `--${end}-semi-space-size=${YOUNG_MIB}`,
);

/** Starts a thread that runs the module's default export, one call at a time. */
export function startThread<Task, Result>(module: URL): Piscina<Task, Result> {
  compileFor(module);
  // Uses V8 flags, because a worker's `resourceLimits` can set only the maximum size.
  for (const flag of YOUNG_GENERATION_FLAGS) setFlagsFromString(flag);
  return new Piscina<Task, Result>({
    filename: module.href,
    minThreads: 1,
    maxThreads: 1,
    env: compiledEnvironment(),
  });
}

/**
 * Compiles TypeScript on this thread first, so that workers need no type stripper. Node's stripper is
 * WebAssembly, and V8 can crash when its instances are created and destroyed with threads
 * (https://github.com/nodejs/node/issues/64500).
 */
function compileFor(module: URL): void {
  if (!module.pathname.endsWith(".ts")) return;
  enableCompileCache();
  createRequire(module)(fileURLToPath(module));
  flushCompileCache();
}

/**
 * Returns an environment in which workers share this process's compile cache, which cuts their start-up time
 * to a third. If the cache is not writable, they only start more slowly.
 */
export function compiledEnvironment(): NodeJS.ProcessEnv {
  enableCompileCache();
  // Node appends a version-specific folder to the cache path, so workers get the parent directory.
  const directory = getCompileCacheDir();
  return directory === undefined ? process.env : { ...process.env, NODE_COMPILE_CACHE: dirname(directory) };
}
