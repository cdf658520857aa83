/**
 * The definition of a state machine. All replicas apply the same commands in the same order, so `apply` must
 * depend only on the state and the input.
 */

import { ContractError } from "../../../sim/processes/step-errors.ts";
import { cloneState } from "../../../sim/structures/copy.ts";
import { findValue } from "../../../sim/structures/find-value.ts";
import { isPlain } from "../../../sim/structures/plain-data.ts";
import type { InputContext } from "../../system/definition.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";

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

interface OperationSpec {
  readonly description: string;
  /** Generates the input of an operation. */
  input?(draw: InputContext): unknown;
}

export interface Command<State> extends OperationSpec {
  /** Changes the state, and returns the result for the client. */
  // biome-ignore lint/suspicious/noExplicitAny: each operation has its own input type.
  apply(state: State, input: any): unknown;
}

export interface Query<State> extends OperationSpec {
  // biome-ignore lint/suspicious/noExplicitAny: each operation has its own input type.
  evaluate(state: State, input: any): unknown;
}

// biome-ignore lint/suspicious/noExplicitAny: each machine has its own state type.
export type AnyStateMachine = StateMachine<any>;

/** Copies a result, so that later commands cannot change it. `by` names the command or query. */
export function cloneResult<Value>(value: Value, by: string): Value {
  if (typeof value !== "object" || value === null) return value;
  try {
    return cloneState(value);
  } catch (error) {
    throw new ContractError(`${by} must return plain data: ${(error as Error).message}`);
  }
}

/** Calls a function that needs plain data. If the state is not plain, the error names the field. */
export function ofPlainState<Result>(state: unknown, compute: (state: unknown) => Result): Result {
  try {
    return compute(state);
  } catch (error) {
    const found = findValue(state, (value) => !isPlain(value));
    if (found === undefined) throw error;
    throw new ContractError(
      `the state of a state machine must be plain data, but ${found}; use objects, arrays, Map, Set, numbers, strings and booleans`,
    );
  }
}

/** Returns a copy of the initial state, because `initial` may return the same objects every time. */
export const initialState = (machine: Pick<AnyStateMachine, "initial">): unknown =>
  ofPlainState(machine.initial(), cloneState);

/** Validates a definition. */
export function expectMachine({ name, initial, commands, queries = {} }: AnyStateMachine): void {
  if (Object.keys(commands ?? {}).length === 0)
    throw userCodeError(`the state machine ${name} has no commands`);
  const both = Object.keys(queries).find((query) => query in commands || staleName(query) in commands);
  if (both !== undefined)
    throw userCodeError(
      `the state machine ${name} has both a command and a query named ${both}; rename one of them`,
    );
  for (const [operation, code] of [
    ["initial", initial] as const,
    ...Object.entries(commands).map(([each, { apply }]) => [`the command ${each}`, apply] as const),
    ...Object.entries(queries).map(([each, { evaluate }]) => [`the query ${each}`, evaluate] as const),
  ]) {
    if (/^(Async|Generator)/.test(code?.constructor.name))
      throw new ContractError(
        `${operation} of ${name} must be an ordinary function, not async or a generator`,
      );
  }
  const state = initialState({ initial });
  if (typeof state !== "object" || state === null)
    throw userCodeError(
      `the initial state of ${name} is ${state}, which commands cannot modify in place; use an object, an array or a Map`,
    );
}

/** Returns the name of a query's stale form. */
export const staleName = (query: string): string => `${query}Stale`;
