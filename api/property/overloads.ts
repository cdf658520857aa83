/**
 * The functions of property tests (docs/guides/fuzzing.md). Each has a form for any system, and the legacy
 * form for Boki's log, whose cases have other field names and no `system`. The legacy form is the last
 * overload, because `Parameters` and `ReturnType` use that one.
 */

import type * as fc from "fast-check";
import { kindOf, rulesOf } from "../../models/system/fuzz/verdict.ts";
import { warnOfUnknownOptions } from "../../models/system/user-code/option-names.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import { type Expected, formatCase as formatAny, readCase } from "../../scenarios/cases/case-file.ts";
import { runCase, runCaseWithHistory } from "../../scenarios/cases/run-case.ts";
import { type ShrinkOptions, shrinkCase } from "../../scenarios/cases/shrink.ts";
import type { SmallerCase } from "../../scenarios/cases/shrink-loop.ts";
import { sizeOf as sizeOfAny } from "../../scenarios/cases/size.ts";
import { type CaseOptions, warnOfCaseOptions } from "../../scenarios/systems/boki/arbitraries.ts";
import * as boki from "../../scenarios/systems/boki/legacy-cases.ts";
import { limitedCases } from "../../scenarios/systems/boki/limited-cases.ts";
import { caseSyntaxOf } from "../../scenarios/systems/syntax.ts";
import { CaseArbitrary, withReport } from "./arbitrary.ts";
import { campaignOf, PROPERTY_OPTIONS } from "./campaign-options.ts";
import { findTarget, ownedBy, targetNames, targetOf, targetOfCase } from "./target.ts";
import type {
  CaseRunOptions,
  FailureNameOf,
  SystemCase,
  SystemCaseOptions,
  SystemOption,
  SystemVerdict,
  TestedSystem,
} from "./types.ts";

/** Existing programs may add `system: "boki"` to a case with the legacy field names. */
function isLegacy(subject: SystemCase | boki.Case, system?: TestedSystem): subject is boki.Case {
  if (!("calls" in subject)) return false;
  const named = system ?? (subject as { readonly system?: unknown }).system ?? "boki";
  if (named === "boki") return true;
  throw new TypeError(
    `a case with "calls" is for Boki's log, not for ${targetOf(named as TestedSystem).name}`,
  );
}

/**
 * Generates the cases of a system for fast-check: settings, a network, operations, and faults that the system
 * should tolerate. Without `system`, generates cases of Boki's log.
 *
 *     await fc.assert(fc.property(cases({ system }), (subject) => simulate(subject).failures.length === 0));
 */
export function cases<S extends TestedSystem>(options: SystemCaseOptions<S>): fc.Arbitrary<SystemCase<S>>;
/** Generates cases of Boki's log: a cluster, a network, calls, reconfigurations and faults. */
export function cases(options?: CaseOptions): fc.Arbitrary<boki.Case>;
export function cases(options: SystemCaseOptions | CaseOptions = {}): fc.Arbitrary<unknown> {
  // `{ system: undefined }`, as after a wrong import, must not test Boki.
  if (!("system" in options || "build" in options)) return legacyCases(options);
  if (!("system" in options)) throw new TypeError("cases() takes options; write cases({ system })");
  warnOfUnknownOptions("cases", options, { system: true, ...PROPERTY_OPTIONS });
  const target = targetOf(options.system);
  return new CaseArbitrary(target, campaignOf("cases", target, options), options);
}

function legacyCases(options: CaseOptions): fc.Arbitrary<boki.Case> {
  warnOfCaseOptions(options);
  const { target, campaign, toLegacy } = limitedCases(options);
  return new CaseArbitrary(target, campaign, {}).map((generated) => {
    const subject = toLegacy(generated);
    return withReport(subject, targetOf("boki"), () => boki.present(subject), {});
  });
}

/** @internal */
export function simulateCase(subject: SystemCase | boki.Case, options?: CaseRunOptions): SystemVerdict {
  const { system, history = false } = options ?? {};
  if (typeof history !== "boolean")
    throw new TypeError(
      `simulate(): the option history is ${JSON.stringify(history)}; expected true or false`,
    );
  warnOfUnknownOptions("simulate", options, { system: true, history: true });
  const run = history ? runCaseWithHistory : runCase;
  return isLegacy(subject, system)
    ? run(targetOf("boki"), boki.present(subject))
    : run(targetOfCase(subject, system), subject);
}

