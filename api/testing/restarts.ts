/**
 * Decides which workflows the restarter of a test re-executes, and when it needs to look.
 *
 * A real restarter cannot tell a slow execution from a dead one, so it waits for a long time. That of a test looks after
 * 100 ms, and knows the difference. Overlapping executions are then a fault that a failure names.
 */

import { fire } from "../../models/applications/client/control.ts";
import { STOP } from "../../models/applications/client/state.ts";
import { RESTART_OPERATION } from "../../models/applications/hosting/restarter.ts";
import { successesOf } from "../../models/applications/progress/stopped-run.ts";
import type { WorkflowSettings } from "../../models/functions/workflow-settings.ts";
import type { OperationTrace } from "../../models/system/operations/trace.ts";
import type { Address } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Nanos } from "../../sim/units.ts";

const TICK = "restarter's round";
const WAKE = "wake the restarter";

export class Restarts {
  /** Whether the run has differed from one with a real restarter. */
  hasInterfered = false;
  /** For a client request, the time until which its workflows are not restarted. */
  readonly withheld: Map<number, Nanos> = new Map();
  /** For a client request, the time until which its workflows get a second execution. */
  readonly overlapping: Map<number, Nanos> = new Map();
  /** Until this time, a workflow is re-executed only once, because further executions would fail in the same way. */
  outageEndNanos: Nanos = 0;
  private readonly simulation: Simulation;
  private readonly trace: OperationTrace;
  private readonly settings: WorkflowSettings;
  /** Whether a fault of the body may keep an execution from ever ending, as a pause or a partition does. */
  private readonly mayHang: () => boolean;
  private readonly client: Address | undefined;
  private neededUntilNanos: Nanos = 0;
  private roundsNeeded: number | undefined;
  private isTicking = false;
  private isOnDemand = false;

  constructor(
    simulation: Simulation,
    trace: OperationTrace,
    settings: WorkflowSettings,
    mayHang: () => boolean,
  ) {
    this.simulation = simulation;
    this.trace = trace;
    this.settings = settings;
    this.mayHang = mayHang;
    this.client = settings.knowsDeaths ? simulation.findAddress("client-restarter") : undefined;
    simulation.registerControl(TICK, () => this.tick());
    simulation.registerControl(WAKE, () => this.wake());
    simulation.followLifecycle((event, addresses) => {
      if (event !== "crash") return;
      for (const each of trace.executions)
        if (each.status === "running" && addresses.includes(each.process!)) each.end("died");
      this.wake();
    });
  }

  isLost(instance: number, request: number): boolean {
    const isActive = (ends: Map<number, Nanos>): boolean =>
      this.simulation.nowNanos < (ends.get(request) ?? 0);
    const executions = this.trace.executions.filter((each) => each.instance === instance);
    const running = executions.filter(({ status }) => status === "running").length;
    const isLost =
      executions.at(-1)?.status !== "completed" &&
      running < (isActive(this.overlapping) || this.mayHang() ? 2 : 1) &&
      !isActive(this.withheld) &&
      (executions.length < 2 || this.simulation.nowNanos >= this.outageEndNanos);
    // The restarter's call can be lost too.
    if (isLost) this.wake();
    else this.hasInterfered = true;
    return isLost;
  }

  wakeAt(nanos: Nanos): void {
    this.simulation.at(nanos, WAKE, undefined);
  }

  /** Keeps the rounds going until one has seen every workflow that is lost now. */
  wake(): void {
    this.neededUntilNanos = this.simulation.nowNanos + this.settings.restartAfterNanos;
    this.roundsNeeded = undefined;
    if (!this.isTicking && this.client !== undefined) this.tickLater();
  }

  private tickLater(): void {
    this.isTicking = true;
    this.simulation.at(this.simulation.nowNanos + this.settings.restartEveryNanos, TICK, undefined);
  }

  /** The restarter's client keeps its own timetable until the first time that no round is needed. */
  private tick(): void {
    const { simulation, client } = this;
    if (simulation.nowNanos >= this.neededUntilNanos && !this.mayHang()) {
      const rounds = successesOf(simulation, RESTART_OPERATION);
      // The next round to end may have begun too early.
      this.roundsNeeded ??= rounds + 2;
      this.isTicking = rounds < this.roundsNeeded;
    }
    if (this.isTicking) this.tickLater();
    else this.isOnDemand = this.hasInterfered = true;
    if (this.isOnDemand && simulation.isUp(client!))
      fire(simulation, client!, this.isTicking ? { kind: "probe", index: 0 } : STOP);
  }
}
