/** Nightcore's invariants, each with a one-line description (docs/models/nightcore.md). */

import type { Reporter } from "../../system/invariants.ts";

export const RUNTIME_INVARIANTS = {
  I1: "every external call gets exactly one response",
  I2: "every internal call returns exactly once, with its own result, to the worker that made it",
  I3: "a worker runs one call at a time",
  I4: "an arriving call, and with limitOnDrain a queued one, is dispatched only within the concurrency limit, and running calls never outnumber workers",
  I5: "no call stays queued while a worker is idle and the concurrency limit allows it to run",
  I6: "the calls of a function on a node start in arrival order",
  I7: "every call that has arrived is counted as exactly one of queued, running or ended",
  I8: "every connected worker is either busy or idle, and only connected workers receive calls",
  I9: "running external calls stay within the gateway's limit and match its per-node counts",
  I10: "no worker is requested beyond its pool's maximum size",
  I11: "a call arrives, is dispatched and ends in that order, and its queueing time includes that of its callees",
  I12: "a payload uses a file only if it is too large for a message, and the file does not outlive its call",
  I13: "the concurrency limit follows from the measured averages and stays within the pool's bounds",
  I14: "a pool grows by at most one worker per growth interval",
  I15: "internal calls stay on their node and never pass through the gateway",
} as const;

export type RuntimeInvariant = keyof typeof RUNTIME_INVARIANTS;
/**
 * The ways in which a run can fail: an invariant violation, an uncaught exception in a role, or an engine
 * abort.
 */
export type RuntimeFailure = RuntimeInvariant | "exception" | "abort";
export type Violations = Reporter<RuntimeInvariant>;
