/**
 * The parts of `bokisim/kernel` that take options. The kernel cannot import the check, and the built-in models
 * do not pay for it.
 */

import { type OptionNames, warnOfUnknownOptions } from "../models/system/user-code/option-names.ts";
import * as injector from "../sim/faults/injector.ts";
import type { Address } from "../sim/machine.ts";
import type { CrashOptions } from "../sim/processes/lifecycle.ts";
import type { Host, HostOptions, ProcessOptions } from "../sim/processes/process.ts";
import { Simulation as UncheckedSimulation } from "../sim/simulation.ts";
import type { SimulationOptions } from "../sim/simulation-options.ts";
import type { TraceOptions } from "../sim/trace/records.ts";
import type { Tracer } from "../sim/trace/tracer.ts";

const SIMULATION: OptionNames<SimulationOptions> = {
  seed: true,
  mode: true,
  routing: true,
  history: true,
  seriesIntervalNanos: true,
  seriesFromNanos: true,
  warmupNanos: true,
  completions: true,
  corrupt: true,
  shuffleTies: true,
  eventsMax: true,
  observer: true,
};
const HOST: OptionNames<HostOptions> = {
  name: true,
  cores: true,
  bitsPerSecond: true,
  coldCachesNanos: true,
  disk: true,
  neighbourNoise: true,
  runQueues: true,
  siblingSlowdown: true,
};
const PROCESS: OptionNames<ProcessOptions> = {
  name: true,
  role: true,
  machine: true,
  config: true,
  costs: true,
  cpuJitter: true,
  datagrams: true,
  handOffNanos: true,
  host: true,
  outOfBand: true,
  pools: true,
  programs: true,
  startsLate: true,
  urgent: true,
  wakeLatency: true,
};
const TRACE: OptionNames<TraceOptions> = {
  fromNanos: true,
  untilNanos: true,
  keyOf: true,
  onMessage: true,
  onOperation: true,
  recordsMax: true,
  untilFull: true,
};

/**
 * A discrete-event simulation of processes on hosts that exchange messages, on a virtual clock in nanoseconds.
 * The same deployment and seed always produce the same events.
 */
export class Simulation extends UncheckedSimulation {
  constructor(options: SimulationOptions) {
    warnOfUnknownOptions("new Simulation", options, SIMULATION);
    super(options);
  }

  override addHost(options: HostOptions): Host {
    warnOfUnknownOptions("addHost", options, HOST);
    return super.addHost(options);
  }

  override addProcess<Config>(options: ProcessOptions<Config>): Address {
    warnOfUnknownOptions("addProcess", options, PROCESS);
    return super.addProcess(options);
  }

  /** @deprecated Use `addProcess` with `startsLate`. */
  addSleepers(options: ProcessOptions & { readonly host: Host }, count: number): Address {
    warnOfUnknownOptions("addSleepers", options, PROCESS);
    return this.addLazyProcesses(options, count);
  }

  override trace(options?: TraceOptions): Tracer {
    warnOfUnknownOptions("trace", options, TRACE);
    return super.trace(options);
  }

  override crash(address: Address, options?: CrashOptions): void {
    // A crash fault is a valid `CrashOptions`.
    warnOfUnknownOptions("crash", options, { wholeHost: true, disk: true }, ["kind", "of"]);
    super.crash(address, options);
  }
}

/**
 * Schedules the faults of a plan. Call it once, after adding the processes and before running, or before
 * restoring a snapshot that was taken with the same plan. Throws `RangeError` if a dynamic role has no
 * resolver, and `Error` for an unknown process.
 */
export const installFaults: typeof injector.installFaults = (simulation, plan, options) => {
  warnOfUnknownOptions("installFaults", options, { mayStrike: true, resolve: true });
  return injector.installFaults(simulation, plan, options);
};
