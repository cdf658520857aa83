/**
 * Predicts a station's times in every recording for a given limit, and compares them with the recorded times.
 *
 * The time that a visit needs comes from the lowest load. That recording has some queueing too, so its times are
 * first shortened until a replay with the limit gives them back.
 */

import { mean, sum } from "../../../sim/metrics/sum.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import type { Timed } from "../executions.ts";
import { ascending, distributionsDiffer, quantile } from "../numbers.ts";
import { hasAllArrivals } from "../recording.ts";
import { impliedTimes, type Pass, passesOf, type Queue, replay } from "./queue.ts";
import { concurrencyOf, type Load, type Station, type Visit } from "./stations.ts";

export interface Limit extends Queue {
  /** Multiplies the needed times. Near saturation, even their sampling error changes the queueing greatly. */
  readonly scale: number;
}

export const NO_LIMIT: Limit = {
  discipline: "fifo",
  servers: 1,
  share: 0,
  holdsDuringCalls: false,
  scale: 1,
};

/** Both are logarithms of predicted over recorded time, so 0.1 is about 10%. */
export interface Mismatch {
  /** The mean error above the lowest load. Positive if the limit causes too much queueing. */
  readonly bias: number;
  /** The root mean square error of the percentiles at all loads. */
  readonly error: number;
}

/** The arrivals of one recording, each with a time that was sampled from its class. */
interface Trial {
  readonly passes: readonly Pass[];
  /** For each arrival, an index into the lowest load's visits. */
  readonly picks: Int32Array;
  /** For each service or store, its arrivals and its recorded times in ascending order. */
  readonly parts: readonly { readonly arrivals: readonly number[]; readonly recorded: Float64Array }[];
}

/** The visits of one class at the lowest load, which are adjacent, and the arrivals that replay them. */
interface VisitClass {
  readonly from: number;
  readonly count: number;
  readonly arrivals: number[];
}

const PROBABILITIES = [0.25, 0.5, 0.75, 0.9, 0.97];
/** Times are shortened in bands between these percentiles, because queueing affects mostly the upper ones. */
const BANDS = [0, 0.25, 0.5, 0.7, 0.85, 0.95, 1];
const BANDED_VISITS_MIN = 40;
const CLOSE_MAX = 0.02;
const SHORTENING_ROUNDS = 8;
/** Differences far below this time do not count, because the simulator's own overhead hides them. */
const FLOOR_NANOS = 50_000;

export class StationModel {
  readonly station: Station;
  /** The relative standard error of the mean time at the lowest load. */
  readonly noise: number;
  /** Whether the recordings have every arrival, so that a queue can explain the wait of each visit. */
  readonly canConfirm: boolean;
  /** The visits at the lowest load, by class and then by time. */
  private readonly visits: readonly Visit[];
  private readonly classes = new Map<string, VisitClass>();
  private readonly trials: readonly Trial[];
  private readonly shortened = new Map<string, Float64Array>();

  constructor(station: Station) {
    this.station = station;
    this.canConfirm = station.loads.every(({ recording }) => hasAllArrivals(recording));
    const groups = Map.groupBy(station.loads[0]!.visits, (visit) => visit.class);
    let [from, squares] = [0, 0];
    for (const [name, own] of groups) {
      own.sort((a, b) => a.nanos - b.nanos);
      this.classes.set(name, { from, count: own.length, arrivals: [] });
      from += own.length;
      const times = withoutOutliers(Float64Array.from(own, ({ nanos }) => nanos));
      const centre = mean(times);
      squares += sum(times.map((nanos) => (nanos - centre) ** 2));
    }
    this.visits = [...groups.values()].flat();
    this.noise = Math.sqrt(squares) / sum(this.visits.map(({ nanos }) => nanos + FLOOR_NANOS));
    this.trials = station.loads.map((load) => this.trialOf(load));
    for (const [i, { visit }] of this.trials[0]!.passes.flat().entries())
      this.classes.get(visit.class)!.arrivals.push(i);
  }

  mismatch(limit: Limit): Mismatch {
    const needed = this.needed(limit);
    const rows = this.trials.flatMap((trial, load) => {
      const times = timesIn(trial, needed, limit);
      return trial.parts.map(({ arrivals, recorded }) => {
        const predicted = gathered(times, arrivals).sort();
        const errors = PROBABILITIES.map((at) => logRatio(quantile(predicted, at), quantile(recorded, at)));
        return {
          weight: recorded.length / this.station.loads[load]!.visits.length,
          bias: load === 0 ? 0 : logRatio(mean(withoutOutliers(predicted)), mean(withoutOutliers(recorded))),
          square: mean(errors.map((error) => error ** 2)),
        };
      });
    });
    return {
      bias: sum(rows.map(({ weight, bias }) => weight * bias)) / (this.trials.length - 1),
      error: Math.sqrt(sum(rows.map(({ weight, square }) => weight * square)) / this.trials.length),
    };
  }

  /**
   * Subtracts from each visit the wait that this queue would have caused. If the real queue is like this one, the
   * remaining times have the same distribution at the lowest and the highest load. Returns their variance at the
   * highest load. Returns Infinity if the distributions differ, or arrivals are unknown.
   */
  residualVariance(queue: Queue): number {
    if (!this.canConfirm) return Infinity;
    const [lowPass = [], highPass = []] = [this.trials[0]!.passes[0], this.trials.at(-1)!.passes[0]];
    const { times, variance } = impliedTimes(highPass, queue);
    const low = timesByStation(lowPass, impliedTimes(lowPass, queue).times);
    // A node must explain each of its services. In their mixture, a wait can move from one to another unnoticed.
    for (const [name, high] of timesByStation(highPass, times))
      if (!areAlike(low.get(name)!, high)) return Infinity;
    return variance + FLOOR_NANOS ** 2;
  }

