/** Keeps the wrappers that fakes get for callbacks from deciding the verdict of a test that compares callbacks. */

import type { Outcome } from "../../models/system/operations/trace.ts";
import { type Bypass, mayBeStored, NO_BYPASS, type WrapperUse } from "./fakes/callbacks.ts";
import { sourceOf } from "./fakes/method-source.ts";
import type { Method } from "./fakes/shapes.ts";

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
}

const hasFailed = ({ outcome }: RunWithWrappers): boolean => "error" in outcome;

/** Makes a run. If the identity of its wrappers has decided its verdict, returns a run with the original callbacks instead. */
export async function withVerifiedWrappers<Run extends RunWithWrappers>(
  runWith: (bypass: Bypass) => Promise<Run>,
  body: object,
  runsOnce: boolean,
): Promise<Run> {
  const run = await runWith(NO_BYPASS);
  const { wrappers, sawWrapper } = run;
  // The caller of `runOnce` may count the body's effects, so a pass is repeated only if the body has met a wrapper, or
  // visibly compares its callback.
  const stored = wrappers.filter(mayBeStored);
  const mayRepeatPass =
    stored.length > 0 && (!runsOnce || sawWrapper || stored.some(({ name }) => comparedIn(body).has(name)));
  if (!hasFailed(run) && !mayRepeatPass) return sawWrapper ? run : withWarnings(run, body);
  if (run.inconclusive === "busy") return run;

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
  let isConfirmed = true;
  for (const demoted of trials) {
    const sources = [...needless, ...sourcesOf(demoted)];
    const withOriginals = (): Promise<Run> => runWith({ sources, passes: "originals" });
    // A control run differs from one with originals only in the callbacks' identity.
    const control = (): Promise<Run> => runWith({ sources, passes: "wrappers" });
    if (demoted.length > 0) {
      // The verdict may need the callbacks to run as their callers. Nothing can fail an original at the end of a run, so an
      // interrupted one would also leave its transaction open in a database that all runs share.
      const first = await control();
      if (!agrees(first) || first.interruptedFake) {
        isConfirmed = false;
        continue;
      }
    }
    if (agrees(await withOriginals())) continue;
    // The two variants alternate, because state that survives a run, such as the call count of a mock, could also change
    // the verdict of a repetition.
    isConfirmed = false;
    if (!agrees(await control())) continue;
    const unwrapped = await withOriginals();
    if (!agrees(unwrapped)) return replacing(run, unwrapped, demoted);
  }
  return hasFailed(run) || isConfirmed ? run : withWarnings(run, body);
}

/** Adds the warnings of a run to the one that replaces it, in which the `demoted` callbacks have run in the fake. */
function replacing<Run extends RunWithWrappers>(
  run: Run,
  unwrapped: Run,
  demoted: readonly WrapperUse[],
): Run {
  const wrapperWarnings = demoted.map(
    ({ method }) =>
      `The callback of ${method}(...) gets no faults, because the test compares it with one that the fake has stored. To test it under faults, read stored callbacks through the object that external(...) returns.`,
  );
  return {
    ...unwrapped,
    warnings: [...new Set([...run.warnings, ...unwrapped.warnings])],
    wrapperWarnings: [...new Set(wrapperWarnings)],
  };
}

/** Returns the names that the source of a body passes to a matcher, a lookup or `===`. */
const comparedIn = (body: object): Set<string> =>
  new Set(
    sourceOf(body as Method).match(
      /(?<=\.(toContain|toBe|toEqual|includes|indexOf|has)\(\[?|[=!]== ?)[\w$]+/g,
    ),
  );

/** Warns about each wrapper that the body may have compared, in a run whose pass no repetition has confirmed. */
function withWarnings<Run extends RunWithWrappers>(run: Run, body: object): Run {
  if (run.wrappers.length === 0) return run;
  const source = sourceOf(body as Method);
  // A name that is called, quoted or used as a key is not compared.
  const operands = new Set(source.match(/(?<![\w$"'`])[\w$]+(?=\s*[),;\]}]|\s*[=!]==)/g));
  const compared = comparedIn(body);
  const looksForMember = /\.(toContain|includes|indexOf|has)\([A-Za-z_$][\w$]*\)/.test(source);
  const isSuspect = ({ name, wasCalled, isKept, mayBeHandler }: WrapperUse): boolean => {
    if (wasCalled && !isKept) return compared.has(name);
    // A helper or an alias can compare any handler that has a name. A factory can return one that has none.
    return name === "" ? mayBeHandler && looksForMember : mayBeHandler || operands.has(name);
  };
  const warnings = run.wrappers
    .filter(isSuspect)
    .map(
      ({ name, method }) =>
        `${method}(...) got a wrapper of ${name === "" ? "its callback" : `the callback ${name}`}. If the fake stores it in a variable of the test, a comparison with ${name || "that callback"} may pass wrongly. Read stored callbacks through the object that external(...) returns.`,
    );
  return { ...run, wrapperWarnings: [...new Set(warnings)] };
}
