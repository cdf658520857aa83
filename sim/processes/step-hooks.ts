/**
 * Hooks around the steps and crashes of processes, for debuggers and checkers. A hook wraps the bound machine
 * of a process, so the event loop pays nothing for processes without one.
 */

import type { Address, Effects, Tagged, TimerValue } from "../machine.ts";
import type { Process } from "./process.ts";

/** The input of a step. @internal */
export type StepTrigger =
  | { readonly kind: "start" }
  | { readonly kind: "message"; readonly from: Address; readonly message: Tagged }
  | { readonly kind: "timer"; readonly timer: TimerValue };

/** Each method must call `run` exactly once, and must not otherwise affect the simulation. @internal */
export interface StepHook {
  /**
   * Wraps a step. `run` takes `out`, or an object that forwards to `out`. Calls can nest, because a lazy
   * process starts during the step that first sends to it.
   */
  step(process: Process, trigger: StepTrigger, out: Effects, run: (out: Effects) => void): void;
  /** Wraps the crash of a process, which may take down the other processes of its host. */
  crash(process: Process, run: () => void): void;
}

/** Routes the message and timer steps of a process through a hook. @internal */
export function hookInputs(process: Process, hook: Pick<StepHook, "step">): void {
  const { bound } = process;
  process.bound = {
    receive(cell, from, message, out) {
      hook.step(process, { kind: "message", from, message }, out, (effects) =>
        bound.receive(cell, from, message, effects),
      );
    },
    timeout(cell, timer, out) {
      hook.step(process, { kind: "timer", timer }, out, (effects) => bound.timeout(cell, timer, effects));
    },
  };
}
