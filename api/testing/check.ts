/** `runOnce` and `checkEveryFault`: choose the runs of a test, and shrink the first that fails. */

import { FUNCTION_FAULTS, type IssuedRequest, singleFaults } from "../../models/system/operations/faults.ts";
import { deploymentOf, type TestDeployment } from "./deployment.ts";
import { differenceOf, failureOf } from "./failure.ts";
import { furtherRuns, type TriedFault } from "./further-runs.ts";
import { expectOptions } from "./options.ts";
import { type Body, type Run, runBody } from "./run.ts";
import { parseSchedule, type Schedule } from "./schedule.ts";
import type { CheckOptions, Cluster, Coverage, TestFunctions, TestOptions } from "./types.ts";

const SINGLE_RUNS_MAX = 2_000;
/** By default, a small test uses the time that Vitest's timeout of 5 s leaves it, and every test gets some further runs. */
const RUNS_MIN = 80;
const FURTHER_RUNS_MIN = 20;
/** The interleavings in which shrinking looks for the same failure without any fault. */
const FAULT_FREE_ATTEMPTS = 8;

/**
 * Runs a test's body once on a new simulated cluster, and returns its result. The only faults are those that the body
 * injects. Rejects with the body's error, extended by the operations that led to it.
 */
export async function runOnce<Functions extends TestFunctions, Value>(
  functions: Functions,
  body: (cluster: Cluster<Functions>) => Value | Promise<Value>,
  options: TestOptions = {},
): Promise<Value> {
  expectOptions("runOnce", body, options);
  const { outcome } = await firstRun(deploymentOf(functions, options), body as Body);
  return (outcome as { readonly value: Value }).value;
}

/**
 * Runs a test's body without faults, and then with a crash, a timeout and a stall before and after each operation. It
 * continues with other interleavings, pairs of faults and failures of nodes. Rejects with the error of the first run that
 * fails, extended by its faults, its operations and the option that replays it.
 */
export async function checkEveryFault<Functions extends TestFunctions>(
  functions: Functions,
  body: (cluster: Cluster<Functions>) => unknown,
  options: CheckOptions = {},
): Promise<Coverage> {
  expectOptions("checkEveryFault", body, options);
  const deployment = deploymentOf(functions, options);
  const { faults: selected = [...FUNCTION_FAULTS, "node"], replay } = options;
  const kinds = [...FUNCTION_FAULTS, "duplicate" as const].filter((kind) => selected.includes(kind));
  const faultsAt = (requests: readonly IssuedRequest[]) =>
    singleFaults(requests, kinds).filter(({ kind, when, call }) =>
      // The test's own calls are only duplicated. A function's worker cannot send two copies of a call at once.
      call === 0 ? kind === "duplicate" : kind !== "duplicate" || when === "after",
    );
  const baseline = await firstRun(deployment, body as Body);
  const { requests } = baseline.monitor;
  const singles = faultsAt(requests);
  const tried: TriedFault[] = [];
  const counts = { runs: 1, interleavings: 0, pairs: 0, nodeFailures: 0 };
  const coverage = (): Coverage => ({
    ...counts,
    operations: requests.filter(({ call }) => call > 0).length,
    singleFaults: { tried: tried.length, total: singles.length },
    isComplete: tried.length === singles.length,
  });
  if (replay !== undefined) {
    console.warn(
      "checkEveryFault made only the run of the option replay. Remove that option to check every fault.",
    );
    return coverage();
  }

  if (baseline.history.every(({ outcome }) => outcome !== "ok"))
    console.warn("In the run without faults, every call failed. The test may check nothing.");
  const run = (schedule: Schedule): Promise<Run> => runBody(deployment, body as Body, schedule);
  async function attempt(schedule: Schedule): Promise<Run> {
    counts.runs++;
    const result = await run(schedule);
    if (!hasFailed(result)) return result;
    const smallest = await shrunk(result, run, hasConcurrency(baseline));
    const difference = differenceOf(smallest, await run(smallest.schedule));
    throw failureOf(smallest, deployment, {
      subject: `Run ${counts.runs} failed`,
      hasReplay: true,
      difference,
    });
  }

  const { runs: runsMax = defaultRuns(singles.length) } = options;
  if (counts.runs < runsMax) {
    counts.runs++;
    const difference = differenceOf(baseline, await run(baseline.schedule));
    if (difference !== undefined)
      throw new Error(`two runs of the test without faults differ:\n${difference}`);
  }
  for (const fault of singles.slice(0, runsMax - counts.runs)) {
    const { monitor } = await attempt({ ...baseline.schedule, faults: [fault] });
    tried.push({ fault, later: monitor.requests.slice(monitor.injected[0]?.requestsBefore ?? Infinity) });
  }
  if (tried.length < singles.length)
    console.warn(
      `checkEveryFault tried only ${tried.length} of ${singles.length} single faults. Set the option runs to at least ${singles.length + 2} to try them all.`,
    );
  const further = furtherRuns({
    seed: baseline.schedule.seed,
    requests,
    tried,
    faultsAt,
    hasNodeFaults: selected.includes("node"),
  });
  while (counts.runs < runsMax) {
    const { kind, schedule } = further.next().value;
    const { injected } = (await attempt(schedule)).monitor;
    counts[injected.length < schedule.faults.length ? "interleavings" : kind]++;
  }
  return coverage();
}

