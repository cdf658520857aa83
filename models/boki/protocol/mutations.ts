/**
 * Mutations: bugs that can be injected, one at a time, to prove that the checkers detect them
 * (docs/models/boki.md, "Mutations"). Number 0 is none. Numbers up to 60 come from the catalogue. Numbers from
 * 101 cover invariants that no catalogued bug violates alone. Numbers from 201 are harmless changes, which
 * the checkers must not report.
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
  propagatesOnCreation: { number: 3, description: "the primary sends an entry out when it makes it, not when it is committed", breaks: ["A4", "S1"] },
  quorumOffByOne: { number: 4, description: "commit needs one acknowledgement fewer than the quorum", breaks: ["A4", "S1"] },
  severalOutstanding: { number: 5, description: "the next cut does not wait for the previous one to be replicated", breaks: ["A5", "L1"] },
  backupAcksHighest: { number: 6, description: "a backup acknowledges the highest entry that has arrived, gaps or not", breaks: ["A4", "S1"] },
  frozenBackupAcks: { number: 7, description: "a frozen backup still takes entries and acknowledges them", breaks: ["S1", "A4"] },
  frozenPrimaryCuts: { number: 8, description: "a frozen primary goes on making cuts and committing them", breaks: ["S1", "S3"] },
  sealQuorumTooSmall: { number: 9, description: "the controller takes a log as sealed with one report fewer than it needs", breaks: ["S1", "D1"] },
  tailOfFirstReport: { number: 10, description: "the controller takes the tail from the first report alone", breaks: ["S1", "D1"] },
  finalFromCount: { number: 11, description: "the controller takes the number of reported entries for the final position", breaks: ["S1", "S2", "L1", "abort"] },
  reportOmitsNewest: { number: 12, description: "the primary's seal report lacks its newest entry", breaks: ["S1"] },
  finalizeSkippedWhenThere: { number: 13, description: "a node that is at the final position already does nothing at the end of a view", breaks: ["L1"] },
  failsBeforeTail: { number: 14, description: "an engine fails its open appends before it has applied the tail", breaks: ["D2"] },
  tailWithoutDuplicateCheck: { number: 15, description: "the tail is applied whether or not its entries have been", breaks: ["O1", "exception", "abort"] },
  activeAtFinalize: { number: 16, description: "an engine takes appends again at the end of a view instead of at the next one", breaks: ["L1", "S3"] },
  oldReplicateAccepted: { number: 17, description: "a storage node files a record of the view before under the same localid of the current one", breaks: ["D1", "O1"] },
  futureDropped: { number: 18, description: "messages of a view that is not installed yet are dropped", breaks: ["L1"] },
  countersCarriedOver: { number: 19, description: "an engine numbers its appends on from view to view", breaks: ["L1", "A2"] },
  sortedShardOrder: { number: 20, description: "one storage node numbers the shards of a cut from the last engine of the list to the first", breaks: ["O1", "R1"] },
  runningOnlyInterested: { number: 21, description: "a lite applier does not count the records of shards it does not care for", breaks: ["O1"] },
  liteWithoutStartCheck: { number: 22, description: "a lite applier applies whatever arrives", breaks: ["L1", "D1"] },
  progressOverwrites: { number: 23, description: "the primary overwrites a storage node's progress instead of taking the larger", breaks: ["M1", "A2"] },
  lastCutNotUpdated: { number: 24, description: "the primary does not remember what it has cut", breaks: ["A2", "O1"] },
  dirtyClearedUnsent: { number: 25, description: "a storage node clears its dirty flag without sending its progress", breaks: ["L1"] },
  progressReversed: { number: 26, description: "a storage node sends its progress vector from the last source engine to the first", breaks: ["A3"] },
  appendProgressOffByOne: { number: 27, description: "an append returns the position of its entry as progress, not the one behind it", breaks: ["R2"] },
  admitsByApplied: { number: 28, description: "a read is admitted by the applied metalog position instead of the indexed one", breaks: ["R2", "I1"] },
  indexPerRecord: { number: 29, description: "the index advances record by record, not by whole cuts", breaks: ["I1", "R1", "R3"] },
  indexWithoutDedup: { number: 30, description: "the index takes the copies of the replicas for different records", breaks: ["I1", "I2"] },
  earlyIndexDataDropped: { number: 31, description: "index data that arrives before its metalog entry is dropped", breaks: ["L1", "I1"] },
  pastIndexDataDropped: { number: 32, description: "index data of a view that is past is dropped", breaks: ["I1", "R5", "L1"] },
  onlyFirstTagIndexed: { number: 33, description: "of a record with several tags only the first is indexed", breaks: ["I1", "R1"] },
  tagsSharedByLogBooks: { number: 34, description: "one vector per tag for all LogBooks", breaks: ["R6"] },
  readPrevStrict: { number: 35, description: "readPrev excludes a record exactly at the query", breaks: ["R1"] },
  readReturnsOwnProgress: { number: 36, description: "a read returns the progress it came with instead of the index's", breaks: ["R3"] },
  progressNotMax: { number: 37, description: "a result overwrites the progress of its call instead of raising it", breaks: ["R2", "R3"] },
  childStartsAtZero: { number: 38, description: "a child call starts without its parent's progress", breaks: ["R4"] },
  newerHitKept: { number: 39, description: "a readNext over several views keeps the hit of the newer one", breaks: ["R5"] },
  foundAndEmptyBoth: { number: 40, description: "a read that goes on into an older view is answered as well", breaks: ["L1", "exception"] },
  continuationIsInitial: { number: 41, description: "a read that comes from a newer view is taken for one that begins here", breaks: ["L1", "exception", "abort"] },
  continuationBeforeComplete: { number: 42, description: "a read that comes from a newer view is answered before the index of this one is complete", breaks: ["R2", "R5"] },
  lateReadIsLost: { number: 43, description: 'a storage node answers a read of a record it has not seen ordered with "lost"', breaks: ["D1", "R1"] },
  wakesOneParkedRead: { number: 44, description: "of several reads parked on one record only one is answered", breaks: ["L1"] },
  evictsUnflushed: { number: 45, description: "live records are evicted before they are in the database", breaks: ["D3"] },
  persistedPastWritten: { number: 46, description: "the flush skips the newest record but counts it as written", breaks: ["D3"] },
  databaseKeyWithoutLogspace: { number: 47, description: "the database key leaves out the logspace", breaks: ["D1", "R5"] },
  cachedAfterRecycle: { number: 48, description: "the record cached for an append is that of the operation that took its place", breaks: ["D1"] },
  cacheKeyedByPosition: { number: 49, description: "the cache is keyed by the position alone", breaks: ["D1", "R5"] },
  blockingOnlyOnArrival: { number: 50, description: "a blocking read is looked at only when it arrives", breaks: ["L2"] },
  blockingLimitOnAdvance: { number: 51, description: "a blocking read's limit is looked at only when the index advances", breaks: ["L2"] },
  tokensKept: { number: 52, description: "the hash tokens are not dealt anew and go on naming a sequencer that has left", breaks: ["L1", "exception", "abort"] },
  indexPlanByStorages: { number: 53, description: "the index plan is dealt modulo the number of storage nodes", breaks: ["L1", "I1"] },
  forgetsIndexEngines: { number: 54, description: "entries go only to engines with records in them, not to index engines", breaks: ["L1", "R2"] },
  oneThreadNeverTicks: { number: 55, description: "the cut timer of one of the sequencer's threads never ticks", breaks: ["L1"] },
  readsFromCurrentView: { number: 56, description: "a record is asked for at the storage nodes its engine has in the current view", breaks: ["D1"] },
  trimBoundEarly: { number: 57, description: "a trim takes effect before the index has reached it, and further than it has", breaks: ["T1", "R1"] },
  liteIgnoresTrim: { number: 58, description: "a lite applier passes over a trim without moving", breaks: ["S2", "abort", "L1"] },
  earlierReportCounted: { number: 59, description: "a seal report of the view before is counted for this one", breaks: ["S1"] },
  retriesSlowAppend: { number: 60, description: "the worker library also retries an append that is merely slow", breaks: ["D2"] },
  localidsSwapped: { number: 101, description: "the producer hands localids out in pairs exchanged", breaks: ["O2"] },
  auxOffByOne: { number: 102, description: "aux data is filed under the seqnum that follows", breaks: ["X1"] },
  cutMadeAnewWhenSent: { number: 103, description: "the primary makes a cut anew when it sends it out, from the progress of that moment", breaks: ["A1"] },
  acknowledgesTwice: { number: 201, description: "no bug: a backup acknowledges every entry twice", breaks: [] },
  propagatesToAll: { number: 202, description: "no bug: every engine and every storage node is sent every entry", breaks: [] },
  oneReplicaAnnounces: { number: 203, description: "no bug: only the first replica of a shard sends index data", breaks: [] },
  frozenPrimaryCommits: { number: 204, description: "no bug: a frozen primary still counts acknowledgements", breaks: [] },
  reportsReplicatedOnly: { number: 205, description: "no bug: a primary reports its committed entries only", breaks: [] },
  activeUntilFinalize: { number: 206, description: "no bug: an engine takes appends until the end of the view; they are discarded then", breaks: [] },
} as const satisfies Readonly<Record<string, NumberedBug<LogFailure>>>;

/** Bugs of the log that can be switched on, by their names: the numbers that roles know them by; 0 is none. */
export const Mutation = numbersOf(MUTATIONS);

export type MutationName = keyof typeof Mutation;
