/**
 * Checks the indexes (I1 and I2).
 *
 * An index that has reached a metalog position holds exactly the records of the entries before that position.
 * Each record appears once under its LogBook and once under each of its tags, with the engine of its shard
 * (I1). Every vector of the index is strictly increasing (I2).
 *
 * Each advance is checked for the records that it added, and every index is checked in full at the end of the
 * run. In checked mode, a step's new state is visible only after the step ends, so an advance is checked at
 * the next observation from another process.
 */

import type { Address } from "../../../sim/machine.ts";
import { entries, get } from "../../../sim/structures/grow-map.ts";
import { at, type IntList, type IntStore, lowerBound } from "../../../sim/structures/int-list.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { EngineState } from "../engine/state.ts";
import type { IndexState } from "../index/state.ts";
import { boundOf } from "../index/trims.ts";
import {
  highOf,
  join,
  type LogBookId,
  type LogspaceId,
  type NodeId,
  TAG_ALL,
  type Tag,
} from "../protocol/identifiers.ts";
import type { Observation } from "../protocol/observations.ts";
import { isMember } from "../protocol/view.ts";
import type { CheckContext } from "./context.ts";
import { endBefore, type LogReference, viewOfLog } from "./reference.ts";

type Of<Kind> = Extract<Observation, { kind: Kind }>;

/** Tracks how far one engine's index of one log has been checked. */
interface Checked {
  readonly engine: NodeId;
  readonly address: Address;
  readonly logspace: LogspaceId;
  /** The records before this position have been checked. */
  position: number;
  /** The positions that the latest advance reported. */
  metalogPosition: number;
  seqnumPosition: number;
}

export interface IndexChecks {
  indexAdvanced(at: Address, observation: Of<"indexAdvanced">): void;
  /** Checks the pending advances if their step has ended, which is the case when `at` is another process. */
  settle(at: Address, nowNanos: Nanos): void;
  finish(nowNanos: Nanos): void;
}

const NO_PROCESS = -1;

