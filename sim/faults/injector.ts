/**
 * Executes a fault plan (docs/reference/kernel.md).
 *
 * The state at any time is derived from the faults that are active then. For example, a process is down while
 * any crash holds it, and its clock has the sum of all skews. Faults can therefore overlap freely, and one
 * that ends removes only its own effect.
 *
 * Each fault has its own random streams for its times, its targets and its effect on each message or write.
 * Removing a fault from a plan does not change the choices of the others, provided that they keep their
 * numbers (`numbered`).
 */

import type { Address } from "../machine.ts";
import type { Host } from "../processes/process.ts";
import { compile, type Sampler } from "../random/sampling.ts";
import { type RandomState, type RandomStream, streamFor } from "../random/streams.ts";
import type { Simulation } from "../simulation.ts";
import { FOREVER, type Nanos, toNanos } from "../units.ts";
import { clockUnder } from "./clock.ts";
import type { Fault, FaultAttempt, FaultPeriod, FaultPlan, RepeatedFault, TimedFault } from "./fault.ts";
import { coverageOf, reverseCoverage } from "./partition.ts";
import { checkSelector, choose, hasCounterpart, others, selectorsOf, type Targets } from "./selector.ts";

/** The model's knowledge about fault targets. */
export interface FaultOptions {
  /** Returns the processes that currently hold a dynamic role (`Selector.part`). */
  readonly resolve?: Targets["resolve"];
  /**
   * Whether a process may be the target of a fault. Default: true. It is not consulted for the other end of a
   * link.
   */
  readonly mayStrike?: Targets["mayStrike"];
}

/** The faults that have occurred so far. */
export interface FaultLog {
  /** In order of their start. A fault that matched no process is omitted. */
  readonly periods: readonly FaultPeriod[];
  /** Every occurrence that was due, including those that matched no process. @internal */
  readonly attempts: readonly FaultAttempt[];
  /**
   * Whether an occurrence, by its index in `periods`, has so far changed no message, step or disk access.
   * @internal
   */
  isUntouched(period: number): boolean;
}

/** An active fault. */
interface Active {
  /** Names its rules in the network and on disks. */
  readonly name: string;
  /** Its index in `periods`. */
  readonly period: number;
  readonly plan: number;
  readonly fault: Fault;
  readonly affected: readonly Address[];
  readonly sinceNanos: Nanos;
}

/** A fault of the plan, with its random streams. */
interface Planned {
  readonly entry: TimedFault | RepeatedFault;
  readonly streams: string;
  readonly times: RandomStream;
  readonly choices: RandomStream;
  readonly every: Sampler | undefined;
  readonly length: Sampler | undefined;
}

const BEGIN = "fault begins";
const END = "fault ends";
const HEAL = "faults heal";

/**
 * Schedules the faults of a plan. Call it once, after adding the processes and before running, or before
 * restoring a snapshot that was taken with the same plan. Throws `RangeError` if a dynamic role has no
 * resolver, and `Error` for an unknown process.
 */
export function installFaults(simulation: Simulation, plan: FaultPlan, options: FaultOptions = {}): FaultLog {
  return installLiveFaults(simulation, plan, options);
}

/** A plan that can grow during its run. A snapshot of that run cannot be restored. @internal */
export interface LiveFaults extends FaultLog {
  /**
   * Adds a fault with its own `number`, and returns a function that ends it early. If its time has passed, it
   * begins at once, and ends when it would have.
   */
  add(fault: TimedFault): () => void;
  /**
   * Moves the end of an active fault, by its index in the plan, to an earlier time. If that time has passed,
   * the fault ends now.
   */
  endAt(index: number, atNanos: Nanos): void;
}

/** Like `installFaults`. @internal */
export function installLiveFaults(
  simulation: Simulation,
  plan: FaultPlan,
  options: FaultOptions,
): LiveFaults {
  const injector = new Injector(simulation, plan, options);
  simulation.keep("faults", injector);
  simulation.registerControl(BEGIN, (_, index) => injector.begin(index as number));
  simulation.registerControl(END, (_, name) => injector.end(name as string));
  simulation.registerControl(HEAL, () => injector.heal());
  injector.schedule();
  return injector;
}

/**
 * Returns the plan with explicit fault numbers, so that removing a fault does not change the others' random
 * choices.
 */
