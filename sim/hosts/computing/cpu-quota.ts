/**
 * A CPU limit as Linux and Kubernetes enforce it: a process runs at full speed until it has used its quota, and is
 * then throttled until the next period (docs/reference/kernel.md).
 */

import { FOREVER, MILLISECOND, type Nanos } from "../../units.ts";

const PERIOD_NANOS: Nanos = 100 * MILLISECOND;
/** Remaining work or quota below this counts as zero, because shares of a core are floating-point numbers. */
export const ROUNDING_NANOS = 0.5;

/** The counters of a CPU limit since they were last reset. */
export interface QuotaCounts {
  /** The time that the work would have taken at exactly the limit. Bursts therefore never make it exceed the window. */
  readonly busyNanos: number;
  /** The time for which the process had work but no quota. */
  readonly throttledNanos: number;
}

/** Time must not decrease between calls. @internal */
export class CpuQuota {
  private readonly cores: number;
  private readonly quotaNanos: number;
  private periodEndNanos: Nanos;
  /** A step is not interrupted, so this can exceed the quota. The excess counts against later periods. */
  private usedNanos = 0;
  /** Since when work has waited for the next period, or undefined if none waits. */
  private awaitedSinceNanos: Nanos | undefined = undefined;
  private throttledNanos = 0;
  /** The counted work, and when it would all be done, at exactly the limit. */
  private busyNanos = 0;
  private busyUntilNanos = 0;

  /** `phase`, from 0 to 1, keeps the periods of different processes from ending together. */
  constructor(cores: number, phase: number) {
    this.cores = cores;
    this.quotaNanos = cores * PERIOD_NANOS;
    this.periodEndNanos = Math.floor(phase * PERIOD_NANOS);
  }

  private enterPeriodOf(nowNanos: Nanos): void {
    if (nowNanos < this.periodEndNanos) return;
    const periods = Math.floor((nowNanos - this.periodEndNanos) / PERIOD_NANOS) + 1;
    this.periodEndNanos += periods * PERIOD_NANOS;
    this.usedNanos = Math.max(0, this.usedNanos - periods * this.quotaNanos);
  }

  isUsedUp(nowNanos: Nanos): boolean {
    this.enterPeriodOf(nowNanos);
    return this.usedNanos + ROUNDING_NANOS >= this.quotaNanos;
  }

  /** The time at which a quota that is used up allows work again. */
  get refillNanos(): Nanos {
    const periods = Math.floor((this.usedNanos + ROUNDING_NANOS) / this.quotaNanos);
    return Math.min(FOREVER, this.periodEndNanos + (periods - 1) * PERIOD_NANOS);
  }

  chargeStep(cpuNanos: Nanos, nowNanos: Nanos): void {
    this.enterPeriodOf(nowNanos);
    this.usedNanos += cpuNanos;
    this.count(cpuNanos, nowNanos);
  }

  /** Charges the steady use of `cores` over an interval, which must end by `usedUpAtNanos`. */
  chargeInterval(cores: number, fromNanos: Nanos, untilNanos: Nanos): void {
    this.enterPeriodOf(untilNanos);
    this.usedNanos += cores * (untilNanos - Math.max(fromNanos, this.periodEndNanos - PERIOD_NANOS));
  }

  /** Returns when the steady use of `cores` from now on uses up a quota, or infinity. */
  usedUpAtNanos(cores: number, nowNanos: Nanos): number {
    this.enterPeriodOf(nowNanos);
    const inThisPeriod = nowNanos + (this.quotaNanos - this.usedNanos) / cores;
    if (inThisPeriod + 1 < this.periodEndNanos) return inThisPeriod;
    const afterNanos = this.quotaNanos / cores;
    return afterNanos + 1 < PERIOD_NANOS ? this.periodEndNanos + afterNanos : Number.POSITIVE_INFINITY;
  }

  /** Whether work waits for the next period. */
  get isAwaited(): boolean {
    return this.awaitedSinceNanos !== undefined;
  }

  setAwaited(isAwaited: boolean, nowNanos: Nanos): void {
    this.throttledNanos = this.counts(nowNanos).throttledNanos;
    this.awaitedSinceNanos = isAwaited ? nowNanos : undefined;
  }

  /** Counts CPU time that the process uses from `fromNanos` on. */
  count(cpuNanos: number, fromNanos: Nanos): void {
    this.busyNanos += cpuNanos / this.cores;
    this.busyUntilNanos = Math.max(this.busyUntilNanos, fromNanos) + cpuNanos / this.cores;
  }

  counts(nowNanos: Nanos): QuotaCounts {
    return {
      busyNanos: this.busyNanos - Math.max(0, this.busyUntilNanos - nowNanos),
      throttledNanos: this.throttledNanos + nowNanos - (this.awaitedSinceNanos ?? nowNanos),
    };
  }

  resetCounts(nowNanos: Nanos): void {
    const { busyNanos, throttledNanos } = this.counts(nowNanos);
    this.busyNanos -= busyNanos;
    this.throttledNanos -= throttledNanos;
  }

  save(): object {
    return { ...this };
  }

  restore(saved: object): void {
    Object.assign(this, saved);
  }
}
