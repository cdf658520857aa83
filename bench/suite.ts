/**
 * The benchmark harness. Contenders run in interleaved rounds, so that background load affects all of them
 * equally, and the median round is reported. Each program's result is also checked for correctness.
 *
 * Rates are per second of CPU time. On a shared machine, trust only ratios within one run, and only
 * differences above 20%.
 */

import { median } from "../sim/metrics/sum.ts";

export interface Options {
  /** Runs fewer and shorter rounds. The results are too noisy to quote. */
  readonly quick: boolean;
  /** Further Node executables with which the `echo` suite measures bokisim. */
  readonly otherNodes: readonly string[];
  /** A folder in which another version is installed, for the suites that compare with one. */
  readonly baseline?: string | undefined;
}

export interface Row {
  /** The name of the measurement, such as "HOLD, 1,000 pending". */
  readonly measure: string;
  readonly program: string;
  /** Undefined when the program is not installed, or when `compared` has the figures. */
  readonly perSecond: number | undefined;
  /** The unit counted, such as "events" or "customers". */
  readonly unit: string;
  /** The rate relative to the suite's baseline, such as "1.8 x". */
  readonly compared: string;
  /**
   * Whether the program's result is correct. A text starting with WRONG, BELOW or ABOVE fails the benchmark.
   */
  readonly check: string;
}

/** The `run` export of a benchmark module. */
export type Suite = (options: Options) => Promise<Row[]>;

/** The measurement of one round of one program. */
export interface Round {
  readonly count: number;
  readonly cpuSeconds: number;
  /** The quantity that is checked for correctness, such as a mean population or a mean waiting time. */
  readonly result: number;
}

export interface Contender {
  readonly program: string;
  /** Undefined when the program is not installed. */
  round(): Round | undefined;
}

export interface Comparison {
  readonly measure: string;
  readonly unit: string;
  /** The expected `Round.result`. `toleranceRatio` is the relative error allowed. */
  readonly expected: number;
  readonly toleranceRatio: number;
  /** The first contender is the baseline. */
  readonly contenders: readonly Contender[];
}

export function roundsOf(options: Options): number {
  return options.quick ? 3 : 7;
}

/** Runs all contenders in interleaved rounds, after one warm-up round each. */
export function compare(comparison: Comparison, rounds: number): Row[] {
  const { measure, unit, contenders, expected, toleranceRatio } = comparison;
  const installed = contenders.map(({ round }) => round() !== undefined);
  const results: Round[][] = contenders.map(() => []);
  for (let n = 0; n < rounds; n++) {
    for (const [i, { round }] of contenders.entries()) {
      const result = installed[i] ? round() : undefined;
      if (result !== undefined) results[i]!.push(result);
    }
  }
  const rates = results.map((of) =>
    of.length === 0 ? undefined : median(of.map((r) => r.count / r.cpuSeconds)),
  );
  return contenders.map(({ program }, i) => {
    const perSecond = rates[i];
    if (perSecond === undefined)
      return { measure, program, unit, perSecond, compared: "", check: "not installed" };
    const result = median(results[i]!.map((r) => r.result));
    const right = Math.abs(result / expected - 1) <= toleranceRatio;
    return {
      measure,
      program,
      perSecond,
      unit,
      compared: i === 0 ? "" : `${contenders[0]!.program} is ${(rates[0]! / perSecond).toFixed(2)} x`,
      check: `${right ? "ok" : "WRONG"}: ${result.toPrecision(4)}, expected ${expected.toPrecision(4)}`,
    };
  });
}

/** Runs `work` and returns the seconds of CPU time that this process took for it. */
export function cpuSecondsOf(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}
