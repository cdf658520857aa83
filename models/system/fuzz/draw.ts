/** Helpers with which case generators sample from a random stream. */

import { exp, log } from "../../../sim/random/deterministic-math.ts";
import type { RandomStream } from "../../../sim/random/streams.ts";

export interface Draw {
  /** Returns a uniform integer from `low` to `high`, inclusive. */
  between(low: number, high: number): number;
  chance(share: number): boolean;
  pick<T>(options: readonly T[]): T;
  /** Returns a key with probability proportional to its weight. */
  weighted<T extends string>(weights: Readonly<Record<T, number>>): T;
  /** Returns a log-uniform duration between the bounds, rounded to microseconds. */
  spread(lowNanos: number, highNanos: number): number;
  /** Returns a random subset of `count` options, in their original order. */
  some<T>(options: readonly T[], count: number): T[];
}

export function drawFrom(stream: RandomStream): Draw {
  const draw: Draw = {
    between: (low, high) => low + stream.below(high - low + 1),
    chance: (share) => stream.uniform() < share,
    pick: (options) => options[stream.below(options.length)]!,
    weighted(weights) {
      const names = Object.keys(weights) as (keyof typeof weights)[];
      let left = stream.uniform() * names.reduce((sum, name) => sum + weights[name], 0);
      for (const name of names) {
        left -= weights[name];
        if (left < 0) return name;
      }
      return names.findLast((name) => weights[name] > 0)!;
    },
    spread(lowNanos, highNanos) {
      const nanos = exp(log(lowNanos) + stream.uniform() * log(highNanos / lowNanos));
      return Math.max(1, Math.round(nanos / 1_000)) * 1_000;
    },
    some(options, count) {
      const left = [...options.keys()];
      while (left.length > count) left.splice(stream.below(left.length), 1);
      return left.map((i) => options[i]!);
    },
  };
  return draw;
}
