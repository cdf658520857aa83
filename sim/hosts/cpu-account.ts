/**
 * Divides the busy time of a host's cores by kind of work (docs/reference/results.md). The account never affects a
 * run, and snapshots omit it.
 *
 * Hot code, guarded by `npm run bench -- --only nightcore`.
 */

import {
  APPLICATION,
  CPU_KINDS,
  type CpuKind,
  type CpuSplit,
  createCpuSplit,
  WAKE_UPS,
} from "../cpu-kinds.ts";
import type { Nanos } from "../units.ts";
import type { CoreSharing } from "./computing/core-sharing.ts";
import type { Station } from "./station.ts";

/** The record of a core's latest job: its CPU time by kind, their sum, and the spin that follows it. */
const KINDS = CPU_KINDS.length;
const CPU = KINDS;
const SPIN = KINDS + 1;
const PER_CORE = KINDS + 2;

/** @internal */
export class CpuAccount {
  /** The labelled costs of the running job, before its factor. */
  readonly job: CpuSplit = createCpuSplit();
  /** The factor on the running job's CPU time. V8 would allocate it on the heap if it were an argument. */
  factor = 1;
  /** Includes the future part of running jobs, as the station's own counter does. */
  private readonly totals: CpuSplit = createCpuSplit();
  /** Grows on demand, because a Lambda function has a thousand cores and uses a few. */
  private latest = new Float64Array(0);
  private computedBeforeNanos = 0;
  private readonly host: { readonly cores: Station; readonly sharing: CoreSharing | undefined };

  constructor(host: CpuAccount["host"]) {
    this.host = host;
  }

  /** Books the running job. The part of `cpuNanos` that its costs did not label counts as `restKind`. */
  endJob(core: number, restKind: CpuKind, cpuNanos: Nanos, spinNanos: Nanos): void {
    const at = core * PER_CORE;
    if (at >= this.latest.length) this.grow(2 * (at + PER_CORE));
    const { job, totals, latest, factor } = this;
    let restNanos = cpuNanos;
    for (let kind = 0; kind < KINDS; kind++) {
      const nanos = job[kind]! * factor;
      job[kind] = 0;
      latest[at + kind] = nanos;
      totals[kind]! += nanos;
      restNanos -= nanos;
    }
    latest[at + restKind]! += restNanos;
    latest[at + CPU] = cpuNanos;
    latest[at + SPIN] = spinNanos;
    totals[restKind]! += restNanos;
    totals[WAKE_UPS]! += spinNanos;
  }

  private grow(length: number): void {
    const latest = new Float64Array(length);
    latest.set(this.latest);
    this.latest = latest;
  }

  /** Takes back the part of a spin that new work has cut off. */
  shortenSpin(byNanos: Nanos): void {
    this.totals[WAKE_UPS]! -= byNanos;
  }

  /** Resets the account at the end of the warm-up. The future part of running jobs still counts. */
  resetCounts(nowNanos: Nanos): void {
    this.totals.set(this.ahead(nowNanos));
    this.computedBeforeNanos = this.computedNanos(nowNanos);
  }

  /** Returns the busy time of each kind since the end of the warm-up. */
  counts(nowNanos: Nanos): CpuSplit {
    const ahead = this.ahead(nowNanos);
    const split = this.totals.map((nanos, kind) => nanos - ahead[kind]!);
    split[APPLICATION]! += this.computedNanos(nowNanos) - this.computedBeforeNanos;
    return split;
  }

  /** Only application code starts computations, so they need no split. */
  private computedNanos(nowNanos: Nanos): number {
    const { sharing } = this.host;
    sharing?.count(nowNanos);
    return sharing?.busyNanos ?? 0;
  }

  /** Returns the future part of the running jobs. A job's kinds are spread evenly over it, and its spin comes last. */
  private ahead(nowNanos: Nanos): CpuSplit {
    const { latest, host } = this;
    const ahead = createCpuSplit();
    for (let core = 0, at = 0; core < host.cores.servers && at < latest.length; core++, at += PER_CORE) {
      const leftNanos = Math.max(0, host.cores.freeAtNanos(core) - nowNanos);
      const spinNanos = Math.min(leftNanos, latest[at + SPIN]!);
      ahead[WAKE_UPS]! += spinNanos;
      if (leftNanos === spinNanos) continue;
      // A job that is still waking up has all of its CPU time ahead.
      const fraction = Math.min(1, (leftNanos - spinNanos) / latest[at + CPU]!);
      for (let kind = 0; kind < KINDS; kind++) ahead[kind]! += fraction * latest[at + kind]!;
    }
    return ahead;
  }
}
