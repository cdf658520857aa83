/** The periods of a measurement: resets the counters after the warm-up, and closes each interval of the series. */

import type { StationReport } from "../hosts/station-report.ts";
import type { Transport } from "../network/transport.ts";
import { standInFor } from "../processes/lazy-processes.ts";
import type { Host, Process } from "../processes/process.ts";
import type { SimulationOptions } from "../simulation-options.ts";
import type { Nanos } from "../units.ts";
import type { Recorder } from "./recorder.ts";

const WARM = "warm";
const INTERVAL = "interval";

/** The parts of the simulation that the periods use. */
interface World {
  readonly nowNanos: Nanos;
  readonly processes: readonly Process[];
  readonly hosts: readonly Host[];
  readonly recorder: Recorder;
  readonly transport: Transport;
  readonly stationReport: StationReport;
  registerControl(name: string, control: () => void): void;
  at(timeNanos: Nanos, control: string, argument: unknown): void;
}

/** @internal */
export class Periods {
  /** The width of an interval of the series, as a multiple of the option `seriesIntervalNanos`. */
  seriesSteps = 1;
  private readonly world: World;
  private readonly stepNanos: Nanos;
  private readonly fromNanos: Nanos;

  /** Schedules the end of the warm-up and of the first interval. */
  constructor(
    world: World,
    { warmupNanos = 0, seriesIntervalNanos = 0, seriesFromNanos }: SimulationOptions,
  ) {
    this.world = world;
    this.stepNanos = seriesIntervalNanos;
    this.fromNanos = seriesFromNanos ?? 0;
    world.registerControl(WARM, () => this.resetCounts());
    world.registerControl(INTERVAL, () => this.closeInterval());
    if (warmupNanos > 0) world.at(warmupNanos, WARM, undefined);
    if (seriesIntervalNanos > 0) world.at(seriesFromNanos ?? seriesIntervalNanos, INTERVAL, undefined);
  }

  /** Stops extending the time series, for a run that continues after its measurement. */
  endSeries(): void {
    this.world.registerControl(INTERVAL, () => {});
  }

  private closeInterval(): void {
    const { nowNanos, recorder, stationReport } = this.world;
    if ((nowNanos - this.fromNanos) % (this.stepNanos * this.seriesSteps) === 0) {
      recorder.closeInterval();
      stationReport.closeInterval(nowNanos);
    }
    this.world.at(nowNanos + this.stepNanos, INTERVAL, undefined);
  }

  private resetCounts(): void {
    const { nowNanos, processes, hosts, stationReport, transport, recorder } = this.world;
    stationReport.beforeReset(nowNanos);
    let before: Process | undefined;
    for (const each of processes) {
      const process = standInFor(each);
      if (process === before) continue;
      for (const thread of process.threads) thread.resetCounts(nowNanos);
      process.quota?.resetCounts(nowNanos);
      before = process;
    }
    for (const { cores, cpuAccount, nic, disk } of hosts) {
      cores.resetCounts(nowNanos);
      cpuAccount?.resetCounts(nowNanos);
      nic.out.resetCounts(nowNanos);
      nic.in.resetCounts(nowNanos);
      disk?.resetCounts(nowNanos);
    }
    transport.resetCounts();
    recorder.resetCounters();
  }
}
