/** `runOnce` and `checkEveryFault`: choose the runs of a test, and shrink the first that fails. */

import { deploymentOf, methodOf, type TestDeployment } from "./deployment.ts";
import { expectingAwait, reportDoubt } from "./doubts.ts";
import { differenceOf, failureOf, replayOf } from "./failure.ts";
import { faultSpaceOf } from "./fault-space.ts";
import { type FurtherRun, furtherRuns, retryPairs, type TriedFault } from "./further-runs.ts";
import { judgedByWaiting } from "./long-wait.ts";
import { differOnlyInIds } from "./module-state.ts";
import { expectOptions } from "./options.ts";
import { type Body, type Run, runBody } from "./run.ts";
import { parseSchedule, type Schedule } from "./schedule.ts";
import { hasFailed, shrunk } from "./shrink.ts";
import type { CheckOptions, Cluster, Coverage, TestFunctions, TestOptions } from "./types.ts";

const SINGLE_RUNS_MAX = 2_000;
/** By default, a small test uses the time that Vitest's timeout of 5 s leaves it, and every test gets some further runs. */
const RUNS_MIN = 80;
const FURTHER_RUNS_MIN = 18;
const RETRY_PAIRS_MAX = 40;
/** During a long fault, a run may do this much more work than three runs without faults. */
const SPARE_WORK = 30_000;

const DOUBTS = {
  early:
    "The body failed during a long stall or before a late restart, which proves nothing. Call cluster.settle() before you check the data, or limit stalls with the option stall.",
  busy: "A run with a long stall or a late restart was abandoned, because a function or the body kept polling, or a node stayed down. Poll less often, or limit stalls with the option stall.",
  waited:
    "The body failed after it had waited for a long stall or a late restart, but it also fails if it only waits that long, so the run proves nothing. Let the test's own tokens and deadlines outlast the wait of up to 70 minutes, or limit stalls with the option stall.",
  false: "The body returned false, but only an error fails a run. Use an assertion, such as expect(...).",
} as const;

/**
 * Runs a test's body once on a new simulated cluster, and returns its result. The only faults are those that the body
 * injects. Rejects with the body's error, extended by the operations that led to it.
 */
export function runOnce<Functions extends TestFunctions, Value>(
  functions: Functions,
  body: (cluster: Cluster<Functions>) => Value | Promise<Value>,
  options: TestOptions = {},
): Promise<Value> {
  return expectingAwait("runOnce", options, async () => {
    expectOptions("runOnce", body, options);
    const { outcome } = await firstRun(deploymentOf(functions, options), body as Body);
    return (outcome as { readonly value: Value }).value;
  });
}

/**
 * Runs a test's body without faults, and then with each kind of fault, such as a crash or a timeout, at each
 * operation. It continues with other interleavings, pairs of faults and failures of nodes. Rejects with the error of the first run that
 * fails, extended by its faults, its operations and the option that replays it.
 */
export function checkEveryFault<Functions extends TestFunctions>(
  functions: Functions,
  body: (cluster: Cluster<Functions>) => unknown,
  options: CheckOptions = {},
): Promise<Coverage> {
  return expectingAwait("checkEveryFault", options, async () => {
    expectOptions("checkEveryFault", body, options);
    return search(deploymentOf(functions, options), body as Body, options);
  });
}

