/**
 * Executes a schedule on a `Simulation`, under the rules of model.ts. It shares no code with the search, so
 * it confirms a counterexample independently. The event queue never runs: the schedule selects each input.
 */

import { counted } from "../counts.ts";
import { timerKey, timerName, timerOf } from "../events/timer-key.ts";
import { type Address, CLOSED, type TimerValue } from "../machine.ts";
import type { Process } from "../processes/process.ts";
import type { Simulation } from "../simulation.ts";
import { stateDigest, stateEquals } from "../structures/compare.ts";
import { MILLISECOND, type Nanos } from "../units.ts";
import type { Model, TimerClass } from "./model.ts";
import { type Envelope, ReplayEffects, ScheduleMismatch } from "./replay-effects.ts";
import { comparable } from "./replay-states.ts";
import type { MessageId, Schedule, ScheduleStep } from "./schedule.ts";

/** The simulation's clock only orders events: step k happens at k times this. Processes cannot read it. */
export const STEP_NANOS: Nanos = MILLISECOND;

/** Returns the number of the step in which something happened. The processes start in step 0. */
export const stepAt = (nanos: Nanos): number => Math.floor(nanos / STEP_NANOS);

type Rules = Pick<Model, "isOrdered" | "timerClass" | "unorderedCollections">;

export interface PendingTimer {
  readonly process: Process;
  readonly timer: TimerValue;
  readonly kind: TimerClass | "sync";
  /** Identifies the call that set the timer, and orders the calls. */
  readonly order: number;
}

/** Its methods throw `ScheduleMismatch` for a step that is not enabled, and pass on what a process throws. */
export class Replay {
  readonly simulation: Simulation;
  /** The times of the deliveries that had to have no effect. */
  readonly ignoredAtNanos: Set<Nanos> = new Set();
  readonly lost: (Envelope & { readonly atNanos: Nanos })[] = [];
  readonly resets: { readonly ends: readonly Address[]; readonly atNanos: Nanos }[] = [];
  /** The time at which the latest step or ignored delivery began. */
  beganNanos: Nanos = 0;

  private readonly model: Rules;
  private readonly out: ReplayEffects;
  private afterCrash: (() => void) | undefined;

  /** The simulation must not have started, and its processes must have no cost model. */
  constructor(simulation: Simulation, model: Rules) {
    this.simulation = simulation;
    this.model = model;
    this.out = new ReplayEffects(simulation);
    simulation.bootWith(this.out);
    // This runs inside the crash, so a step hook sees the disk that the schedule asks for.
    simulation.followLifecycle((event) => event === "crash" && this.afterCrash?.());
  }

  get inFlight(): readonly Envelope[] {
    return this.out.inFlight;
  }

  /** The number of operations that have completed. */
  get completions(): number {
    return this.out.completions;
  }

  /** Returns a copy of the state of a process, for comparisons. */
  stateOf(address: Address): unknown {
    return comparable(this.simulation.stateOf(address), this.model.unorderedCollections);
  }

  /** Returns the pending syncs, and the pending timers that can fire. */
  pendingTimers(): PendingTimer[] {
    return this.simulation.processes.flatMap((process) =>
      [...process.timers.values()].flatMap((entry): PendingTimer[] => {
        if (!entry.live) return [];
        const { order, afterNanos } = this.out.timerCallOf(process, entry.key);
        const kind = entry.sync ? "sync" : this.model.timerClass(process.address, entry.name, afterNanos);
        return kind === "never" ? [] : [{ process, timer: timerOf(entry), kind, order }];
      }),
    );
  }

  start(choices: Schedule["startChoices"] = {}): void {
    const { simulation } = this;
    for (const { address } of simulation.processes) simulation.wake(address);
    for (const [name, each] of Object.entries(choices))
      this.out.choices.set(this.named(name).address, [...each]);
    this.execute(() => simulation.start());
  }

