/**
 * Shrinks a failing case while it keeps failing in the same way. The passes remove faults, requests,
 * processes and settings, and try simpler values. Cases are plain data, so the passes work generically on
 * field names, and each system declares its own fields (`Shrinking`).
 */

import { type Case, hasFaults } from "../../models/system/fuzz/case.ts";
import { planWith, restrictFaults } from "../../models/system/fuzz/faults.ts";
import type { Shrinking } from "../../models/system/fuzz/fuzzing.ts";
import { type CaseVerdict, kindOf } from "../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { TimedFault } from "../../sim/faults/fault.ts";
import type { Distribution } from "../../sim/random/distribution.ts";
import { stateEquals } from "../../sim/structures/compare.ts";
import { MICROSECOND, type Nanos } from "../../sim/units.ts";
import { valueAt } from "../format/findings.ts";
import { shortenLongCase } from "./nemesis/shorter-case.ts";
import { oneByOne, type Pass, shorter } from "./pass.ts";
import { runCase } from "./run-case.ts";
import { type SmallerCase, shrinkLoop } from "./shrink-loop.ts";
import { sizeOf } from "./size.ts";

export interface ShrinkOptions {
  /** The maximum number of runs. */
  readonly attempts: number;
}

interface CampaignShrinkOptions extends ShrinkOptions {
  /** The settings that the user chose. A case without them would be about another design. */
  readonly fixed?: object | undefined;
}

/**
 * An optimization: most runs go into candidates that pass with every seed, so a case whose run has more than
 * this many events gets fewer seeds. Events measure the cost, because shrinking must be deterministic.
 */
const EXPENSIVE_EVENTS = 1_000;
/**
 * The seeds for an expensive candidate that has one fault, operation or node less, that has several less, and that
 * only has simpler values. A large step can also be made in small ones, and simpler values matter least.
 */
const SEEDS = { oneLess: 100, severalLess: 30, simpler: 8 };
/** A case that is still larger than this is worth more seeds. */
const SMALL_SIZE_MAX = 10;
const SEEDS_IF_LARGE = { oneLess: 100, severalLess: 100, simpler: 30 };

/** `kind` is the failure that the shrunk case must still have (`kindOf`). @internal */
export function shrinkCase<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  kind: string,
  { attempts, fixed }: CampaignShrinkOptions,
): SmallerCase<Subject, CaseVerdict> {
  const survives = (of: Subject): boolean => system.fuzz.survives?.(of) ?? true;
  const withinBudget = survives(subject);
  const keepsFixed = (of: Subject): boolean => {
    if (fixed === undefined) return true;
    const wanted = { ...of, settings: { ...of.settings, ...fixed } };
    // Removing nodes may still lower a fixed number of replicas.
    return stateEquals(of.settings, (system.fuzz.repair?.(wanted, of) ?? wanted).settings);
  };
  const totalSize = (of: Subject): number =>
    Object.values(sizeOf(system, of)).reduce((sum, count) => sum + count, 0);
  const ownFailureIn = ({ failures, simulatedNanos }: CaseVerdict) =>
    failures.find((failure) => kindOf(failure) === kind && failure.atNanos <= simulatedNanos);
  // If the case's own operations show the failure, those of the recovery check must not replace them.
  const isOwn = "recovery" in system.fuzz.failures && ownFailureIn(runCase(system, subject)) !== undefined;
  const failureIn = (verdict: CaseVerdict) =>
    isOwn ? ownFailureIn(verdict) : verdict.failures.find((failure) => kindOf(failure) === kind);
  const shortened = shortenLongCase(system, subject, failureIn, Math.floor(0.75 * attempts));
  const smaller = shrinkLoop({
    subject: shortened.case,
    run: (candidate) => runCase(system, candidate),
    hasFailed: (verdict) => failureIn(verdict) !== undefined,
    passes: passesFor(system.fuzz),
    attempts: attempts - shortened.attempts,
    // A smaller deployment tolerates fewer faults, and a failure beyond the fault budget proves nothing.
    isMeaningful: (of) =>
      keepsFixed(of) && system.fuzz.validate(of) === undefined && (!withinBudget || survives(of)),
    seedsMax(candidate, best, { events }) {
      if (events <= EXPENSIVE_EVENTS && system.fuzz.isExpensive !== true) return Number.POSITIVE_INFINITY;
      const less = totalSize(best) - totalSize(candidate);
      const seeds = totalSize(best) > SMALL_SIZE_MAX ? SEEDS_IF_LARGE : SEEDS;
      return less > 1 ? seeds.severalLess : less === 1 ? seeds.oneLess : seeds.simpler;
    },
  });
  return { ...smaller, attempts: smaller.attempts + shortened.attempts };
}