  /** Returns the mean time at the highest load relative to that of the same calls at the lowest: 0.1 is 10% more. */
  slowdown(): number {
    const trial = this.trials.at(-1)!;
    const times = timesIn(trial, this.needed(NO_LIMIT), NO_LIMIT);
    const growth = trial.parts.map(({ arrivals, recorded }) =>
      logRatio(mean(withoutOutliers(recorded)), mean(withoutOutliers(gathered(times, arrivals).sort()))),
    );
    return growth.length === 0 ? 0 : Math.expm1(mean(growth));
  }

  /** Returns the mean number of busy servers in each replica at the highest load. */
  busyServers(limit: Limit): number {
    const load = this.station.loads.at(-1)!;
    const { picks } = this.trials.at(-1)!;
    const own = picks.length === 0 ? 0 : limit.share * mean(gathered(this.needed(limit), picks));
    return (
      concurrencyOf(load, ({ callsNanos }) => own + (limit.holdsDuringCalls ? callsNanos : 0)) / load.replicas
    );
  }

  /** Returns the times of the lowest load without the queueing that the limit causes. */
  timesWithoutQueueing(limit: Limit): [Timed, number][] {
    const needed = this.needed(limit);
    return this.visits.map(({ source }, i) => [source, needed[i]!]);
  }

  private needed(limit: Limit): Float64Array {
    const key = `${limit.discipline} ${limit.servers} ${limit.share} ${limit.holdsDuringCalls}`;
    if (!this.shortened.has(key)) this.shortened.set(key, this.shorten(limit));
    return this.shortened.get(key)!.map((nanos) => nanos * limit.scale);
  }

  /** Deconvolves by fixed-point iteration. Each step is damped, because queueing grows faster than the times. */
  private shorten(queue: Queue): Float64Array {
    const recorded = Float64Array.from(this.visits, ({ nanos }) => nanos);
    const needed = recorded.slice();
    for (let round = 0; round < SHORTENING_ROUNDS && queue.share > 0; round++) {
      const times = timesIn(this.trials[0]!, needed, queue);
      for (const { from, count, arrivals } of this.classes.values()) {
        const predicted = gathered(times, arrivals).sort();
        const repeats = arrivals.length / count;
        const edges = (count < BANDED_VISITS_MIN ? [0, 1] : BANDS).map((at) => Math.round(at * count));
        for (let band = 1; band < edges.length; band++) {
          const [low, high] = [edges[band - 1]!, edges[band]!];
          const wanted = mean(recorded.subarray(from + low, from + high));
          const ratio = (wanted + 1) / (mean(predicted.subarray(low * repeats, high * repeats)) + 1);
          const factor = Math.sqrt(Math.max(0.5, ratio));
          for (let i = from + low; i < from + high; i++)
            needed[i] = Math.min(recorded[i]!, needed[i]! * factor);
        }
        needed.subarray(from, from + count).sort();
      }
    }
    return needed;
  }

  private trialOf(load: Load): Trial {
    const visits = load.visits.filter((visit) => this.classes.has(visit.class));
    const passes = passesOf({ ...load, visits });
    const arrivals = passes.flat().map(({ visit }) => visit);
    const random = streamFor(1, "times");
    const picks = new Int32Array(arrivals.length);
    for (const [name, own] of Map.groupBy([...arrivals.keys()], (i) => arrivals[i]!.class)) {
      const { from, count } = this.classes.get(name)!;
      // Shuffled quantiles have exactly the recorded distribution, which independent samples would not.
      const shuffled = own.map((i) => ({ i, order: random.next32() })).sort((a, b) => a.order - b.order);
      for (const [rank, { i }] of shuffled.entries())
        picks[i] = from + Math.floor(((rank + 0.5) * count) / own.length);
    }
    const indices = Map.groupBy([...arrivals.keys()], (i) => arrivals[i]!.station);
    const parts = [...Map.groupBy(visits, ({ station }) => station)].map(([name, own]) => ({
      arrivals: indices.get(name)!,
      recorded: Float64Array.from(own, ({ nanos }) => nanos).sort(),
    }));
    return { passes, picks, parts };
  }
}

const timesIn = ({ passes, picks }: Trial, needed: Float64Array, queue: Queue): Float64Array =>
  replay(passes, gathered(needed, picks), queue);

/** Returns the times of each service or store in ascending order. */
function timesByStation(pass: Pass, times: readonly number[]): Map<string, number[]> {
  const groups = Map.groupBy([...pass.keys()], (i) => pass[i]!.visit.station);
  return new Map([...groups].map(([name, own]) => [name, ascending(own.map((i) => times[i]!))]));
}

/** Constant times differ by their rounding alone, which the statistical test would find significant. */
const areAlike = (a: readonly number[], b: readonly number[]): boolean =>
  PROBABILITIES.every((at) => Math.abs(logRatio(quantile(a, at), quantile(b, at))) < CLOSE_MAX) ||
  !distributionsDiffer(a, b);

const logRatio = (a: number, b: number): number => Math.log((a + FLOOR_NANOS) / (b + FLOOR_NANOS));

/** Caps sorted times at their 99th percentile. */
function withoutOutliers(sorted: Float64Array): Float64Array {
  const cap = quantile(sorted, 0.99);
  return sorted.map((nanos) => Math.min(nanos, cap));
}

function gathered(values: Float64Array, indices: ArrayLike<number>): Float64Array {
  const result = new Float64Array(indices.length);
  for (let i = 0; i < indices.length; i++) result[i] = values[indices[i]!]!;
  return result;
}
