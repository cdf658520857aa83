/** Lazy processes (`ProcessOptions.startsLate`), which use almost no memory until they receive a message. */

import type { Clock } from "../faults/clock.ts";
import type { Address } from "../machine.ts";
import type { Mode } from "./interpreter.ts";
import { createProcess, type Host, type Process, type ProcessOptions } from "./process.ts";

/**
 * A lazy process that has not started. It stores only its identity and fault state, and delegates all other
 * fields to `template`.
 */
class LazyProcess {
  /** A template process that never runs. It has the same options except for the name. */
  readonly template: Process;
  readonly address: Address;
  private readonly stem: string;
  /** The numeric suffix of the name, or 0 for none. */
  private readonly number: number;
  up = false;
  boots = 0;
  speed = 1;
  clock: Clock | undefined = undefined;

  constructor(template: Process, address: Address, stem: string, number: number) {
    this.template = template;
    this.address = address;
    this.stem = stem;
    this.number = number;
  }

  get name(): string {
    return this.number === 0 ? this.stem : this.stem + this.number;
  }

  get isLazy(): boolean {
    return true;
  }
}

/** The delegated fields. The type makes the compiler check that the list is complete. */
const SHARED: Record<Exclude<keyof Process, keyof LazyProcess>, true> = {
  role: true,
  options: true,
  host: true,
  cores: true,
  costs: true,
  outOfBand: true,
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
  cpuKind: true,
  quota: true,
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
  Object.defineProperty(LazyProcess.prototype, key, {
    get(this: LazyProcess) {
      return this.template[key];
    },
  });
}

/** Returns the template of an unstarted lazy process, or else the process itself. @internal */
export const standInFor = (process: Process): Process =>
  process instanceof LazyProcess ? process.template : process;

/** @internal */
export class LazyProcesses {
  private readonly seed: string;
  private readonly mode: Mode;
  /** The templates, by configuration object. */
  private readonly templates = new Map<unknown, Process>();

  constructor(seed: string, mode: Mode) {
    this.seed = seed;
    this.mode = mode;
  }

  /** Creates a lazy process. Its name is `options.name`, followed by `number` unless that is 0. */
  create(options: ProcessOptions, address: Address, host: Host, number = 0): Process {
    let templates = this.templates.get(options.config);
    if (
      templates?.host !== host ||
      templates.options.machine !== options.machine ||
      templates.costs !== options.costs
    ) {
      templates = createProcess(options, address, host, this.seed, this.mode);
      this.templates.set(options.config, templates);
    }
    return new LazyProcess(templates, address, options.name, number) as unknown as Process;
  }

  /** Returns the full process for a lazy one, with the fault state that it has accumulated. */
  materialize(lazy: Process): Process {
    const { options, name, address, host, up, boots, speed, clock } = lazy;
    const process = createProcess({ ...options, name }, address, host, this.seed, this.mode);
    Object.assign(process, { up, boots, speed, clock });
    for (const [i, thread] of process.threads.entries()) thread.countWith(lazy.threads[i]!);
    return process;
  }
}
