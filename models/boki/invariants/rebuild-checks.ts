/**
 * Checks that indexes survive the loss of their replicas (I3 and L3).
 *
 * A rebuilt index lists exactly the records of its log, and has the log's trim bounds (I3). If a read has
 * found no replica of a finalized log's index, some engine has that index or is rebuilding it (L3).
 */

import type { Address } from "../../../sim/machine.ts";
import { get } from "../../../sim/structures/grow-map.ts";
import { type IntList, slice } from "../../../sim/structures/int-list.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type EngineState, indexSetOf } from "../engine/state.ts";
import type { IndexState } from "../index/state.ts";
import { boundOf } from "../index/trims.ts";
import { formatSeqnum, highOf, type LogspaceId, type NodeId, viewOf } from "../protocol/identifiers.ts";
import type { Observation } from "../protocol/observations.ts";
import { isMember } from "../protocol/view.ts";
import type { CheckContext } from "./context.ts";
import { viewOfLog } from "./reference.ts";

type Of<Kind> = Extract<Observation, { kind: Kind }>;

export interface RebuildChecks {
  indexMissing(at: Address, observation: Of<"indexMissing">): void;
  indexRebuilt(at: Address, observation: Of<"indexRebuilt">): void;
  /** Checks the rebuilt indexes whose step has ended, which is the case when `at` is another process. */
  settle(at: Address | undefined, nowNanos: Nanos): void;
  finish(nowNanos: Nanos): void;
}

export function createRebuildChecks({ reference, violations, inspected }: CheckContext): RebuildChecks {
  let unchecked: { readonly at: Address; readonly engine: NodeId; readonly logspace: LogspaceId }[] = [];
  /** For each log, the incarnation of the engine that most recently found no replica of its index. */
  const missing = new Map<LogspaceId, { readonly at: Address; readonly boots: number }>();

  const engineAt = (at: Address): EngineState | undefined =>
    inspected().simulation.stateOf(at) as EngineState | undefined;
  const bootsOf = (at: Address): number => inspected().simulation.processes[at]!.boots;

  /** A replica creates its index on first use, so one that was cut off may have none although it has lost nothing. */
  function isIntactReplica({ config: { id }, session }: EngineState, logspace: LogspaceId): boolean {
    const view = viewOfLog(reference, logspace)!;
    return indexSetOf(view, logspace).includes(id) && isMember(view, "engines", id, session.birth);
  }

  /** Returns the first difference between a rebuilt index and the reference. */
  function differenceOf(index: IndexState, logspace: LogspaceId): string | undefined {
    const { records, books } = reference.log(logspace);
    if (index.engineOf.length !== records.length)
      return `has ${index.engineOf.length} records; expected ${records.length}`;
    const position = slice(index.engineOf).findIndex(
      (id, i) => records[i] && highOf(records[i].localid) !== id,
    );
    if (position >= 0) return `has the wrong engine for position ${position}`;
    for (const [logBook, expected] of books) {
      const found = get(index.books, logBook);
      if (!isSameList(found?.all, expected.all)) return `has the wrong records in LogBook ${logBook}`;
      for (const [tag, positions] of expected.byTag) {
        if (!isSameList(found && get(found.byTag, tag), positions))
          return `has the wrong records for tag ${tag} in LogBook ${logBook}`;
      }
      const trims = reference.trims(logBook).filter(({ progress }) => highOf(progress) === logspace);
      for (const { tag } of trims) {
        const bounds = trims.filter((trim) => trim.tag === tag || trim.tag === 0).map(({ bound }) => bound);
        const [bound, wanted] = [boundOf(index.trims, logBook, tag), Math.max(...bounds)];
        if (bound !== wanted)
          return `trims tag ${tag} of LogBook ${logBook} below ${formatSeqnum(bound)}; expected ${formatSeqnum(wanted)}`;
      }
    }
    return undefined;
  }

  function settle(current: Address | undefined, nowNanos: Nanos): void {
    if (unchecked.length === 0 || unchecked[0]!.at === current) return;
    for (const { at, engine, logspace } of unchecked) {
      const index = engineAt(at)?.indexes.get(logspace);
      const difference = index && differenceOf(index, logspace);
      if (difference === undefined) continue;
      violations.report(
        "I3",
        nowNanos,
        `the index that engine ${engine} rebuilt for log ${logspace} ${difference}`,
      );
    }
    unchecked = [];
  }

  return {
    indexMissing: (at, { logspace }) => void missing.set(logspace, { at, boots: bootsOf(at) }),
    indexRebuilt: (at, { engine, logspace }) => void unchecked.push({ at, engine, logspace }),
    settle,

    finish(nowNanos) {
      settle(undefined, nowNanos);
      for (const [logspace, { at, boots }] of missing) {
        // An engine that has crashed since may have been rebuilding. The next read would start again.
        if (engineAt(at) === undefined || bootsOf(at) !== boots) continue;
        const { length } = reference.log(logspace).records;
        const engines = inspected().engines.map(engineAt);
        if (engines.some((state) => state?.indexes.has(logspace) || state?.rebuilds.has(logspace))) continue;
        if (engines.some((state) => state !== undefined && isIntactReplica(state, logspace))) continue;
        violations.report(
          "L3",
          nowNanos,
          `every replica of the index of view ${viewOf(logspace)} is lost and none was rebuilt, so reads that search this view and its ${length} records cannot complete`,
        );
      }
    },
  };
}

function isSameList(found: IntList | undefined, expected: IntList): boolean {
  const [left, right] = [found === undefined ? [] : slice(found), slice(expected)];
  return left.length === right.length && left.every((position, i) => position === right[i]);
}
