/**
 * What clients saw: latency histograms and series per operation, named counters, and, when asked for, the history of
 * invocations and completions that the checkers read (docs/guides/kernel.md, "What is recorded").
 */

import { build, type Histogram, type JsHistogram } from "hdr-histogram-js";
import type { Address, OperationId, Outcome } from "../machine.ts";
import { add, createInFlight, find, numbersOf, remove, removeAll } from "../structures/in-flight.ts";
import type { Nanos } from "../units.ts";

/** Three significant digits from 1 ns to 100 s: 0.1 % relative error. */
function latencyHistogram(): Histogram {
  return build({
    lowestDiscernibleValue: 1,
    highestTrackableValue: LATENCY_NANOS_MAX,
    numberOfSignificantValueDigits: 3,
    bitBucketSize: 32,
    useWebAssembly: false,
  });
}
const LATENCY_NANOS_MAX: Nanos = 100_000_000_000;

/**
 * One line of a history; an operation without a completion is pending. Lines are in the order of steps. Their times are not
 * quite: a step takes effect on clients when its input has been taken in, which costs one step more than another.
 */
export interface HistoryEvent {
  readonly type: "invoke" | Outcome;
  readonly operation: OperationId;
  readonly name: string;
  readonly process: Address;
  readonly timeNanos: Nanos;
  readonly value: unknown;
}

/** Latencies in nanoseconds with three significant digits: what may be asked of them. */
export interface LatencyHistogram {
  readonly totalCount: number;
  readonly maxValue: number;
  readonly minNonZeroValue: number;
  readonly mean: number;
  readonly stdDeviation: number;
  /** The smallest value that so many percent (0 to 100) are not above. */
  getValueAtPercentile(percentile: number): number;
}

/** What is known of the operations of one name; counts, sums and the histogram are without those of the warm-up. */
export interface OperationStats {
  readonly name: string;
  /** Of those that succeeded. */
  readonly latency: LatencyHistogram;
  /** How many succeeded, failed, and ended with an unknown outcome. */
  count: number;
  failed: number;
  unknown: number;
  sumNanos: number;
  maxNanos: Nanos;
  /** Latencies of the current interval of the series, and what became of the finished ones. */
  readonly windowNanos: Nanos[];
  readonly completed: number[];
  readonly p50Nanos: (number | null)[];
  readonly p99Nanos: (number | null)[];
  /** When each operation completed with success and how long it took, parallel; empty unless asked for. */
  readonly completedAtNanos: Nanos[];
  readonly latenciesNanos: Nanos[];
  /** Those that failed or ended with an unknown outcome; empty unless completions are asked for. */
  readonly failures: {
    readonly outcome: "failed" | "unknown";
    readonly startNanos: Nanos;
    readonly endNanos: Nanos;
  }[];
}

/** What the recorder has of them: histograms that take more. */
interface Kept extends OperationStats {
  readonly latency: Histogram;
}

interface Running {
  name: string;
  process: Address;
  startNanos: Nanos;
  /** When the step came that began it. Its start is later by that step's CPU time, or earlier if it was late. */
  stepNanos: Nanos;
}

export interface RecorderOptions {
  /** Keep the history: every invocation and completion with its values. */
  readonly history: boolean;
  /** Width of an interval of the series; 0: no series. */
  readonly seriesIntervalNanos: Nanos;
  /** Operations completed before this moment do not enter histograms and counts; the series shows them. */
  readonly warmupNanos: Nanos;
  /** Keep the moment and the latency of every completion, so that any stretch of time can be looked at afterwards. */
  readonly completions?: boolean;
}

/**
 * What clients saw (`Simulation.recorder`): `results()` by operation, `history` if it was asked for, `counts()` of named counters, and what is
 * still `pending()`.
 */
export class Recorder {
  readonly history: HistoryEvent[] = [];
  readonly options: RecorderOptions;
  private readonly operations = new Map<string, Kept>();
  private readonly running = createInFlight<Running>();
  private readonly counters = new Map<string, number>();
  private nextOperation: OperationId = 0;

  /** @internal */
  constructor(options: RecorderOptions) {
    this.options = options;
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
    if (this.options.history) {
      this.history.push({ type: outcome, operation, name, process, timeNanos, value: output });
    }
    const stats = this.statsOf(name);
    if (outcome !== "ok") {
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
    stats.latency.recordValue(Math.min(latencyNanos, LATENCY_NANOS_MAX));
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

  private closeIntervalOf(stats: Kept): void {
    // Few enough to be sorted; to look through a histogram's tens of thousands of buckets took longer.
    const ascending = Float64Array.from(stats.windowNanos).sort();
    stats.completed.push(ascending.length);
    stats.p50Nanos.push(percentileOf(ascending, 50));
    stats.p99Nanos.push(percentileOf(ascending, 99));
    stats.windowNanos.length = 0;
  }

  /** Counters begin anew at the end of the warm-up. @internal */
  resetCounters(): void {
    this.counters.clear();
  }

  /** Operations begun and not completed, oldest first, with what is known of them. */
  pending(): {
    operation: OperationId;
    name: string;
    process: Address;
    startNanos: Nanos;
    stepNanos: Nanos;
  }[] {
    return numbersOf(this.running).map((operation) => ({ operation, ...find(this.running, operation)! }));
  }

  /** Per operation, by name in the order of first use. */
  results(): readonly OperationStats[] {
    return [...this.operations.values()];
  }

  counts(): ReadonlyMap<string, number> {
    return this.counters;
  }

  private statsOf(name: string): Kept {
    let stats = this.operations.get(name);
    if (stats === undefined) {
      stats = {
        name,
        latency: latencyHistogram(),
        count: 0,
        failed: 0,
        unknown: 0,
        sumNanos: 0,
        maxNanos: 0,
        windowNanos: [],
        completed: new Array<number>(this.intervals).fill(0),
        p50Nanos: new Array<null>(this.intervals).fill(null),
        p99Nanos: new Array<null>(this.intervals).fill(null),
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
        latency: copyOf(stats.latency),
        windowNanos: [...stats.windowNanos],
        completed: [...stats.completed],
        p50Nanos: [...stats.p50Nanos],
        p99Nanos: [...stats.p99Nanos],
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
      operations: Kept[];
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
        latency: copyOf(stats.latency),
        windowNanos: [...stats.windowNanos],
        completed: [...stats.completed],
        p50Nanos: [...stats.p50Nanos],
        p99Nanos: [...stats.p99Nanos],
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

/** The smallest value that so many percent are not above; null where there is nothing. */
function percentileOf(ascending: Float64Array, percent: number): Nanos | null {
  return ascending[Math.ceil((percent * ascending.length) / 100) - 1] ?? null;
}

/** A whole distribution: ascending latencies in nanoseconds, those that occurred, and how many operations had each; parallel. */
export function latencyBuckets(histogram: LatencyHistogram): {
  readonly latencies: number[];
  readonly counts: number[];
} {
  const latencies: number[] = [];
  const counts: number[] = [];
  // `build` returns this class when it is told not to use WebAssembly. Its iterator works out the values of all buckets, of which nearly all are empty: in
  // short runs that took as long as the run.
  const buckets = histogram as JsHistogram;
  for (let i = 0, left = buckets.totalCount; left > 0; i++) {
    const count = buckets.getCountAtIndex(i);
    if (count === 0) continue;
    latencies.push(buckets.highestEquivalentValue(buckets.valueFromIndex(i)));
    counts.push(count);
    left -= count;
  }
  return { latencies, counts };
}

function copyOf(histogram: Histogram): Histogram {
  const copy = latencyHistogram();
  copy.add(histogram);
  return copy;
}
