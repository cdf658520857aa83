/**
 * Records the clients' view of a run: latency histograms and time series per operation, named counters, and
 * optionally the history of invocations and completions for the checkers (docs/reference/kernel.md).
 */

import type { Address, OperationId, Outcome } from "../machine.ts";
import { add, createInFlight, find, numbersOf, remove, removeAll } from "../structures/in-flight.ts";
import { sortedNanos } from "../structures/radix-sort.ts";
import type { Nanos } from "../units.ts";
import {
  copyHistogram,
  createHistogram,
  DeferredHistogram,
  type LatencyHistogram,
  type WritableHistogram,
} from "./histogram.ts";

/** This many operations get their histogram immediately. Further ones are usually rare. */
const HISTOGRAMS_EAGER = 32;

/**
 * An invocation or a completion in a history. An operation without a completion is pending. Events are in
 * step order. Their times may be slightly out of order, because each includes the CPU time that its step had
 * used by then.
 */
export interface HistoryEvent {
  readonly type: "invoke" | Outcome;
  readonly operation: OperationId;
  readonly name: string;
  readonly process: Address;
  readonly timeNanos: Nanos;
  readonly value: unknown;
}

/** The statistics of all operations with one name. Counts, sums and the histogram exclude the warm-up. */
export interface OperationStats {
  readonly name: string;
  /** The latencies of successful operations. */
  readonly latency: LatencyHistogram;
  /** The number of successful operations. `failed` and `unknown` count the other outcomes. */
  count: number;
  failed: number;
  unknown: number;
  /** The operations that began in the warm-up and ended after it, with any outcome. @internal */
  carriedOver: number;
  sumNanos: number;
  maxNanos: Nanos;
  /**
   * The latencies of the series' current interval. `completed`, `p50Nanos` and `p99Nanos` summarise each
   * finished interval.
   */
  readonly windowNanos: Nanos[];
  readonly completed: number[];
  readonly p50Nanos: (number | null)[];
  readonly p99Nanos: (number | null)[];
  /**
   * The ascending latencies of each finished interval, so that intervals can be merged. More than 500 are
   * reduced to 500 evenly spaced quantiles.
   */
  readonly quantilesNanos: Float64Array[];
  /** The start time of each operation that failed or has an unknown outcome. Empty without a series. */
  readonly unsuccessfulStartsNanos: Nanos[];
  /**
   * The completion time of each successful operation, parallel to `latenciesNanos`. Empty without the
   * `completions` option.
   */
  readonly completedAtNanos: Nanos[];
  readonly latenciesNanos: Nanos[];
  /** The operations that failed or have an unknown outcome. Empty without the `completions` option. */
  readonly failures: {
    readonly outcome: "failed" | "unknown";
    readonly startNanos: Nanos;
    readonly endNanos: Nanos;
  }[];
}

/** The recorder's own view of the statistics, with a writable histogram. */
interface RecordedStats extends OperationStats {
  readonly latency: WritableHistogram;
}

interface Running {
  name: string;
  process: Address;
  startNanos: Nanos;
  /**
   * The time of the step that began the operation. `startNanos` is later by that step's CPU time, or earlier
   * if the operation was overdue.
   */
  stepNanos: Nanos;
}

export interface RecorderOptions {
  /** Whether to keep every invocation and completion, with its values. */
  readonly history: boolean;
  /** The width of an interval of the time series. 0 disables the series. */
  readonly seriesIntervalNanos: Nanos;
  /** Operations that complete before this time appear in the series, but not in histograms and counts. */
  readonly warmupNanos: Nanos;
  /**
   * Whether to keep the time and latency of every completion, so that any period can be analysed afterwards.
   */
  readonly completions?: boolean;
}

/** Receives each invocation and completion, to keep statistics of its own. @internal */
export interface OperationListener {
  begun(operation: OperationId, name: string, process: Address, timeNanos: Nanos): void;
  completed(operation: OperationId, timeNanos: Nanos, outcome: Outcome): void;
}

/**
 * The clients' view of a run (`Simulation.recorder`): `results()` per operation, the optional `history`, the
 * named `counts()`, and the operations that are still `pending()`.
 */
