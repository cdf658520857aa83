/** A worker as `bokisim work` is one, but for its patience: one run at a time, and what a lost one had is given to another after a second. */

import { serveQueue } from "../../../../experiments/runner/queue/worker.ts";
import { loadSystems } from "../../../../scenarios/systems/load-systems.ts";

const leave = new AbortController();
process.on("SIGTERM", () => leave.abort());
await loadSystems(process.argv.slice(2));
const done = await serveQueue(process.env.BOKISIM_QUEUE!, {
  jobs: 1,
  signal: leave.signal,
  lostAfterMillis: 1_000,
  tell: (news) => console.log(news),
});
console.log(`finished ${done}`);
process.exit();