async function search(deployment: TestDeployment, body: Body, options: CheckOptions): Promise<Coverage> {
  const baseline = await firstRun(deployment, body);
  const space = faultSpaceOf(baseline, deployment, options);
  const { singles, requests } = space;
  const operations = requests.filter(({ call }) => call > 0);
  const tried: TriedFault[] = [];
  const counts = { runs: 1, interleavings: 0, pairs: 0, nodeFailures: 0 };
  function coverage(): Coverage {
    const isComplete = tried.length >= space.needed;
    const singleFaults = { tried: tried.length, total: isComplete ? tried.length : singles.length };
    return { ...counts, operations: operations.length, singleFaults, isComplete };
  }
  const doubt = (text: string): void => reportDoubt(text, options);
  const reported = new Set<keyof typeof DOUBTS>();
  function doubtOnce(result: Run): void {
    const kind =
      result.inconclusive ??
      ("value" in result.outcome && result.outcome.value === false ? "false" : undefined);
    if (kind === undefined || reported.has(kind)) return;
    reported.add(kind);
    doubt(`${DOUBTS[kind]} The option ${replayOf(result, deployment)} repeats that run.`);
  }
  doubtOnce(baseline);
  if (options.replay !== undefined) {
    doubt("checkEveryFault made only the run of the option replay. Remove that option to check every fault.");
    return coverage();
  }
  for (const [name, error] of baseline.callErrors)
    if (error !== undefined && !hasReturnedLate(baseline, name, error))
      doubt(
        `In the run without faults, every call failed that the body made to ${name}, so the test may check nothing. The first error was: ${error.message}.`,
      );
  if (singles.length + space.nodeFaults.length === 0 && options.faults?.length !== 0)
    doubt(
      "checkEveryFault found no operation at which it can place a fault, so it checks no failure. A call of a mock is not an operation; wrap the mock in external(...).",
    );

  const run = (schedule: Schedule): Promise<Run> =>
    runBody(deployment, body, schedule, 3 * baseline.work + SPARE_WORK);
  const hasSeveralCalls = new Set(operations.map(({ method, call }) => `${method} ${call}`)).size > 1;
  async function attempt(schedule: Schedule): Promise<Run> {
    counts.runs++;
    const result = await judgedByWaiting(await run(schedule), run);
    doubtOnce(result);
    if (!hasFailed(result)) return result;
    const smallest = await shrunk(result, run, hasSeveralCalls);
    const difference = differenceOf(smallest, await run(smallest.schedule), differOnlyInIds);
    throw failureOf(smallest, deployment, {
      subject: `Run ${counts.runs} failed`,
      hasReplay: true,
      difference,
    });
  }
  async function attemptFurther({ kind, schedule }: FurtherRun): Promise<void> {
    const { injected } = (await attempt(schedule)).monitor;
    counts[injected.length < schedule.faults.length ? "interleavings" : kind]++;
  }

  // The first two runs have no fault.
  let { runs: runsMax = 2 + SINGLE_RUNS_MAX } = options;
  if (counts.runs < runsMax) {
    counts.runs++;
    expectRepeatable(baseline, await run(baseline.schedule));
  }
  for (const fault of singles.slice(0, runsMax - counts.runs)) {
    const { monitor } = await attempt({ ...baseline.schedule, faults: [fault] });
    tried.push({ fault, later: monitor.requests.slice(monitor.injected[0]?.requestsBefore ?? Infinity) });
  }
  if (tried.length < singles.length) {
    const untried =
      tried.length < space.needed
        ? `tried only ${tried.length} of ${singles.length} single faults`
        : `tried every crash, timeout and stall, but had no run left for ${singles.length - tried.length} of the faults late, lag and long`;
    doubt(
      `checkEveryFault ${untried}. Set the option runs to at least ${singles.length + 2} to try them all.`,
    );
    return coverage();
  }
  // These pairs leave half of a given budget to the other runs.
  const pairsMax = Math.min(RETRY_PAIRS_MAX, Math.floor(((options.runs ?? Infinity) - counts.runs) / 2));
  const reserved = retryPairs(space, tried).slice(0, pairsMax);
  runsMax =
    options.runs === undefined
      ? Math.max(RUNS_MIN - reserved.length, counts.runs + FURTHER_RUNS_MIN)
      : options.runs - reserved.length;
  const mayVary = hasSeveralCalls || baseline.mayVary;
  const isEndless = mayVary || options.runs !== undefined;
  for (const further of furtherRuns(space, {
    seed: baseline.schedule.seed,
    tried,
    reserved,
    mayVary,
    isEndless,
  })) {
    if (counts.runs >= runsMax) break;
    await attemptFurther(further);
  }
  for (const faults of reserved)
    await attemptFurther({ kind: "pairs", schedule: { ...baseline.schedule, faults } });
  return coverage();
}

/** A long workflow outlasts the gateway's timeout, and still succeeds. */
const hasReturnedLate = ({ monitor }: Run, name: string, { message }: Error): boolean =>
  message === `the call of ${name} failed: timeout` &&
  monitor.trace!.executions.findLast(({ method }) => method === methodOf(name))?.hasReturned === true;

function expectRepeatable(first: Run, second: Run): void {
  const difference = differenceOf(first, second, differOnlyInIds);
  if (difference !== undefined) throw new Error(`two runs of the test without faults differ:\n${difference}`);
  const inIds = differenceOf(first, second);
  if (inIds !== undefined)
    console.warn(
      `Two runs without faults differ in what seem to be random IDs, so a replay will use other IDs:\n${inIds}`,
    );
}

/** Makes the run without faults, or the one to replay. Throws unless it passes. */
async function firstRun(deployment: TestDeployment, body: Body): Promise<Run> {
  const { seed = 1, replay } = deployment.options;
  const schedule =
    replay === undefined ? { seed, hasDelays: false, faults: [] } : parseSchedule(replay, deployment);
  const run = await runBody(deployment, body, schedule);
  if ("error" in run.outcome)
    throw failureOf(run, deployment, { subject: "The run failed", hasReplay: false });
  if (Object.keys(run.monitor.executions).length === 0)
    throw new Error("no function ran, so the test checked nothing; call one with await cluster.call(...)");
  for (const doubt of run.doubts) reportDoubt(doubt, deployment.options);
  if (run.monitor.injected.length < schedule.faults.length)
    reportDoubt(
      "The replayed run never reached one of its faults, because the functions or the test have changed.",
      deployment.options,
    );
  return run;
}
