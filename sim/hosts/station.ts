/**
 * Stations: the places where work queues (docs/guides/kernel.md, "Stations").
 *
 * Hot code, guarded by `npm run bench -- --only boki`. A thread is a station with one server, the cores of a host are one
 * with several. A job that finds its server free starts at once and needs no event of its own: the server just remembers
 * until when it is busy. Only a job that has to wait costs a second event, the one that wakes it.
 *
 * What an event costs is mostly how much memory it touches: so all times and sums of a station lie side by side (sim/structures/number-arena.ts).
 */

import { allot } from "../structures/number-arena.ts";
import { FOREVER, type Nanos } from "../units.ts";
import { JobQueue, type WaitingJob } from "./job-queue.ts";

/** What a station has done since its counters were last reset. */
export interface StationCounts {
  /** Service time given, over all servers; the part of a running job that lies ahead is not counted. */
  readonly busyNanos: number;
  /** Jobs that started. */
  readonly jobs: number;
  /**
   * Sum of the time between arrival and start over these jobs: all of it, also where the counters were reset while a job
   * waited. What left the queue otherwise (a crash, a cancelled timer) waited as well, so that this is the queue's area
   * once the queue is empty.
   */
  readonly waitNanos: number;
  /** Time integral of the number of waiting jobs. */
  readonly queueAreaNanos: number;
  readonly queueLengthMax: number;
}

/**
 * Where things lie from a station's `at` on; behind these, per server, until when it is busy, its service time and, of cores with a
 * queue each, how many jobs wait in it, or of threads on such cores, which of them it ran on last, and
 * of cores, until when a thread of a shared runtime looks for work there; at the end, from `rare`, the moment of the wake-up that is pending, and what the servers could have
 * worked up to when `limit` changed.
 */
const BUSY = 0;
const JOBS = 1;
const WAIT = 2;
const QUEUE_AREA = 3;
const QUEUE_CHANGED_AT = 4;
const FREE_AT = 5;
const PER_SERVER = 4;
const WAKE_AT = 0;
const CAPACITY = 1;
const CAPACITY_CHANGED_AT = 2;
const RARE = 3;

/**
 * A FIFO station with one or several servers, and one queue for all of them or one for each. Time never runs backwards between
 * calls.
 * @internal
 */
export class Station {
  /** The station's numbers: `words` from `at` on. */
  private readonly words: Float64Array;
  private readonly at: number;
  /** Number of waiting jobs. */
  waiting = 0;
  readonly servers: number;
  private limit: number;
  /** Whether an event that will look at the queue is already scheduled. */
  wakePending = false;
  /** Whether each server has a queue of its own: what waits for one does not go to another that is free. */
  readonly queueEach: boolean;
  /** The queue for all servers, or one for each. */
  readonly queues: readonly JobQueue[];
  /** Jobs that go before those of the queue in the same place; undefined where there never are any. */
  private urgentQueues: readonly JobQueue[] | undefined = undefined;
  private queueLengthMax = 0;
  /** Called once, when the next job comes: for who has stopped looking at a station that does nothing. */
  onNextJob: (() => void) | undefined = undefined;

  constructor(servers: number, queueEach = false) {
    if (!(servers >= 1 && Number.isInteger(servers))) {
      throw new RangeError(`a station needs at least one server, not ${servers}`);
    }
    const { words, at } = allot(FREE_AT + PER_SERVER * servers + RARE);
    this.words = words;
    this.at = at;
    this.servers = servers;
    this.limit = servers;
    this.queueEach = queueEach && servers > 1;
    this.queues = this.newQueues();
  }

  private newQueues(): readonly JobQueue[] {
    return Array.from({ length: this.queueEach ? this.servers : 1 }, () => new JobQueue());
  }

  /** From now on some jobs go first. */
  takeUrgent(): void {
    this.urgentQueues ??= this.newQueues();
  }

  /** Until when a server is busy; FOREVER while a job holds it that waits for something else. */
  freeAtNanos(server: number): Nanos {
    return this.words[this.at + FREE_AT + server]!;
  }

  /** A server that can start a job that arrives now, or -1: none is free, or others wait already. */
  freeServer(nowNanos: Nanos): number {
    return this.waiting > 0 ? -1 : this.idleServer(nowNanos);
  }

