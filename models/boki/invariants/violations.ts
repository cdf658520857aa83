/** The one-line description of each invariant (docs/models/boki.md, "Invariants"). */

import type { Reporter } from "../../system/invariants.ts";

export const INVARIANTS = {
  A1: "any two applied metalog entries with the same position are equal",
  A2: "each cut starts where the previous cut ended, and orders at least one record",
  A3: "a cut orders only records that are in the gap-free prefix of every storage replica of their shard",
  A4: "a metalog entry takes effect only after a quorum of sequencers holds it",
  A5: "the primary makes a cut only after a quorum holds the previous cut",
  M1: "progress and acknowledgements at the primary never regress",
  S1: "no entry at or after a log's final position ever takes effect",
  S2: "every node of a view finishes each log at its final position",
  S3: "nodes see view events in order, and nothing is appended or ordered in a finalized view",
  O1: "all nodes assign a record the same seqnum, and records and seqnums correspond one to one",
  O2: "the appends of one engine are ordered as they were issued",
  O3: "an append is ordered after every append to its LogBook that was acknowledged before it was issued",
  D1: "an acknowledged record is readable, unchanged, from every storage replica that has not failed",
  D2: "an append has one outcome and at most one record, and a discarded append has no record",
  D3: "an ordered record that was evicted from memory is in the database",
  I1: "an index at a metalog position holds exactly the records of the entries before that position",
  I2: "the positions in every vector of an index are strictly increasing",
  I3: "a rebuilt index has exactly the records and the trim bounds of its log",
  R1: "a read reflects the log at the metalog position that it returns, which is at least the caller's progress",
  R2: "a call sees its own appends (read-your-writes)",
  R3: "a call never sees an older state of the log than it has already seen (monotonic reads)",
  R4: "a nested call sees everything that its parent has seen",
  R5: "a read across views returns the same result as a read of their concatenated logs",
  R6: "a read returns only records of its own LogBook",
  H1: "a function sees only records that were appended to its LogBook, unchanged and each at one seqnum",
  H2: "a call sees at least what it, its callers and its completed nested calls have seen",
  H3: "a read returns a record with the requested tag and direction, and skips no record that any call has seen",
  L1: "every operation completes, and no process aborts",
  L2: "a blocking read returns within its limit, and promptly when there is a match",
  L3: "the records of an earlier view stay readable: an engine has their index, or rebuilds it for a read",
  T1: "reads return no trimmed record, and a trim removes no other record",
  X1: "auxiliary data returned with a record was set for that record",
} as const;

/** The parts of D1 that a design can waive separately. A violation of either is reported as D1. @internal */
export const D1_PARTS = { everyReplica: "D1.every", someReplica: "D1.some" } as const;

export type InvariantName = keyof typeof INVARIANTS;

/**
 * The reasons for which a run can fail: a violated invariant, an uncaught exception, a node that aborts, or a
 * missed goal of the recovery check.
 */
export type LogFailure = InvariantName | "exception" | "abort" | "recovery" | "convergence" | "reclamation";

export type Violations = Reporter<InvariantName>;