export function numbered(plan: FaultPlan): FaultPlan {
  const { timed, repeated = [] } = plan;
  return {
    ...plan,
    timed: timed.map((each, index) => ({ number: index, ...each })),
    repeated: repeated.map((each, index) => ({ number: timed.length + index, ...each })),
  };
}

class Injector implements LiveFaults {
  readonly periods: FaultPeriod[] = [];
  readonly attempts: FaultAttempt[] = [];
  private readonly simulation: Simulation;
  private readonly healAtNanos: Nanos;
  private readonly targets: Targets;
  private readonly plan: Planned[];
  /** In order of their start. */
  private active: Active[] = [];
  /** The occurrences that have ended without touching anything. */
  private readonly untouched = new Set<number>();
  /** The added faults that have been ended early, possibly before they began. */
  private readonly cancelled = new Set<number>();

  constructor(simulation: Simulation, plan: FaultPlan, options: FaultOptions) {
    const { timed, repeated = [], healAtNanos = FOREVER } = plan;
    this.simulation = simulation;
    this.healAtNanos = healAtNanos;
    this.targets = { simulation, resolve: options.resolve, mayStrike: options.mayStrike ?? (() => true) };
    const numbers = new Set<number>();
    this.plan = [...timed, ...repeated].map((entry, index) => {
      const number = entry.number ?? index;
      if (numbers.has(number)) throw new RangeError(`two faults of the plan have the number ${number}`);
      numbers.add(number);
      return this.planned(entry, number);
    });
  }

  private planned(entry: TimedFault | RepeatedFault, number: number): Planned {
    for (const selector of selectorsOf(entry.fault)) checkSelector(selector, this.targets);
    const streams = `fault plan ${number}`;
    return {
      entry,
      streams,
      times: streamFor(this.simulation.seed, `${streams} times`),
      choices: streamFor(this.simulation.seed, `${streams} choices`),
      every: "everyNanos" in entry ? compile(entry.everyNanos) : undefined,
      length: "lengthNanos" in entry ? compile(entry.lengthNanos) : undefined,
    };
  }

  add(entry: TimedFault): () => void {
    const { atNanos, forNanos = FOREVER, number } = entry;
    const lateNanos = Math.max(0, this.simulation.nowNanos - atNanos);
    const index = this.plan.push(this.planned({ ...entry, forNanos: forNanos - lateNanos }, number!)) - 1;
    if (lateNanos > 0) this.begin(index);
    else this.at(atNanos, BEGIN, index);
    return () => {
      this.cancelled.add(index);
      this.finish(this.active.filter(({ plan }) => plan === index));
    };
  }

  endAt(index: number, atNanos: Nanos): void {
    const { simulation } = this;
    for (const { name } of this.active.filter(({ plan }) => plan === index)) {
      // An event that does nothing would still change the order of shuffled ties.
      simulation.cancelControl(END, name);
      if (atNanos < simulation.nowNanos) this.end(name);
      else this.at(atNanos, END, name);
    }
  }

  schedule(): void {
    for (const [index, { entry }] of this.plan.entries()) {
      if ("atNanos" in entry) this.at(entry.atNanos, BEGIN, index);
      else this.scheduleNext(index, entry.fromNanos);
    }
    this.at(this.healAtNanos, HEAL, undefined);
  }

  /** Schedules the next occurrence of a recurring fault, one gap after `fromNanos`. */
  private scheduleNext(index: number, fromNanos: Nanos): void {
    const { entry, every, times } = this.plan[index]!;
    const gapNanos = Math.max(1, toNanos(every!.draw(times)));
    const atNanos = Math.min(FOREVER, fromNanos + gapNanos);
    if (atNanos < ((entry as RepeatedFault).untilNanos ?? FOREVER)) this.at(atNanos, BEGIN, index);
  }

  private at(timeNanos: Nanos, control: string, argument: unknown): void {
    if (timeNanos < FOREVER) this.simulation.at(timeNanos, control, argument);
  }

