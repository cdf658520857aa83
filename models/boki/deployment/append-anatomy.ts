/**
 * An observer that breaks the latency of sampled appends into phases along their critical path
 * (docs/models/boki.md, "Anatomy of an append").
 *
 * An append waits until its slowest storage replica has reported to the primary, so the critical path goes
 * through that replica. The phases are contiguous and sum to the append's latency. An append is omitted if it
 * took another path because of a view change or a retransmission.
 */

import type { Address, Observed } from "../../../sim/machine.ts";
import { add, createInFlight, find, remove } from "../../../sim/structures/in-flight.ts";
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

type Of<Kind> = Extract<Observation, { readonly kind: Kind }>;

const NONE: readonly Sample[] = [];

export interface AppendAnatomy {
  observe(at: Address, observation: Observed, nowNanos: Nanos): void;
  /** For each sampled append, the durations of its phases in nanoseconds, in the order of `APPEND_PHASES`. */
  readonly appends: (readonly number[])[];
}

/** Returns an observer that samples one in `every` of the appends that begin at or after `fromNanos`. */
export function createAppendAnatomy(every: number, fromNanos: Nanos): AppendAnatomy {
  const appends: (readonly number[])[] = [];
  const byData = createInFlight<Sample>();
  /** The samples in flight, by logspace and then by engine. Most shards have none. */
  const inFlight = new Map<LogspaceId, (Sample[] | undefined)[]>();
  /** The view of the latest cut. No append can be ordered before the first cut sets it. */
  let view: View | undefined;
  let begun = 0;

  const samplesOf = (logspace: LogspaceId, engine: NodeId): readonly Sample[] =>
    inFlight.get(logspace)?.[engine] ?? NONE;

  function appendIssued({ record, logspace }: Of<"appendIssued">, nowNanos: Nanos): void {
    const sample = find(byData, record.data);
    if (sample === undefined) return;
    if (sample.issuedNanos > 0) {
      remove(byData, record.data);
      return;
    }
    sample.issuedNanos = nowNanos;
    sample.counter = positionOf(record.localid);
    const shards = inFlight.get(logspace) ?? [];
    inFlight.set(logspace, shards);
    (shards[highOf(record.localid)] ??= []).push(sample);
  }

  function stored({ logspace, engine, count, storage }: Of<"stored">, nowNanos: Nanos): void {
    for (const sample of samplesOf(logspace, engine)) {
      if (sample.counter < count && !sample.storedNanos.has(storage))
        sample.storedNanos.set(storage, nowNanos);
    }
  }

  function progressSent({ logspace, engines, counts, storage }: Of<"progressSent">, nowNanos: Nanos): void {
    const shards = inFlight.get(logspace);
    if (shards === undefined) return;
    for (let i = 0; i < engines.length; i++) {
      for (const sample of shards[engines[i]!] ?? NONE) {
        if (sample.counter < counts[i]! && !sample.sentNanos.has(storage))
          sample.sentNanos.set(storage, nowNanos);
      }
    }
  }

  function progressTaken(
    { logspace, engine, before, count, storage }: Of<"progressTaken">,
    nowNanos: Nanos,
  ): void {
    for (const sample of samplesOf(logspace, engine)) {
      const covers = sample.counter >= before && sample.counter < count;
      if (!covers || sample.cutNanos > 0) continue;
      sample.takenNanos = nowNanos;
      sample.last = storage;
    }
  }

  function cutMade({ entry, view: current }: Of<"cutMade">, nowNanos: Nanos): void {
    view = current;
    for (let i = 0; i < entry.shards.length; i++) {
      const shard = entry.shards[i]!;
      for (const sample of samplesOf(entry.logspace, current.engines[shard]!)) {
        if (sample.cutNanos > 0 || sample.counter >= vectorAt(entry.starts, shard) + entry.deltas[i]!)
          continue;
        sample.cutNanos = nowNanos;
        sample.position = entry.position;
      }
    }
  }

  function propagated({ entry }: Of<"propagated">, nowNanos: Nanos): void {
    if (view === undefined) return;
    for (const shard of entry.shards) {
      for (const sample of samplesOf(entry.logspace, view.engines[shard]!)) {
        if (sample.position === entry.position && indexInEntry(entry, shard) >= 0)
          sample.propagatedNanos = nowNanos;
      }
    }
  }

  function appendDone({ record, logspace, engine }: Of<"appendDone">, nowNanos: Nanos): void {
    const sample = find(byData, record.data);
    if (sample === undefined) return;
    sample.orderedNanos = nowNanos;
    const at = samplesOf(logspace, engine).indexOf(sample);
    if (at >= 0) inFlight.get(logspace)![engine]!.splice(at, 1);
  }

  function appendReturned({ data }: Of<"appendReturned">, nowNanos: Nanos): void {
    const sample = find(byData, data);
    if (sample === undefined) return;
    remove(byData, data);
    const phases = phasesOf(sample, nowNanos);
    if (phases.every((nanos) => nanos >= 0)) appends.push(phases);
  }

  function appendBegun({ data }: Of<"appendBegun">, nowNanos: Nanos): void {
    if (nowNanos >= fromNanos && begun++ % every === 0) add(byData, data, newSample(data, nowNanos));
  }

  // Hot code. With one function per kind, V8 recompiles only that function when it meets a new case.
  function observe(_at: Address, observed: Observed, nowNanos: Nanos): void {
    const observation = observed as unknown as Observation;
    switch (observation.kind) {
      case "stored":
        stored(observation, nowNanos);
        return;
      case "progressTaken":
        progressTaken(observation, nowNanos);
        return;
      case "appendBegun":
        appendBegun(observation, nowNanos);
        return;
      case "appendIssued":
        appendIssued(observation, nowNanos);
        return;
      case "appendDone":
        appendDone(observation, nowNanos);
        return;
      case "appendReturned":
        appendReturned(observation, nowNanos);
        return;
      case "progressSent":
        progressSent(observation, nowNanos);
        return;
      case "cutMade":
        cutMade(observation, nowNanos);
        return;
      case "propagated":
        propagated(observation, nowNanos);
        return;
    }
  }

  return { observe, appends };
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
