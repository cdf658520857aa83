/**
 * Evaluates the invariants that a state machine declares about its state. The reference replicas of checks.ts pass
 * through every state that a correct replica has, so the servers' replicas need no evaluation.
 */

import { violationIn } from "../../system/invariant-forms.ts";
import type { Command } from "./commands.ts";
import { INVARIANTS } from "./mutations.ts";
import type { AnyStateMachine } from "./state-machine.ts";
import { copyState, initialState, type StateHolder } from "./user-calls.ts";

/** Describes the invariants of replication and of the state. A name that both have stands for both properties. */
export function allInvariantsOf({ invariants = {} }: AnyStateMachine): Record<string, string> {
  const all: Record<string, string> = { ...INVARIANTS };
  for (const [name, { description }] of Object.entries(invariants))
    all[name] = Object.hasOwn(INVARIANTS, name) ? `${description}, and ${all[name]}` : description;
  return all;
}

export interface InvariantWatcher {
  /** Only the first call evaluates anything. Exploration ignores what a check reports while it is created. */
  checkInitialState(): void;
  afterCommand(replica: StateHolder, command: Command, position: number): void;
}

/** Reports each change from true to false, so that a violation that persists is reported once. */
export function watchInvariants(
  machine: AnyStateMachine,
  machines: number,
  report: (invariant: string, message: string) => void,
): InvariantWatcher {
  const invariants = Object.entries(machine.invariants ?? {});
  /** The invariants that are false now, by state machine. */
  const violated = new Map<number, ReadonlySet<string>>();
  let initially: ReadonlySet<string> | undefined;

  function evaluate(
    holder: StateHolder,
    before: ReadonlySet<string> | undefined,
    when: () => string,
  ): Set<string> {
    const now = new Set<string>();
    for (const [name, { holds }] of invariants) {
      // A predicate may change its argument, for example by sorting it.
      const message = violationIn(holds(copyState(holder)));
      if (message === undefined) continue;
      now.add(name);
      if (before?.has(name) !== true) report(name, `${message} (${when()})`);
    }
    return now;
  }

  return {
    checkInitialState() {
      if (invariants.length > 0)
        initially ??= evaluate({ state: initialState(machine) }, undefined, () => "in the initial state");
    },
    afterCommand(replica, { id, name, machine: number }, position) {
      if (invariants.length === 0) return;
      const when = (): string =>
        `after command ${name} ${id} at position ${position}${machines > 1 ? `, in state machine ${number}` : ""}`;
      violated.set(number, evaluate(replica, violated.get(number) ?? initially, when));
    },
  };
}
