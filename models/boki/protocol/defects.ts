/**
 * Defects of the released code, P1 to P21, each a switch (docs/models/boki-recovery.md, "Defects of the release").
 * None is on in the `intended` profile, all that the release has are on in `published`. A role reads its switches from its
 * configuration by their names, so the place of each is found by searching for it.
 */

import type { Bug } from "../../system/bugs.ts";
import type { LogFailure } from "../invariants/violations.ts";

interface Defect extends Bug<LogFailure> {
  readonly name: string;
}

// biome-ignore format: a bug a line, as the table that it is.
export const DEFECTS = {
  P1: { name: "finalizedNeverEntered", description: "an ended log never counts as ended: reads that go on into it hang, storage nodes never retire it", breaks: ["L1"] },
  P2: { name: "continuationTakenForInitial", description: "a read that goes on into an older view at a remote index is taken for one that begins there, and its progress of a newer view is fatal", breaks: ["exception", "abort", "L1"] },
  P3: { name: "releasesUnfinishedAtFinalize", description: "at the end of a view an index answers all waiting reads, whether or not it is complete", breaks: ["R2", "R5"] },
  P4: { name: "blockedReadForgotten", description: "blocking reads run out only when the index advances, and are forgotten at the end of a view", breaks: ["L2", "L1"] },
  P5: { name: "loneSequencerNeverCommits", description: "with one metalog replica nothing is ever committed", breaks: ["L1"] },
  P6: { name: "noFetchAtFinalize", description: "a node that the tail does not bring to the end aborts", breaks: ["abort"] },
  P7: { name: "flushesBeforeTableExists", description: "the flush drops records of a log whose database table is not there yet, and counts them as written", breaks: ["D3", "D1"] },
  P8: { name: "noFailureDetection", description: "nobody reacts to a node that is gone; spares are never used, and an engine that has booted again is taken for the one it was", breaks: ["L1"] },
  P9: { name: "noRetransmission", description: "nothing is ever sent or asked again, and the first answer ends a read", breaks: ["L1", "D1"] },
  P10: { name: "noTimeouts", description: "operations wait for ever, but for reads that their function gives up (P16)", breaks: [], shownBy: { why: "the lack of a time-out shows only where an answer is lost for good, and as designed none is", test: "test/models/boki/client/worker.test.ts" } },
  P11: { name: "acknowledgesFromMemory", description: "records count before they are on a disk, whatever `journal` says", breaks: ["D1"] },
  P12: { name: "noBackPressure", description: "a storage node goes on reporting however far its flush is behind", breaks: [], shownBy: { why: "without back-pressure a storage node only falls behind", test: "test/models/boki/storage/flush.test.ts" } },
  P13: { name: "heldReadRegisteredTwice", description: "a read that was held is registered again when it is released", breaks: [], shownBy: { why: "a read that is registered twice is answered twice, and the second answer is not known to anybody", test: "test/models/boki/engine/views.test.ts" } },
  P14: { name: "discardedEntryKept", description: "a sequencer keeps an entry that the seal dropped", breaks: ["A1", "S2"] },
  P15: { name: "childProgressNotMerged", description: "what a nested call has seen is not passed to its caller", breaks: ["H2"] },
  P16: { name: "cancelledReadLooksEmpty", description: "a read that was given up looks like one that found nothing", breaks: ["H2"] },
  P17: { name: "olderBlockingReadDoesNotBlock", description: "a blocking read from an older view does not block", breaks: ["L2"] },
  P18: { name: "unknownCallNotAnswered", description: "an operation of a call that is not known gets no answer", breaks: [], shownBy: { why: "a function that gets no answer reaches its time-out (with P10 as well it waits for ever)", test: "test/models/boki/engine/engine.test.ts" } },
  P19: { name: "failedContinuationNotAnswered", description: "a read whose way into an older view is closed gets no answer", breaks: [], shownBy: { why: "a read that gets no answer is asked again (with P9 and P10 as well it waits for ever)", test: "test/models/boki/engine/views.test.ts" } },
  P20: { name: "liteIgnoresTrim", description: "a lite applier ignores trims without moving, so one in front of a seal leaves it short of the end", breaks: ["abort", "S2", "L1"] },
  P21: { name: "trimEndsProcess", description: "a trim ends the process of its engine; with P20 it does not", breaks: ["abort"] },
} as const satisfies Readonly<Record<string, Defect>>;

export type DefectId = keyof typeof DEFECTS;
type DefectName = (typeof DEFECTS)[DefectId]["name"];
/** Which defects are on. */
export type Defects = Readonly<Record<DefectName, boolean>>;

export const DEFECT_IDS = Object.keys(DEFECTS) as readonly DefectId[];
/** P20 belongs to the later design with trims, which the release does not have. */
export const PUBLISHED_DEFECTS: readonly DefectId[] = DEFECT_IDS.filter((id) => id !== "P20");

export function defectsOf(ids: readonly DefectId[]): Defects {
  const on = new Set(ids.map((id) => DEFECTS[id].name));
  return Object.fromEntries(Object.values(DEFECTS).map(({ name }) => [name, on.has(name)])) as Defects;
}

export const NO_DEFECTS: Defects = defectsOf([]);
