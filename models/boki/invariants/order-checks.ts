/**
 * Checks the order of records (O1 to O3).
 *
 * Every node derives the same seqnums from the same entries (O1). Each engine's appends are ordered as they
 * were issued (O2). Within a LogBook the order agrees with real time: an append is ordered after every append
 * that was acknowledged before it was issued (O3).
 */

import type { Nanos } from "../../../sim/units.ts";
import { formatSeqnum, highOf, join, positionOf } from "../protocol/identifiers.ts";
import type { Observation } from "../protocol/observations.ts";
import type { CheckContext } from "./context.ts";
import { describeRecord, type EachOrdered } from "./reference.ts";

type Of<Kind> = Extract<Observation, { kind: Kind }>;

export interface OrderChecks {
  appendIssued(observation: Of<"appendIssued">, nowNanos: Nanos): void;
  /** Called when a cut assigns a record its position. */
  placed(nowNanos: Nanos, ...of: Parameters<EachOrdered>): void;
  ordered(observation: Of<"ordered">, nowNanos: Nanos): void;
  appendDone(observation: Of<"appendDone">, nowNanos: Nanos): void;
}

export function createOrderChecks({ reference, violations }: CheckContext): OrderChecks {
  /**
   * The counter of the next record that each node should order, by role, then logspace and node, then engine.
   */
  const next = new Map<string, Map<number, Map<number, number>>>();

  function nextOf(role: string, node: number, logspace: number): Map<number, number> {
    let ofRole = next.get(role);
    if (ofRole === undefined) {
      ofRole = new Map();
      next.set(role, ofRole);
    }
    const key = join(logspace, node);
    let ofNode = ofRole.get(key);
    if (ofNode === undefined) {
      ofNode = new Map();
      ofRole.set(key, ofNode);
    }
    return ofNode;
  }

  return {
    appendIssued({ logspace, record, engine }, nowNanos) {
      const log = reference.log(logspace);
      const position = reference.shard(log, engine).positions[positionOf(record.localid)];
      if (position === undefined) return;
      const floor = reference.acknowledgedIn(record.logBook);
      const seqnum = join(logspace, position);
      if (floor > seqnum) {
        violations.report(
          "O3",
          nowNanos,
          `${describeRecord(record)} was issued after ${formatSeqnum(floor)} was acknowledged, but has the earlier seqnum ${formatSeqnum(seqnum)}`,
        );
      }
    },

    placed(nowNanos, log, shard, counter, position, issued, before) {
      const seqnum = formatSeqnum(join(log.logspace, position));
      if (before !== undefined) {
        violations.report(
          "O1",
          nowNanos,
          `record ${counter} of engine ${shard.engine} was ordered twice, as ${formatSeqnum(join(log.logspace, before))} and as ${seqnum}`,
        );
      }
      if (issued === undefined) return;
      const { record, number, floor } = issued;
      if (number < shard.lastNumber) {
        violations.report(
          "O2",
          nowNanos,
          `${describeRecord(record)} was its engine's append number ${number}, but was ordered as ${seqnum}, after number ${shard.lastNumber}`,
        );
      }
      if (floor > join(log.logspace, position)) {
        violations.report(
          "O3",
          nowNanos,
          `${describeRecord(record)} was issued after ${formatSeqnum(floor)} was acknowledged, but has the earlier seqnum ${seqnum}`,
        );
      }
    },

    ordered({ role, node, localid, seqnum }, nowNanos) {
      const log = reference.log(highOf(seqnum));
      const engine = highOf(localid);
      const counter = positionOf(localid);
      const position = reference.shard(log, engine).positions[counter];
      if (position !== positionOf(seqnum)) {
        const expected =
          position === undefined
            ? "none, because it is not ordered yet"
            : formatSeqnum(join(log.logspace, position));
        violations.report(
          "O1",
          nowNanos,
          `the ${role} of node ${node} assigned seqnum ${formatSeqnum(seqnum)} to record ${counter} of engine ${engine}; expected ${expected}`,
        );
      }
      const counters = nextOf(role, node, log.logspace);
      const due = counters.get(engine) ?? 0;
      if (counter !== due) {
        violations.report(
          "O1",
          nowNanos,
          `the ${role} of node ${node} ordered record ${counter} of engine ${engine}; expected record ${due} next`,
        );
      }
      counters.set(engine, counter + 1);
    },

    appendDone({ outcome, logspace, record, seqnum }, nowNanos) {
      if (outcome !== "ok") return;
      const log = reference.log(logspace);
      const position = positionOf(seqnum);
      const placed = log.records[position];
      if (placed === undefined || placed.localid !== record.localid) {
        violations.report(
          "O1",
          nowNanos,
          `${describeRecord(record)} was acknowledged with seqnum ${formatSeqnum(seqnum)}, where the log has ${describeRecord(placed)}`,
        );
        return;
      }
      reference.acknowledge(seqnum);
    },
  };
}
