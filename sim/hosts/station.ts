/**
 * Stations: queueing servers, such as a thread (one server) or the cores of a host (several). See
 * docs/reference/kernel.md.
 *
 * Hot code, guarded by `npm run bench -- --only boki`. A job that finds its server free starts immediately
 * and needs no event, because the server just records when it becomes free. Only a queued job costs a wake-up
 * event. Memory access dominates the cost of an event, so all numbers of a station are contiguous
 * (sim/structures/number-arena.ts).
 */

import { allocate } from "../structures/number-arena.ts";
import { tabulate } from "../structures/short-arrays.ts";
import { FOREVER, type Nanos } from "../units.ts";
import { JobQueue, type WaitingJob } from "./job-queue.ts";

/** A station's counters since they were last reset. */
export interface StationCounts {
  /** The service time of all servers, excluding the future part of running jobs. */
  readonly busyNanos: number;
  /** Jobs that started. */
  readonly jobs: number;
  /**
   * The total time that these jobs waited, including any part before the counters were reset. It also
   * includes jobs that left the queue through a crash or a cancelled timer, so it equals `queueAreaNanos`
   * once the queue is empty.
   */
  readonly waitNanos: number;
  /** Time integral of the number of waiting jobs. */
  readonly queueAreaNanos: number;
  readonly queueLengthMax: number;
}

/**
 * The layout of a station's numbers, as offsets from `at`. Five counters come first. Four arrays with one
 * entry per server follow from `FREE_AT`:
 *
 * 1. When the server becomes free.
 * 2. The service time of its job.
 * 3. For cores with separate run queues, the queue length. For threads on such cores, the last core used.
 * 4. For cores, until when a thread of a shared runtime spins there.
 *
 * The last three numbers start at `rare`: the time of the pending wake-up, the capacity up to the last change
 * of `limit`, and the time of that change.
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
 * A FIFO station with one or more servers, which have either one shared queue or a queue each. Time must not
 * decrease between calls. @internal
 */
export class Station {
  /** The station's numbers start at `words[at]`. */
  private readonly words: Float64Array;
  private readonly at: number;
  /** Number of waiting jobs. */
  waiting = 0;
  readonly servers: number;
  private limit: number;
  /**
   * Servers from this index on have never had a job, so searches skip them. A Lambda function has a thousand
   * servers and uses a few.
   */
  private used = 0;
  /** Whether a wake-up event for the queue is already scheduled. */
  wakePending = false;
  /** Whether each server has its own queue. */
  readonly queueEach: boolean;
  /** The queue for all servers, or one for each. */
  readonly queues: readonly JobQueue[];
  /** A high-priority queue for each entry of `queues`. Undefined if the station has no urgent jobs. */
  private urgentQueues: readonly JobQueue[] | undefined = undefined;
  private queueLengthMax = 0;
  /** For a thread pool: the number of preempted computations, which take turns on its free threads. */
  preempted = 0;
  /** The end of the latest interval in `countShare`. */
  private sharedUntilNanos: Nanos = 0;
  /** With a queue per server: no queued job arrived before this time. It saves most searches for the oldest. */
  private oldestBoundNanos: Nanos = 0;
  /** Called once, when the next job arrives. It lets the report stop polling an idle station. */
  onNextJob: (() => void) | undefined = undefined;

  constructor(servers: number, queueEach = false) {
    if (!(servers >= 1 && Number.isInteger(servers))) {
      throw new RangeError(`a station needs at least one server, not ${servers}`);
    }
    const { words, at } = allocate(FREE_AT + PER_SERVER * servers + RARE);
    this.words = words;
    this.at = at;
    this.servers = servers;
    this.limit = servers;
    this.queueEach = queueEach && servers > 1;
    this.queues = this.newQueues();
  }

  private newQueues(): readonly JobQueue[] {
    return tabulate(this.queueEach ? this.servers : 1, () => new JobQueue());
  }

  /** Enables the high-priority queues. */
  takeUrgent(): void {
    this.urgentQueues ??= this.newQueues();
  }

  /** Returns when a server becomes free, or FOREVER while it is held (`hold`). */
  freeAtNanos(server: number): Nanos {
    return this.words[this.at + FREE_AT + server]!;
  }

