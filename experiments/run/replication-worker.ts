/** Runs one replication on a thread. */

import { runTraced } from "../replication/replication.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { ReplicationProgress, ReplicationSpec } from "../replication/spec.ts";
import { onThread } from "../runner/on-thread.ts";

export default onThread<ReplicationSpec, ReplicationResult, ReplicationProgress>((spec, report) => {
  // Commands load their report code at the first sign of progress, and the start-up can be most of a short run.
  report({ simulatedNanos: 0, events: 0 });
  return runTraced(spec, report);
});
