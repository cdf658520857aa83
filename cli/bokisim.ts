/** Entry point of the `bokisim` command. It enables Node's compile cache before it loads other modules. */

// Not a named import, which would fail on Node 20 because that version has no compile cache.
import nodeModule from "node:module";

nodeModule.enableCompileCache?.();
const [{ runProcess }, { scenarioServices }] = await Promise.all([
  import("./main.ts"),
  import("./scenarios.ts"),
]);

await runProcess(process.argv.slice(2), scenarioServices);
