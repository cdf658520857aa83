/** `runOnce` and `checkEveryFault`: choose the runs of a test, and shrink the first that fails. */

import { captureSite, type Site } from "../../models/system/user-code/source-line.ts";
import { deploymentOf, methodOf, type TestDeployment } from "./deployment.ts";
import { expectingAwait, reportDoubt, reportWarning } from "./doubts.ts";
import { differenceOf, failureOf, replayOf } from "./failure.ts";
import { disableDebuggerSoon } from "./fakes/identity/breakpoints.ts";
import { faultSpaceOf } from "./fault-space.ts";
import { type FurtherRun, furtherRuns, interleaving, retryPairs, type TriedFault } from "./further-runs.ts";
import { judgedByWaiting } from "./long-wait.ts";
import { differOnlyInIds } from "./module-state/id-pools.ts";
import { expectOptions } from "./options.ts";
import { ErrorHandling } from "./retries/error-handling.ts";
import { FetchRetries } from "./retries/fetch-retries.ts";
import { followRetries, hasBackedOffTooLong, hasFailedAfterBackoff } from "./retries/retry-chains.ts";
import { type Body, type Run, runBody } from "./run.ts";
import { runDoubts } from "./run-doubts.ts";
import { parseSchedule, type Schedule } from "./schedule.ts";
import { withShortenedFault } from "./shortened-fault.ts";
import { hasFailed, shrunk } from "./shrink.ts";
import type { Cluster, Coverage, SearchOptions, TestFunctions, TestOptions } from "./types.ts";
import { watchedRun } from "./watched-run.ts";

const SINGLE_RUNS_MAX = 2_000;
/** By default, a small test uses the time that Vitest's timeout of 5 s leaves it, and every test gets some further runs. */
const RUNS_MIN = 80;
const FURTHER_RUNS_MIN = 18;
const RETRY_PAIRS_MAX = 40;
const RETRY_CHAIN_RUNS_MAX = 24;
/** By default, concurrent calls get this many interleavings without faults. A large test gets as many as fit in `work`. */
const RACES = { min: 20, max: 78, work: 100_000 } as const;
/** During a long fault, a run may do this much more work than three runs without faults. */
const SPARE_WORK = 30_000;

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
    const { outcome, wrapperWarnings = [] } = await firstRun(
      { ...deploymentOf(functions, options), runsOnce: true },
      body as Body,
    ).finally(disableDebuggerSoon);
    for (const warning of wrapperWarnings) console.warn(warning);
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
  options: SearchOptions = {},
): Promise<Coverage> {
  const site = captureSite();
  return expectingAwait("checkEveryFault", options, async () => {
    expectOptions("checkEveryFault", body, options);
    return search(deploymentOf(functions, options), body as Body, options, site);
  });
}

