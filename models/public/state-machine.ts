/** The public types of a state machine's definition, which also accept deprecated names. */

import type { Omittable } from "../../sim/omittable.ts";
import type * as machines from "../libraries/state-machines/state-machine.ts";
import type { Redescribed } from "./deprecated.ts";
import type { Table } from "./table.ts";

interface Answers<State> {
  /** @deprecated Use `evaluate`. */
  answer: machines.Query<State>["evaluate"];
}

export interface Query<State>
  extends Redescribed<Omit<machines.Query<State>, "evaluate">>,
    Omittable<Answers<State>> {
  /** Returns the result of the query. It must not change the state. */
  evaluate?: machines.Query<State>["evaluate"];
}

/** Returns true if the invariant holds, and otherwise false or a message. It gets a copy of the state. */
type Predicate<State> = (state: State) => boolean | string;

/** A predicate of a state machine's state, alone or with a description for reports. */
export type StateMachineInvariant<State> =
  Predicate<State> | { readonly description?: string; readonly holds: Predicate<State> };

/** The argument of `defineStateMachine`: a state, and the commands and queries on it. */
export interface StateMachine<State>
  extends Omit<machines.StateMachine<State>, "commands" | "queries" | "invariants" | "isUserDefined"> {
  /** The operations that change the state, by the names that a workload's `mix` uses. */
  readonly commands: Table<Redescribed<machines.Command<State>>>;
  /** The read-only operations. A query `get` also defines `getStale`, which reads a replica's local state. */
  readonly queries?: Table<Query<State>>;
  /** The properties that the state must have initially and after every command, by name. */
  readonly invariants?: Table<StateMachineInvariant<State>>;
}