  /** A server that may start a job, or -1: the one that had work last, which may still be awake. */
  idleServer(nowNanos: Nanos): number {
    const { words, at, servers, limit } = this;
    if (limit < servers && this.busyServers(nowNanos) >= limit) return -1;
    let found = -1;
    let since = -1;
    for (let server = 0; server < servers; server++) {
      const freeAt = words[at + FREE_AT + server]!;
      if (freeAt <= nowNanos && freeAt > since) {
        found = server;
        since = freeAt;
      }
    }
    return found;
  }

  /** With a queue for each server: one that is idle and that nobody waits for, the wanted one if it is, or -1. */
  unclaimedServer(wanted: number, nowNanos: Nanos): number {
    const { words, at, servers } = this;
    for (let i = 0; i < servers; i++) {
      const server = wanted + i < servers ? wanted + i : wanted + i - servers;
      if (words[at + FREE_AT + server]! <= nowNanos && !this.isAwaited(server)) return server;
    }
    return -1;
  }

  /** A server that may start what waits in the queue of this index, or -1. */
  serverFor(queue: number, nowNanos: Nanos): number {
    if (!this.queueEach) return this.idleServer(nowNanos);
    return this.freeAtNanos(queue) <= nowNanos ? queue : -1;
  }

  /** Whether jobs wait in the queue of a server, where each has one. */
  private isAwaited(server: number): boolean {
    return this.words[this.at + FREE_AT + 2 * this.servers + server]! > 0;
  }

  private countWaiting(server: number, jobs: number): void {
    this.waiting += jobs;
    if (this.queueEach) this.words[this.at + FREE_AT + 2 * this.servers + server]! += jobs;
  }

  /** Of a thread on cores that have a queue each: the one it ran on last. */
  lastCore(thread: number): number {
    return this.words[this.at + FREE_AT + 2 * this.servers + thread]! | 0;
  }

  ranOn(thread: number, core: number): void {
    this.words[this.at + FREE_AT + 2 * this.servers + thread] = core;
  }

  /** Of cores: the job that has just taken this one ends with a thread of a shared runtime that looks for work. */
  endsLooking(core: number): void {
    const { words, at, servers } = this;
    words[at + FREE_AT + 3 * servers + core] = words[at + FREE_AT + core]!;
  }

  /** A core on which such a thread looks now, which it does for `leaveNanos`; or -1. */
  lookingServer(nowNanos: Nanos, leaveNanos: Nanos): number {
    const { words, at, servers } = this;
    for (let core = 0; core < servers; core++) {
      const until = words[at + FREE_AT + 3 * servers + core]!;
      if (nowNanos < until && nowNanos >= until - leaveNanos && words[at + FREE_AT + core] === until)
        return core;
    }
    return -1;
  }

  /** Reads from all lines of memory that the next job will need. What it returns means nothing. */
  touch(): number {
    const { words, at } = this;
    return words[at + BUSY]! < words[at + FREE_AT + this.servers]! || words[at + this.rare]! > 0 ? 1 : 0;
  }

  /** Servers that are at work. */
  busyServers(nowNanos: Nanos): number {
    const { words, at, servers } = this;
    const end = (at + FREE_AT + servers) | 0;
    let busy = 0;
    // Without a branch: half of those would be foretold wrongly, which costs as much as all of the rest.
    for (let i = at + FREE_AT; i < end; i++) busy += Number(words[i]! > nowNanos);
    return busy;
  }

  /** The moment from which a server may start a job; with a queue for each, one that waits. */
  nextFreeNanos(): Nanos {
    const { words, at, servers, limit, queueEach } = this;
    // So many servers have to be free that, of all, fewer than the limit are busy.
    if (limit < servers) {
      const first = at + FREE_AT;
      return words.slice(first, first + servers).sort()[servers - limit]!;
    }
    let earliest: Nanos = FOREVER;
    for (let server = 0; server < servers; server++) {
      if (!queueEach || this.isAwaited(server)) earliest = Math.min(earliest, this.freeAtNanos(server));
    }
    return earliest;
  }

  /** When the pending wake-up comes. One that comes at another moment has been superseded by an earlier one. */
  get wakeAtNanos(): Nanos {
    return this.words[this.at + this.rare + WAKE_AT]!;
  }
  set wakeAtNanos(atNanos: Nanos) {
    this.words[this.at + this.rare + WAKE_AT] = atNanos;
  }

  /** So many servers may be busy when another job starts; what runs is not interrupted when this falls. */
  get parallelism(): number {
    return this.limit;
  }

  limitTo(servers: number, nowNanos: Nanos): void {
    this.words[this.at + this.rare + CAPACITY] = this.capacityNanos(nowNanos);
    this.words[this.at + this.rare + CAPACITY_CHANGED_AT] = nowNanos;
    this.limit = servers;
  }

