/** Runs one replication on a thread. */

import { onThread } from "../runner/on-thread.ts";
import {
  type ReplicationProgress,
  type ReplicationResult,
  type ReplicationSpec,
  runTraced,
} from "./replication.ts";

export default onThread<ReplicationSpec, ReplicationResult, ReplicationProgress>(runTraced);
