/**
 * Handles the timers that are still pending when their call ends. A real process would fire them, and a cache in a module variable
 * needs that. A test may expect these timers never to fire, so they fire only with the option `keepsTimers`, and otherwise can cause a warning.
 */

import type { Scope } from "../../../models/async/scope.ts";
import type { Timer } from "../../../models/async/timers.ts";
import type { OperationTrace, TracedCall } from "../../../models/system/operations/trace.ts";
import type { TimerCallback } from "../../../scenarios/sandbox/timer-callback.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";

const FIRE = "fire the timers of an ended call";

const lost = ({ who }: Scope, place: string): string =>
  `A timer that ${who} had set${place && ` (${place})`} never fired, because a function's timers end with its call. If the timer expires a cache or resets other state in a module variable, set the option keepsTimers to true. Otherwise set it to false.`;

const refused = ({ who, refused }: Scope): string =>
  `A timer of ${who} called ${refused}(...) after that function had ended, so the request was never sent. Await that work in the function.`;

/** A failed step ends a workflow as a crash does: its code never continues, and no `finally` block clears its timers. */
const hasCrashed = ({ status, instance, scope }: TracedCall): boolean =>
  status === "died" && (!(scope as Scope).isOver || instance !== undefined);

export class LeftTimers {
  private readonly simulation: Simulation;
  private readonly trace: OperationTrace;
  private readonly areKept: boolean | undefined;
  /** Whether a timer belongs to a fake, and so has its own warning. */
  private readonly isOfFake: (timer: TimerCallback) => boolean;
  /** For each call that has ended, the timers that it had at that time. */
  private readonly pending = new Map<TracedCall, readonly Timer[]>();

  constructor(
    simulation: Simulation,
    trace: OperationTrace,
    areKept: boolean | undefined,
    isOfFake: LeftTimers["isOfFake"],
  ) {
    this.simulation = simulation;
    this.trace = trace;
    this.areKept = areKept;
    this.isOfFake = isOfFake;
    if (areKept) simulation.registerControl(FIRE, (_, scope) => this.fire(scope as Scope));
    if (areKept !== false) trace.onCodeEnd = (call) => this.noteEnd(call);
  }

  /** A lost timer can hide a bug only from a function that runs after the timer was due. */
  get warnings(): string[] {
    if (this.areKept) return this.refusals;
    return this.lostBefore(this.trace.entries.findLast(({ call }) => call.scope !== undefined)?.atNanos ?? 0);
  }

  /** Any lost timer may explain a failure, because the body can read the module's state too. */
  get hints(): string[] {
    return this.areKept ? this.refusals : this.lostBefore(this.simulation.nowNanos);
  }

  /** A crashed call gets no warning, because a real process would not send its requests either. */
  private get refusals(): string[] {
    const scopes = [...this.pending.keys()].map((call) => call.scope as Scope);
    return [...new Set(scopes.filter((each) => each.afterEnd === "ended" && each.refused).map(refused))];
  }

  private lostBefore(nanos: Nanos): string[] {
    const texts = [...this.pending].flatMap(([call, timers]) =>
      timers.flatMap(({ dueNanos, source }) => {
        const timer = source as TimerCallback | undefined;
        if (timer === undefined || dueNanos >= Math.min(nanos, timer.clearedNanos ?? Infinity)) return [];
        const isHarmless = hasCrashed(call) || timer.lingers || this.isOfFake(timer) || !timer.mayOutlive;
        return isHarmless ? [] : lost(call.scope as Scope, timer.origin!.place);
      }),
    );
    return [...new Set(texts)];
  }

  private noteEnd(call: TracedCall): void {
    const scope = call.scope as Scope | undefined;
    if (scope === undefined) return;
    if (!this.pending.has(call)) this.pending.set(call, [...scope.timers]);
    if (!this.areKept) return;
    if (scope.afterEnd === undefined) this.schedule(scope);
    scope.afterEnd = hasCrashed(call) ? "crashed" : "ended";
  }

  private schedule(scope: Scope): void {
    const { nextNanos } = scope.timers;
    if (nextNanos !== undefined)
      this.simulation.at(Math.max(nextNanos, this.simulation.nowNanos), FIRE, scope);
  }

  /** A module variable survives a simulated crash, so its timers must too. A crashed call loses only its sleeps and deadlines. */
  private fire(scope: Scope): void {
    scope.nowNanos = Math.max(scope.nowNanos, this.simulation.nowNanos);
    const timer = scope.timers.takeDue(scope.nowNanos);
    const source = timer?.source as TimerCallback | undefined;
    if (source !== undefined && (scope.afterEnd !== "crashed" || source.mayOutlive))
      scope.runAfterEnd(timer!.callback);
    this.schedule(scope);
  }
}
