/** Entry point of the `bokisim` command. It enables Node's compile cache before it loads other modules. */

import { enableCompileCache, getCompileCacheDir } from "node:module";
import { setFlagsFromString } from "node:v8";

// After a few long fuzz runs, V8 would allocate parts of every later simulation in the old generation, where
// they keep the whole finished simulation alive. The compile cache is keyed by V8's flags and shared with the
// worker threads, so the flag must be set before the cache is enabled, and not at all if
// NODE_COMPILE_CACHE has already enabled it.
if (process.argv[2] === "fuzz" && getCompileCacheDir() === undefined)
  setFlagsFromString("--no-allocation-site-pretenuring");
enableCompileCache();
const [{ runProcess }, { scenarioServices }] = await Promise.all([
  import("./main.ts"),
  import("./scenarios.ts"),
]);

await runProcess(process.argv.slice(2), scenarioServices);
