/**
 * The defects of the released code, P1 to P22, which can be enabled individually
 * (docs/models/boki-recovery.md, "Defects of the release"). The `intended` profile enables none, and the
 * `published` profile enables all that the release has. To find a defect's code, search for its `name`.
 */

import type { Bug } from "../../system/bugs.ts";
import type { LogFailure } from "../invariants/violations.ts";

interface Defect extends Bug<LogFailure> {
  readonly name: string;
}

// biome-ignore format: a bug a line, as the table that it is.
export const DEFECTS = {
  P1: { name: "finalizedNeverEntered", description: "a log is never marked as finalized, so reads that continue into it hang and storage nodes never retire it", breaks: ["L1", "convergence"] },
  P2: { name: "continuationTakenForInitial", description: "a remote index treats a read that continues from a newer view as a new read, and aborts because its progress is from that newer view", breaks: ["exception", "abort", "L1"] },
  P3: { name: "releasesUnfinishedAtFinalize", description: "when a view is finalized, an index answers all waiting reads even if it is incomplete", breaks: ["R2", "R5"] },
  P4: { name: "blockedReadForgotten", description: "blocking reads expire only when the index advances, and are forgotten when the view is finalized", breaks: ["L2", "L1"] },
  P5: { name: "loneSequencerNeverCommits", description: "with one metalog replica, no entry is ever committed", breaks: ["L1", "recovery"] },
  P6: { name: "noFetchAtFinalize", description: "a node aborts if the sealed tail does not bring it to the final position", breaks: ["abort"] },
  P7: { name: "flushesBeforeTableExists", description: "the flush drops records whose database table does not exist yet, but counts them as written", breaks: ["D3", "D1"] },
  P8: { name: "noFailureDetection", description: "failed nodes are not detected, spares are never used, and a restarted engine is treated as the same member", breaks: ["L1"] },
  P9: { name: "noRetransmission", description: "no message is retransmitted or fetched again, and the first response always completes a read", breaks: ["L1", "D1"] },
  P10: { name: "noTimeouts", description: "operations never time out, except reads that their function cancels (P16)", breaks: [], shownBy: { why: "a missing timeout matters only if a response is lost permanently, which retransmission prevents", test: "test/models/boki/client/worker.test.ts" } },
  P11: { name: "acknowledgesFromMemory", description: "records are ordered before they are durable, even if `journal` is enabled", breaks: ["D1"] },
  P12: { name: "noBackPressure", description: "a storage node keeps reporting progress however far its flush falls behind", breaks: [], shownBy: { why: "without back-pressure a storage node accumulates unflushed records, but results stay correct", test: "test/models/boki/storage/flush.test.ts" } },
  P13: { name: "heldReadRegisteredTwice", description: "a read that was held is registered again when it is released", breaks: [], shownBy: { why: "a read that is registered twice is answered twice, and the second response is ignored", test: "test/models/boki/engine/views.test.ts" } },
  P14: { name: "discardedEntryKept", description: "a sequencer keeps an entry that the seal dropped", breaks: ["A1", "S2"] },
  P15: { name: "childProgressNotMerged", description: "a nested call's metalog progress is not merged into its caller's", breaks: ["H2"] },
  P16: { name: "cancelledReadLooksEmpty", description: "a cancelled read is indistinguishable from a read that found no record", breaks: ["H2"] },
  P17: { name: "olderBlockingReadDoesNotBlock", description: "a blocking read that starts in an older view does not block", breaks: ["L2"] },
  P18: { name: "unknownCallNotAnswered", description: "an operation of an unknown call gets no response", breaks: [], shownBy: { why: "the function times out (or waits forever if P10 is also enabled)", test: "test/models/boki/engine/engine.test.ts" } },
  P19: { name: "failedContinuationNotAnswered", description: "a read gets no response if no index replica of an older view is reachable", breaks: ["L1", "convergence"] },
  P20: { name: "liteIgnoresTrim", description: "a lite applier drops trim entries without advancing, so a trim just before a seal leaves it short of the final position", breaks: ["abort", "S2", "L1", "convergence"] },
  P21: { name: "trimEndsProcess", description: "a trim aborts its engine, unless P20 is also enabled", breaks: ["abort"] },
  P22: { name: "abortsWithoutZooKeeper", description: "a process aborts if its session expires, or if it hears nothing from ZooKeeper for two thirds of the session timeout", breaks: ["abort"] },
} as const satisfies Readonly<Record<string, Defect>>;

export type DefectId = keyof typeof DEFECTS;
type DefectName = (typeof DEFECTS)[DefectId]["name"];
/** Whether each defect is enabled. */
export type Defects = Readonly<Record<DefectName, boolean>>;

export const DEFECT_IDS = Object.keys(DEFECTS) as readonly DefectId[];
/**
 * The defects of the `published` profile. P20 is excluded because it belongs to the authors' later design
 * with trims.
 */
export const PUBLISHED_DEFECTS: readonly DefectId[] = DEFECT_IDS.filter((id) => id !== "P20");

export function defectsOf(ids: readonly DefectId[]): Defects {
  const on = new Set(ids.map((id) => DEFECTS[id].name));
  return Object.fromEntries(Object.values(DEFECTS).map(({ name }) => [name, on.has(name)])) as Defects;
}

export const NO_DEFECTS: Defects = defectsOf([]);
