/** Runs one replication on a thread. */

import {
  type ReplicationProgress,
  type ReplicationResult,
  type ReplicationSpec,
  runTraced,
} from "../replication/replication.ts";
import { onThread } from "../runner/on-thread.ts";

export default onThread<ReplicationSpec, ReplicationResult, ReplicationProgress>((spec, report) => {
  // Commands load their report code at the first sign of progress, and the start-up can be most of a short run.
  report({ simulatedNanos: 0, events: 0 });
  return runTraced(spec, report);
});