export class Recorder {
  readonly history: HistoryEvent[] = [];
  readonly options: RecorderOptions;
  /** It is not part of a snapshot. @internal */
  listener: OperationListener | undefined = undefined;
  private readonly operations = new Map<string, RecordedStats>();
  private readonly running = createInFlight<Running>();
  private readonly counters = new Map<string, number>();
  private nextOperation: OperationId = 0;
  private eagerHistograms = HISTOGRAMS_EAGER;

  /** @internal */
  constructor(options: RecorderOptions) {
    this.options = options;
  }

  /** Saves the allocation of histograms in a short run whose latencies are rarely read. @internal */
  deferHistograms(): void {
    this.eagerHistograms = 0;
  }

  /** @internal */
  begin(
    name: string,
    process: Address,
    timeNanos: Nanos,
    input: unknown,
    stepNanos = timeNanos,
  ): OperationId {
    const operation = this.nextOperation++;
    add(this.running, operation, { name, process, startNanos: timeNanos, stepNanos });
    this.listener?.begun(operation, name, process, timeNanos);
    if (this.options.history) {
      this.history.push({ type: "invoke", operation, name, process, timeNanos, value: input });
    }
    return operation;
  }

  /** @internal */
  complete(operation: OperationId, timeNanos: Nanos, outcome: Outcome, output: unknown): void {
    const running = remove(this.running, operation);
    if (running === undefined)
      throw new Error(`operation ${operation} is completed twice or was never begun`);
    const { name, process, startNanos } = running;
    this.listener?.completed(operation, timeNanos, outcome);
    if (this.options.history) {
      this.history.push({ type: outcome, operation, name, process, timeNanos, value: output });
    }
    const stats = this.statsOf(name);
    if (startNanos < this.options.warmupNanos && timeNanos >= this.options.warmupNanos) stats.carriedOver++;
    if (outcome !== "ok") {
      if (this.options.seriesIntervalNanos > 0) stats.unsuccessfulStartsNanos.push(startNanos);
      if (this.options.completions === true)
        stats.failures.push({ outcome, startNanos, endNanos: timeNanos });
      if (timeNanos >= this.options.warmupNanos) {
        if (outcome === "failed") stats.failed++;
        else stats.unknown++;
      }
      return;
    }
    const latencyNanos = timeNanos - startNanos;
    if (this.options.seriesIntervalNanos > 0) {
      stats.windowNanos.push(latencyNanos);
    }
    if (this.options.completions === true) {
      stats.completedAtNanos.push(timeNanos);
      stats.latenciesNanos.push(latencyNanos);
    }
    if (timeNanos < this.options.warmupNanos) return;
    stats.count++;
    stats.sumNanos += latencyNanos;
    if (latencyNanos > stats.maxNanos) stats.maxNanos = latencyNanos;
    stats.latency.recordValue(latencyNanos);
  }

  /** @internal */
  count(counter: string, amount: number): void {
    this.counters.set(counter, (this.counters.get(counter) ?? 0) + amount);
  }

  /** Closes an interval of the series. Called by the run at multiples of the interval. @internal */
  closeInterval(): void {
    for (const stats of this.operations.values()) this.closeIntervalOf(stats);
    this.intervals++;
  }
  private intervals = 0;

  private closeIntervalOf(stats: RecordedStats): void {
    // Sorting an interval's few latencies is faster than scanning a histogram's tens of thousands of buckets.
    const ascending = sortedNanos(stats.windowNanos);
    stats.completed.push(ascending.length);
    stats.p50Nanos.push(percentileOf(ascending, 50));
    stats.p99Nanos.push(percentileOf(ascending, 99));
    stats.quantilesNanos.push(quantilesOf(ascending));
    stats.windowNanos.length = 0;
  }

  /** Resets the counters at the end of the warm-up. @internal */
  resetCounters(): void {
    this.counters.clear();
  }

  /** Returns the operations in flight, oldest first. */
  pending(): {
    operation: OperationId;
    name: string;
    process: Address;
    startNanos: Nanos;
    stepNanos: Nanos;
  }[] {
    return numbersOf(this.running).map((operation) => ({ operation, ...find(this.running, operation)! }));
  }

