/** Wakes a function that has got work from another event loop. It would otherwise sleep until its next timer or reply. */

import type { Handover, Scope } from "../../../../models/async/scope.ts";
import { SLEEP, type WorkerState } from "../../../../models/nightcore/worker/state.ts";
import type { OperationTrace } from "../../../../models/system/operations/trace.ts";
import type { Simulation } from "../../../../sim/simulation.ts";
import { MILLISECOND, type Nanos } from "../../../../sim/units.ts";

const WAKE_UP = "wake a function";

/** A function with an open operation notices its own end within this time, which is too short to count as a delay. */
const PROMPT_NANOS: Nanos = 10 * MILLISECOND;

export class WakeUps {
  /** Whether a function has ended on another loop while it was sleeping, for example until its deadline for an event. */
  hasDelayed = false;
  private readonly simulation: Simulation;
  private readonly trace: OperationTrace;

  constructor(simulation: Simulation, trace: OperationTrace) {
    this.simulation = simulation;
    this.trace = trace;
    simulation.registerControl(WAKE_UP, (_, code) => (code as () => void)());
  }

  /** Lets a function run the callbacks that have been posted to its loop. */
  after(nanos: Nanos, scope: Scope): void {
    this.later(nanos, () => this.wake(scope));
  }

  /** Wakes a function whose code has ended on another loop, unless it wakes by itself in time or `mayWake` forbids it. */
  noteHandover(handover: Handover, mayWake: () => boolean): void {
    if (!this.trace.executions.some(({ scope }) => scope === handover.scope)) return;
    this.later(PROMPT_NANOS, () => {
      if (handover.isNoticed || !mayWake()) return;
      this.hasDelayed = true;
      this.wake(handover.scope);
    });
  }

  private later(nanos: Nanos, code: () => void): void {
    this.simulation.at(this.simulation.nowNanos + nanos, WAKE_UP, code);
  }

  /** Sets the sleep timer of the program's own task, which `answerAny` takes as a wake-up. */
  private wake(scope: Scope): void {
    const { simulation, trace } = this;
    const call = scope.hasCallbacks ? trace.executions.findLast((each) => each.scope === scope) : undefined;
    if (call?.status !== "running") return;
    for (const { client, run } of (simulation.stateOf(call.process!) as WorkerState).slots.values()) {
      const task = (run?.execution.tasks ?? []).findIndex(
        ({ program }) => program?.open && program.monitored && trace.callOf(program.monitored) === call,
      );
      if (task >= 0)
        simulation.timers.arm(
          simulation.processes[call.process!]!,
          `${SLEEP}${client} ${task}`,
          simulation.nowNanos,
        );
    }
  }
}
