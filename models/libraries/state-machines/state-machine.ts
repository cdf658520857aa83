/**
 * The definition of a state machine. All replicas apply the same commands in the same order, so `apply` must
 * depend only on the state and the input.
 */

import { cloneState } from "../../../sim/structures/clone.ts";
import type { InputContext } from "../../system/definition.ts";
import { userCodeError } from "../../system/user-code-error.ts";

/** The argument of `defineStateMachine`. */
export interface StateMachine<State> {
  /** The name for a scenario's `system` field: lower-case letters, digits and hyphens. */
  readonly name: string;
  /** A one-line description. */
  readonly summary: string;
  /** Returns the initial state: an object, an array or a Map of plain data. */
  initial(): State;
  /** The operations that change the state, by their names in a workload's `mix`. */
  readonly commands: Readonly<Record<string, Command<State>>>;
  /** The read-only operations. Each also has a form that may return stale data: `getStale` for `get`. */
  readonly queries?: Readonly<Record<string, Query<State>>>;
}

interface Asked {
  readonly description: string;
  /** Generates the input of an operation. */
  input?(draw: InputContext): unknown;
}

export interface Command<State> extends Asked {
  /** Changes the state, and returns the result for the client. */
  // biome-ignore lint/suspicious/noExplicitAny: inputs of every kind side by side.
  apply(state: State, input: any): unknown;
}

export interface Query<State> extends Asked {
  // biome-ignore lint/suspicious/noExplicitAny: inputs of every kind side by side.
  evaluate(state: State, input: any): unknown;
}

// biome-ignore lint/suspicious/noExplicitAny: machines with states of every kind side by side.
export type AnyStateMachine = StateMachine<any>;

/** Copies a result, so that later commands cannot change it. `by` names the command or query. */
export function told<Value>(value: Value, by: string): Value {
  if (typeof value !== "object" || value === null) return value;
  try {
    return cloneState(value);
  } catch (error) {
    throw userCodeError(`${by} returns what is no plain data: ${(error as Error).message}`);
  }
}

/** Validates a definition. */
export function expectMachine({ name, initial, commands, queries = {} }: AnyStateMachine): void {
  if (Object.keys(commands ?? {}).length === 0)
    throw userCodeError(`the state machine ${name} has no commands`);
  const both = Object.keys(queries).find((query) => query in commands || staleName(query) in commands);
  if (both !== undefined)
    throw userCodeError(`${name} has a command and a query that are both called ${both}`);
  const state: unknown = initial();
  if (typeof state !== "object" || state === null)
    throw userCodeError(
      `${name} begins with ${state}, which no command can change; an object, an array or a Map is wanted`,
    );
}

/** Returns the name of a query's stale form. */
export const staleName = (query: string): string => `${query}Stale`;
