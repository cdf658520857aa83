/** Helpers that build small systems for the tests of the simulation kernel. */

import type { Address, CostModel, Effects, Machine, TimerName } from "../../sim/machine.ts";
import type { LinkProfile } from "../../sim/network/network.ts";
import type { ProcessOptions } from "../../sim/processes/process.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { Simulation } from "../../sim/simulation.ts";
import type { SimulationOptions } from "../../sim/simulation-options.ts";

export function constant(value: number): Distribution {
  return { kind: "constant", value };
}

/** Returns a link with a constant or random delay. */
export function link(latency: Distribution | number, more: Partial<LinkProfile> = {}): LinkProfile {
  return {
    name: "link",
    latency: typeof latency === "number" ? constant(latency) : latency,
    connections: 1,
    ...more,
  };
}

export function simulate(options: Partial<SimulationOptions> & { link?: LinkProfile } = {}): Simulation {
  const { link: profile = link(0), ...rest } = options;
  return new Simulation({ seed: 1, mode: "fast", routing: () => profile, ...rest });
}

/** A generic test message: a tag and any value. */
export interface Note {
  readonly kind: string;
  readonly value?: unknown;
}

export function note(kind: string, value?: unknown): Note {
  return value === undefined ? { kind } : { kind, value };
}

/** The state of a logging machine: its inputs, with their times. */
export interface Log {
  log: [timeNanos: number, what: string][];
}

type Out = Effects<Note>;

/** Returns a machine that logs every input and then calls the test's handler. */
export function logging(steps: {
  start?: (out: Out) => void;
  receive?: (note: Note, out: Out, from: Address, state: Log) => void;
  timeout?: (timer: TimerName, out: Out, state: Log) => void;
}): Machine<undefined, Log, Note> {
  return {
    start(_config, out) {
      steps.start?.(out);
      return { log: [] };
    },
    receive(state, from, message, out) {
      state.log.push([out.now, message.kind]);
      steps.receive?.(message, out, from, state);
    },
    timeout(state, timer, out) {
      state.log.push([out.now, `timer ${timer}`]);
      steps.timeout?.(timer, out, state);
    },
  };
}

export function logOf(simulation: Simulation, address: Address): Log["log"] {
  return (simulation.stateOf(address) as Log).log;
}

export function kindsOf(simulation: Simulation, address: Address): string[] {
  return logOf(simulation, address).map(([, what]) => what);
}

/** Returns a cost model in which every cost is zero unless the test overrides it. */
export function costs(model: Partial<CostModel> = {}): CostModel {
  const free = () => 0;
  return {
    receiveNanos: free,
    sendNanos: free,
    timerNanos: free,
    workNanos: free,
    sizeBytes: free,
    ...model,
  };
}

/** Adds a process without a configuration, with its name as its role. */
export function add(
  simulation: Simulation,
  name: string,
  machine: ProcessOptions["machine"],
  more: Partial<ProcessOptions> = {},
): Address {
  return simulation.addProcess({ name, role: name, machine, config: undefined, ...more });
}

/** Sends the given number of jobs at each of the given times. */
export function bursts(to: number, times: Readonly<Record<number, number>>) {
  return logging({
    start: (out) => {
      for (const time of Object.keys(times)) out.setTimer(Number(time), Number(time));
    },
    timeout: (timer, out) => {
      for (let i = 0; i < times[timer as number]!; i++) out.send(to, note(`job ${timer}.${i}`));
    },
  });
}

/** Runs a simulation to completion, pausing one process on the way. */
export function runWithPause(
  simulation: Simulation,
  paused: Address,
  fromNanos: number,
  forNanos: number,
): void {
  simulation.start();
  simulation.run(fromNanos);
  simulation.pause(paused);
  simulation.run(fromNanos + forNanos);
  simulation.resume(paused);
  simulation.run(100_000);
}
