/** Processes that start late (`ProcessOptions.startsLate`): until something is sent to them they are next to nothing. */

import type { Clock } from "../faults/clock.ts";
import type { Address } from "../machine.ts";
import type { Mode } from "./interpreter.ts";
import { createProcess, type Host, type Process, type ProcessOptions } from "./process.ts";

/** What a process has of its own while it sleeps. For all else it answers with what `alike` has. */
class Sleeper {
  /** One that never runs and was made of the same options, but for the name. */
  readonly alike: Process;
  readonly address: Address;
  private readonly stem: string;
  /** What follows the stem in its name; 0: nothing. */
  private readonly number: number;
  up = false;
  boots = 0;
  speed = 1;
  clock: Clock | undefined = undefined;

  constructor(alike: Process, address: Address, stem: string, number: number) {
    this.alike = alike;
    this.address = address;
    this.stem = stem;
    this.number = number;
  }

  get name(): string {
    return this.number === 0 ? this.stem : this.stem + this.number;
  }

  get asleep(): boolean {
    return true;
  }
}

/** The compiler sees to it that none is forgotten. */
const SHARED: Record<Exclude<keyof Process, keyof Sleeper>, true> = {
  role: true,
  options: true,
  host: true,
  cores: true,
  costs: true,
  handOffNanos: true,
  pools: true,
  readers: true,
  firstReader: true,
  poolStart: true,
  poolStations: true,
  threads: true,
  bound: true,
  cell: true,
  timers: true,
  generators: true,
  urgent: true,
  choices: true,
  cpu: true,
  idle: true,
  wakeSampler: true,
  jitterSampler: true,
  held: true,
  suspended: true,
  timerTurn: true,
  nic: true,
  ioThreadCount: true,
  sharedIo: true,
  threadCount: true,
  links: true,
  datagrams: true,
  outboxes: true,
};
for (const key of Object.keys(SHARED) as (keyof Process)[]) {
  Object.defineProperty(Sleeper.prototype, key, {
    get(this: Sleeper) {
      return this.alike[key];
    },
  });
}

/** What stands for a process and for all that sleep and are like it; of one that is awake, itself. @internal */
export const standInFor = (process: Process): Process =>
  process instanceof Sleeper ? process.alike : process;

/** @internal */
export class Sleepers {
  private readonly seed: string;
  private readonly mode: Mode;
  /** By configuration. */
  private readonly alike = new Map<unknown, Process>();

  constructor(seed: string, mode: Mode) {
    this.seed = seed;
    this.mode = mode;
  }

  /** Its name is that of the options, followed by `number` unless that is 0. */
  create(options: ProcessOptions, address: Address, host: Host, number = 0): Process {
    let alike = this.alike.get(options.config);
    if (alike?.host !== host || alike.options.machine !== options.machine || alike.costs !== options.costs) {
      alike = createProcess(options, address, host, this.seed, this.mode);
      this.alike.set(options.config, alike);
    }
    return new Sleeper(alike, address, options.name, number) as unknown as Process;
  }

  /** The process that a sleeper becomes, with all that has happened to it in its sleep. */
  awaken(sleeper: Process): Process {
    const { options, name, address, host, up, boots, speed, clock } = sleeper;
    const process = createProcess({ ...options, name }, address, host, this.seed, this.mode);
    Object.assign(process, { up, boots, speed, clock });
    for (const [i, thread] of process.threads.entries()) thread.countWith(sleeper.threads[i]!);
    return process;
  }
}
