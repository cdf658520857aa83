/** Keeps the wrappers that fakes get for callbacks from deciding the verdict of a test that compares callbacks. */

import type { Outcome } from "../../../../models/system/operations/trace.ts";
import type { Method } from "../shapes.ts";
import { type Bypass, type Callbacks, mayBeStored, NO_BYPASS, type WrapperUse } from "./callbacks.ts";
import { sourceOf } from "./method-source.ts";
import type { References } from "./references.ts";

export interface RunWithWrappers {
  readonly outcome: Outcome;
  readonly inconclusive: string | undefined;
  readonly warnings: readonly string[];
  readonly wrappers: readonly WrapperUse[];
  /** See `Callbacks`. */
  readonly sawWrapper: boolean;
  /** Whether the run may have ended during a method of a fake. */
  readonly interruptedFake: boolean;
  /** Unlike `warnings`, these also concern a run without faults. Released tests can cause them, so they are never errors. */
  readonly wrapperWarnings?: readonly string[];
  /** The number of callbacks whose operations the run lacks, because a fake or a function has got their originals. */
  readonly demotedCallbacks?: number;
}

const hasFailed = ({ outcome }: RunWithWrappers): boolean => "error" in outcome;

/** The code that reads a fake's data. */
export type Reader = "body" | "functions";

/** State that all runs of one test share. */
export interface TestMemory {
  /** Set for `runOnce`, which repeats the body only if it must. */
  readonly runsOnce?: true;
  /** The functions as the test has given them. */
  readonly handlers?: readonly unknown[];
  /** Whether the identity of a wrapper has decided the verdict of a run. */
  comparesCallbacks?: true;
  /** For the source text of each callback, whether the body can reach that callback. */
  isKnownToBody?: Map<string, boolean>;
  /** The source texts of the functions in `References.named`. */
  namedSources?: Partial<Record<Reader, ReadonlySet<string>>>;
  /** See `References`. */
  comparedLocals?: References["comparedLocals"];
  /** See `Callbacks.firstRuns`. */
  firstRuns?: Callbacks["firstRuns"];
}

/** Makes a run. If the identity of its wrappers has decided its verdict, returns a run with the original callbacks instead. */
export async function withVerifiedWrappers<Run extends RunWithWrappers>(
  runWith: (bypass: Bypass) => Promise<Run>,
  body: object,
  test: TestMemory,
): Promise<Run> {
  const run = await runWith(NO_BYPASS);
  const replacement = await replacementOf(run, runWith, body, test);
  if (replacement !== undefined) test.comparesCallbacks = true;
  return replacement ?? withWarnings(run);
}

