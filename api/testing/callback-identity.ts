/** Keeps the wrappers that fakes get for callbacks from deciding the verdict of a test that compares callbacks. */

import type { Outcome } from "../../models/system/operations/trace.ts";
import type { WrapperUse } from "./fakes/callbacks.ts";

export interface RunWithWrappers {
  readonly outcome: Outcome;
  readonly inconclusive: string | undefined;
  readonly warnings: readonly string[];
  readonly wrappers: readonly WrapperUse[];
  /** See `Callbacks`. */
  readonly sawWrapper: boolean;
  /** Unlike `warnings`, these also concern a run without faults. Released tests can cause them, so they are never errors. */
  readonly wrapperWarnings?: readonly string[];
}

const hasFailed = ({ outcome }: RunWithWrappers): boolean => "error" in outcome;

/**
 * Makes a run. If wrappers may have decided its verdict, repeats it without those that it did not need. `runWith` takes the
 * source texts of the callbacks that the fakes get as they are.
 */
export async function withVerifiedWrappers<Run extends RunWithWrappers>(
  runWith: (unwrapped: readonly string[]) => Promise<Run>,
  body: object,
  runsOnce: boolean,
): Promise<Run> {
  const run = await runWith([]);
  const { wrappers, sawWrapper, warnings } = run;
  const isStored = ({ wasCalled }: WrapperUse): boolean => !wasCalled;
  // The caller of `runOnce` may count the body's effects, so a pass is repeated only if the body has met a wrapper.
  const isDoubtful = hasFailed(run) || (wrappers.some(isStored) && (sawWrapper || !runsOnce));
  if (!isDoubtful) return sawWrapper ? run : withWarnings(run, body);
  const needed = new Set(wrappers.filter(({ isNeeded }) => isNeeded).map(({ source }) => source));
  const needless = wrappers.map(({ source }) => source).filter((source) => !needed.has(source));
  if (needless.length === 0 || run.inconclusive === "busy") return run;
  // The two variants alternate, because state that survives a run, such as the call count of a mock, could also change
  // the verdict of a repetition.
  const agrees = (other: Run): boolean => hasFailed(other) === hasFailed(run);
  if (agrees(await runWith(needless))) return run;
  if (!agrees(await runWith([]))) return hasFailed(run) ? run : withWarnings(run, body);
  const unwrapped = await runWith(needless);
  return agrees(unwrapped)
    ? run
    : { ...unwrapped, warnings: [...new Set([...warnings, ...unwrapped.warnings])] };
}

/** Warns about each wrapper that the body may have compared, in a run whose pass no repetition has confirmed. */
function withWarnings<Run extends RunWithWrappers>(run: Run, body: object): Run {
  if (run.wrappers.length === 0) return run;
  const source = Function.prototype.toString.call(body);
  const namesIn = (pattern: RegExp): Set<string> => new Set(source.match(pattern));
  // A name that is called, quoted or used as a key is not compared.
  const operands = namesIn(/(?<![\w$"'`])[\w$]+(?=\s*[),;\]}]|\s*[=!]==)/g);
  const compared = namesIn(/(?<=\.(toContain|toBe|toEqual|includes|indexOf|has)\(\[?|[=!]== ?)[\w$]+/g);
  // A helper or an alias can compare any handler that has a name.
  const isSuspect = ({ name, wasCalled, mayBeHandler }: WrapperUse): boolean =>
    wasCalled ? compared.has(name) : operands.has(name) || (mayBeHandler && name !== "");
  const warnings = run.wrappers
    .filter(isSuspect)
    .map(
      ({ name, method }) =>
        `${method}(...) got a wrapper of the callback ${name}. If the fake stores it in a variable of the test, a comparison with ${name} may pass wrongly. Read stored callbacks through the object that external(...) returns.`,
    );
  return { ...run, wrapperWarnings: [...new Set(warnings)] };
}
