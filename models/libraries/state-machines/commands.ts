/**
 * A replica of a state machine, and how commands change it. A replica is a function of the prefix of the log
 * that it has replayed.
 */

import { cloneState, stateDigest } from "../../../sim/structures/clone.ts";
import { entries, type GrowMap, get, growMap, has, set } from "../../../sim/structures/grow-map.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type AnyStateMachine, cloneResult } from "./state-machine.ts";

/** A command as it is stored in the log. */
export interface Command {
  /** A retry has the same id. */
  readonly id: number;
  /** Which of the state machines on the log it is for. */
  readonly machine: number;
  readonly name: string;
  readonly input: unknown;
}

export interface Replica {
  state: unknown;
  /** The replica was restored from a snapshot of the log below this position. */
  readonly next: number;
  /** The results of commands by id, so that a retry gets the same result. */
  results: GrowMap<number, unknown>;
  /** The previous generation of results. All servers drop it at the same command. */
  olderResults: GrowMap<number, unknown>;
}

/** A replica's state after all records below `next`. */
export interface ReplicaSnapshot {
  readonly machine: number;
  readonly next: number;
  readonly state: unknown;
  readonly results: readonly (readonly [number, unknown])[];
  readonly olderResults: readonly (readonly [number, unknown])[];
}

/** The position of a state machine's latest snapshot and the time it was saved, or -1 if there is none. */
export interface Saved {
  readonly next: number;
  readonly atNanos: Nanos;
}
export const UNSAVED: Saved = { next: 0, atNanos: -1 };

/** An entry of a log record. */
export type RecordItem = Command | ReplicaSnapshot;
export const isSnapshot = (item: RecordItem): item is ReplicaSnapshot => "next" in item;

/** At least this many recent commands are deduplicated. A retry of an older command is applied again. */
const RESULTS_MIN = 50_000;

export const emptyReplica = (machine: AnyStateMachine): Replica => ({
  state: machine.initial(),
  next: 0,
  results: growMap(),
  olderResults: growMap(),
});

/** Applies a command unless it is a duplicate. Returns whether it took effect. */
export function apply(machine: AnyStateMachine, replica: Replica, { id, name, input }: Command): boolean {
  if (has(replica.results, id) || has(replica.olderResults, id)) return false;
  const result = cloneResult(machine.commands[name]!.apply(replica.state, input), name);
  if (replica.results.size >= RESULTS_MIN) {
    replica.olderResults = replica.results;
    replica.results = growMap();
  }
  set(replica.results, id, result);
  return true;
}

/** Returns a command's result, or undefined if the replica does not know the command. */
export function resultOf(replica: Replica, id: number): { readonly result: unknown } | undefined {
  const known = [replica.results, replica.olderResults].find((results) => has(results, id));
  return known && { result: get(known, id) };
}

/** Takes a snapshot of a replica that has applied all records below `next`. */
export const snapshotOf = (
  machine: number,
  { state, results, olderResults }: Replica,
  next: number,
): ReplicaSnapshot => ({
  machine,
  next,
  state: cloneState(state),
  results: [...entries(results)],
  olderResults: [...entries(olderResults)],
});

export const replicaOf = ({ state, next, results, olderResults }: ReplicaSnapshot): Replica => ({
  state: cloneState(state),
  next,
  results: growMap(results),
  olderResults: growMap(olderResults),
});

/** Equal states have equal digests. */
export const digestOf = (state: unknown): number => stateDigest(state);
