/**
 * Saves and restores a complete simulation (docs/guides/kernel.md): the clock, the pending events in order,
 * every process, disk, station, link and random stream, the recorder and the digest. A restored run continues
 * exactly as the original did.
 *
 * A snapshot holds only data. Restore it into a simulation that was built the same way, with the same seed,
 * hosts, processes and controls; machines, cost models and routing come from there. Take it outside `run`.
 */

import { COMPUTE, TIMER, typeOf } from "./events/events.ts";
import type { TimerEntry } from "./events/timer-entry.ts";
import type { Clock } from "./faults/clock.ts";
import { CoreSharing, type SharingState } from "./hosts/computing/core-sharing.ts";
import type { WaitingJob } from "./hosts/job-queue.ts";
import type { Unwritten } from "./hosts/outbox.ts";
import type { SavedStation } from "./hosts/station.ts";
import type { HeldInput, Process } from "./processes/process.ts";
import type { Simulation } from "./simulation.ts";
import { cloneState } from "./structures/copy.ts";
import { frozenValue } from "./structures/settled.ts";
import type { Nanos } from "./units.ts";

/**
 * The complete state of a simulation at one time. It shares the elements of append-only lists with the run,
 * so it cannot be written to a file or sent to another thread.
 */
export interface Snapshot {
  readonly format: "bokisim-snapshot-1";
  readonly atNanos: Nanos;
  /** A single deep copy, which preserves references that are shared within it. */
  readonly content: unknown;
}

interface SavedProcess {
  /** Whether this is an unstarted lazy process, whose runtime fields below are meaningless. */
  isLazy: boolean;
  state: unknown;
  up: boolean;
  boots: number;
  speed: number;
  timerTurn: number;
  clock: Clock | undefined;
  held: HeldInput[];
  suspended: WaitingJob[];
  unwritten: Unwritten[][];
  timers: TimerEntry[];
  choices: unknown;
  cpu: unknown;
  threads: object[];
  quota: object | undefined;
}

interface Content {
  own: object;
  events: { timeNanos: Nanos; target: number; source: number; meta: number; payload: unknown }[];
  processes: SavedProcess[];
  hosts: {
    cores: object;
    lines: object[];
    disk: object | undefined;
    neighbours: object | undefined;
    sharing: SharingState | undefined;
  }[];
  network: object;
  recorder: object;
  digest: { a: number; b: number };
}

/**
 * Returns a snapshot of a simulation: its clock, pending events, states, disks, random streams and records.
 * Call it outside `run`. Later steps do not affect the snapshot. Throws if the simulation is traced.
 */
export function saveSimulation(simulation: Simulation): Snapshot {
  const { queue } = simulation;
  const events: Content["events"] = [];
  queue.forEachInOrder((slot) => {
    events.push({
      timeNanos: queue.times[slot]!,
      target: queue.targets[slot]!,
      source: queue.sources[slot]!,
      meta: queue.metas[slot]!,
      payload: queue.payloads[slot],
    });
  });
  const content: Content = {
    own: simulation.saveOwn(),
    events,
    processes: simulation.processes.map(saveProcess),
    hosts: simulation.hosts.map(({ cores, nic, disk, neighbours, sharing }) => ({
      cores: cores.save(),
      lines: [nic.out.save(), nic.in.save()],
      disk: disk?.save(),
      neighbours: neighbours?.save(),
      sharing: sharing?.state,
    })),
    network: simulation.network.save(simulation.processes),
    recorder: simulation.recorder.save(),
    digest: simulation.digest.save(),
  };
  return { format: "bokisim-snapshot-1", atNanos: simulation.nowNanos, content: copyOf(content) };
}

/**
 * Restores a snapshot, after which the simulation executes the same events as the original. The simulation
 * must have been built the same way (seed, hosts, processes, controls, fault plan) and must not have run.
 * Throws if it detects a mismatch.
 */
