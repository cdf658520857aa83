/** Samples a system's background work, and the disks and network interfaces that every system has. */

import type {
  BackgroundQueue,
  BackgroundServer,
  BackgroundWork,
} from "../../models/system/run/background-work.ts";
import type { Running } from "../../models/system/run/running.ts";
import { sum } from "../../sim/metrics/sum.ts";
import type { Process } from "../../sim/processes/process.ts";
import type { Host, Simulation } from "../../sim/simulation.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";

/** Samples at regular intervals. Times count from the start of the warm-up. @internal */
export interface BackgroundSeries {
  readonly fromNanos: Nanos;
  readonly intervalNanos: Nanos;
  readonly queues: readonly (Pick<BackgroundQueue, "name" | "unit" | "onlyAfterFault"> & {
    readonly waiting: readonly number[];
    readonly started: readonly number[];
  })[];
  readonly servers: readonly (Pick<BackgroundServer, "name" | "unit" | "unitsPerSecond"> & {
    readonly demandNanos: readonly number[];
  })[];
}

/** A large deployment has thousands of network interfaces, so a run takes only about this many samples. */
const SAMPLES = 40;
/** A server with a lower mean load cannot have a backlog in any quarter of the measured time. */
const LOAD_MIN = 0.2;
/** The same limit for a run with faults, in which a backlog may begin shortly before the end. */
const LOAD_WITH_FAULTS_MIN = 0.04;

/** Returns a sampler. Call `sample` at the end of each slice, with the time since the start of the warm-up. */
export function watchBackground(
  { simulation, backgroundWork }: Running,
  { warmupNanos, durationNanos }: { readonly warmupNanos: Nanos; readonly durationNanos: Nanos },
  sliceNanos: Nanos,
  withFaults: boolean,
): { sample(nanos: Nanos): void; series(demandNanosMin?: Nanos): BackgroundSeries } {
  // A late fault leaves little time to observe, so a run with faults samples every slice.
  const stride = withFaults ? 1 : Math.max(1, Math.floor(durationNanos / sliceNanos / SAMPLES));
  const backlogNanosMin = (withFaults ? LOAD_WITH_FAULTS_MIN : LOAD_MIN) * durationNanos;
  let watched: { readonly work: BackgroundWork; readonly values: number[]; readonly started: number[] }[] =
    [];
  const paused = new Set<Process>();
  let slices = 0;
  let fromNanos = warmupNanos;

  function sample(nanos: Nanos): void {
    // The kernel resets its counters when the warm-up ends.
    if (nanos <= warmupNanos) return;
    if (slices === 0) {
      fromNanos = nanos;
      const all = [
        ...(backgroundWork?.() ?? []),
        ...simulation.hosts.flatMap(devicesOf),
        ...stalledWrites(simulation),
      ].filter((work) => withFaults || work.kind === "server" || work.onlyAfterFault !== true);
      watched = all.map((work) => ({ work, values: [], started: [] }));
    }
    if (slices++ % stride !== 0) return;
    if (withFaults) watchPaused();
    for (const { work, values, started } of watched) {
      if (work.kind === "server") {
        values.push(work.demandNanos());
        continue;
      }
      const current = work.sample();
      values.push(current.waiting);
      if (current.started !== undefined) started.push(current.started);
    }
  }

  /** Few processes are ever paused, so each gets its series only once it holds a message. */
  function watchPaused(): void {
    for (const process of simulation.processes) {
      if (process.held.length === 0 || paused.has(process)) continue;
      paused.add(process);
      const zeros = (): number[] => new Array<number>(slices - 1).fill(0);
      watched.push({ work: heldMessages(simulation, process), values: zeros(), started: zeros() });
    }
  }

  /** Omits the servers that had less work than this. By default, those are the ones that cannot have a backlog. */
  function series(demandNanosMin: Nanos = backlogNanosMin): BackgroundSeries {
    const queues = watched.flatMap(({ work, values, started }) => {
      if (work.kind !== "queue") return [];
      const { name, unit, onlyAfterFault = false } = work;
      return [{ name, ...(unit && { unit }), onlyAfterFault, waiting: values, started }];
    });
    const servers = watched.flatMap(({ work, values }) => {
      if (work.kind !== "server" || Math.max(...values) - Math.min(...values) < demandNanosMin) return [];
      const { name, unit, unitsPerSecond } = work;
      return [{ name, ...(unit && { unit }), unitsPerSecond, demandNanos: values }];
    });
    return { fromNanos, intervalNanos: stride * sliceNanos, queues, servers };
  }

  return { sample, series };
}

/**
 * Returns the messages that wait for a paused process. Their growth is weighed against the clients' operations,
 * because the heartbeats that an idle process misses are no backlog.
 */
function heldMessages({ recorder }: Simulation, { name, held }: Process): BackgroundQueue {
  const operations = (): number => sum(recorder.results().map(({ count }) => count));
  const earlier = operations();
  return {
    kind: "queue",
    name,
    onlyAfterFault: true,
    sample: () => ({ waiting: held.length, started: operations() - earlier }),
  };
}

/** Returns, for each disk, the bytes that its cache has accepted during the current stall. */
function stalledWrites(simulation: Simulation): BackgroundQueue[] {
  return simulation.hosts.flatMap(({ name, disk }): BackgroundQueue[] => {
    if (disk === undefined) return [];
    let beforeStallBytes = 0;
    const sample = (): { readonly waiting: number } => {
      if (!disk.isStalled(simulation.nowNanos)) beforeStallBytes = disk.writtenBytes;
      return { waiting: disk.writtenBytes - beforeStallBytes };
    };
    return [{ kind: "queue", name: `${name}/disk`, unit: "bytes", onlyAfterFault: true, sample }];
  });
}

function devicesOf({ name, nic, disk }: Host): BackgroundServer[] {
  const lines = Object.entries(nic)
    .filter(([, line]) => line.nanosPerByte > 0)
    .map(
      ([direction, line]): BackgroundServer => ({
        kind: "server",
        name: `${name}/nic-${direction}`,
        unit: "bytes",
        unitsPerSecond: SECOND / line.nanosPerByte,
        demandNanos: () => line.demandNanos,
      }),
    );
  if (disk === undefined) return lines;
  const device: BackgroundServer = {
    kind: "server",
    name: `${name}/disk`,
    unit: "bytes",
    // Read at the end of the run, because a second of work is fewer bytes on a disk that a fault has slowed.
    get unitsPerSecond() {
      return disk.bytesPerSecond;
    },
    demandNanos: () => disk.demandNanos,
  };
  return [...lines, device];
}