export function createIndexChecks({ reference, violations, inspected }: CheckContext): IndexChecks {
  const indexes = new Map<Address, Map<LogspaceId, Checked>>();
  /** The process whose advances are pending, and those advances. */
  let advancing: Address = NO_PROCESS;
  let advances: Checked[] = [];

  function checkedOf(address: Address, engine: NodeId, logspace: LogspaceId): Checked {
    let ofEngine = indexes.get(address);
    if (ofEngine === undefined) {
      ofEngine = new Map();
      indexes.set(address, ofEngine);
    }
    let checked = ofEngine.get(logspace);
    if (checked === undefined) {
      checked = { engine, address, logspace, position: 0, metalogPosition: 0, seqnumPosition: 0 };
      ofEngine.set(logspace, checked);
    }
    return checked;
  }

  function stateOf({ address, logspace }: Checked): IndexState | undefined {
    const state = inspected().simulation.stateOf(address) as EngineState | undefined;
    return state?.indexes.get(logspace);
  }

  function isMemberStill({ address, engine, logspace }: Checked): boolean {
    const state = inspected().simulation.stateOf(address) as EngineState | undefined;
    const view = viewOfLog(reference, logspace);
    return (
      state !== undefined && view !== undefined && isMember(view, "engines", engine, state.session.birth)
    );
  }

  function checkAdvance(checked: Checked, nowNanos: Nanos): void {
    const log = reference.log(checked.logspace);
    const index = stateOf(checked);
    const end = endBefore(log, checked.metalogPosition);
    const who = describeIndex(checked);
    // The engine has crashed since the advance, and lost its index.
    if (index === undefined && !isMemberStill(checked)) return;
    if (index === undefined || checked.seqnumPosition !== end || index.indexedSeqnum !== end) {
      violations.report(
        "I1",
        nowNanos,
        `${who} is at metalog position ${checked.metalogPosition} and has indexed ${checked.seqnumPosition} records; expected ${end}`,
      );
    }
    if (index === undefined) return;
    for (; checked.position < Math.min(end, checked.seqnumPosition); checked.position++) {
      checkRecord(index, log, checked.position, who, nowNanos);
    }
  }

  function checkRecord(
    index: IndexState,
    log: LogReference,
    position: number,
    who: string,
    nowNanos: Nanos,
  ): void {
    const record = log.records[position];
    if (record === undefined) return;
    const { logBook, tags } = record;
    const expected = log.books.get(logBook)!;
    const found = get(index.books, logBook);
    checkOffset(found?.all, lowerBound(expected.all, position), position, who, logBook, TAG_ALL, nowNanos);
    for (const tag of tags) {
      const vector = found && get(found.byTag, tag);
      const positions = expected.byTag.get(tag)!;
      const place = lowerBound(positions, position) - droppedCount(index, logBook, vector, positions);
      if (place >= 0) checkOffset(vector, place, position, who, logBook, tag, nowNanos);
    }
    const engine = highOf(record.localid);
    const foundEngine = position < index.engineOf.length ? at(index.engineOf, position) : undefined;
    if (foundEngine !== engine) {
      violations.report(
        "I1",
        nowNanos,
        `${who} maps position ${position} to engine ${foundEngine}; expected engine ${engine}`,
      );
    }
  }

  /** Checks that a record is at the offset of an index vector that the reference gives. */
  function checkOffset(
    vector: IntList | undefined,
    place: number,
    position: number,
    who: string,
    logBook: LogBookId,
    tag: Tag,
    nowNanos: Nanos,
  ): void {
    const found = vector !== undefined && place < vector.length ? at(vector, place) : undefined;
    if (found === position) return;
    const name = vectorName(logBook, tag);
    violations.report(
      "I1",
      nowNanos,
      `${who} has ${found ?? "nothing"} at offset ${place} of ${name}; expected position ${position}`,
    );
    if (found !== undefined && place > 0 && found <= at(vector!, place - 1)) {
      violations.report(
        "I2",
        nowNanos,
        `${who} has ${found} after ${at(vector!, place - 1)} at offset ${place} of ${name}`,
      );
    }
  }

  function settle(address: Address, nowNanos: Nanos): void {
    if (advancing === NO_PROCESS || advancing === address) return;
    for (const checked of advances) checkAdvance(checked, nowNanos);
    advances = [];
    advancing = NO_PROCESS;
  }

  return {
    indexAdvanced(address, { engine, logspace, metalogPosition, seqnumPosition }) {
      const checked = checkedOf(address, engine, logspace);
      checked.metalogPosition = metalogPosition;
      checked.seqnumPosition = seqnumPosition;
      advancing = address;
      if (!advances.includes(checked)) advances.push(checked);
    },

    settle,

    finish(nowNanos) {
      settle(NO_PROCESS, nowNanos);
      /**
       * Index replicas share their vectors' storage. This counts the elements of each store that were already
       * compared.
       */
      const compared = new Map<IntStore, number>();
      for (const ofEngine of indexes.values()) {
        for (const checked of ofEngine.values()) checkEntireIndex(checked, compared, nowNanos);
      }
    },
  };

  function checkEntireIndex(checked: Checked, compared: Map<IntStore, number>, nowNanos: Nanos): void {
    const log = reference.log(checked.logspace);
    const index = stateOf(checked);
    if (index === undefined) return;
    const who = describeIndex(checked);
    const end = endBefore(log, index.indexedMetalog);
    const compare = (
      vector: IntList | undefined,
      expected: IntList | undefined,
      name: () => string,
      dropped = 0,
    ) => {
      const length = expected === undefined ? 0 : lowerBound(expected, end) - dropped;
      const store = vector?.store;
      const already = store === undefined ? 0 : (compared.get(store) ?? 0);
      if ((vector?.length ?? 0) !== length) {
        violations.report(
          "I1",
          nowNanos,
          `${who} has ${vector?.length ?? 0} records in ${name()} at metalog position ${index.indexedMetalog}; expected ${length}`,
        );
      }
      if (vector === undefined) return;
      for (let place = already; place < vector.length; place++) {
        const found = at(vector, place);
        if (place > 0 && found <= at(vector, place - 1)) {
          violations.report(
            "I2",
            nowNanos,
            `${who} has ${found} after ${at(vector, place - 1)} in ${name()}`,
          );
        }
        if (place < length && found !== at(expected!, dropped + place)) {
          violations.report(
            "I1",
            nowNanos,
            `${who} has ${found} at offset ${place} of ${name()}; expected ${at(expected!, dropped + place)}`,
          );
        }
      }
      compared.set(vector.store, Math.max(already, vector.length));
    };
    for (const [logBook, book] of log.books) {
      const found = get(index.books, logBook);
      compare(found?.all, book.all, () => vectorName(logBook, TAG_ALL));
      for (const [tag, positions] of book.byTag) {
        const vector = found && get(found.byTag, tag);
        compare(
          vector,
          positions,
          () => vectorName(logBook, tag),
          droppedCount(index, logBook, vector, positions),
        );
      }
    }
    for (const [logBook, book] of entries(index.books)) {
      const expected = log.books.get(logBook);
      if (expected === undefined) compare(book.all, undefined, () => vectorName(logBook, TAG_ALL));
      for (const [tag, positions] of entries(book.byTag)) {
        if (!expected?.byTag.has(tag)) compare(positions, undefined, () => vectorName(logBook, tag));
      }
    }
  }
}

/** Counts the trimmed records at the start of `expected` that a tag's vector lacks, which an index may free. */
function droppedCount(
  index: IndexState,
  logBook: LogBookId,
  vector: IntList | undefined,
  expected: IntList,
): number {
  if (get(index.books, logBook)?.tagsKept === undefined) return 0;
  const trimmed = boundOf(index.trims, logBook, TAG_ALL) - join(index.applier.logspace, 0);
  return lowerBound(expected, Math.min(trimmed, vector === undefined ? Infinity : at(vector, 0)));
}

function describeIndex({ engine, logspace }: Checked): string {
  return `the index of engine ${engine} for log ${logspace}`;
}

function vectorName(logBook: LogBookId, tag: Tag): string {
  return tag === TAG_ALL
    ? `the vector of LogBook ${logBook}`
    : `the vector of tag ${tag} in LogBook ${logBook}`;
}