  /** How long the servers together could have worked since the counters were reset: all of the time, those that may work. */
  capacityNanos(nowNanos: Nanos): number {
    const { words, at, rare, limit } = this;
    return words[at + rare + CAPACITY]! + limit * (nowNanos - words[at + rare + CAPACITY_CHANGED_AT]!);
  }

  private get rare(): number {
    return FREE_AT + PER_SERVER * this.servers;
  }

  private get size(): number {
    return this.rare + RARE;
  }

  /** A server that a job holds; which of several does not matter, as they are alike. */
  heldServer(): number {
    for (let server = 0; server < this.servers; server++) {
      if (this.words[this.at + FREE_AT + server] === FOREVER) return server;
    }
    throw new Error("a job that has its thread finds none that is held");
  }

  /** The queue whose head is served next, of those of this index; it may be empty. */
  nextQueue(index: number): JobQueue {
    const urgent = this.urgentQueues?.[index];
    return urgent !== undefined && urgent.length > 0 ? urgent : this.queues[index]!;
  }

  /** `server`: which one the job waits for, where each has a queue. */
  enqueue(
    kind: number,
    source: number,
    owner: number,
    nowNanos: Nanos,
    payload: unknown,
    urgent = false,
    server = 0,
  ): void {
    if (this.onNextJob !== undefined) this.stir();
    this.settleQueueArea(nowNanos);
    const queues = urgent ? this.urgentQueues! : this.queues;
    queues[server]!.push(kind, source, owner, nowNanos, payload);
    this.countWaiting(server, 1);
    if (this.waiting > this.queueLengthMax) this.queueLengthMax = this.waiting;
  }

  /** Drops the job at the head of a queue of this index, whose fields the caller has read; its wait counts. */
  dequeue(queue: JobQueue, index: number, nowNanos: Nanos): void {
    this.settleQueueArea(nowNanos);
    this.words[this.at + WAIT]! += nowNanos - queue.headArrivalNanos;
    queue.shift();
    this.countWaiting(index, -1);
  }

  /** The server is taken from now until `endNanos`, of which the last `serviceNanos` are work. */
  occupy(server: number, endNanos: Nanos, serviceNanos: Nanos): void {
    if (this.onNextJob !== undefined) this.stir();
    const { words, at } = this;
    words[at + FREE_AT + server] = endNanos;
    words[at + FREE_AT + this.servers + server] = serviceNanos;
    words[at + BUSY]! += serviceNanos;
    words[at + JOBS]!++;
  }

  private stir(): void {
    const { onNextJob } = this;
    this.onNextJob = undefined;
    onNextJob!();
  }

  /** What the server works on ends now instead of later. */
  interrupt(server: number, nowNanos: Nanos): void {
    const { words, at } = this;
    words[at + BUSY]! -= words[at + FREE_AT + server]! - nowNanos;
    words[at + FREE_AT + server] = nowNanos;
  }

  /** A job holds the server while it waits for something else; no work yet. */
  hold(server: number): void {
    const { words, at, servers } = this;
    words[at + FREE_AT + servers + server] = words[at + FREE_AT + server]!;
    words[at + FREE_AT + server] = FOREVER;
  }

  /** Since when the server has had no work, up to the job that it begins or that holds it. */
  idleSinceNanos(server: number): Nanos {
    const { words, at, servers } = this;
    const freeAt = words[at + FREE_AT + server]!;
    return freeAt === FOREVER ? words[at + FREE_AT + servers + server]! : freeAt;
  }

  /** The job that held the server has come to nothing. */
  release(server: number, nowNanos: Nanos): void {
    this.words[this.at + FREE_AT + server] = nowNanos;
  }

  /** Whether nothing waits, and nothing has worked since a moment. */
  isIdleSince(nanos: Nanos): boolean {
    const { words, at, servers, waiting } = this;
    if (waiting > 0) return false;
    for (let server = 0; server < servers; server++) if (words[at + FREE_AT + server]! > nanos) return false;
    return true;
  }

  /** Of `counts`, up to the last change of the queue; all of it while nothing waits. */
  get queueAreaNanos(): number {
    return this.words[this.at + QUEUE_AREA]!;
  }

  counts(nowNanos: Nanos): StationCounts {
    this.settleQueueArea(nowNanos);
    const { words, at, queueLengthMax } = this;
    return {
      busyNanos: words[at + BUSY]! - this.aheadNanos(nowNanos),
      jobs: words[at + JOBS]!,
      waitNanos: words[at + WAIT]!,
      queueAreaNanos: words[at + QUEUE_AREA]!,
      queueLengthMax,
    };
  }

