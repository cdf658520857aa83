/** Records the effects of steps, and remembers which step caused each later input or lost write. */

import { isDraft } from "immer";
import { timerKey, timerOf } from "../../sim/events/timer-key.ts";
import type { Disk } from "../../sim/hosts/disk.ts";
import type { Address, Effects, Tagged, TimerName, TimerValue } from "../../sim/machine.ts";
import type { Process } from "../../sim/processes/process.ts";
import type { StepTrigger } from "../../sim/processes/step-hooks.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { frozenValue } from "../../sim/structures/settled.ts";
import { type Plain, plainOf } from "./plain-state.ts";
import type { LoggedStep, LostWrite, StepInput } from "./step-log.ts";

/** A step whose lists are still being filled. */
export type OpenStep = {
  -readonly [Key in keyof LoggedStep]: LoggedStep[Key] extends readonly (infer Item)[]
    ? Item[]
    : LoggedStep[Key];
};

interface Transmission {
  readonly id: number;
  readonly from: Address;
  readonly to: Address;
  readonly cause: number;
}

interface PendingTimer {
  readonly isSync: boolean;
  readonly cause: number | null;
}

interface WrittenKey {
  readonly table: string;
  readonly key: number;
  /** The process that wrote the key last. Undefined if the write precedes the log. */
  readonly writer?: Address;
  readonly cause: number | null;
}

type AnyEffects = Effects<Tagged, TimerValue>;

/** Create it immediately before the first logged step. */
export class EffectRecorder {
  private messageCount = 0;
  private readonly transmissions = new WeakMap<Tagged, Transmission[]>();
  private readonly timers = new Map<Address, Map<TimerName, PendingTimer>>();
  private readonly written = new Map<Disk, Map<string, WrittenKey>>();
  private readonly operationNames = new Map<number, string>();

  /** `simulation` supplies the syncs and operations that are already in progress. */
  constructor({ processes, recorder }: Simulation) {
    for (const { address, timers } of processes) {
      for (const { key, sync } of timers.values())
        this.timersOf(address).set(key, { isSync: sync, cause: null });
    }
    for (const { operation, name } of recorder.pending()) this.operationNames.set(operation, name);
  }

  inputOf({ address }: Process, trigger: StepTrigger): StepInput {
    switch (trigger.kind) {
      case "start":
        return trigger;
      case "message": {
        const { from, message } = trigger;
        const sent = this.transmissionOf(message, from, address);
        const id = sent?.id ?? ++this.messageCount;
        const cause = sent?.cause ?? null;
        return { kind: "message", id, from, name: message.kind, payload: fieldsOf(message), cause };
      }
      case "timer": {
        const { timer } = trigger;
        const { isSync = false, cause = null } = this.timersOf(address).get(timerKey(timer)) ?? {};
        const name = timerLabel(timer);
        if (isSync) return { kind: "sync", name, cause };
        return { kind: "timer", name, ...(typeof timer === "object" && { data: fieldsOf(timer) }), cause };
      }
    }
  }