  begin(index: number): void {
    const now = this.simulation.nowNanos;
    if (now >= this.healAtNanos || this.cancelled.has(index)) return;
    const { entry, length, times, choices } = this.plan[index]!;
    let lengthNanos = "atNanos" in entry ? (entry.forNanos ?? FOREVER) : 0;
    if (length !== undefined) {
      lengthNanos = Math.max(0, toNanos(length.draw(times)));
      this.scheduleNext(index, now);
    }
    const { fault } = entry;
    const untilNanos = Math.min(this.healAtNanos, now + lengthNanos);
    const affected = this.selectTargets(fault, choices);
    const hadTarget = affected.length > 0 && hasCounterpart(this.targets, fault);
    this.attempts.push({ index, atNanos: now, hadTarget });
    if (affected.length === 0) return;
    const period = this.periods.length;
    const names = affected.map((address) => this.simulation.processes[address]!.name);
    this.periods.push({ index, fault, struck: names, fromNanos: now, untilNanos: undefined });
    const active: Active = {
      name: `fault ${period}`,
      period,
      plan: index,
      fault,
      affected,
      sinceNanos: now,
    };
    this.active.push(active);
    this.apply(active, untilNanos);
    if (fault.kind === "reset") this.end(active.name);
    else this.at(untilNanos, END, active.name);
  }

  /** Returns the current targets of a fault, in address order. */
  private selectTargets(fault: Fault, choices: RandomStream): readonly Address[] {
    const { processes } = this.simulation;
    const { mayStrike } = this.targets;
    const chosen = (eligible: (address: Address) => boolean) =>
      choose(this.targets, fault.of, choices, (address) => mayStrike(address) && eligible(address));
    if (fault.kind === "disk") return chosen((address) => processes[address]!.host.disk !== undefined);
    if (fault.kind !== "crash" || !takesHost(fault)) return chosen(() => true);
    // Spare a host that runs any process that must not be a target.
    const spared = new Set(
      processes.filter(({ address }) => !mayStrike(address)).map(({ host }) => host.index),
    );
    const hosts = this.hostsOf(chosen((address) => !spared.has(processes[address]!.host.index)));
    return processes.filter(({ host }) => hosts.has(host)).map(({ address }) => address);
  }

  private hostsOf(addresses: readonly Address[]): Set<Host> {
    return new Set(addresses.map((address) => this.simulation.processes[address]!.host));
  }

  private apply(active: Active, untilNanos: Nanos): void {
    const { simulation } = this;
    const { processes, network, nowNanos } = simulation;
    const { fault, affected, name } = active;
    const { streams, choices } = this.plan[active.plan]!;
    switch (fault.kind) {
      case "crash":
        if (takesHost(fault)) {
          const firstOn = new Map<Host, Address>();
          for (const address of affected) {
            const { host } = processes[address]!;
            if (!firstOn.has(host)) firstOn.set(host, address);
          }
          for (const first of firstOn.values())
            simulation.crash(first, { wholeHost: true, disk: fault.disk ?? "kept" });
        } else for (const address of affected) simulation.crash(address);
        return;
      case "pause":
        for (const address of affected) simulation.pause(address);
        return;
      case "slowCpu":
        this.setSpeeds(affected);
        return;
      case "clock":
        this.setClocks(affected);
        return;
      case "reset": {
        const peers = others(this.targets, fault.and, [], choices);
        simulation.reset(affected, peers);
        return;
      }
      case "partition": {
        const within = fault.shape === "partial" ? [] : affected;
        const peers = others(this.targets, fault.from, within, choices);
        const { local = false, holds = false } = fault;
        const rule = holds ? { heldUntilNanos: untilNanos } : { blocked: true };
        for (const [part, coverage] of coverageOf(fault.shape, affected, peers, choices).entries()) {
          network.addRule(`${name} ${part}`, streams, { ...coverage, local }, rule);
        }
        return;
      }
      case "link": {
        const peers = others(this.targets, fault.to, [], choices);
        const { local = false, kinds } = fault;
        network.addRule(`${name} 0`, streams, { from: affected, to: peers, local, kinds }, fault.rule);
        if (fault.bothWays === true) {
          network.addRule(`${name} 1`, streams, { ...reverseCoverage(affected, peers), local }, fault.rule);
        }
        return;
      }
      case "disk":
        for (const host of this.hostsOf(affected)) {
          host.disk!.addRule(name, streams, fault.rule, nowNanos);
          if (fault.rule.stalled === true) simulation.stallDisk(host, untilNanos);
        }
        return;
      default:
        unreachable(fault);
    }
  }

  end(name: string): void {
    const ending = this.active.filter((each) => each.name === name);
    this.finish(ending);
  }

  /** Ends all active faults. `begin` skips any that are scheduled later. */
  heal(): void {
    this.finish(this.active);
  }

