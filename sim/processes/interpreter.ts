/**
 * The two interpreters of a step (docs/guides/kernel.md).
 *
 * Fast mode mutates the state in place. Checked mode runs the step on an Immer draft of a frozen state,
 * freezes outgoing messages, and rebuilds generators from their recorded results at every resumption. Both
 * modes produce the same run. In checked mode, a mutation that the contract forbids throws a `TypeError` at
 * the offending line.
 */

import { enableMapSet, produce, setAutoFreeze } from "immer";
import { timerName } from "../events/timer-key.ts";
import type { Address, Effects, Machine, Tagged, TimerValue } from "../machine.ts";
import { expectFinished, handling, withStep } from "./step-errors.ts";

// biome-ignore lint/suspicious/noExplicitAny: the kernel holds machines of different types.
export type AnyMachine = Machine<any, any, any, any>;

/** A machine's steps bound to an interpreter. `cell[0]` holds the process's state. @internal */
export interface BoundMachine {
  receive(cell: unknown[], from: Address, message: Tagged, out: Effects): void;
  timeout(cell: unknown[], timer: TimerValue, out: Effects): void;
}

/**
 * The interpreter of steps. `fast` mutates states in place and is meant for measurements. `checked` uses
 * immutable states and is about 20 times slower; a step that breaks the contract throws a `TypeError`. Both
 * produce the same run.
 */
export type Mode = "fast" | "checked";

/**
 * Binds a machine to an interpreter. All its processes share the result, so that events touch fewer objects.
 * @internal
 */
export function bind(machine: AnyMachine, mode: Mode): BoundMachine {
  const known = BOUND[mode].get(machine);
  if (known !== undefined) return known;
  const bound = createBinding(machine, mode);
  BOUND[mode].set(machine, bound);
  return bound;
}
const BOUND = {
  fast: new WeakMap<AnyMachine, BoundMachine>(),
  checked: new WeakMap<AnyMachine, BoundMachine>(),
};

function createBinding(machine: AnyMachine, mode: Mode): BoundMachine {
  const steps = mode === "fast" ? undefined : checkedSteps(machine);
  return {
    receive(cell, from, message, out) {
      try {
        if (steps !== undefined) return steps.receive(cell, from, message, out);
        const result: unknown = machine.receive(cell[0], from, message, out);
        if (result !== undefined) expectFinished(result, "receive", cell[1]);
      } catch (error) {
        throw withStep(error, handling(cell[1], "message", message?.kind));
      }
    },
    timeout(cell, timer, out) {
      try {
        if (steps !== undefined) return steps.timeout(cell, timer, out);
        const result: unknown = machine.timeout(cell[0], timer, out);
        if (result !== undefined) expectFinished(result, "timeout", cell[1]);
      } catch (error) {
        throw withStep(error, handling(cell[1], "timer", timerName(timer)));
      }
    },
  };
}

function checkedSteps(machine: AnyMachine): BoundMachine {
  enableMapSet();
  setAutoFreeze(true);
  return {
    receive(cell, from, message, out) {
      cell[0] = produce(cell[0], (draft: unknown) => {
        expectFinished(machine.receive(draft, from, message, out), "receive", cell[1]);
      });
    },
    timeout(cell, timer, out) {
      cell[0] = produce(cell[0], (draft: unknown) => {
        expectFinished(machine.timeout(draft, timer, out), "timeout", cell[1]);
      });
    },
  };
}