  /** Returns a server for a job that arrives now, or -1 if none is free or other jobs are queued. */
  freeServer(nowNanos: Nanos): number {
    return this.waiting > 0 ? -1 : this.idleServer(nowNanos);
  }

  /** Returns the most recently used idle server, which may still be awake, or -1. */
  idleServer(nowNanos: Nanos): number {
    const { words, at, servers, limit, used } = this;
    if (limit < servers && this.busyServers(nowNanos) >= limit) return -1;
    let found = -1;
    let since = -1;
    // The unused servers are all alike, so the first stands for all of them.
    const end = used < servers ? used + 1 : servers;
    for (let server = 0; server < end; server++) {
      const freeAt = words[at + FREE_AT + server]!;
      if (freeAt <= nowNanos && freeAt > since) {
        found = server;
        since = freeAt;
      }
    }
    return found;
  }

  /** With a queue per server: returns an idle server with an empty queue, preferably `wanted`, or -1. */
  unclaimedServer(wanted: number, nowNanos: Nanos): number {
    const { servers } = this;
    for (let i = 0; i < servers; i++) {
      const server = wanted + i < servers ? wanted + i : wanted + i - servers;
      if (this.isUnclaimed(server, nowNanos)) return server;
    }
    return -1;
  }

  /** With a queue per server: whether this one is idle and has an empty queue. */
  isUnclaimed(server: number, nowNanos: Nanos): boolean {
    return this.words[this.at + FREE_AT + server]! <= nowNanos && !this.isAwaited(server);
  }

  /** Returns a server that can start a job from the given queue, or -1. */
  serverFor(queue: number, nowNanos: Nanos): number {
    if (!this.queueEach) return this.idleServer(nowNanos);
    return this.freeAtNanos(queue) <= nowNanos ? queue : -1;
  }

  /** Returns when the oldest job of a server's queues arrived, or FOREVER if they are empty. */
  awaitedSinceNanos(server: number): Nanos {
    const queue = this.queues[server]!;
    const urgent = this.urgentQueues?.[server];
    const since = queue.length > 0 ? queue.headArrivalNanos : FOREVER;
    return urgent !== undefined && urgent.length > 0 ? Math.min(since, urgent.headArrivalNanos) : since;
  }

  /** With a queue per server: returns the server of the oldest job if that arrived by `nanos`, and otherwise -1. */
  serverAwaitedSince(nanos: Nanos): number {
    if (this.waiting === 0 || this.oldestBoundNanos > nanos) return -1;
    let found = 0;
    for (let server = 1; server < this.servers; server++)
      if (this.awaitedSinceNanos(server) < this.awaitedSinceNanos(found)) found = server;
    this.oldestBoundNanos = this.awaitedSinceNanos(found);
    return this.oldestBoundNanos <= nanos ? found : -1;
  }

  /** With a queue per server: whether jobs are queued for this one. */
  private isAwaited(server: number): boolean {
    return this.words[this.at + FREE_AT + 2 * this.servers + server]! > 0;
  }

  private countWaiting(server: number, jobs: number): void {
    this.waiting += jobs;
    if (this.queueEach) this.words[this.at + FREE_AT + 2 * this.servers + server]! += jobs;
  }

  /** Returns the core on which a thread last ran. Valid only if the cores have separate run queues. */
  lastCore(thread: number): number {
    return this.words[this.at + FREE_AT + 2 * this.servers + thread]! | 0;
  }

  ranOn(thread: number, core: number): void {
    this.words[this.at + FREE_AT + 2 * this.servers + thread] = core;
  }

  /** Records that the core's current job ends with a spinning thread of a shared runtime. */
  markSpinning(core: number): void {
    const { words, at, servers } = this;
    words[at + FREE_AT + 3 * servers + core] = words[at + FREE_AT + core]!;
  }

  /** Returns a core on which such a thread is spinning now, or -1. A spin lasts `leaveNanos`. */
  spinningServer(nowNanos: Nanos, leaveNanos: Nanos): number {
    const { words, at, servers, used } = this;
    for (let core = 0; core < used; core++) {
      const until = words[at + FREE_AT + 3 * servers + core]!;
      if (nowNanos < until && nowNanos >= until - leaveNanos && words[at + FREE_AT + core] === until)
        return core;
    }
    return -1;
  }

