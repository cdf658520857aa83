/**
 * The entry point of a process that executes one run of `bokisim run --watch` (watch.ts). It loads bokisim's
 * code first, while the user is still editing, and then waits for its command line.
 */

import { once } from "node:events";
import { enableCompileCache } from "node:module";

// A message and the parent's exit can arrive while the code is loading.
const request = once(process, "message");
process.on("disconnect", () => process.exit());

enableCompileCache();
const [{ runProcess }, { scenarioServices }, { onRead }] = await Promise.all([
  import("../main.ts"),
  import("../scenarios.ts"),
  import("../../scenarios/format/files/file-changes.ts"),
  import("../../scenarios/systems/load.ts"),
  import("../../experiments/run/run.ts"),
  import("../../experiments/runner/result-cache.ts"),
  import("../../reports/render/table.ts"),
  import("../../reports/render/write.ts"),
]);
onRead((read) => process.send!(read, () => {}));

const [argv] = await request;
// Otherwise the channel would hide a program's promise that can never settle.
process.channel?.unref();
await runProcess(argv, scenarioServices);
