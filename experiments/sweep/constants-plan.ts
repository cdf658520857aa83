/**
 * A sweep over the constants of machines, one at a time: each a share less and a share more than it is, with everything else as in the
 * scenario. Of some eighty constants most scenarios use half, and hang on a dozen: short runs find out which are worth long ones.
 */

import { ScenarioError } from "../../scenarios/format/problems.ts";
import { formatQuantity, formatShare, TIME } from "../../scenarios/format/quantity.ts";
import { variantsOf, whichVariant } from "../../scenarios/format/variants.ts";
import { constantsOf, timesAsMuch } from "../../scenarios/systems/constants.ts";
import { hasFaults } from "../run/system-queries.ts";
import { loadPoints } from "./load-points.ts";
import { loadPoint, type Plan, type Point } from "./plan.ts";
import { applicationsHash, type Subject } from "./subject.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepRun } from "./sweep-types.ts";

/** A constant as it may be written: less, usual, more. */
interface Varied {
  readonly path: string;
  readonly values: readonly [less: string, usual: string, more: string];
  /** Much more than that. */
  readonly probed: string;
}

/** What is asked, and of which variant. */
export interface ConstantsQuestion {
  /** How much less and more. */
  readonly share: number;
  /** Undefined: the scenario has none. */
  readonly variant: string | undefined;
  /** What was measured of the real system. */
  readonly operation: string | undefined;
  readonly constants: readonly Varied[];
}

/** All constants that the scenario may use. Of several variants that differ in their load that with the lowest, where chance does least. */
export function constantsQuestion(subject: Subject, share: number): ConstantsQuestion {
  const variant = subject.scenario.variants.length === 0 ? undefined : lowestLoad(subject);
  const scenario = variantsOf(subject.scenario).find(
    ({ name }) => variant === undefined || name === variant,
  )!.scenario;
  const constants = constantsOf(scenario).flatMap((constant): Varied[] => {
    const values = [1 - share, 1, 1 + share, PROBE_FACTOR].map((factor) => {
      const value = factor === 1 ? constant.written : timesAsMuch(constant, factor);
      return typeof value === "string" ? value : JSON.stringify(value);
    });
    const [less, usual, more, probed] = values;
    if (less === undefined || usual === undefined || more === undefined || less === more) return [];
    const { path } = constant;
    // A factor of 1.1 that must not be below 1 has no 20 % less.
    if (![less, more, probed!].every((value) => isPossible(subject, [`${path}=${value}`], variant)))
      return [];
    return [{ path, values: [less, usual, more], probed: probed! }];
  });
  return { share, variant, operation: scenario.measurements[0]?.operation, constants };
}

function lowestLoad({ scenario, file }: Subject): string {
  const found = loadPoints(scenario);
  const variant = found.ok ? found.points[0]!.load.variant : undefined;
  if (variant === undefined) throw new SweepError(`${file}: ${whichVariant(scenario.variants)}`);
  return variant;
}

function isPossible(subject: Subject, settings: readonly string[], variant: string | undefined): boolean {
  try {
    loadPoint(subject, settings, variant);
    return true;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

/** So much more of a constant shows in a short run whether it matters. */
const PROBE_FACTOR = 5;
/** Of the measured time: long enough for every kind of request to have come. */
const PROBE_SHARE = 0.05;
/** A median or a mean that changes by less than this share would not change measurably with a little more of the constant. */
const PROBE_CHANGE_MIN = 0.04;

/** Whether a constant is worth long runs, by two short ones. Of what was not run nobody knows. */
export function isWorthwhile(usual: SweepRun | undefined, probe: SweepRun | undefined): boolean {
  if (usual === undefined || probe === undefined) return true;
  if (usual.digest === probe.digest) return false;
  const telling = usual.operations.filter(({ count }) => count >= PROBE_COUNT_MIN);
  if (telling.length === 0) return true;
  return telling.some((before) => {
    const after = probe.operations.find(({ operation }) => operation === before.operation);
    const isChanged = (name: "p50Nanos" | "meanNanos"): boolean =>
      Math.abs((after?.[name] ?? 0) / before[name] - 1) > PROBE_CHANGE_MIN;
    return isChanged("p50Nanos") || isChanged("meanNanos");
  });
}
/** The median of fewer changes by chance. */
const PROBE_COUNT_MIN = 300;

/** A short run as usual, and one with much more of each constant. */
export function probePlan(subject: Subject, question: ConstantsQuestion): Plan {
  const { variant, constants } = question;
  const scenario = loadPoint(subject, [], variant);
  const alone = scenario.variants[0]?.scenario ?? scenario;
  const length = [
    `duration=${formatQuantity(TIME, Math.ceil(PROBE_SHARE * alone.durationNanos))}`,
    "warmup=0s",
  ];
  // What faults need may be used late.
  const short = !hasFaults(alone) && isPossible(subject, length, variant) ? length : [];
  return starPlan(subject, question, short, (i) => [[constants[i]!.probed, "much more"]]);
}

/** A run as usual, and one with less and one with more of each. */
export function constantsPlan(subject: Subject, question: ConstantsQuestion): Plan {
  const share = formatShare(question.share).replace("%", " %");
  return starPlan(subject, question, [], (i) => {
    const [less, , more] = question.constants[i]!.values;
    return [
      [less, `${share} less`],
      [more, `${share} more`],
    ];
  });
}

/** The usual values, and others of one constant at a time. */
function starPlan(
  subject: Subject,
  { variant, constants }: ConstantsQuestion,
  always: readonly string[],
  othersOf: (index: number) => readonly (readonly [value: string, told: string])[],
): Plan {
  const usual = constants.map(({ values }) => values[1]);
  const applications = applicationsHash(loadPoint(subject, always, variant));
  const pointOf = (values: readonly string[], settings: readonly string[], told: string): Point => ({
    ...(variant !== undefined && { variant }),
    values,
    settings: [...settings, ...always],
    applications,
    told,
  });
  return {
    over: constants,
    points: [
      pointOf(usual, [], "as usual"),
      ...constants.flatMap(({ path }, i) =>
        othersOf(i).map(([value, told]) =>
          pointOf(usual.with(i, value), [`${path}=${value}`], `${told} of ${path}`),
        ),
      ),
    ],
  };
}