  /** Ends several faults together, so that processes that restart see each other as up. */
  private finish(ending: readonly Active[]): void {
    this.active = this.active.filter((each) => !ending.includes(each));
    const { simulation } = this;
    const booting = new Set<Address>();
    for (const active of ending) {
      const { fault, affected, name, period } = active;
      if (!this.hasTouched(active)) this.untouched.add(period);
      this.periods[period] = { ...this.periods[period]!, untilNanos: simulation.nowNanos };
      switch (fault.kind) {
        case "crash":
          for (const address of this.released("crash", affected)) {
            if (!simulation.isUp(address)) booting.add(address);
          }
          break;
        case "pause":
          for (const address of this.released("pause", affected)) simulation.resume(address);
          break;
        case "slowCpu":
          this.setSpeeds(affected);
          break;
        case "clock":
          this.setClocks(affected);
          break;
        case "partition":
        case "link":
          for (const part of [0, 1]) simulation.network.removeRule(`${name} ${part}`);
          break;
        case "disk":
          for (const { disk } of simulation.hosts) disk?.removeRule(name, simulation.nowNanos);
          break;
        case "reset":
          break;
        default:
          unreachable(fault);
      }
    }
    simulation.bootAll([...booting].sort((a, b) => a - b));
  }

  isUntouched(period: number): boolean {
    const active = this.active.find((each) => each.period === period);
    return active === undefined ? this.untouched.has(period) : !this.hasTouched(active);
  }

  /** A crash, a pause, a reset and a clock skew change their target itself, so they always count. */
  private hasTouched({ fault, affected, name, sinceNanos }: Active): boolean {
    const { simulation } = this;
    switch (fault.kind) {
      case "partition":
      case "link":
        return [0, 1].some((part) => simulation.network.hasAffected(`${name} ${part}`));
      case "disk":
        return [...this.hostsOf(affected)].some(({ disk }) => disk!.hasAffected(name));
      case "slowCpu":
        return affected.some((address) => simulation.wasSlowedSince(address, sinceNanos));
      default:
        return true;
    }
  }

  /** Returns the processes that no other active fault of this kind affects. */
  private released(kind: "crash" | "pause", affected: readonly Address[]): Address[] {
    const active = this.activeOn(kind);
    return affected.filter((address) => active(address).length === 0);
  }

  /** Returns a function that lists the active faults of a kind that affect a process. */
  private activeOn<K extends Fault["kind"]>(
    kind: K,
  ): (address: Address) => { readonly fault: Extract<Fault, { kind: K }>; readonly sinceNanos: Nanos }[] {
    const active = this.active.filter(({ fault }) => fault.kind === kind);
    const affected = active.map((each) => new Set(each.affected));
    return (address) => active.filter((_, i) => affected[i]!.has(address)) as never;
  }

  private setSpeeds(affected: readonly Address[]): void {
    const active = this.activeOn("slowCpu");
    for (const address of affected) {
      let slower = 1;
      for (const { fault } of active(address)) slower *= fault.factor;
      this.simulation.setSpeed(address, 1 / slower);
    }
  }

  private setClocks(affected: readonly Address[]): void {
    const active = this.activeOn("clock");
    for (const address of affected) {
      this.simulation.processes[address]!.clock = clockUnder(
        active(address).map(({ fault: { offsetNanos = 0, driftPpm = 0 }, sinceNanos }) => ({
          offsetNanos,
          driftPpm,
          sinceNanos,
        })),
      );
    }
  }

  save(): object {
    return {
      periods: [...this.periods],
      attempts: [...this.attempts],
      active: this.active,
      streams: this.plan.map(({ times, choices }) => [times.save(), choices.save()]),
    };
  }

  restore(saved: object): void {
    const { periods, attempts, active, streams } = saved as {
      periods: FaultPeriod[];
      attempts: FaultAttempt[];
      active: Active[];
      streams: [RandomState, RandomState][];
    };
    this.periods.splice(0, this.periods.length, ...periods);
    this.attempts.splice(0, this.attempts.length, ...attempts);
    this.active = active;
    for (const [index, [times, choices]] of streams.entries()) {
      this.plan[index]!.times.restore(times);
      this.plan[index]!.choices.restore(choices);
    }
  }
}

function takesHost({ wholeHost, disk }: Extract<Fault, { kind: "crash" }>): boolean {
  return wholeHost === true || disk === "lost";
}

function unreachable(fault: never): never {
  throw new Error(`no such fault: ${JSON.stringify(fault)}`);
}
