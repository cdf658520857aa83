/**
 * A state machine, as its author writes it: a state, and what commands make of it. All copies of it take the same commands in the same order, so all
 * that `apply` does must follow from the state and the input.
 */

import { cloneState } from "../../../sim/structures/clone.ts";
import type { InputDraw } from "../../system/definition.ts";
import { slip } from "../../system/user-code-error.ts";

/** What `defineStateMachine` is given. */
export interface StateMachine<State> {
  /** As scenarios say it in `system:`; lower case, digits and hyphens. */
  readonly name: string;
  /** What it is, in a line. */
  readonly summary: string;
  /** What it begins with: an object, an array or a Map of plain data. */
  initial(): State;
  /** What changes it, by the names that `mix` has for it. */
  readonly commands: Readonly<Record<string, Command<State>>>;
  /** What only looks at it. Each has a second operation, `getStale` beside `get`, that takes what the server has just now. */
  readonly queries?: Readonly<Record<string, Query<State>>>;
}

interface Asked {
  readonly says: string;
  /** What clients give with it; drawn when they begin. */
  input?(draw: InputDraw): unknown;
}

export interface Command<State> extends Asked {
  /** Changes the state and returns what the client is told. */
  // biome-ignore lint/suspicious/noExplicitAny: inputs of every kind side by side.
  apply(state: State, input: any): unknown;
}

export interface Query<State> extends Asked {
  // biome-ignore lint/suspicious/noExplicitAny: inputs of every kind side by side.
  answer(state: State, input: any): unknown;
}

// biome-ignore lint/suspicious/noExplicitAny: machines with states of every kind side by side.
export type AnyStateMachine = StateMachine<any>;

/** What a client is told of a state: nothing that later commands change. `by`: the command or query that says it. */
export function told<Value>(value: Value, by: string): Value {
  if (typeof value !== "object" || value === null) return value;
  try {
    return cloneState(value);
  } catch (error) {
    throw slip(`${by} returns what is no plain data: ${(error as Error).message}`);
  }
}

/** Throws where a state machine could not do what its author expects. */
export function expectMachine({ name, initial, commands, queries = {} }: AnyStateMachine): void {
  if (Object.keys(commands ?? {}).length === 0) throw slip(`the state machine ${name} has no commands`);
  const both = Object.keys(queries).find((query) => query in commands || staleName(query) in commands);
  if (both !== undefined) throw slip(`${name} has a command and a query that are both called ${both}`);
  const state: unknown = initial();
  if (typeof state !== "object" || state === null)
    throw slip(
      `${name} begins with ${state}, which no command can change; an object, an array or a Map is wanted`,
    );
}

/** The second operation of a query. */
export const staleName = (query: string): string => `${query}Stale`;