  /** Returns effects that forward to `effects` and add each call to `step`. */
  recording(process: Process, step: OpenStep, effects: Effects): Effects {
    const out = effects as AnyEffects;
    const { address, host } = process;
    const noteTimer = (timer: TimerValue, isSync: boolean): string => {
      this.timersOf(address).set(timerKey(timer), { isSync, cause: step.number });
      return timerLabel(timer);
    };
    const { observe } = out;
    const recorded: Partial<AnyEffects> = {
      send: (to, given, connection) => {
        const message = this.distinct(given, address, to);
        out.send(to, message, connection);
        const id = ++this.messageCount;
        const earlier = this.transmissions.get(message) ?? [];
        earlier.push({ id, from: address, to, cause: step.number });
        this.transmissions.set(message, earlier);
        step.sent.push({ id, to, name: message.kind, payload: fieldsOf(message) });
      },
      setTimer(timer, afterNanos) {
        out.setTimer(timer, afterNanos);
        const name = noteTimer(timer, false);
        step.timers.push({ name, op: "set", ...(Number.isFinite(afterNanos) && { afterNanos }) });
      },
      setTimerAtTick(timer, periodNanos, phaseNanos) {
        out.setTimerAtTick(timer, periodNanos, phaseNanos);
        step.timers.push({ name: noteTimer(timer, false), op: "set" });
      },
      cancelTimer(timer) {
        const name = timerLabel(timer);
        const isPending =
          process.timers.get(timerKey(timer))?.live === true || step.timers.some((set) => set.name === name);
        out.cancelTimer(timer);
        if (isPending) step.timers.push({ name, op: "cancel" });
      },
      sync(timer) {
        out.sync(timer);
        step.syncs.push(noteTimer(timer, true));
      },
      put: (table, key, value, sizeBytes) => {
        const isAccepted = out.put(table, key, value, sizeBytes);
        step.writes.push({ table, key, value: plainOf(value), ...(!isAccepted && { rejected: true }) });
        if (isAccepted) {
          this.writtenTo(host.disk!).set(`${key} ${table}`, {
            table,
            key,
            writer: address,
            cause: step.number,
          });
        }
        return isAccepted;
      },
      work(kind, amount) {
        out.work(kind, amount);
        step.work = { ...step.work, [kind]: (step.work?.[kind] ?? 0) + amount };
      },
      begin: (name, input, dueNanos) => {
        const id = out.begin(name, input, dueNanos);
        this.operationNames.set(id, name);
        step.operations.push({ id, name, op: "begin", value: plainOf(input) });
        return id;
      },
      complete: (id, outcome, output) => {
        out.complete(id, outcome, output);
        const name = this.operationNames.get(id) ?? "operation";
        step.operations.push({ id, name, op: "complete", value: plainOf(output), outcome });
      },
      observe:
        observe &&
        ((observation) => {
          step.observations.push(plainOf(observation));
          observe(observation);
        }),
    };
    return new Proxy(effects, {
      get(target, name) {
        if (Object.hasOwn(recorded, name)) return recorded[name as keyof AnyEffects];
        const member: unknown = Reflect.get(target, name);
        return typeof member === "function" ? member.bind(target) : member;
      },
    });
  }

  /**
   * Call it before a crash. The returned function, called after the crash, lists the writes that the disk
   * lost. Comparing the contents covers every cause of loss, including disk faults.
   */
  watchDisk(
    disk: Disk | undefined,
  ): () => { readonly writer: Address | undefined; readonly write: LostWrite }[] {
    if (disk === undefined) return () => [];
    const keys = this.writtenTo(disk);
    for (const { table, key } of disk.unsyncedKeys()) {
      if (!keys.has(`${key} ${table}`)) keys.set(`${key} ${table}`, { table, key, cause: null });
    }
    const before = [...keys.values()].map((each) => ({ ...each, value: disk.peek(each.table, each.key) }));
    return () =>
      before
        .filter(({ table, key, value }) => !Object.is(disk.peek(table, key), value))
        .map(({ writer, table, key, value, cause }) => {
          keys.delete(`${key} ${table}`);
          return { writer, write: { table, key, value: plainOf(value), cause } };
        });
  }

  /**
   * Messages are matched with their deliveries by identity, so each transmission between two processes needs
   * its own object. Messages are immutable, so a copy does not change the run.
   */
  private distinct(message: Tagged, from: Address, to: Address): Tagged {
    if (isDraft(message)) return { ...frozenValue(message) };
    if (this.transmissionOf(message, from, to) === undefined) return message;
    return Object.assign(Object.create(Object.getPrototypeOf(message)), message);
  }

  private transmissionOf(message: Tagged, from: Address, to: Address): Transmission | undefined {
    return this.transmissions.get(message)?.find((each) => each.from === from && each.to === to);
  }

  private timersOf(address: Address): Map<TimerName, PendingTimer> {
    return this.timers.get(address) ?? this.timers.set(address, new Map()).get(address)!;
  }

  private writtenTo(disk: Disk): Map<string, WrittenKey> {
    return this.written.get(disk) ?? this.written.set(disk, new Map()).get(disk)!;
  }
}

/** Returns the syncs and timers that a crash of the process would cancel. */
export function pendingTimers({ timers }: Process): { lostSyncs: string[]; lostTimers: string[] } {
  const live = [...timers.values()].filter((entry) => entry.live);
  const labels = (isSync: boolean): string[] =>
    live.filter(({ sync }) => sync === isSync).map((entry) => timerLabel(timerOf(entry)));
  return { lostSyncs: labels(true), lostTimers: labels(false) };
}

const fieldsOf = ({ kind: _, ...fields }: Tagged): Plain => plainOf(fields);

/** The data is part of a timer's identity, so the label includes it: `votes(tx: 4)`. */
function timerLabel(timer: TimerValue): string {
  if (typeof timer !== "object") return String(timer);
  const fields = Object.entries(timer)
    .filter(([name, value]) => name !== "kind" && value !== undefined)
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}`)
    .sort();
  return fields.length === 0 ? timer.kind : `${timer.kind}(${fields.join(", ")})`;
}