async function replacementOf<Run extends RunWithWrappers>(
  run: Run,
  runWith: (bypass: Bypass) => Promise<Run>,
  body: object,
  { runsOnce, comparesCallbacks }: TestMemory,
): Promise<Run | undefined> {
  const { wrappers, sawWrapper } = run;
  // The caller of `runOnce` may count the body's effects, so a pass is repeated only if the body may have compared a wrapper.
  const mayRepeatPass = wrappers
    .filter((use) => mayBeStored(use) && !(runsOnce && use.mayBeMethod))
    .some(
      ({ name, isLocated, isReplaced, isComparable }) =>
        !runsOnce ||
        (sawWrapper && !isReplaced) ||
        isComparable ||
        (!isLocated && comparedIn(body).has(name)),
    );
  if (!hasFailed(run) && !mayRepeatPass) return undefined;
  if (run.inconclusive === "busy") return undefined;

  const sourcesOf = (uses: readonly WrapperUse[]): string[] => uses.map(({ source }) => source);
  const needed = sourcesOf(wrappers.filter(({ isNeeded }) => isNeeded));
  const needless = sourcesOf(wrappers).filter((source) => !needed.includes(source));
  const kept = wrappers.filter((use) => use.isNeeded && mayBeStored(use));
  // The originals of the needless wrappers cost the run no faults, so they come first.
  const trials: WrapperUse[][] = needless.length > 0 ? [[]] : [];
  if (kept.length > 0) trials.push(kept);
  // The prediction that a needed wrapper is not kept may be wrong, and must not make a correct test fail.
  if (hasFailed(run) && needed.length > kept.length) trials.push(wrappers.filter(({ isNeeded }) => isNeeded));

  const agrees = (other: Run): boolean => hasFailed(other) === hasFailed(run);
  for (const demoted of trials) {
    const sources = [...needless, ...sourcesOf(demoted)];
    const withOriginals = (): Promise<Run> => runWith({ sources, passes: "originals" });
    // A control run differs from one with originals only in the callbacks' identity.
    const control = (): Promise<Run> => runWith({ sources, passes: "wrappers" });
    const isVisible = wrappers.some(({ isComparable }) => isComparable);
    if (demoted.length > 0 || isVisible) {
      // The verdict may need the callbacks to run as their callers. Nothing can fail an original at the end of a run, so an
      // interrupted one would also leave its transaction open in a database that all runs share.
      const first = await control();
      if (first.interruptedFake && demoted.length > 0) continue;
      if (!agrees(first)) {
        // Without the callbacks' requests, the faults strike elsewhere. That must not blame a test for comparing a wrapper.
        const isSuspect = hasFailed(run) && comparesCallbacks && demoted.some((use) => use.isComparable);
        if (isSuspect) return replacing(run, await withOriginals(), demoted);
        continue;
      }
    }
    if (agrees(await withOriginals())) continue;
    // The two variants alternate, because state that survives a run, such as the call count of a mock, could also change
    // the verdict of a repetition. But a list that the body reads may survive too, and would now contain the original.
    if (!isVisible && !agrees(await control())) continue;
    const unwrapped = await withOriginals();
    if (!agrees(unwrapped)) return replacing(run, unwrapped, demoted);
  }
  return undefined;
}

/** Adds the warnings of a run to the one that replaces it, in which the `demoted` callbacks have run in the fake. */
function replacing<Run extends RunWithWrappers>(
  run: Run,
  unwrapped: Run,
  demoted: readonly WrapperUse[],
): Run {
  const wrapperWarnings = demoted.map(({ method, isReturned }) =>
    isReturned
      ? `${method}(...) gets no faults, because a function compares it with its own callback.`
      : `The callback of ${method}(...) gets no faults, because the test compares it with one that the fake has stored. To test it under faults, read stored callbacks through the object that external(...) returns.`,
  );
  return {
    ...unwrapped,
    warnings: [...new Set([...run.warnings, ...unwrapped.warnings])],
    wrapperWarnings: [...new Set(wrapperWarnings)],
    demotedCallbacks: new Set(wrapperWarnings).size,
  };
}

/** Returns the names that the source of a body passes to a matcher, a lookup or `===`. */
const comparedIn = (body: object): Set<string> =>
  new Set(
    sourceOf(body as Method).match(
      /(?<=\.(toContain|toBe|toEqual|includes|indexOf|has)\(\[?|[=!]== ?)[\w$]+/g,
    ),
  );

/** Warns about the wrappers that the test may see, although no repetition has checked their effect. */
function withWarnings<Run extends RunWithWrappers>(run: Run): Run {
  const warnings = run.wrappers.flatMap(({ name, method, outlivesRun, isLost, wasAwaited, isCompared }) => {
    if (isCompared)
      return `${method} is a stand-in for ${name || "a callback"}, because a function may call it. A comparison of the two is false, and bokisim corrects only an assertion in the body.`;
    const wrapper = `a wrapper of ${name === "" ? "its callback" : `the callback ${name}`}`;
    if (wasAwaited)
      return `${method}(...) has resolved a promise with ${wrapper}, so a comparison in code that was already waiting can be wrong. Await that promise after the call.`;
    if (!outlivesRun && !isLost) return [];
    const problem = outlivesRun
      ? `${method}(...) has left ${wrapper} in a variable of the test, so a comparison after the run can be wrong`
      : `${method}(...) got ${wrapper}, and bokisim could not find where the fake stores it, so a comparison can be wrong`;
    return `${problem}. Read stored callbacks through the object that external(...) returns.`;
  });
  return { ...run, wrapperWarnings: [...new Set(warnings)] };
}
