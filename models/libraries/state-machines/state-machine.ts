/**
 * The definition of a state machine. All replicas apply the same commands in the same order, so `apply` must
 * depend only on the state and the input.
 */

import type { InputContext } from "../../system/definition.ts";
import type { PredicateResult } from "../../system/invariant-forms.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";
import { initialState } from "./user-calls.ts";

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
  /** The properties that the state must have initially and after every command, by name. */
  readonly invariants?: Readonly<Record<string, Invariant<State>>>;
  /** Enables a copy of the state after each command, which built-in state machines do not pay for. @internal */
  readonly isUserDefined?: boolean;
}

interface Invariant<State> {
  readonly description: string;
  holds(state: State): PredicateResult;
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

/** Validates the names and the initial state of a definition whose fields have the right types. */
export function expectMachine({ name, initial, commands, queries = {} }: AnyStateMachine): void {
  if (Object.keys(commands).length === 0) throw userCodeError(`the state machine ${name} has no commands`);
  const both = Object.keys(queries).find((query) => query in commands || staleName(query) in commands);
  if (both !== undefined)
    throw userCodeError(
      `the state machine ${name} has both a command and a query named ${both}; rename one of them`,
    );
  const state = initialState({ initial });
  if (typeof state !== "object" || state === null)
    throw userCodeError(
      `the initial state of ${name} is ${state}, which commands cannot modify in place; use an object, an array or a Map`,
    );
}

/** Returns the name of a query's stale form. */
export const staleName = (query: string): string => `${query}Stale`;
