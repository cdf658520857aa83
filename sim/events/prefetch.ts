/**
 * Software prefetching for large deployments.
 *
 * Thousands of processes do not fit in the CPU's caches, so an event spends most of its time on a chain of
 * dependent cache misses. The next events are known in advance. Reading their data for many events at once,
 * one level of pointers at a time, lets the CPU overlap those misses. Prefetching does not affect the run: it
 * only reads, and sums the values so that the compiler cannot remove the reads.
 *
 * Hot code, guarded by `npm run bench -- --only phold` and `--only boki`. Small simulations skip it.
 */

import type { Process } from "../processes/process.ts";
import type { EventQueue } from "./event-queue.ts";
import { COMPUTE, CONTROL, threadOf, typeOf, WAKE_CORES } from "./events.ts";

/**
 * The smallest deployment for which prefetching pays. A thousand processes without hosts run slower with it.
 */
export const PROCESSES_MIN = 2_048;
/** The number of events per batch. Their data must fit in the first cache levels while the batch executes. */
const EVENTS = 64;

export class Prefetcher {
  private readonly queue: EventQueue;
  private readonly processes: readonly Process[];
  private readonly slots = new Int32Array(EVENTS);
  private readonly receivers: Process[] = [];
  private readonly threads = new Int32Array(EVENTS);
  /** The sum of the values read. */
  private sum = 0;

  constructor(queue: EventQueue, processes: readonly Process[]) {
    this.queue = queue;
    this.processes = processes;
  }

  /**
   * Prefetches the data of the next events. Returns how many events to execute before calling it again, at
   * least 1.
   */
  prefetch(): number {
    const { queue, slots, receivers, threads, processes } = this;
    const upcoming = queue.upcoming(slots);
    let count = 0;
    let read = 0;
    for (let i = 0; i < upcoming; i++) {
      const slot = slots[i]!;
      const meta = queue.metas[slot]!;
      const type = typeOf(meta);
      if (type === WAKE_CORES || type === COMPUTE || type === CONTROL) continue;
      const process = processes[queue.targets[slot]!]!;
      receivers[count] = process;
      threads[count++] = threadOf(meta);
      read += process.address;
      // `typeof` loads the object's first cache line without knowing its fields.
      if (typeof queue.payloads[slot] === "function") read++;
    }
    for (let i = 0; i < count; i++) {
      const process = receivers[i]!;
      read += process.cell.length + process.threads.length + process.timers.size;
      // The fields that a step reads span several cache lines.
      read += process.cores.waiting + process.speed + process.ioThreadCount + process.links.size;
    }
    for (let i = 0; i < count; i++) {
      const process = receivers[i]!;
      const thread = process.threads[threads[i]!];
      if (thread !== undefined) {
        read += thread.touch() + process.cores.touch() + process.cpu.touch() + process.nic.out.touch();
      } else {
        read += process.choices.touch();
        if (process.datagrams !== undefined) read += process.datagrams.stream.touch();
      }
      if (typeof process.cell[0] === "function") read++;
    }
    this.sum = (this.sum + read) | 0;
    return upcoming === 0 ? 1 : upcoming;
  }
}
