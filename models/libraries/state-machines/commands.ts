/**
 * A replica of a state machine, and how commands change it. A replica is a function of the prefix of the log
 * that it has replayed.
 */

import { measuredDigest, stateDigest } from "../../../sim/structures/compare.ts";
import { cloneState } from "../../../sim/structures/copy.ts";
import { entries, type GrowMap, get, growMap, has, set } from "../../../sim/structures/grow-map.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { AnyStateMachine } from "./state-machine.ts";
import { applyCommand, copyState, initialState, ofPlainState, type StateHolder } from "./user-calls.ts";

/** A command as it is stored in the log. */
export interface Command {
  /** A retry has the same id. */
  readonly id: number;
  /** Which of the state machines on the log it is for. */
  readonly machine: number;
  readonly name: string;
  readonly input: unknown;
}

export interface Replica extends StateHolder {
  /** The replica was restored from a snapshot of the log below this position. */
  readonly next: number;
  /** The results of commands by id, so that a retry gets the same result. */
  results: GrowMap<number, unknown>;
  /** The previous generation of results. All servers drop it at the same command. */
  olderResults: GrowMap<number, unknown>;
  /** For checks: a large state is hashed only after every this many commands (`digestIfDue`). Default: 1. */
  digestEvery?: number;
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
  state: initialState(machine),
  next: 0,
  results: growMap(),
  olderResults: growMap(),
});

/** Applies a command unless it is a duplicate. Returns whether it took effect. */
export function apply(machine: AnyStateMachine, replica: Replica, { id, name, input }: Command): boolean {
  if (has(replica.results, id) || has(replica.olderResults, id)) return false;
  const result = applyCommand(machine, name, replica, input);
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
  state: copyState({ state }),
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
export const digestOf = (state: unknown): number => ofPlainState(state, stateDigest);

/** The checks hash at most about this many values per command and replica, on average. */
const VALUES_PER_COMMAND = 256;
/** The largest power of two that the number of results reaches. */
const DIGEST_EVERY_MAX = 2 ** Math.floor(Math.log2(RESULTS_MIN));

/**
 * Returns the digest of the state after a command, or undefined if none is due. The interval grows with the
 * state, so the cost per command is constant. Intervals are powers of two, so that replicas with different
 * intervals still hash after the same commands.
 */
export function digestIfDue(replica: Replica): number | undefined {
  const { digestEvery = 1 } = replica;
  if (replica.results.size % digestEvery !== 0) return undefined;
  const { digest, cost } = ofPlainState(replica.state, measuredDigest);
  const every = Math.min(DIGEST_EVERY_MAX, 2 ** Math.max(0, Math.ceil(Math.log2(cost / VALUES_PER_COMMAND))));
  if (every !== digestEvery) replica.digestEvery = every;
  return digest;
}
