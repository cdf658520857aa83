/**
 * The determinism check: executes a case twice and compares the two step logs. A digest covers only the times
 * and kinds of events, so it misses a random value in a payload, and it cannot say where two runs diverge.
 */

import type { Case } from "../../models/system/fuzz/case.ts";
import type { CaseWatcher } from "../../models/system/fuzz/happening.ts";
import type { CaseVerdict, Failure } from "../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { firstDifference, type Steps } from "../tracing/first-difference.ts";
import { type StepLimits, StepRecorder } from "../tracing/step-recorder.ts";
import { runCase } from "./run-case.ts";

/** The name of the failure if two executions of a case differ. */
export const NONDETERMINISM = "determinism";

/** The repeats for a case that is known to be nondeterministic. Two of its executions can agree by chance. */
export const REPEATS_TO_REPRODUCE = 20;

/** Bounds the time and memory of a recording. Only the digest covers the steps beyond these limits. */
const LIMITS: StepLimits = { steps: 20_000, comparedSize: 5_000_000, loggedSize: 2_000_000 };

const ADVICE = "Look for Math.random, Date.now or module-level state.";

/**
 * Runs a case like `runCase`, and then repeats it up to `repeats` times. If an execution differs from the
 * first, the verdict starts with a `determinism` failure that names the first step that differs.
 * `watcher` observes only the first execution. @internal
 */
export function runCheckingDeterminism<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  { repeats = 1, watcher }: { readonly repeats?: number; readonly watcher?: CaseWatcher } = {},
): CaseVerdict {
  const record = (states: boolean) => recordRun(system, subject, states);
  const { verdict, log } = recordRun(system, subject, false, watcher);
  for (let i = 0; i < repeats; i++) {
    const again = record(false);
    const visible = firstDifference(log, again.log);
    if (visible === undefined && again.verdict.digest === verdict.digest) continue;
    // A random value can stay in a state for many steps before it is sent. States are expensive to record, so
    // they are compared only now, to find the step that computed the value.
    const inState = firstDifference(record(true).log, record(true).log);
    const isEarlier = inState !== undefined && (visible === undefined || inState.step < visible.step);
    const difference = isEarlier ? inState : visible;
    return withNondeterminism(
      verdict,
      difference === undefined
        ? digestFailure(verdict.digest, again.verdict.digest)
        : {
            name: NONDETERMINISM,
            atNanos: difference.atNanos,
            message: `two runs of the same case first differ at step ${difference.step}: ${difference.description}. ${ADVICE}`,
          },
    );
  }
  return verdict;
}

/** Executes a case exactly once, unlike `caseSteps`, which may repeat it to log the steps near a violation. */
function recordRun<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  states: boolean,
  watcher: CaseWatcher = {},
): { readonly verdict: CaseVerdict; readonly log: Steps } {
  let recorder!: StepRecorder;
  const onBuilt = (simulation: Simulation): void => {
    watcher.onBuilt?.(simulation);
    recorder = new StepRecorder(
      { simulation, startUpNanos: system.fuzz.startUpOf(subject), quietNanos: 0, failures: () => [] },
      {
        fromNanos: -Infinity,
        untilNanos: Infinity,
        firstStep: 1,
        stepsAfterViolation: Infinity,
        limits: LIMITS,
        states,
      },
    );
  };
  const verdict = runCase(system, subject, { beforeRecovery() {}, ...watcher, onBuilt });
  return { verdict, log: { steps: recorder.steps, processes: recorder.target.simulation.processes } };
}

/** Returns the failure for two executions that are only known to have different digests. @internal */
export const digestFailure = (first: string, second: string): Failure => ({
  name: NONDETERMINISM,
  atNanos: 0,
  message: `two runs of the same case gave different digests, ${first} and ${second}. ${ADVICE}`,
});

/** Returns a verdict's `determinism` failure, if it has one. @internal */
export const nondeterminismIn = ({ failures }: CaseVerdict): Failure | undefined =>
  failures.find(({ name }) => name === NONDETERMINISM);

/**
 * Adds a `determinism` failure to a verdict. It comes first, because the other failures may not reproduce.
 * @internal
 */
export const withNondeterminism = (verdict: CaseVerdict, failure: Failure | undefined): CaseVerdict =>
  failure === undefined
    ? verdict
    : {
        ...verdict,
        failures: [failure, ...verdict.failures],
        counts: { [NONDETERMINISM]: 1, ...verdict.counts },
      };