/**
 * Shrinks a failing case by removing faults, operations and nodes and by resetting settings. `name` is the
 * failure to preserve, such as an invariant's name. Uses at most `attempts` runs, by default 4000.
 */
export function shrink<S extends TestedSystem>(
  subject: SystemCase<S>,
  name: FailureNameOf<NoInfer<S>>,
  options?: Partial<ShrinkOptions & SystemOption>,
): SmallerCase<SystemCase<S>, SystemVerdict<S>>;
/** Shrinks a failing case of Boki's log. */
export function shrink(
  subject: boki.Case,
  kind: string,
  options: ShrinkOptions,
): SmallerCase<boki.Case, boki.Verdict>;
export function shrink(
  subject: SystemCase | boki.Case,
  name: string,
  options: Partial<ShrinkOptions & SystemOption> = {},
): SmallerCase<unknown, unknown> {
  const { system, attempts = 4_000 } = options;
  warnOfUnknownOptions("shrink", options, { attempts: true, system: true });
  if (isLegacy(subject, system)) return boki.shrink(subject, name, { attempts });
  const target = targetOfCase(subject, system);
  const { failures, counts } = runCase(target, subject);
  const failure = failures.find((each) => each.name === name);
  if (failure === undefined) {
    const reason = Object.hasOwn(rulesOf(target), name)
      ? `the case does not violate ${name}; it violates ${Object.keys(counts).join(", ") || "nothing"}`
      : `${target.name} has no invariant "${name}"${suggestion(name, Object.keys(rulesOf(target)), "it has")}`;
    throw new TypeError(`shrink(): ${reason}`);
  }
  const smaller = shrinkCase(target, subject, kindOf(failure), { attempts });
  return { ...smaller, case: ownedBy(target, { ...smaller.case }) };
}

/** Returns the size of a case, which shrinking reduces: its faults, operations and so on. */
export function sizeOf(subject: SystemCase, options?: SystemOption): Readonly<Record<string, number>>;
/** Returns the size of a case of Boki's log. */
export function sizeOf(subject: boki.Case): boki.CaseSize;
export function sizeOf(subject: SystemCase | boki.Case, options?: SystemOption): object {
  return isLegacy(subject)
    ? boki.sizeOf(subject)
    : sizeOfAny(targetOfCase(subject, options?.system), subject);
}

/**
 * Returns the text of a case file, which `bokisim replay` and `bokisim run` open. The file records `verdict` as
 * the expected outcome, and `heading` is its header comment.
 */
export function formatCase(
  subject: SystemCase,
  verdict?: SystemVerdict,
  heading?: readonly string[],
  options?: SystemOption,
): string;
/** Returns the text of a case file for a case of Boki's log. */
export function formatCase(subject: boki.Case, verdict: boki.Verdict, heading: readonly string[]): string;
export function formatCase(
  subject: SystemCase | boki.Case,
  verdict?: SystemVerdict,
  heading: readonly string[] = [],
  options?: SystemOption,
): string {
  if (isLegacy(subject)) return boki.formatCase(subject, verdict as boki.Verdict, heading);
  return formatAny(targetOfCase(subject, options?.system), subject, verdict, heading);
}

/**
 * Parses a case file of the given system. Throws a `ScenarioError` that lists every error found. `file` is the
 * name used in errors.
 */
export function parseCase<S extends TestedSystem>(
  text: string,
  file: string,
  options: SystemOption<S>,
): { readonly case: SystemCase<S>; readonly expected: Expected | undefined };
/**
 * Parses a case file of any built-in or loaded system. The result's type describes Boki's log. For another
 * system, pass `{ system }` to get the right type.
 */
export function parseCase(text: string, file: string): boki.CaseFile;
export function parseCase(text: string, file: string, options?: SystemOption): object {
  const given = options && targetOf(options.system);
  const { system, ...parsed } = readCase(text, file, {
    names: targetNames(),
    syntaxOf: caseSyntaxOf,
    find(name) {
      if (given === undefined || name === given.name) return given ?? findTarget(name);
      throw new TypeError(`${file} is a case of the system ${name}, not of ${given.name}`);
    },
  });
  if (given === undefined && system.name === "boki") return boki.parseCase(text, file);
  return { ...parsed, case: ownedBy(system, parsed.case) };
}