  take(step: ScheduleStep): void {
    const { simulation, out } = this;
    if ("deliver" in step && step.ignored) {
      this.tick();
      const envelope = this.deliverable(step, step.deliver);
      if (!this.isIgnored(envelope, step.choices))
        throw new ScheduleMismatch("the receiver does not ignore it");
      if (!step.duplicate) this.remove(envelope);
      return;
    }
    simulation.nowNanos = (stepAt(simulation.nowNanos) + 1) * STEP_NANOS;
    this.beganNanos = simulation.nowNanos;
    simulation.events++;
    if ("deliver" in step) {
      const envelope = this.deliverable(step, step.deliver);
      if (!step.duplicate) this.remove(envelope);
      this.note("deliver", envelope.from, envelope.to, envelope.nth, step.duplicate === true);
      this.receive(envelope, step.choices);
    } else if ("lose" in step) {
      const envelope = this.deliverable(step, step.lose);
      this.remove(envelope);
      this.note("lose", envelope.from, envelope.to, envelope.nth);
      this.lost.push({ ...envelope, atNanos: simulation.nowNanos });
    } else if ("crash" in step) {
      this.note("crash", step.crash, step.keptWrites ?? -1);
      const late = (step.late ?? []).map((id) => this.inFlightAs(id));
      for (const { from, to, nth } of late) this.note("late", from, to, nth);
      if (step.keptWrites === undefined) this.crash(this.running(step.crash));
      else this.losePower(this.named(step.crash), step.keptWrites);
      out.inFlight.unshift(...late.filter((each) => !this.inFlight.includes(each)));
    } else if ("reset" in step) {
      this.note("reset", step.reset, step.and);
      this.reset(this.named(step.reset).address, this.named(step.and).address);
    } else if ("restart" in step) {
      const process = this.named(step.restart);
      if (process.up) throw new ScheduleMismatch(`${process.name} is up`);
      this.note("restart", process.address);
      this.stepOf(process, step.choices, () => simulation.boot(process.address));
    } else {
      const process = this.running(step.at);
      const timer = this.expire(process, "sync" in step ? step.sync : step.timer, "sync" in step);
      this.note("timer", process.address, timerKey(timer));
      this.stepOf(process, step.choices, () => {
        out.enter(process, simulation.nowNanos);
        process.bound.timeout(process.cell, timer, out);
      });
    }
  }

  /** Begins a phase that is not a step, such as the checks at the end. */
  tick(): void {
    this.beganNanos = ++this.simulation.nowNanos;
  }

  /** Delivers a message that stays in flight. If this returns false, the replay cannot continue. */
  isIgnored(envelope: Envelope, choices?: readonly number[]): boolean {
    const { simulation, out } = this;
    const timers = (): string =>
      this.pendingTimers()
        .map(({ process, timer, kind }) => `${process.address} ${kind} ${timerKey(timer)}`)
        .sort()
        .join();
    this.tick();
    this.ignoredAtNanos.add(simulation.nowNanos);
    const before = { state: this.stateOf(envelope.to), timers: timers() };
    const { outputs } = out;
    out.hasDefaultChoices = true;
    try {
      this.receive(envelope, choices);
    } catch (error) {
      // A receiver that throws has failed. Only other choices mean that the schedule no longer applies.
      if (!(error instanceof ScheduleMismatch)) throw error;
      return false;
    } finally {
      out.hasDefaultChoices = false;
    }
    return (
      out.outputs === outputs &&
      timers() === before.timers &&
      stateEquals(before.state, this.stateOf(envelope.to))
    );
  }

  /** Returns the older message that must arrive before this one, if there is one. */
  blockerOf(envelope: Envelope): Envelope | undefined {
    const { from, to, nth } = envelope;
    if (!this.model.isOrdered(from, to)) return undefined;
    return this.inFlight.find((each) => each.from === from && each.to === to && each.nth < nth);
  }

  private remove(envelope: Envelope): void {
    this.out.inFlight = this.inFlight.filter((each) => each !== envelope);
  }

  private inFlightAs(id: MessageId): Envelope {
    const from = this.named(id.from).address;
    const to = this.running(id.to).address;
    const envelope = this.inFlight.find(
      (each) => each.from === from && each.to === to && each.nth === id.nth,
    );
    if (envelope === undefined) {
      const sent = this.out.sentCount(from, to);
      throw new ScheduleMismatch(
        sent < id.nth
          ? `${id.from} has sent ${["no message", "only 1 message"][sent] ?? `only ${sent} messages`} to ${id.to}`
          : "the message has already been delivered, lost or dropped",
      );
    }
    return envelope;
  }

  private deliverable(id: MessageId, kind: string): Envelope {
    const envelope = this.inFlightAs(id);
    if (envelope.message.kind !== kind)
      throw new ScheduleMismatch(`that message is "${envelope.message.kind}"`);
    const blocker = this.blockerOf(envelope);
    if (blocker !== undefined)
      throw new ScheduleMismatch(`the link is ordered, and message ${blocker.nth} is still in flight`);
    return envelope;
  }

  private receive({ from, to, message }: Envelope, choices: readonly number[] | undefined): void {
    const { simulation, out } = this;
    const process = simulation.processes[to]!;
    this.stepOf(process, choices, () => {
      out.enter(process, simulation.nowNanos);
      process.bound.receive(process.cell, from, message, out);
    });
  }

