/** Runs one replication on a thread, or its beginning to find the rows of a fault matrix. */

import { type FaultRow, faultRows, type RowsTask } from "../replication/fault-rows.ts";
import { runTraced } from "../replication/replication.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { ReplicationProgress, ReplicationSpec } from "../replication/spec.ts";
import { onThread } from "../runner/on-thread.ts";

export default onThread<ReplicationSpec | RowsTask, ReplicationResult | FaultRow[], ReplicationProgress>(
  (spec, report) => {
    if ("atNanos" in spec) return faultRows(spec);
    // Commands load their report code at the first sign of progress, and the start-up can be most of a short run.
    report({ simulatedNanos: 0, events: 0 });
    return runTraced(spec, report);
  },
);