/** The first two runs have no fault. */
const defaultRuns = (singles: number): number =>
  singles > SINGLE_RUNS_MAX ? 2 + SINGLE_RUNS_MAX : Math.max(RUNS_MIN, 2 + singles + FURTHER_RUNS_MIN);

const hasFailed = ({ outcome }: Run): boolean => "error" in outcome;

/** Makes the run without faults, or the one to replay. Throws unless it passes. */
async function firstRun(deployment: TestDeployment, body: Body): Promise<Run> {
  const { seed = 1, replay } = deployment.options;
  const schedule =
    replay === undefined ? { seed, hasDelays: false, faults: [] } : parseSchedule(replay, deployment);
  const run = await runBody(deployment, body, schedule);
  if (hasFailed(run)) throw failureOf(run, deployment, { subject: "The run failed", hasReplay: false });
  if (Object.keys(run.monitor.executions).length === 0)
    throw new Error("no function ran, so the test checked nothing; call one with await cluster.call(...)");
  for (const doubt of run.doubts) console.warn(doubt);
  if (run.monitor.injected.length < schedule.faults.length)
    console.warn(
      "The replayed run never reached one of its faults, because the functions or the test have changed.",
    );
  return run;
}

/** Whether several executions made requests, so that their order could matter. */
const hasConcurrency = ({ monitor }: Run): boolean =>
  new Set(monitor.requests.filter(({ call }) => call > 0).map(({ method, call }) => `${method} ${call}`))
    .size > 1;

/** Removes faults and delays from a failing run, for as long as it still fails. */
async function shrunk(
  failed: Run,
  run: (schedule: Schedule) => Promise<Run>,
  mayRace: boolean,
): Promise<Run> {
  const { seed, hasDelays, faults } = failed.schedule;
  const races = Array.from(
    { length: mayRace && faults.length > 0 ? FAULT_FREE_ATTEMPTS : 0 },
    (_, i) => seed + 1 + i,
  );
  const smaller: Schedule[] = [
    ...(faults.length > 1 || hasDelays
      ? faults.map((fault) => ({ seed, hasDelays, faults: faults.filter((each) => each !== fault) }))
      : []),
    ...races.map((other) => ({ seed: other, hasDelays: true, faults: [] })),
    ...(hasDelays ? [{ seed, hasDelays: false, faults }] : []),
  ];
  for (const schedule of smaller) {
    const result = await run(schedule);
    if (hasFailed(result)) return shrunk(result, run, false);
  }
  return failed;
}
