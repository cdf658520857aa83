/**
 * Mutations: bugs that can be injected, one at a time, to prove that the checkers detect them
 * (docs/models/boki.md, "Mutations"). Number 0 is none. Numbers up to 60 come from the catalogue. Numbers
 * from 101 cover invariants that no catalogued bug violates alone. Numbers from 201 are harmless changes,
 * which the checkers must not report.
 *
 * In a role file, a mutation is one line of the form `if (mutation === Mutation.name) ...`. The line either
 * overrides the result of the correct rule above it or skips a step, so deleting it leaves the correct
 * protocol. Longer faulty logic goes into a helper under "Injected bugs" at the end of the file. The defects
 * in defects.ts follow the same convention.
 */

import { type NumberedBug, numbersOf } from "../../system/bugs.ts";
import type { LogFailure } from "../invariants/violations.ts";

// biome-ignore format: a bug a line, as the table that it is.
export const MUTATIONS = {
  cutUsesMax: { number: 1, description: "the primary takes the maximum of the replicas' progress instead of the minimum", breaks: ["A3", "D1"] },
  reportsHighest: { number: 2, description: "a storage node reports the highest localid it holds instead of the gap-free prefix", breaks: ["A3", "D1"] },
  propagatesOnCreation: { number: 3, description: "the primary propagates an entry when it creates it, before it is committed", breaks: ["A4", "S1"] },
  quorumOffByOne: { number: 4, description: "the primary commits with one acknowledgement fewer than a quorum", breaks: ["A4", "S1"] },
  severalOutstanding: { number: 5, description: "the next cut does not wait for the previous one to be replicated", breaks: ["A5", "L1"] },
  backupAcksHighest: { number: 6, description: "a backup acknowledges the highest entry that it has received, even after a gap", breaks: ["A4", "S1"] },
  frozenBackupAcks: { number: 7, description: "a frozen backup still stores and acknowledges entries", breaks: ["S1", "A4"] },
  frozenPrimaryCuts: { number: 8, description: "a frozen primary keeps making and committing cuts", breaks: ["S1", "S3"] },
  sealQuorumTooSmall: { number: 9, description: "the controller seals a log with one report fewer than a seal quorum", breaks: ["S1", "D1"] },
  tailOfFirstReport: { number: 10, description: "the controller uses only the first seal report instead of the union of all reports", breaks: ["S1", "D1"] },
  finalFromCount: { number: 11, description: "the controller uses the number of reported entries as the final position", breaks: ["S1", "S2", "L1", "abort"] },
  reportOmitsNewest: { number: 12, description: "the primary's seal report omits its newest entry", breaks: ["S1"] },
  finalizeSkippedWhenThere: { number: 13, description: "a node that is already at the final position skips finalization", breaks: ["L1", "convergence"] },
  failsBeforeTail: { number: 14, description: "an engine discards its pending appends before it applies the sealed tail", breaks: ["D2"] },
  tailWithoutDuplicateCheck: { number: 15, description: "a node applies the whole sealed tail, including entries that it has already applied", breaks: ["O1", "exception", "abort"] },
  activeAtFinalize: { number: 16, description: "an engine resumes appends when the view is finalized instead of when the next view is installed", breaks: ["L1", "S3"] },
  oldReplicateAccepted: { number: 17, description: "a storage node stores a late record of the previous view under the same localid in the current view", breaks: ["D1", "O1"] },
  futureDropped: { number: 18, description: "a node drops messages for a view that it has not installed yet", breaks: ["L1"] },
  countersCarriedOver: { number: 19, description: "an engine does not reset its localid counter in a new view", breaks: ["L1", "A2"] },
  sortedShardOrder: { number: 20, description: "one storage node orders the shards of a cut in reverse", breaks: ["O1", "R1"] },
  runningOnlyInterested: { number: 21, description: "a lite applier ignores the records of other shards when it computes seqnums", breaks: ["O1"] },
  liteWithoutStartCheck: { number: 22, description: "a lite applier applies entries in arrival order", breaks: ["L1", "D1"] },
  progressOverwrites: { number: 23, description: "the primary overwrites a storage node's progress instead of keeping the maximum", breaks: ["M1", "A2"] },
  lastCutNotUpdated: { number: 24, description: "the primary does not record which records it has already ordered", breaks: ["A2", "O1"] },
  dirtyClearedUnsent: { number: 25, description: "a storage node clears its dirty flag without sending its progress", breaks: ["L1", "recovery"] },
  progressReversed: { number: 26, description: "a storage node sends its progress vector in reverse order", breaks: ["A3"] },
  appendProgressOffByOne: { number: 27, description: "an append returns its entry's position as progress instead of the next position", breaks: ["R2"] },
  admitsByApplied: { number: 28, description: "an index admits a read based on the applied metalog position instead of the indexed one", breaks: ["R2", "I1"] },
  indexPerRecord: { number: 29, description: "the index advances record by record, not by whole cuts", breaks: ["I1", "R1", "R3"] },
  indexWithoutDedup: { number: 30, description: "the index does not deduplicate the index data from different storage replicas", breaks: ["I1", "I2"] },
  earlyIndexDataDropped: { number: 31, description: "index data that arrives before its metalog entry is dropped", breaks: ["L1", "I1", "convergence"] },
  pastIndexDataDropped: { number: 32, description: "index data for an earlier view is dropped", breaks: ["I1", "R5", "L1", "convergence"] },
  onlyFirstTagIndexed: { number: 33, description: "only the first tag of a record is indexed", breaks: ["I1", "R1"] },
  tagsSharedByLogBooks: { number: 34, description: "the index shares one vector per tag between all LogBooks", breaks: ["R6"] },
  readPrevStrict: { number: 35, description: "readPrev skips the record at exactly the requested seqnum", breaks: ["R1"] },
  readReturnsOwnProgress: { number: 36, description: "a read returns the caller's progress instead of the index's", breaks: ["R3"] },
  progressNotMax: { number: 37, description: "a result overwrites its call's progress instead of keeping the maximum", breaks: ["R2", "R3"] },
  childStartsAtZero: { number: 38, description: "a nested call starts without its parent's progress", breaks: ["R4"] },
  newerHitKept: { number: 39, description: "a readNext across views prefers the match in the newer view", breaks: ["R5"] },
  foundAndEmptyBoth: { number: 40, description: "a read that continues into an older view is also answered immediately", breaks: ["L1", "exception"] },
  continuationIsInitial: { number: 41, description: "a read that continues from a newer view is treated as a new read", breaks: ["L1", "exception", "abort"] },
  continuationBeforeComplete: { number: 42, description: "a read that continues from a newer view is answered before the older view's index is complete", breaks: ["R2", "R5"] },
  lateReadIsLost: { number: 43, description: "a storage node reports a record as lost if the read arrives before the entry that orders it", breaks: ["D1", "R1"] },
  wakesOneParkedRead: { number: 44, description: "only one of several reads parked on the same record is answered", breaks: ["L1"] },
  evictsUnflushed: { number: 45, description: "live records are evicted before they are in the database", breaks: ["D3"] },
  persistedPastWritten: { number: 46, description: "the flush skips the newest record but counts it as written", breaks: ["D3"] },
  databaseKeyWithoutLogspace: { number: 47, description: "the database key omits the logspace", breaks: ["D1", "R5"] },
  cachedAfterRecycle: { number: 48, description: "an engine caches the next append's record under an append's seqnum", breaks: ["D1"] },
  cacheKeyedByPosition: { number: 49, description: "the engine's cache key omits the logspace", breaks: ["D1", "R5"] },
  blockingOnlyOnArrival: { number: 50, description: "a blocking read is evaluated only when it arrives", breaks: ["L2"] },
  blockingLimitOnAdvance: { number: 51, description: "a blocking read's limit is checked only when the index advances", breaks: ["L2"] },
  tokensKept: { number: 52, description: "the hash tokens are not reassigned in a new view, and still name a sequencer that has left", breaks: ["L1", "exception", "abort", "convergence"] },
  indexPlanByStorages: { number: 53, description: "index replicas are assigned modulo the number of storage nodes instead of engines", breaks: ["L1", "I1", "convergence"] },
  forgetsIndexEngines: { number: 54, description: "the primary sends an entry only to the engines whose records it orders, and not to the index replicas", breaks: ["L1", "R2"] },
  oneThreadNeverTicks: { number: 55, description: "the cut timer never fires on one of the sequencer's threads", breaks: ["L1", "recovery"] },
  readsFromCurrentView: { number: 56, description: "a record is read from its shard's storage nodes in the current view instead of the record's view", breaks: ["D1"] },
  trimBoundEarly: { number: 57, description: "a trim takes effect before the index reaches its entry, and its bound is not capped", breaks: ["T1", "R1"] },
  liteIgnoresTrim: { number: 58, description: "a lite applier drops a trim entry without advancing", breaks: ["S2", "abort", "L1", "convergence"] },
  earlierReportCounted: { number: 59, description: "a late seal report of the previous view counts toward the current seal", breaks: ["S1"] },
  retriesSlowAppend: { number: 60, description: "the worker library also retries an append that is merely slow", breaks: ["D2"] },
  rebuildForgetsTrims: { number: 61, description: "a rebuilt index lacks the trims of its log", breaks: ["I3"] },
  indexNeverRebuilt: { number: 62, description: "an engine does not rebuild an index that all its replicas have lost", breaks: ["L3", "L1", "convergence"] },
  localidsSwapped: { number: 101, description: "the producer swaps each pair of consecutive localids", breaks: ["O2"] },
  auxOffByOne: { number: 102, description: "auxiliary data is cached under the next seqnum", breaks: ["X1"] },
  cutMadeAnewWhenSent: { number: 103, description: "the primary recomputes a cut from the latest progress when it propagates it", breaks: ["A1"] },
  acknowledgesTwice: { number: 201, description: "no bug: a backup acknowledges every entry twice", breaks: [] },
  propagatesToAll: { number: 202, description: "no bug: the primary sends every entry to every engine and storage node", breaks: [] },
  oneReplicaAnnounces: { number: 203, description: "no bug: only the first replica of a shard sends index data", breaks: [] },
  frozenPrimaryCommits: { number: 204, description: "no bug: a frozen primary still counts acknowledgements", breaks: [] },
  reportsReplicatedOnly: { number: 205, description: "no bug: a primary's seal report contains only committed entries", breaks: [] },
  activeUntilFinalize: { number: 206, description: "no bug: an engine accepts appends until the view is finalized, and then discards them", breaks: [] },
} as const satisfies Readonly<Record<string, NumberedBug<LogFailure>>>;

/** Maps each mutation's name to the number that the roles compare against. `none` is 0. */
export const Mutation = numbersOf(MUTATIONS);

export type MutationName = keyof typeof Mutation;