  /** Removes a pending timer or completes a sync, and returns the argument of `timeout`. */
  private expire(process: Process, timer: TimerValue, isSync: boolean): TimerValue {
    const key = timerKey(timer);
    const all = this.pendingTimers();
    const pending = all.find((each) => each.process === process && timerKey(each.timer) === key);
    if (pending === undefined || (pending.kind === "sync") !== isSync)
      throw new ScheduleMismatch(
        `${process.name} has no such ${isSync ? "sync in progress" : "timer that can fire"}`,
      );
    if (isSync) {
      const earlier = all.find(
        (each) => each.kind === "sync" && each.process.host === process.host && each.order < pending.order,
      );
      if (earlier !== undefined)
        throw new ScheduleMismatch(
          `the earlier sync "${timerName(earlier.timer)}" of ${earlier.process.name} has not completed`,
        );
      this.out.writeLogOf(process.host.disk!).durable = this.out.timerCallOf(process, key).writesBefore!;
    }
    this.simulation.timers.cancel(process, key);
    return pending.timer;
  }

  private stepOf(process: Process, choices: readonly number[] = [], run: () => void): void {
    this.out.choices.set(process.address, [...choices]);
    this.execute(run);
    this.note(choices, this.stateOf(process.address));
  }

  private execute(run: () => void): void {
    const { out, simulation } = this;
    try {
      run();
    } catch (error) {
      throw out.mismatch ?? error;
    }
    if (out.mismatch !== undefined) throw out.mismatch;
    for (const [address, left] of out.choices) {
      if (left.length > 0)
        throw new ScheduleMismatch(
          `${simulation.processes[address]!.name} makes fewer choices than the schedule gives`,
        );
    }
    out.closeWatches();
    for (const address of out.crashing) this.crash(simulation.processes[address]!);
    out.crashing.clear();
  }

  private crash(process: Process): void {
    this.disconnect([process]);
    this.simulation.crash(process.address);
  }

  private reset(one: Address, other: Address): void {
    const { out, simulation } = this;
    const ends = [one, other];
    this.resets.push({ ends, atNanos: simulation.nowNanos });
    out.inFlight = this.inFlight.filter(
      ({ from, to, message }) =>
        message === CLOSED || from === to || !ends.includes(from) || !ends.includes(to),
    );
    for (const [watcher, peer] of [ends, ends.toReversed()] as [Address, Address][]) {
      if (!simulation.watches.of(peer).includes(watcher)) continue;
      simulation.watches.delete(watcher, peer);
      out.post(peer, watcher, CLOSED);
    }
  }

  private losePower({ address, host }: Process, keptWrites: number): void {
    const { disk } = host;
    const log = disk === undefined ? { writes: [], durable: 0 } : this.out.writeLogOf(disk);
    const pending = log.writes.length - log.durable;
    if (keptWrites > pending) throw new ScheduleMismatch(`the host has ${counted(pending, "pending write")}`);
    this.disconnect(this.simulation.processes.filter((each) => each.host === host && each.up));
    this.afterCrash = () => {
      this.afterCrash = undefined;
      const writes = log.writes.splice(0);
      for (const { table, key, previous } of writes.toReversed()) disk!.setUp(table, key, previous);
      for (const { table, key, value } of writes.slice(0, log.durable + keptWrites))
        disk!.setUp(table, key, value);
      log.durable = 0;
    };
    this.simulation.crash(address, { wholeHost: true });
  }

  /** Notifies the watchers of processes that are about to crash, and drops the messages to those processes. */
  private disconnect(processes: readonly Process[]): void {
    const { out, simulation } = this;
    const crashed: Address[] = processes.map(({ address }) => address);
    for (const address of crashed) {
      for (const watcher of simulation.watches.of(address))
        if (!crashed.includes(watcher)) out.post(address, watcher, CLOSED);
    }
    out.inFlight = out.inFlight.filter(({ to }) => !crashed.includes(to));
  }

  private named(name: string): Process {
    const process = this.simulation.processes.find((each) => each.name === name);
    if (process === undefined) throw new ScheduleMismatch(`no process is named ${name}`);
    return process;
  }

  private running(name: string): Process {
    const process = this.named(name);
    if (!process.up) throw new ScheduleMismatch(`${name} is down`);
    return process;
  }

  private note(...values: unknown[]): void {
    this.simulation.digest.number(stateDigest(values));
  }
}

/** Describes a step in a few words, for messages. */
export function describeStep(step: ScheduleStep): string {
  if ("crash" in step) return `${step.keptWrites === undefined ? "crash" : "power loss"} of ${step.crash}`;
  if ("reset" in step) return `reset between ${step.reset} and ${step.and}`;
  if ("restart" in step) return `restart of ${step.restart}`;
  if ("timer" in step) return `timer ${JSON.stringify(step.timer)} at ${step.at}`;
  if ("sync" in step) return `sync ${JSON.stringify(step.sync)} at ${step.at}`;
  const action = "lose" in step ? `lose "${step.lose}"` : `deliver "${step.deliver}"`;
  return `${action}, message ${step.nth} from ${step.from} to ${step.to}`;
}