  /** Prefetches the cache lines that the next job needs. The return value has no meaning. */
  touch(): number {
    const { words, at } = this;
    return words[at + BUSY]! < words[at + FREE_AT + this.servers]! || words[at + this.rare]! > 0 ? 1 : 0;
  }

  busyServers(nowNanos: Nanos): number {
    const { words, at, used } = this;
    const end = (at + FREE_AT + used) | 0;
    let busy = 0;
    // Branch-free, because mispredictions here would cost as much as the rest of the step.
    for (let i = at + FREE_AT; i < end; i++) busy += Number(words[i]! > nowNanos);
    return busy;
  }

  /** Returns how many more servers may be busy. */
  freeServers(nowNanos: Nanos): number {
    return Math.max(0, this.limit - this.busyServers(nowNanos));
  }

  /** Returns the first time after `nanos` at which a job ends, or FOREVER. */
  nextEndNanos(nanos: Nanos): Nanos {
    let first: Nanos = FOREVER;
    for (let server = 0; server < this.used; server++) {
      const end = this.freeAtNanos(server);
      if (end > nanos && end < first) first = end;
    }
    return first;
  }

  /**
   * Returns the earliest time at which a server can start a job. With a queue per server, only servers with
   * queued jobs count.
   */
  nextFreeNanos(): Nanos {
    const { words, at, servers, limit, queueEach } = this;
    // Wait until enough servers have finished that fewer than `limit` are busy.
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

  /** The time of the pending wake-up. A wake-up event for any other time has been superseded. */
  get wakeAtNanos(): Nanos {
    return this.words[this.at + this.rare + WAKE_AT]!;
  }
  set wakeAtNanos(atNanos: Nanos) {
    this.words[this.at + this.rare + WAKE_AT] = atNanos;
  }

  /** The maximum number of busy servers. Lowering it does not interrupt running jobs. */
  get parallelism(): number {
    return this.limit;
  }

  limitTo(servers: number, nowNanos: Nanos): void {
    this.words[this.at + this.rare + CAPACITY] = this.capacityNanos(nowNanos);
    this.words[this.at + this.rare + CAPACITY_CHANGED_AT] = nowNanos;
    this.limit = servers;
  }

  /** Returns the total service time that was available since the counters were reset. */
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

  /** Returns any server that a job holds. The servers are interchangeable. */
  heldServer(): number {
    for (let server = 0; server < this.servers; server++) {
      if (this.words[this.at + FREE_AT + server] === FOREVER) return server;
    }
    throw new Error("a job that holds a thread found no held server");
  }

  /** Returns the queue to serve next at this index: the urgent one unless it is empty. */
  nextQueue(index: number): JobQueue {
    const urgent = this.urgentQueues?.[index];
    return urgent !== undefined && urgent.length > 0 ? urgent : this.queues[index]!;
  }

  /** Queues a job. With a queue per server, `server` selects the queue. */
  enqueue(
    kind: number,
    source: number,
    owner: number,
    nowNanos: Nanos,
    payload: unknown,
    urgent = false,
    server = 0,
  ): void {
    if (this.onNextJob !== undefined) this.notifyActive();
    this.settleQueueArea(nowNanos);
    if (this.waiting === 0) this.oldestBoundNanos = nowNanos;
    const queues = urgent ? this.urgentQueues! : this.queues;
    queues[server]!.push(kind, source, owner, nowNanos, payload);
    this.countWaiting(server, 1);
    if (this.waiting > this.queueLengthMax) this.queueLengthMax = this.waiting;
  }

  /** Removes the head of a queue, after the caller has read its fields, and counts its wait. */
  dequeue(queue: JobQueue, index: number, nowNanos: Nanos): void {
    this.settleQueueArea(nowNanos);
    this.words[this.at + WAIT]! += nowNanos - queue.headArrivalNanos;
    queue.shift();
    this.countWaiting(index, -1);
  }

  /** Occupies a server until `endNanos`. Only the last `serviceNanos` count as work. */
  occupy(server: number, endNanos: Nanos, serviceNanos: Nanos): void {
    if (this.onNextJob !== undefined) this.notifyActive();
    if (server >= this.used) this.used = server + 1;
    const { words, at } = this;
    words[at + FREE_AT + server] = endNanos;
    words[at + FREE_AT + this.servers + server] = serviceNanos;
    words[at + BUSY]! += serviceNanos;
    words[at + JOBS]!++;
  }

  /** Counts an interval of `nanos` in which computations kept `busy` servers busy, and `waiting` of them waited. */
  countShare(busy: number, waiting: number, nanos: Nanos, untilNanos: Nanos): void {
    if (this.onNextJob !== undefined) this.notifyActive();
    this.words[this.at + BUSY]! += busy * nanos;
    this.words[this.at + QUEUE_AREA]! += waiting * nanos;
    this.words[this.at + WAIT]! += waiting * nanos;
    this.queueLengthMax = Math.max(this.queueLengthMax, this.waiting + waiting);
    this.sharedUntilNanos = untilNanos;
  }

  private notifyActive(): void {
    const { onNextJob } = this;
    this.onNextJob = undefined;
    onNextJob!();
  }

  /** Ends the server's current work early. */
  interrupt(server: number, nowNanos: Nanos): void {
    const { words, at } = this;
    words[at + BUSY]! -= words[at + FREE_AT + server]! - nowNanos;
    words[at + FREE_AT + server] = nowNanos;
  }

  /** Reserves a server for a computation, or for a job that waits for a core. This does not count as work. */
  hold(server: number): void {
    if (this.freeAtNanos(server) === FOREVER) return;
    if (server >= this.used) this.used = server + 1;
    const { words, at, servers } = this;
    words[at + FREE_AT + servers + server] = words[at + FREE_AT + server]!;
    words[at + FREE_AT + server] = FOREVER;
  }

  /** Returns when the server finished its previous job. */
  idleSinceNanos(server: number): Nanos {
    const { words, at, servers } = this;
    const freeAt = words[at + FREE_AT + server]!;
    return freeAt === FOREVER ? words[at + FREE_AT + servers + server]! : freeAt;
  }

  /** Frees a held server. */
  release(server: number, nowNanos: Nanos): void {
    if (server >= this.used) this.used = server + 1;
    this.words[this.at + FREE_AT + server] = nowNanos;
  }

  /** Whether the queue is empty and no server has worked since `nanos`. */
  isIdleSince(nanos: Nanos): boolean {
    const { words, at, used, waiting } = this;
    if (waiting > 0 || this.sharedUntilNanos > nanos) return false;
    for (let server = 0; server < used; server++) if (words[at + FREE_AT + server]! > nanos) return false;
    return true;
  }

  /** The queue area up to the last change of the queue. It is complete while the queue is empty. */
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

  /** Resets the counters at the end of the warm-up. The future part of running jobs still counts. */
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

  /** Copies the time of the last counter reset from another station, which must have been unused since. */
  countWith({ words, at, rare }: Station): void {
    for (const place of [QUEUE_CHANGED_AT, rare + CAPACITY, rare + CAPACITY_CHANGED_AT])
      this.words[this.at + place] = words[at + place]!;
  }

  /**
   * Handles a crash: drops all queued jobs and frees every server. The parallelism stays until the restart,
   * because raising it would count the downtime as extra idle capacity.
   */
  clear(nowNanos: Nanos): void {
    this.words[this.at + BUSY]! -= this.aheadNanos(nowNanos);
    this.drop(nowNanos, () => true);
    for (let server = 0; server < this.servers; server++) this.release(server, nowNanos);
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

  /**
   * Returns the remaining service time of the running jobs. A job that is still waking up counts with its
   * full service time.
   */
  private aheadNanos(nowNanos: Nanos): number {
    let ahead = 0;
    for (let server = 0; server < this.used; server++) {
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
    const { queueLengthMax, wakePending, limit, used, preempted, sharedUntilNanos, oldestBoundNanos } = this;
    return {
      numbers: this.words.slice(this.at, this.at + this.size),
      waiting: this.queues.map((queue) => queue.toArray()),
      urgent: this.urgentQueues?.map((queue) => queue.toArray()) ?? [],
      fields: { queueLengthMax, wakePending, limit, used, preempted, sharedUntilNanos, oldestBoundNanos },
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

/** The part of a station's snapshot that other code reads: the waiting jobs of each queue. @internal */
export interface SavedStation {
  readonly waiting: readonly (readonly WaitingJob[])[];
  readonly urgent: readonly (readonly WaitingJob[])[];
}