/** Returns the shrinking passes, from coarsest to finest. @internal */
export function passesFor<Subject extends Case>(system: Shrinking<Subject>): readonly Pass<Subject>[] {
  /**
   * Repairs the parts of a case that a change made inconsistent. Returns undefined if the change is
   * impossible.
   */
  const fitting = (changed: Subject, before: Subject): Subject | undefined => {
    const repaired = system.repair === undefined ? changed : system.repair(changed, before);
    return repaired && restrictFaults(repaired, system.namesIn(repaired));
  };
  const { lists = ["requests"] } = system;
  const fewer =
    <T>(
      listOf: (of: Subject) => readonly T[],
      withList: (of: Subject, items: readonly T[]) => object,
    ): Pass<Subject> =>
    (subject) =>
      shorter(subject, listOf, (of, items) => fitting({ ...of, ...withList(of, items) }, of));
  const simpler =
    (values: Shrinking<Subject>["simpler"]) =>
    (part: string): Pass<Subject> =>
    (subject) =>
      simplerValues(subject, part, values, fitting);
  return [
    fewer(
      ({ faults }) => faults.timed,
      ({ faults }, timed) => ({ faults: { ...faults, timed } }),
    ),
    fewer(
      ({ faults }) => faults.repeated ?? [],
      ({ faults }, repeated) => ({ faults: planWith(faults, faults.timed, repeated) }),
    ),
    fewer(
      ({ staysDown }) => staysDown,
      (_, staysDown) => ({ staysDown }),
    ),
    ...lists.map((name) =>
      fewer(
        (of) => itemsOf(of, name),
        (_, items) => ({ [name]: items }),
      ),
    ),
    ...lists.map((name) =>
      fewer(
        (of) => innerPaths(itemsOf(of, name)),
        (of, kept) => ({ [name]: keepOnly(itemsOf(of, name), new Set(kept)) }),
      ),
    ),
    // Simplify settings before removing them, because other values may let fewer requests trigger the
    // failure.
    ...["settings", ...lists].map(simpler(system.simpler)),
    (subject) => oneByOne(subject, fewerProcesses(subject, system, fitting)),
    (subject) => oneByOne(subject, fewerSettings(subject, system, fitting)),
    // Go from last to first, so that the remaining indices stay valid.
    (subject) =>
      oneByOne(
        subject,
        (subject.faults.repeated ?? [])
          .map(
            (_, i): Change<Subject> =>
              (of) =>
                once(of, i),
          )
          .reverse(),
      ),
    (subject) =>
      oneByOne(subject, [
        (of) => withTimes(of, () => 0),
        (of) => withTimes(of, halved),
        (of) => ({ ...of, shuffleTies: false }),
        (of) => ({ ...of, costs: false }),
        ...(system.simplifications?.(subject) ?? []),
        (of) => ({ ...of, healNanos: hasFaults(of.faults) ? halved(of.healNanos) : 0 }),
      ]),
    ...["faults", ...lists].map(simpler(SIMPLER)),
  ];
}

type Fitting<Subject> = (changed: Subject, before: Subject) => Subject | undefined;
type Change<Subject> = (of: Subject) => Subject | undefined;

// ---- Items of lists ---------------------------------------------------------------------------------------

const itemsOf = (of: Case, name: string) => of[name as keyof Case] as unknown as readonly object[];

/** Returns the non-empty lists of objects in an item, such as nested operations, by field name. */
const innerLists = (item: object): [string, readonly object[]][] =>
  Object.entries(item).filter(
    ([, value]) => Array.isArray(value) && value.length > 0 && typeof value[0] === "object",
  );

/** Returns the path of every nested item. */
function innerPaths(items: readonly object[], before = ""): string[] {
  return items.flatMap((item, i) =>
    innerLists(item).flatMap(([field, inner]) => {
      const path = `${before}${i}.${field}.`;
      return [...innerPaths(inner, path), ...inner.map((_, n) => `${path}${n}`)];
    }),
  );
}

/**
 * Removes the nested items whose paths are not in `kept`. A nested item is also removed if one of its lists
 * becomes empty.
 */
function keepOnly(items: readonly object[], kept: ReadonlySet<string>, before = ""): object[] {
  return items.flatMap((item, i) => {
    if (before !== "" && !kept.has(`${before}${i}`)) return [];
    const left = innerLists(item).map(([field, inner]) => [
      field,
      keepOnly(inner, kept, `${before}${i}.${field}.`),
    ]);
    if (before !== "" && left.some(([, inner]) => inner!.length === 0)) return [];
    return [{ ...item, ...Object.fromEntries(left) }];
  });
}

// ---- Processes and settings -------------------------------------------------------------------------------

function fewerProcesses<Subject extends Case>(
  subject: Subject,
  { population }: Shrinking<Subject>,
  fitting: Fitting<Subject>,
): Change<Subject>[] {
  return Object.entries(population).flatMap(([name, { usual, least }]) => {
    const countIn = (of: Subject) => (of.population as Readonly<Record<string, number>>)[name] ?? usual;
    return Array.from({ length: Math.max(0, countIn(subject) - least) }, (_, i) => (of: Subject) => {
      const fewer = { ...of, population: { ...of.population, [name]: least + i } };
      return least + i < countIn(of) ? fitting(fewer, of) : undefined;
    });
  });
}

/**
 * Returns changes that reset settings to their defaults. A change is skipped if the default would add
 * processes.
 */
