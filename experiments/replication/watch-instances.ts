/** Measures function instances in one replication. */

import type { InstanceUsage } from "../../models/system/run/result-sections.ts";
import type { Running } from "../../models/system/run/running.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { InstanceSeries } from "../result/result.ts";

const GIB = 2 ** 30;

/** One function's totals over the measured time of one replication. @internal */
export interface InstanceTotals
  extends Pick<InstanceUsage, "memoryBytes" | "calls" | "coldCalls" | "rejected" | "started" | "evicted"> {
  readonly name: string;
  readonly startingSeconds: number;
  readonly busyGibSeconds: number;
  readonly idleGibSeconds: number;
}

/** @internal */
export interface InstanceWatcher {
  /** Simulates up to `untilNanos`. It pauses at the end of the warm-up, to read the totals there. */
  run(untilNanos: Nanos): void;
  /** Ends an interval of the series. */
  sample(): void;
  totals(): InstanceTotals[];
  readonly series: InstanceSeries;
}

/** Returns undefined if no function has instances. Call it at the start of the warm-up. @internal */
export function watchInstances(
  { simulation, startUpNanos, sections: { instances } = {} }: Running,
  warmupNanos: Nanos,
  intervalNanos: Nanos,
): InstanceWatcher | undefined {
  if (instances === undefined) return undefined;
  const read = () => instances.usage(simulation.nowNanos).map((usage) => ({ ...usage }));
  const series = { intervalNanos, starting: [] as number[], busy: [] as number[], idle: [] as number[] };
  let previous = read();
  let afterWarmup: readonly InstanceUsage[] | undefined;
  return {
    series,
    run(untilNanos) {
      if (afterWarmup === undefined && untilNanos >= startUpNanos + warmupNanos) {
        if (warmupNanos > 0) simulation.run(startUpNanos + warmupNanos);
        afterWarmup = read();
      }
      simulation.run(untilNanos);
    },
    sample() {
      const current = read();
      const meanOf = (seconds: (usage: InstanceUsage) => number): number => {
        const added = current.reduce((sum, usage, fn) => sum + seconds(usage) - seconds(previous[fn]!), 0);
        return Number((Math.max(0, added * SECOND) / Math.max(1, intervalNanos)).toPrecision(6));
      };
      series.starting.push(meanOf((usage) => usage.startingSeconds));
      series.busy.push(meanOf((usage) => usage.busySeconds - usage.startingSeconds));
      series.idle.push(meanOf((usage) => usage.idleSeconds));
      previous = current;
    },
    totals: () =>
      read().map((usage, fn) => {
        const added = (total: keyof InstanceUsage): number => usage[total] - afterWarmup![fn]![total];
        return {
          name: instances.functions[fn]!,
          memoryBytes: usage.memoryBytes,
          calls: added("calls"),
          coldCalls: added("coldCalls"),
          rejected: added("rejected"),
          started: added("started"),
          evicted: added("evicted"),
          startingSeconds: added("startingSeconds"),
          busyGibSeconds: (added("busySeconds") * usage.memoryBytes) / GIB,
          idleGibSeconds: (added("idleSeconds") * usage.memoryBytes) / GIB,
        };
      }),
  };
}
