/** A worker like `bokisim work --jobs 1`, except that its locks expire after one second. */

import { serveQueue } from "../../../../experiments/queue-worker.ts";
import { loadSystems } from "../../../../scenarios/systems/load-systems.ts";

const leave = new AbortController();
process.on("SIGTERM", () => leave.abort());
await loadSystems(process.argv.slice(2));
const done = await serveQueue(process.env.BOKISIM_QUEUE!, {
  jobs: 1,
  signal: leave.signal,
  lockMillis: 1_000,
  log: (message) => console.log(message),
});
console.log(`finished ${done}`);
process.exit();