  /** Forgets what was counted, at the end of the warm-up; work that lies ahead of now still counts. */
  resetCounts(nowNanos: Nanos): void {
    this.settleQueueArea(nowNanos);
    this.words[this.at + BUSY] = this.aheadNanos(nowNanos);
    this.words[this.at + WAIT] = 0;
    this.words[this.at + QUEUE_AREA] = 0;
    this.words[this.at + this.rare + CAPACITY] = 0;
    this.words[this.at + this.rare + CAPACITY_CHANGED_AT] = nowNanos;
    this.words[this.at + JOBS] = 0;
    this.queueLengthMax = this.waiting;
  }

  /** Its counters were reset when those of another one were, of which nothing was asked since. */
  countWith({ words, at, rare }: Station): void {
    for (const place of [QUEUE_CHANGED_AT, rare + CAPACITY, rare + CAPACITY_CHANGED_AT])
      this.words[this.at + place] = words[at + place]!;
  }

  /** A crash: everything that waited is gone and every server is free. */
  clear(nowNanos: Nanos): void {
    this.words[this.at + BUSY]! -= this.aheadNanos(nowNanos);
    this.drop(nowNanos, () => true);
    for (let server = 0; server < this.servers; server++) this.release(server, nowNanos);
    this.limitTo(this.servers, nowNanos);
    this.wakePending = false;
  }

  /** Drops the waiting jobs of some owners and returns them; the others keep their order. */
  drop(nowNanos: Nanos, whose: (owner: number) => boolean): WaitingJob[] {
    this.settleQueueArea(nowNanos);
    const dropped: WaitingJob[] = [];
    for (const queues of [this.urgentQueues ?? [], this.queues]) {
      for (const [index, queue] of queues.entries()) {
        const jobs = queue.toArray();
        queue.clear();
        for (const job of jobs) {
          const { kind, source, owner, arrivalNanos, payload } = job;
          if (whose(owner)) {
            this.words[this.at + WAIT]! += nowNanos - arrivalNanos;
            this.countWaiting(index, -1);
            dropped.push(job);
          } else queue.push(kind, source, owner, arrivalNanos, payload);
        }
      }
    }
    return dropped;
  }

  /** Work of running jobs that lies ahead. A server that was taken for a job that has yet to wake up works later. */
  private aheadNanos(nowNanos: Nanos): number {
    let ahead = 0;
    for (let server = 0; server < this.servers; server++) {
      const freeAt = this.freeAtNanos(server);
      if (freeAt <= nowNanos || freeAt === FOREVER) continue;
      ahead += Math.min(freeAt - nowNanos, this.words[this.at + FREE_AT + this.servers + server]!);
    }
    return ahead;
  }

  private settleQueueArea(nowNanos: Nanos): void {
    const { words, at } = this;
    words[at + QUEUE_AREA]! += this.waiting * (nowNanos - words[at + QUEUE_CHANGED_AT]!);
    words[at + QUEUE_CHANGED_AT] = nowNanos;
  }

  save(): object {
    const { queueLengthMax, wakePending, limit } = this;
    return {
      numbers: this.words.slice(this.at, this.at + this.size),
      waiting: this.queues.map((queue) => queue.toArray()),
      urgent: this.urgentQueues?.map((queue) => queue.toArray()) ?? [],
      fields: { queueLengthMax, wakePending, limit },
    };
  }

  restore(saved: object): void {
    const { numbers, waiting, urgent, fields } = saved as SavedStation & {
      numbers: Float64Array;
      fields: object;
    };
    this.words.set(numbers, this.at);
    this.waiting = 0;
    for (const [queues, jobs] of [
      [this.queues, waiting],
      [this.urgentQueues ?? [], urgent],
    ] as const) {
      for (const [index, queue] of queues.entries()) {
        queue.clear();
        for (const { kind, source, owner, arrivalNanos, payload } of jobs[index] ?? []) {
          queue.push(kind, source, owner, arrivalNanos, payload);
          this.waiting++;
        }
      }
    }
    Object.assign(this, fields);
  }
}

/** What a snapshot holds of a station, as far as it is looked into: what waits, queue by queue. @internal */
export interface SavedStation {
  readonly waiting: readonly (readonly WaitingJob[])[];
  readonly urgent: readonly (readonly WaitingJob[])[];
}
