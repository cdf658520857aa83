/** Runs the scenarios of data/real, and puts their results next to the recorded ones. */

import { join } from "node:path";
import { ROOT } from "../../build/docs/markdown.ts";
import { simulate } from "../../experiments/library.ts";
import type { VariantResult } from "../../experiments/result/result.ts";
import { type Estimate, estimate } from "../../sim/metrics/statistics.ts";
import { MILLISECOND } from "../../sim/units.ts";
import { recordedCase, replay } from "./cases.ts";
import { namesIn, RECORDINGS, rowsOf } from "./recordings.ts";

/** Returns the result of each variant of a recorded scenario, such as "kills/kill-go-process". */
export async function run(scenario: string, ...set: string[]): Promise<readonly VariantResult[]> {
  return (await simulate(join(ROOT, RECORDINGS, `${scenario}.yaml`), { set, jobs: 1 })).variants;
}

/** A quantity on the real system and in bokisim. */
export interface Pair<T> {
  readonly real: T;
  readonly simulated: T;
}

export interface CutPoint {
  readonly localMs: number;
  readonly globalMs: number;
  readonly load: string;
  /** The mean append latency, with its interval over cluster starts or replications. */
  readonly meanMs: Pair<Estimate>;
  readonly perSecond: Pair<number>;
  /** The mean latency of each start of the real cluster. */
  readonly startsMs: readonly number[];
}

export async function cutPoints(...set: string[]): Promise<CutPoint[]> {
  const all = rowsOf<"localMs" | "globalMs" | "load" | "meanMs" | "perSecond">("cuts/starts.csv");
  const points: CutPoint[] = [];
  for (const name of namesIn("cuts")) {
    for (const { variant: load, operations } of await run(`cuts/${name}`, ...set)) {
      const starts = all.filter((row) => `cuts-${row.localMs}-${row.globalMs}` === name && row.load === load);
      const startsMs = starts.map(({ meanMs }) => Number(meanMs));
      const { meanNanos, throughputPerSecond } = operations.find(({ operation }) => operation === "append")!;
      const { mean, low, high } = meanNanos;
      points.push({
        localMs: Number(starts[0]!.localMs),
        globalMs: Number(starts[0]!.globalMs),
        load,
        meanMs: {
          real: estimate(startsMs),
          simulated: { mean: mean / MILLISECOND, low: low! / MILLISECOND, high: high! / MILLISECOND },
        },
        perSecond: {
          real: estimate(starts.map(({ perSecond }) => Number(perSecond))).mean,
          simulated: throughputPerSecond.mean,
        },
        startsMs,
      });
    }
  }
  return points.sort((a, b) => b.load.localeCompare(a.load) || a.localMs - b.localMs);
}

export interface PoolPoint {
  readonly name: string;
  /** The final size of the pool in each run. */
  readonly workers: Pair<readonly number[]>;
  /** The number of calls that completed in each run. */
  readonly completed: Pair<readonly number[]>;
}

/** The `minWorkers` of every application in data/real/pools. */
const INITIAL_WORKERS = 4;

export async function poolPoint(name: string, seeds: number): Promise<PoolPoint> {
  const seconds = rowsOf<"scenario" | "run" | "completed">("pools/seconds.csv").filter(
    ({ scenario }) => scenario === name,
  );
  const requests = rowsOf<"scenario" | "run">("pools/worker-requests.csv").filter(
    ({ scenario }) => scenario === name,
  );
  const runs = [...new Set(seconds.map((row) => row.run))];
  const results: VariantResult[] = [];
  for (let seed = 1; seed <= seeds; seed++) results.push(...(await run(`pools/${name}`, `seed=${seed}`)));
  return {
    name,
    workers: {
      real: runs.map((each) => INITIAL_WORKERS + requests.filter((row) => row.run === each).length),
      simulated: results.map(({ series }) => series.pools!.functions[0]!.workers.at(-1)!),
    },
    completed: {
      real: runs.map((each) =>
        seconds.reduce((sum, row) => sum + (row.run === each ? Number(row.completed) : 0), 0),
      ),
      simulated: results.map(succeeded),
    },
  };
}

const succeeded = ({ operations }: VariantResult): number =>
  operations.find(({ operation }) => operation === "request")!.count;

export const RESPONSES = ["status200", "status404", "noAnswer"] as const;
type Responses = Readonly<Record<(typeof RESPONSES)[number], number>>;

export interface KillPoint {
  readonly name: string;
  readonly real: readonly Responses[];
  readonly simulated: Responses;
}

export async function killPoint(name: string, ...set: string[]): Promise<KillPoint> {
  const [result] = await run(`kills/${name}`, ...set);
  const failures = result!.failures?.find(({ operation }) => operation === "request");
  const { failed = 0, unanswered = 0, httpStatuses = [] } = failures ?? {};
  if (httpStatuses.some((status) => status !== 404))
    throw new Error(`${name} has responses that the recordings do not count: ${httpStatuses.join(", ")}`);
  return {
    name,
    real: rowsOf<"scenario" | keyof Responses>("kills/results.csv")
      .filter(({ scenario }) => scenario === name)
      .map((row) => ({
        status200: Number(row.status200),
        status404: Number(row.status404),
        noAnswer: Number(row.noAnswer),
      })),
    simulated: { status200: succeeded(result!), status404: failed, noAnswer: unanswered },
  };
}

export interface StallPoint {
  readonly pauseMs: number;
  readonly trials: number;
  readonly aborted: Pair<number>;
}

/** Pauses an idle sequencer for each recorded length, as often as in the recording. */
export function stallPoints(): StallPoint[] {
  const rows = rowsOf<"plannedMs" | "outcome">("other/stalls.csv");
  const idle = { ...recordedCase("pause-storage-1s"), requests: [] };
  const pingNanos = idle.settings.zookeeperSessionTimeoutNanos! / 3;
  const lengths = [...new Set(rows.map(({ plannedMs }) => Number(plannedMs)))].filter((ms) => ms > 0);
  return lengths.map((pauseMs) => {
    const trials = rows.filter(({ plannedMs }) => Number(plannedMs) === pauseMs);
    const simulated = trials.filter((_, trial) => {
      // The pauses begin at evenly spaced phases of the session's pings.
      const atNanos = Math.round((pingNanos * trial) / trials.length);
      const forNanos = pauseMs * MILLISECOND;
      const fault = { kind: "pause", of: { names: ["sequencer-2"] } } as const;
      const healNanos = atNanos + forNanos + Math.ceil(2 * pingNanos);
      return (
        replay({ ...idle, faults: { timed: [{ atNanos, forNanos, fault }] }, healNanos }).exited.length > 0
      );
    });
    const real = trials.filter(({ outcome }) => outcome === "aborted");
    return { pauseMs, trials: trials.length, aborted: { real: real.length, simulated: simulated.length } };
  });
}