async function search(
  deployment: TestDeployment,
  body: Body,
  options: SearchOptions,
  site: Site,
): Promise<Coverage> {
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
  const run = (schedule: Schedule): Promise<Run> =>
    runBody(deployment, body, schedule, 3 * baseline.work + SPARE_WORK);
  // The first two runs have no fault.
  let { runs: runsMax = 2 + SINGLE_RUNS_MAX } = options;
  const second =
    options.replay === undefined && runsMax > 1
      ? await watchedRun(
          run,
          deployment,
          baseline.schedule,
          (each) => repeatDifferenceOf(baseline, each) !== undefined,
        )
      : undefined;
  const doubtOnce = runDoubts(deployment);
  doubtOnce({
    ...baseline,
    unfoundedWarnings: second?.unfoundedWarnings ?? [],
    cautions: [...baseline.cautions, ...(second?.cautions ?? [])],
  });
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

  const hasSeveralCalls = new Set(operations.map(({ method, call }) => `${method} ${call}`)).size > 1;
  const errorHandling = new ErrorHandling(space.hasOutages, site);
  // Like an outage, the `TypeError` of `fetch` is opt-in.
  const fetchRetries = space.hasOutages ? new FetchRetries() : undefined;
  function noteErrors(result: Run): void {
    errorHandling.note(result);
    fetchRetries?.note(result);
  }
  noteErrors(baseline);
  async function attempt(schedule: Schedule, provesNothing?: (run: Run) => boolean): Promise<Run> {
    counts.runs++;
    const result = await judgedByWaiting(await withShortenedFault(await run(schedule), run), run);
    doubtOnce(result);
    noteErrors(result);
    if (!hasFailed(result) || provesNothing?.(result)) return result;
    const smallest = await shrunk(result, run, hasSeveralCalls);
    const context = { subject: `Run ${counts.runs} failed`, hasReplay: true };
    // A failed run may have left a module in a state that fails every later run, so that shrinking has removed the real cause.
    if (
      smallest !== result &&
      smallest.schedule.faults.length === 0 &&
      hasFailed(await run(baseline.schedule))
    )
      throw failureOf(result, deployment, { ...context, hasLeftState: true });
    const difference = differenceOf(smallest, await run(smallest.schedule), differOnlyInIds);
    throw failureOf(smallest, deployment, { ...context, difference });
  }
  const racedSeeds = new Set<number>();
  async function attemptFurther({ kind, schedule }: FurtherRun): Promise<void> {
    const { injected } = (await attempt(schedule)).monitor;
    if (schedule.faults.length === 0) racedSeeds.add(schedule.seed);
    counts[injected.length < schedule.faults.length ? "interleavings" : kind]++;
  }

  if (second !== undefined) {
    counts.runs++;
    expectRepeatable(baseline, second);
  }
  for (const fault of singles.slice(0, runsMax - counts.runs)) {
    const { monitor } = await attempt({ ...baseline.schedule, faults: [fault] });
    tried.push({ fault, later: monitor.requests.slice(monitor.injected[0]?.requestsBefore ?? Infinity) });
  }
  if (tried.length < singles.length) {
    errorHandling.warnAtEnd();
    const untried =
      tried.length < space.needed || space.required < singles.length
        ? `tried only ${tried.length} of ${singles.length} single faults`
        : `tried every crash, timeout and stall, but had no run left for ${singles.length - tried.length} of the faults late, lag and long`;
    (tried.length < space.required ? reportDoubt : reportWarning)(
      `checkEveryFault ${untried}. Set the option runs to at least ${singles.length + 2} to try them all.`,
      options,
    );
    return coverage();
  }
  const runsBeforeChains = counts.runs;
  // Only a test that allows an outage tolerates more failures than its code has retries. The chains get 10% of a given budget.
  const chainRunsMax = space.hasOutages
    ? Math.min(RETRY_CHAIN_RUNS_MAX, Math.floor(((options.runs ?? Infinity) - counts.runs) / 10))
    : 0;
  await followRetries(requests, tried, async (faults) => {
    if (counts.runs - runsBeforeChains >= chainRunsMax) return undefined;
    counts.pairs++;
    const chained = await attempt({ ...baseline.schedule, faults }, hasBackedOffTooLong);
    if (hasFailedAfterBackoff(chained))
      console.warn(
        `The test failed after ${faults.length} timeouts, whose retries took over 25 s. That is a bug, unless the wait has outlasted a deadline of the test itself. The option ${replayOf(chained, deployment)} shows the failure.`,
      );
    return chained;
  });
  // These pairs leave half of a given budget to the other runs.
  const pairsMax = Math.min(RETRY_PAIRS_MAX, Math.floor(((options.runs ?? Infinity) - counts.runs) / 2));
  const reserved = retryPairs(space, tried).slice(0, pairsMax);
  runsMax =
    options.runs === undefined
      ? Math.max(RUNS_MIN - reserved.length + counts.runs - runsBeforeChains, counts.runs + FURTHER_RUNS_MIN)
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
  if (options.runs === undefined && baseline.hasConcurrentCalls) {
    const races = Math.min(RACES.max, Math.max(RACES.min, RACES.work / baseline.work));
    for (let number = 1; racedSeeds.size < races; number++) {
      const race = interleaving(baseline.schedule.seed, number);
      if (!racedSeeds.has(race.schedule.seed)) await attemptFurther(race);
    }
  }
  // These runs come last, so that they cannot change how other runs treat the fakes.
  errorHandling.warnAtEnd(await fetchRetries?.warn(run));
  return coverage();
}

/** A long workflow outlasts the gateway's timeout, and still succeeds. */
const hasReturnedLate = ({ monitor }: Run, name: string, { message }: Error): boolean =>
  message === `the call of ${name} failed: timeout` &&
  monitor.trace!.executions.findLast(({ method }) => method === methodOf(name))?.hasReturned === true;

/** If only one run has given a fake the original callbacks, its trace lacks their operations. */
const areComparable = (first: Run, second: Run): boolean =>
  (first.demotedCallbacks ?? 0) === (second.demotedCallbacks ?? 0);

const repeatDifferenceOf = (first: Run, second: Run): string | undefined =>
  areComparable(first, second) ? differenceOf(first, second, differOnlyInIds) : undefined;

function expectRepeatable(first: Run, second: Run): void {
  if (!areComparable(first, second)) return;
  const difference = repeatDifferenceOf(first, second);
  if (difference !== undefined) throw new Error(`two runs of the test without faults differ:\n${difference}`);
  const inIds = differenceOf(first, second);
  if (inIds !== undefined)
    console.warn(
      `Two runs without faults differ in what seem to be random IDs, so a replay will use other IDs:\n${inIds}`,
    );
}

/**
 * A call with a Node-style callback or of a synchronous overload is no operation, so a replay must not count it. A fault can hide
 * the kind of a call, which the search had learnt from its runs with fewer faults.
 */
async function runAsInSearch(deployment: TestDeployment, body: Body, schedule: Schedule): Promise<Run> {
  const { faults } = schedule;
  if (schedule.relaysObjects) await runBody(deployment, body, { ...schedule, hasDelays: false, faults: [] });
  const run = await runBody(deployment, body, schedule);
  if (!(run.mayHaveNodeStyle || schedule.hasOverloads) || faults.length === 0) return run;
  for (const count of faults.keys())
    await runBody(deployment, body, { ...schedule, faults: faults.slice(0, count) });
  return runBody(deployment, body, schedule);
}

/** Makes the run without faults, or the one to replay. Throws unless it passes. */
async function firstRun(deployment: TestDeployment, body: Body): Promise<Run> {
  const { seed = 1, replay } = deployment.options;
  const schedule =
    replay === undefined ? { seed, hasDelays: false, faults: [] } : parseSchedule(replay, deployment);
  const run = await runAsInSearch(deployment, body, schedule);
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