export function restoreSimulation(simulation: Simulation, snapshot: Snapshot): void {
  const content = copyOf(snapshot.content as Content);
  const { processes, hosts, queue } = simulation;
  if (content.processes.length !== processes.length || content.hosts.length !== hosts.length) {
    throw new Error(
      `the snapshot has ${content.processes.length} processes on ${content.hosts.length} hosts, ` +
        `the simulation ${processes.length} on ${hosts.length}`,
    );
  }
  if (simulation.checked) freezeValues(content);
  simulation.restoreOwn(content.own);
  content.processes.forEach((saved, index) => {
    const process = processes[index]!;
    restoreProcess(process.isLazy && !saved.isLazy ? simulation.prepare(process) : process, saved);
  });
  content.hosts.forEach(({ cores, lines, disk, neighbours, sharing }, index) => {
    const host = hosts[index]!;
    host.cores.restore(cores);
    host.nic.out.restore(lines[0]!);
    host.nic.in.restore(lines[1]!);
    if (disk !== undefined) host.disk?.restore(disk);
    if (neighbours !== undefined) host.neighbours?.restore(neighbours);
    host.sharing = sharing && new CoreSharing(host.cores, host.siblingSlowdown, processes, sharing);
  });
  queue.reset(snapshot.atNanos);
  for (const { timeNanos, target, source, meta, payload } of content.events) {
    const slot = queue.push(timeNanos, target, source, meta, payload);
    if (typeOf(meta) === TIMER) (payload as TimerEntry).ticket = queue.ticket(slot);
    if (typeOf(meta) === COMPUTE) hosts[target]!.sharing!.ticket = queue.ticket(slot);
  }
  simulation.network.restore(content.network, processes);
  simulation.recorder.restore(content.recorder);
  simulation.digest.restore(content.digest);
}

function saveProcess(process: Process): SavedProcess {
  const { isLazy, up, boots, speed, timerTurn, clock } = process;
  return {
    isLazy,
    state: process.cell[0],
    up,
    boots,
    speed,
    timerTurn,
    clock,
    held: [...process.held],
    suspended: [...process.suspended],
    unwritten: (process.outboxes ?? []).map((outbox) => outbox.save()),
    timers: [...process.timers.values()].filter(({ live }) => live),
    choices: process.choices.save(),
    cpu: process.cpu.save(),
    threads: process.threads.map((thread) => thread.save()),
    quota: process.quota?.save(),
  };
}

function restoreProcess(process: Process, saved: SavedProcess): void {
  const { up, boots, speed, timerTurn, clock } = saved;
  Object.assign(process, { up, boots, speed, clock });
  saved.threads.forEach((thread, at) => {
    process.threads[at]!.restore(thread);
  });
  if (saved.quota !== undefined) process.quota?.restore(saved.quota);
  if (saved.isLazy) return;
  process.timerTurn = timerTurn;
  process.held.splice(0, process.held.length, ...saved.held);
  process.suspended.splice(0, process.suspended.length, ...saved.suspended);
  process.outboxes?.forEach((outbox, at) => {
    outbox.restore(saved.unwritten[at]!);
  });
  process.cell[0] = saved.state;
  process.generators.clear();
  process.timers.clear();
  // The saved tickets belong to another queue. A pending timer gets a new one with its event, and a timer
  // that is queued for its thread needs none.
  for (const entry of saved.timers) process.timers.add(entry);
  process.choices.restore(saved.choices as never);
  process.cpu.restore(saved.cpu as never);
}

/**
 * Freezes the copied states and messages, as checked mode requires. Timer entries belong to the kernel and
 * stay mutable.
 */
function freezeValues(content: Content): void {
  const timers = new Set<unknown>(content.processes.flatMap(({ timers }) => timers));
  const freeze = (payload: unknown) => {
    if (!timers.has(payload)) frozenValue(payload);
  };
  for (const { payload } of content.events) freeze(payload);
  for (const { state, threads, held, suspended, unwritten } of content.processes) {
    frozenValue(state);
    for (const { payload } of [...held, ...suspended]) freeze(payload);
    for (const { message } of unwritten.flat()) freeze(message);
    for (const thread of threads) freezeWaiting(thread, freeze);
  }
  for (const { cores, disk } of content.hosts) {
    freezeWaiting(cores, freeze);
    const tables = (disk as { tables: [string, [number, unknown[]][]][] } | undefined)?.tables ?? [];
    for (const [, chunks] of tables) for (const [, chunk] of chunks) chunk.forEach(frozenValue);
  }
}

function freezeWaiting(station: object, freeze: (payload: unknown) => void): void {
  const { waiting, urgent } = station as SavedStation;
  for (const { payload } of [...waiting, ...urgent].flat()) freeze(payload);
}

/** Copies everything but the recorder's data, which the recorder copies itself. */
function copyOf(content: Content): Content {
  const { recorder, ...rest } = content;
  return { ...(cloneState(rest) as Omit<Content, "recorder">), recorder };
}