  /** Returns the statistics of each operation name, in order of first use. */
  results(): readonly OperationStats[] {
    return [...this.operations.values()];
  }

  counts(): ReadonlyMap<string, number> {
    return this.counters;
  }

  private statsOf(name: string): RecordedStats {
    let stats = this.operations.get(name);
    if (stats === undefined) {
      stats = {
        name,
        latency: this.operations.size < this.eagerHistograms ? createHistogram() : new DeferredHistogram(),
        count: 0,
        failed: 0,
        unknown: 0,
        carriedOver: 0,
        sumNanos: 0,
        maxNanos: 0,
        windowNanos: [],
        completed: new Array<number>(this.intervals).fill(0),
        p50Nanos: new Array<null>(this.intervals).fill(null),
        p99Nanos: new Array<null>(this.intervals).fill(null),
        quantilesNanos: new Array<Float64Array>(this.intervals).fill(NO_LATENCIES),
        unsuccessfulStartsNanos: [],
        completedAtNanos: [],
        latenciesNanos: [],
        failures: [],
      };
      this.operations.set(name, stats);
    }
    return stats;
  }

  /** @internal */
  save(): object {
    return {
      history: [...this.history],
      operations: [...this.operations.values()].map((stats) => ({
        ...stats,
        latency: copyHistogram(stats.latency),
        windowNanos: [...stats.windowNanos],
        completed: [...stats.completed],
        p50Nanos: [...stats.p50Nanos],
        p99Nanos: [...stats.p99Nanos],
        quantilesNanos: [...stats.quantilesNanos],
        unsuccessfulStartsNanos: [...stats.unsuccessfulStartsNanos],
        completedAtNanos: [...stats.completedAtNanos],
        latenciesNanos: [...stats.latenciesNanos],
        failures: [...stats.failures],
      })),
      running: this.pending(),
      counters: [...this.counters],
      nextOperation: this.nextOperation,
      intervals: this.intervals,
    };
  }

  /** @internal */
  restore(saved: object): void {
    const state = saved as {
      history: HistoryEvent[];
      operations: RecordedStats[];
      running: ReturnType<Recorder["pending"]>;
      counters: [string, number][];
      nextOperation: number;
      intervals: number;
    };
    this.history.splice(0, this.history.length, ...state.history);
    this.operations.clear();
    for (const stats of state.operations) {
      this.operations.set(stats.name, {
        ...stats,
        latency: copyHistogram(stats.latency),
        windowNanos: [...stats.windowNanos],
        completed: [...stats.completed],
        p50Nanos: [...stats.p50Nanos],
        p99Nanos: [...stats.p99Nanos],
        quantilesNanos: [...stats.quantilesNanos],
        unsuccessfulStartsNanos: [...stats.unsuccessfulStartsNanos],
        completedAtNanos: [...stats.completedAtNanos],
        latenciesNanos: [...stats.latenciesNanos],
        failures: [...stats.failures],
      });
    }
    removeAll(this.running);
    for (const { operation, ...running } of state.running) add(this.running, operation, running);
    this.counters.clear();
    for (const [counter, amount] of state.counters) this.counters.set(counter, amount);
    this.nextOperation = state.nextOperation;
    this.intervals = state.intervals;
  }
}

const QUANTILES_MAX = 500;
const NO_LATENCIES = new Float64Array(0);

function quantilesOf(ascending: Float64Array): Float64Array {
  if (ascending.length === 0) return NO_LATENCIES;
  if (ascending.length <= QUANTILES_MAX) return ascending;
  return new Float64Array(QUANTILES_MAX).map(
    (_, i) => ascending[Math.ceil(((i + 1) * ascending.length) / QUANTILES_MAX) - 1]!,
  );
}

/** Returns the nearest-rank percentile, or null for an empty sample. */
function percentileOf(ascending: Float64Array, percent: number): Nanos | null {
  return ascending[Math.ceil((percent * ascending.length) / 100) - 1] ?? null;
}
