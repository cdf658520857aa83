/**
 * What a copy of a state machine is on a server, and how a command changes it. All of it follows from the log: where copies have played the same part of
 * that, they are the same.
 */

import { cloneState, stateDigest } from "../../../sim/structures/clone.ts";
import { entries, type GrowMap, get, growMap, has, set } from "../../../sim/structures/grow-map.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type AnyStateMachine, told } from "./state-machine.ts";

/** A command, as records of the log have it. */
export interface Command {
  /** Whoever asks again gives the same. */
  readonly id: number;
  /** Which of the state machines on the log it is for. */
  readonly machine: number;
  readonly name: string;
  readonly input: unknown;
}

export interface Copy {
  state: unknown;
  /** It comes from a snapshot that has all before this position. */
  readonly next: number;
  /** What became of commands, by their ids: whoever asks again is told the same. */
  results: GrowMap<number, unknown>;
  /** The same of those before. Both are dropped in turn, at the same command on all servers. */
  olderResults: GrowMap<number, unknown>;
}

/** A copy at a position, for those that have to begin with it. */
export interface Snapshot {
  readonly machine: number;
  readonly next: number;
  readonly state: unknown;
  readonly results: readonly (readonly [number, unknown])[];
  readonly olderResults: readonly (readonly [number, unknown])[];
}

/** Up to where the newest snapshot of a state machine has it, and since when there is one; -1: there is none. */
export interface Saved {
  readonly next: number;
  readonly atNanos: Nanos;
}
export const UNSAVED: Saved = { next: 0, atNanos: -1 };

/** What records of the log have. */
export type Item = Command | Snapshot;
export const isSnapshot = (item: Item): item is Snapshot => "next" in item;

/** At least so many commands are known by their ids. Who repeats an older one changes the state again. */
const RESULTS_MIN = 50_000;

export const emptyCopy = (machine: AnyStateMachine): Copy => ({
  state: machine.initial(),
  next: 0,
  results: growMap(),
  olderResults: growMap(),
});

/** Whether the command took effect now; it does once. */
export function apply(machine: AnyStateMachine, copy: Copy, { id, name, input }: Command): boolean {
  if (has(copy.results, id) || has(copy.olderResults, id)) return false;
  const result = told(machine.commands[name]!.apply(copy.state, input), name);
  if (copy.results.size >= RESULTS_MIN) {
    copy.olderResults = copy.results;
    copy.results = growMap();
  }
  set(copy.results, id, result);
  return true;
}

/** What became of a command; undefined: this copy does not know it. */
export function resultOf(copy: Copy, id: number): { readonly result: unknown } | undefined {
  const known = [copy.results, copy.olderResults].find((results) => has(results, id));
  return known && { result: get(known, id) };
}

/** `next`: what the copy has is all that the log has before this position. */
export const snapshotOf = (
  machine: number,
  { state, results, olderResults }: Copy,
  next: number,
): Snapshot => ({
  machine,
  next,
  state: cloneState(state),
  results: [...entries(results)],
  olderResults: [...entries(olderResults)],
});

export const copyOf = ({ state, next, results, olderResults }: Snapshot): Copy => ({
  state: cloneState(state),
  next,
  results: growMap(results),
  olderResults: growMap(olderResults),
});

/** For checks: the same for equal states. */
export const digestOf = (state: unknown): number => stateDigest(state);
