/** Samples a system's background work, and the disks and network interfaces that every system has. */

import type { BackgroundServer, BackgroundWork } from "../../models/system/run/background-work.ts";
import type { Running } from "../../models/system/run/running.ts";
import type { Host } from "../../sim/simulation.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";

/** Samples at regular intervals. Times count from the start of the warm-up. @internal */
export interface BackgroundSeries {
  readonly fromNanos: Nanos;
  readonly intervalNanos: Nanos;
  readonly queues: readonly {
    readonly name: string;
    readonly waiting: readonly number[];
    readonly started: readonly number[];
  }[];
  readonly servers: readonly (Pick<BackgroundServer, "name" | "unit" | "unitsPerSecond"> & {
    readonly demandNanos: readonly number[];
  })[];
}

/** A large deployment has thousands of network interfaces, so a run takes only about this many samples. */
const SAMPLES = 40;
/** A server with a lower mean load cannot have a backlog in any quarter of the measured time. */
const LOAD_MIN = 0.2;

/** Returns a sampler. Call `look` at the end of each slice, with the time since the start of the warm-up. */
export function watchBackground(
  { simulation, backgroundWork }: Running,
  { warmupNanos, durationNanos }: { readonly warmupNanos: Nanos; readonly durationNanos: Nanos },
  sliceNanos: Nanos,
): { look(nanos: Nanos): void; series(): BackgroundSeries } {
  const stride = Math.max(1, Math.floor(durationNanos / sliceNanos / SAMPLES));
  let watched: { readonly work: BackgroundWork; readonly values: number[]; readonly started: number[] }[] =
    [];
  let slices = 0;
  let fromNanos = warmupNanos;

  function look(nanos: Nanos): void {
    // The kernel resets its counters when the warm-up ends.
    if (nanos <= warmupNanos) return;
    if (slices === 0) {
      fromNanos = nanos;
      const all = [...(backgroundWork?.() ?? []), ...simulation.hosts.flatMap(devicesOf)];
      watched = all.map((work) => ({ work, values: [], started: [] }));
    }
    if (slices++ % stride !== 0) return;
    for (const { work, values, started } of watched) {
      if (work.kind === "server") {
        values.push(work.demandNanos());
        continue;
      }
      const sample = work.sample();
      values.push(sample.waiting);
      if (sample.started !== undefined) started.push(sample.started);
    }
  }

  function series(): BackgroundSeries {
    const queues = watched.flatMap(({ work: { kind, name }, values, started }) =>
      kind === "queue" ? [{ name, waiting: values, started }] : [],
    );
    const servers = watched.flatMap(({ work, values }) => {
      if (work.kind !== "server" || Math.max(...values) - Math.min(...values) < LOAD_MIN * durationNanos)
        return [];
      const { name, unit, unitsPerSecond } = work;
      return [{ name, ...(unit && { unit }), unitsPerSecond, demandNanos: values }];
    });
    return { fromNanos, intervalNanos: stride * sliceNanos, queues, servers };
  }

  return { look, series };
}

function devicesOf({ name, nic, disk }: Host): BackgroundServer[] {
  const devices = [
    ...Object.entries(nic)
      .filter(([, line]) => line.nanosPerByte > 0)
      .map(([direction, line]) => ({
        name: `${name}/nic-${direction}`,
        unitsPerSecond: SECOND / line.nanosPerByte,
        demandNanos: (): number => line.demandNanos,
      })),
    ...(disk === undefined
      ? []
      : [{ name: `${name}/disk`, unitsPerSecond: disk.bytesPerSecond, demandNanos: () => disk.demandNanos }]),
  ];
  return devices.map((device) => ({ kind: "server", unit: "bytes", ...device }));
}