function fewerSettings<Subject extends Case>(
  subject: Subject,
  { population }: Shrinking<Subject>,
  fitting: Fitting<Subject>,
): Change<Subject>[] {
  const processesIn = (of: Subject): number =>
    Object.entries(population).reduce(
      (sum, [name, { usual }]) => sum + ((of.population as Record<string, number>)[name] ?? usual),
      0,
    );
  const parts = ["network", "settings", "population"] as const;
  const without =
    (part: (typeof parts)[number], names: readonly string[]): Change<Subject> =>
    (of) => {
      const left = Object.entries(of[part]).filter(([name]) => !names.includes(name));
      const candidate = fitting({ ...of, [part]: Object.fromEntries(left) }, of);
      return candidate === undefined || processesIn(candidate) > processesIn(of) ? undefined : candidate;
    };
  return [
    ...parts.map((part) => without(part, Object.keys(subject[part]))),
    ...parts.flatMap((part) => Object.keys(subject[part]).map((name) => without(part, [name]))),
  ];
}

// ---- Times and other values -------------------------------------------------------------------------------

/** The simpler values to try for the fields that all systems' cases share. */
const SIMPLER: Shrinking["simpler"] = {
  atNanos: (nanos: Nanos) => [0, halved(nanos)],
  forNanos: (nanos: Nanos) => [halved(nanos)],
  fromNanos: (nanos: Nanos) => [halved(nanos)],
  everyNanos: (every: Distribution) => [{ kind: "constant", value: typicalOf(every) }],
  lengthNanos: (length: Distribution) => [{ kind: "constant", value: typicalOf(length) }],
  names: (names: readonly string[]) => (names.length > 1 ? names.map((_, i) => names.toSpliced(i, 1)) : []),
  bothWays: () => [false],
};

/** Tries simpler values for every field in one part of the case. */
function* simplerValues<Subject extends Case>(
  subject: Subject,
  part: string,
  simpler: Shrinking<Subject>["simpler"],
  fitting: Fitting<Subject>,
): Generator<Subject, void, boolean> {
  let best = subject;
  /** Returns whether one of the field's simpler values was accepted. */
  function* tried(path: readonly string[]): Generator<Subject, boolean, boolean> {
    const value = valueAt(best, path);
    const field = path.at(-1)!;
    // A fault that affects every message or write is simpler than one that affects a random fraction.
    const values = simpler[field]?.(value as never, best) ?? (field.endsWith("Share") ? [1] : []);
    for (const each of values) {
      if (JSON.stringify(each) === JSON.stringify(value)) continue;
      const candidate = fitting(changedAt(best, path, each) as Subject, best);
      if (candidate === undefined || !(yield candidate)) continue;
      best = candidate;
      return true;
    }
    return false;
  }
  function* visit(path: readonly string[]): Generator<Subject, void, boolean> {
    while (valueAt(best, path) !== undefined && (yield* tried(path))) {}
    for (const step of Object.keys(Object(valueAt(best, path)))) yield* visit([...path, step]);
  }
  yield* visit([part]);
}

function changedAt(of: unknown, [step, ...rest]: readonly string[], value: unknown): unknown {
  if (step === undefined) return value;
  const inner = changedAt((of as Readonly<Record<string, unknown>>)[step], rest, value);
  return Array.isArray(of) ? of.with(Number(step), inner) : { ...(of as object), [step]: inner };
}

const halved = (nanos: Nanos): Nanos => Math.floor(nanos / 2 / MICROSECOND) * MICROSECOND;

const withTimes = <Subject extends Case>(of: Subject, change: (nanos: Nanos) => Nanos): Subject => ({
  ...of,
  requests: of.requests.map((each) => ({ ...each, atNanos: change(each.atNanos) })),
});

/**
 * Replaces a recurring fault with one occurrence at about the time of its first. The fault keeps its number,
 * and therefore its random stream.
 */
function once<Subject extends Case>(of: Subject, i: number): Subject {
  const { timed, repeated = [] } = of.faults;
  const { fromNanos, everyNanos, lengthNanos, untilNanos: _, ...rest } = repeated[i]!;
  const single: TimedFault = {
    ...rest,
    atNanos: fromNanos + typicalOf(everyNanos),
    ...(rest.fault.kind === "reset" ? {} : { forNanos: typicalOf(lengthNanos) }),
  };
  return { ...of, faults: planWith(of.faults, [...timed, single], repeated.toSpliced(i, 1)) };
}

/** Returns a typical value of a distribution, such as its mean or median. */
function typicalOf(distribution: Distribution): Nanos {
  switch (distribution.kind) {
    case "constant":
      return distribution.value;
    case "exponential":
      return distribution.mean;
    case "uniform":
      return Math.round((distribution.low + distribution.high) / 2);
    case "lognormal":
      return distribution.median;
    case "quantiles":
      return distribution.values[Math.floor(distribution.values.length / 2)]!;
    case "mixture":
      return typicalOf(distribution.parts[0]!);
    case "zipf":
      return 0;
  }
}
