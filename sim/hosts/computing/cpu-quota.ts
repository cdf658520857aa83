/**
 * A CPU limit as Linux and Kubernetes enforce it: a process runs at full speed until it has used its quota, and is
 * then throttled until the next period (docs/reference/kernel.md).
 */

import { FOREVER, MILLISECOND, type Nanos } from "../../units.ts";
import { Station } from "../station.ts";

const PERIOD_NANOS: Nanos = 100 * MILLISECOND;
/** Amounts of CPU time are fractional, so a smaller remainder is a rounding error. */
export const ROUNDING_NANOS = 0.5;

interface SavedQuota {
  readonly periodEndNanos: Nanos;
  readonly usedNanos: number;
  readonly station: object;
}

/** Time must not decrease between calls. @internal */
export class CpuQuota {
  /**
   * The counters for reports. The utilisation is the fraction of the limit in use. One job is queued while the
   * process has throttled work, so the mean queue length is the fraction of time for which it is throttled.
   */
  readonly station = new Station(1);
  readonly cores: number;
  private readonly quotaNanos: number;
  private periodEndNanos: Nanos;
  /** A step is not interrupted, so this can exceed the quota. The excess counts against later periods. */
  private usedNanos = 0;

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
    this.station.countJob();
    this.station.countShare(cpuNanos / this.cores, 0, 1, nowNanos);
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
    return this.station.waiting > 0;
  }

  setAwaited(isAwaited: boolean, nowNanos: Nanos): void {
    if (isAwaited) this.station.enqueue(0, 0, 0, nowNanos, undefined);
    else this.station.dequeue(this.station.nextQueue(0), 0, nowNanos);
  }

  save(): SavedQuota {
    return { periodEndNanos: this.periodEndNanos, usedNanos: this.usedNanos, station: this.station.save() };
  }

  restore(saved: object): void {
    const { periodEndNanos, usedNanos, station } = saved as SavedQuota;
    this.periodEndNanos = periodEndNanos;
    this.usedNanos = usedNanos;
    this.station.restore(station);
  }
}
