/**
 * An observer that breaks the latency of sampled appends into phases along their critical path
 * (docs/models/boki.md, "Anatomy of an append").
 *
 * An append waits until its slowest storage replica has reported to the primary, so the critical path goes
 * through that replica. The phases are contiguous and sum to the append's latency. An append is omitted if it
 * took another path because of a view change or a retransmission.
 */

import type { Address, Observed } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import { indexInEntry, vectorAt } from "../metalog/entry.ts";
import { highOf, type LogspaceId, type NodeId, positionOf } from "../protocol/identifiers.ts";
import type { Observation } from "../protocol/observations.ts";
import type { View } from "../protocol/view.ts";

/** The phases of an append, in order. */
export const APPEND_PHASES = [
  "function to engine",
  "engine to storage",
  "wait for the local cut",
  "storage to primary",
  "wait for the global cut",
  "metalog quorum",
  "primary to engine",
  "engine to function",
] as const;

interface Sample {
  readonly data: number;
  readonly begunNanos: Nanos;
  issuedNanos: Nanos;
  counter: number;
  readonly storedNanos: Map<NodeId, Nanos>;
  readonly sentNanos: Map<NodeId, Nanos>;
  takenNanos: Nanos;
  /** The replica whose progress report arrived last. */
  last: NodeId;
  cutNanos: Nanos;
  propagatedNanos: Nanos;
  orderedNanos: Nanos;
  position: number;
}

const NONE: readonly Sample[] = [];

export interface AppendAnatomy {
  observe(at: Address, observation: Observed, nowNanos: Nanos): void;
  /** For each sampled append, the durations of its phases in nanoseconds, in the order of `APPEND_PHASES`. */
  readonly appends: (readonly number[])[];
}

/** Returns an observer that samples one in `every` of the appends that begin at or after `fromNanos`. */
export function createAppendAnatomy(every: number, fromNanos: Nanos): AppendAnatomy {
  const appends: (readonly number[])[] = [];
  const byData = new Map<number, Sample>();
  /** The samples in flight, by `shardKey`. Most shards have none. */
  const byShard = new Map<number, Sample[]>();
  /** The view of the latest cut. No append can be ordered before the first cut sets it. */
  let view: View | undefined;
  let begun = 0;

  const samplesOf = (logspace: LogspaceId, engine: NodeId): readonly Sample[] =>
    byShard.get(shardKey(logspace, engine)) ?? NONE;

  function observe(_at: Address, observed: Observed, nowNanos: Nanos): void {
    const observation = observed as unknown as Observation;
    switch (observation.kind) {
      case "appendBegun":
        if (nowNanos >= fromNanos && begun++ % every === 0) {
          byData.set(observation.data, newSample(observation.data, nowNanos));
        }
        return;
      case "appendIssued": {
        const sample = byData.get(observation.record.data);
        if (sample === undefined) return;
        if (sample.issuedNanos > 0) {
          byData.delete(observation.record.data);
          return;
        }
        const { localid } = observation.record;
        sample.issuedNanos = nowNanos;
        sample.counter = positionOf(localid);
        const key = shardKey(observation.logspace, highOf(localid));
        const under = byShard.get(key);
        if (under === undefined) byShard.set(key, [sample]);
        else under.push(sample);
        return;
      }
      case "stored":
        for (const sample of samplesOf(observation.logspace, observation.engine)) {
          if (sample.counter < observation.count && !sample.storedNanos.has(observation.storage)) {
            sample.storedNanos.set(observation.storage, nowNanos);
          }
        }
        return;
      case "progressSent":
        observation.engines.forEach((engine, i) => {
          for (const sample of samplesOf(observation.logspace, engine)) {
            if (sample.counter < observation.counts[i]! && !sample.sentNanos.has(observation.storage)) {
              sample.sentNanos.set(observation.storage, nowNanos);
            }
          }
        });
        return;
      case "progressTaken":
        for (const sample of samplesOf(observation.logspace, observation.engine)) {
          const covers = sample.counter >= observation.before && sample.counter < observation.count;
          if (!covers || sample.cutNanos > 0) continue;
          sample.takenNanos = nowNanos;
          sample.last = observation.storage;
        }
        return;
      case "cutMade": {
        const { entry } = observation;
        view = observation.view;
        entry.shards.forEach((shard, i) => {
          const end = vectorAt(entry.starts, shard) + entry.deltas[i]!;
          for (const sample of samplesOf(entry.logspace, view!.engines[shard]!)) {
            if (sample.counter >= end || sample.cutNanos > 0) continue;
            sample.cutNanos = nowNanos;
            sample.position = entry.position;
          }
        });
        return;
      }
      case "propagated": {
        const { entry } = observation;
        for (const shard of entry.shards) {
          if (view === undefined || indexInEntry(entry, shard) < 0) continue;
          for (const sample of samplesOf(entry.logspace, view.engines[shard]!)) {
            if (sample.position === entry.position) sample.propagatedNanos = nowNanos;
          }
        }
        return;
      }
      case "appendDone": {
        const sample = byData.get(observation.record.data);
        if (sample === undefined) return;
        sample.orderedNanos = nowNanos;
        const key = shardKey(observation.logspace, observation.engine);
        const others = samplesOf(observation.logspace, observation.engine).filter((each) => each !== sample);
        if (others.length === 0) byShard.delete(key);
        else byShard.set(key, others);
        return;
      }
      case "appendReturned": {
        const sample = byData.get(observation.data);
        if (sample === undefined) return;
        byData.delete(observation.data);
        const phases = phasesOf(sample, nowNanos);
        if (phases.every((nanos) => nanos >= 0)) appends.push(phases);
        return;
      }
      default:
        return;
    }
  }

  return { observe, appends };
}

/** Packs a logspace and an engine id into one map key. Node ids are below 2^16. */
function shardKey(logspace: LogspaceId, engine: NodeId): number {
  return logspace * 0x1_0000 + engine;
}

function newSample(data: number, begunNanos: Nanos): Sample {
  return {
    data,
    begunNanos,
    issuedNanos: 0,
    counter: 0,
    storedNanos: new Map(),
    sentNanos: new Map(),
    takenNanos: 0,
    last: 0,
    cutNanos: 0,
    propagatedNanos: 0,
    orderedNanos: 0,
    position: -1,
  };
}

function phasesOf(sample: Sample, returnedNanos: Nanos): number[] {
  const moments = [
    sample.begunNanos,
    sample.issuedNanos,
    sample.storedNanos.get(sample.last) ?? sample.issuedNanos,
    sample.sentNanos.get(sample.last) ?? sample.takenNanos,
    sample.takenNanos,
    sample.cutNanos,
    sample.propagatedNanos,
    sample.orderedNanos,
    returnedNanos,
  ];
  return APPEND_PHASES.map((_, i) => moments[i + 1]! - moments[i]!);
}
