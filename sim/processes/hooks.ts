/**
 * The callbacks with which debuggers and checkers follow the steps, starts and crashes of a simulation's
 * processes. The event loop never consults them: see step-hooks.ts.
 */

import { timerName } from "../events/timer-key.ts";
import type { Address, TimerName } from "../machine.ts";
import type { Process } from "./process.ts";
import { hookInputs, type StepHook } from "./step-hooks.ts";

/**
 * Callbacks around every step of a process. `name` is the message kind or the timer, and `from` the sender of
 * a message.
 */
export interface StepFollower {
  readonly before: () => void;
  readonly after: (kind: "message" | "timer", name: TimerName, from: Address | undefined) => void;
}

/**
 * Called after processes have started or crashed together. `lastStates` has the state that each crashed process
 * lost, and is empty for a start. @internal
 */
export type LifecycleFollower = (
  event: "start" | "crash",
  addresses: readonly Address[],
  lastStates: ReadonlyMap<Address, unknown>,
) => void;

const NO_STATES: ReadonlyMap<Address, unknown> = new Map();

/** @internal */
export class Hooks {
  /** The hook around the steps of all processes, if there is one. */
  stepHook: StepHook | undefined = undefined;
  private readonly processes: readonly Process[];
  private readonly lifecycleFollowers: LifecycleFollower[] = [];

  constructor(processes: readonly Process[]) {
    this.processes = processes;
  }

  followSteps(process: Process, { before, after }: StepFollower): void {
    hookInputs(process, {
      step(_, trigger, out, run) {
        before();
        run(out);
        if (trigger.kind === "message") after("message", trigger.message.kind, trigger.from);
        else if (trigger.kind === "timer") after("timer", timerName(trigger.timer), undefined);
      },
    });
  }

  followAllSteps(hook: StepHook): void {
    if (this.stepHook !== undefined) throw new Error("the simulation already has a step hook");
    this.stepHook = hook;
    for (const process of this.processes) if (!process.isLazy) hookInputs(process, hook);
  }

  followLifecycle(follower: LifecycleFollower): void {
    this.lifecycleFollowers.push(follower);
  }

  /** Hooks a process that was still lazy when `followAllSteps` was called. */
  attach(process: Process): void {
    if (this.stepHook !== undefined) hookInputs(process, this.stepHook);
  }

  afterStart(addresses: readonly Address[]): void {
    for (const follower of this.lifecycleFollowers) follower("start", addresses, NO_STATES);
  }

  /** Calls `crash`, which stops `victims`, inside the step hook. The followers run inside the hook too. */
  aroundCrash(process: Process, victims: readonly Process[], crash: () => void): void {
    const crashAndNotify = (): void => {
      const lastStates = new Map<Address, unknown>();
      if (this.lifecycleFollowers.length > 0)
        for (const { up, address, cell } of victims) if (up) lastStates.set(address, cell[0]);
      crash();
      const addresses = [...lastStates.keys()];
      for (const follower of this.lifecycleFollowers) follower("crash", addresses, lastStates);
    };
    if (this.stepHook === undefined) crashAndNotify();
    else this.stepHook.crash(process, crashAndNotify);
  }
}
