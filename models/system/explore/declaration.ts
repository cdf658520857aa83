/** The optional hints that a system gives the model checker, and the subject of one exploration. */

import type { Bounds } from "../../../sim/explore/model.ts";
import type { Address } from "../../../sim/machine.ts";

/** The clients of an exploration. Each performs one operation at a time. */
export interface Workload {
  readonly clients: number;
  /** The number of operations of each client. */
  readonly operations: number;
  /** The operations among which a client chooses each time. It can begin one at any moment. */
  readonly mix: readonly string[];
  /** Replaces `mix`: from the start, each client performs these operations in order, without a pause. */
  readonly script?: readonly string[] | undefined;
}

/** The `explore` field of `defineSystem`. A system can be explored without it. */
export interface ExploreDeclaration<Values = Readonly<Record<string, unknown>>> {
  /** The defaults of the command's options, chosen so that exploration ends in seconds. */
  readonly defaults?: Partial<Bounds & Workload> & { readonly settings?: Partial<Values> };
  /**
   * The timers that are not timeouts, by name or `kind`, optionally after a role: `batch`, `leader.batch`.
   * A `prompt` timer does ordinary work and fires without limit. A `never` timer is left out. Without an
   * entry, a timer is prompt if its delay is 0, and otherwise a timeout.
   */
  readonly timers?: Readonly<Record<string, "prompt" | "timeout" | "never">>;
  /** The roles whose processes are interchangeable, for the other processes and for the invariants. */
  readonly symmetric?: readonly string[];
  /** By role: whether a process ignores a message in this state and in every later one, until it crashes. */
  // biome-ignore lint/suspicious/noExplicitAny: each role has its own types of state and message.
  readonly obsolete?: Readonly<Record<string, (state: any, message: any, from: Address) => boolean>>;
  /** Declares that no step depends on the order of a Map, a Set or an object's keys. */
  readonly unorderedCollections?: boolean;
  /**
   * Declares that the `finish` callback of `check` reports only safety violations, so that it can be called in
   * every state. Otherwise it is called only when the system has settled, which can hide a premature reply.
   */
  readonly finishAnytime?: boolean;
  /**
   * A message that its receiver would ignore always stays in flight. Fewer states remain, but a process that
   * waits forever for a message that came too early goes unnoticed.
   */
  readonly keepsIgnoredMessages?: boolean;
  /** Explores every link as a single FIFO connection, even if it has several. @internal */
  readonly orderedLinks?: boolean;
  /** Sentences that the result adds to its assumptions, such as the parts of a system that are left out. */
  readonly assumptions?: readonly string[];
}

/** Everything besides the bounds that determines the model of a system. A saved counterexample stores it. */
export interface Subject {
  /** The values of all settings. */
  readonly settings: Readonly<Record<string, unknown>>;
  readonly mutation: string | undefined;
  /** The name of a loaded design. Default: the built-in rules. */
  readonly design?: string | undefined;
  readonly workload: Workload;
  /** The roles that can crash, instead of those in the system's `mayCrash`. */
  readonly crashRoles?: readonly string[] | undefined;
}
