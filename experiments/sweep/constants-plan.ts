/**
 * Plans a one-at-a-time sensitivity analysis. Each hardware or cost constant is decreased and increased by a
 * fraction while all others keep their values. A typical scenario uses half of the roughly 80 constants and
 * is sensitive to a dozen, so short probe runs first screen out the rest.
 */

import { ScenarioError } from "../../scenarios/format/problems.ts";
import { formatQuantity, formatShare, TIME } from "../../scenarios/format/quantity.ts";
import { variantsOf, whichVariant } from "../../scenarios/format/variants.ts";
import { constantsOf, scaledBy } from "../../scenarios/systems/constants.ts";
import { hasFaults } from "../inputs/system-queries.ts";
import type { VariantKey } from "./journal-lines.ts";
import { loadPoints } from "./load-points.ts";
import { loadPoint, type Plan, type Point } from "./plan.ts";
import { applicationsHash, type Subject } from "./subject.ts";
import { SweepError } from "./sweep-error.ts";
import type { SweepRun } from "./sweep-types.ts";

/** A constant with its decreased, usual and increased values, as `--set` takes them. */
interface Varied {
  readonly path: string;
  readonly values: readonly [less: string, usual: string, more: string];
  /** The much larger value used in the probe run. */
  readonly probed: string;
}

/** The constants to vary, and the variant to vary them in. */
export interface SensitivitySpec {
  /** The relative change, such as 0.2. */
  readonly share: number;
  /** Undefined if the scenario has no variants. */
  readonly variant: string | undefined;
  /** The operation that has real-system measurements, if any. */
  readonly operation: string | undefined;
  readonly constants: readonly Varied[];
}

/**
 * Selects all constants that the scenario may use. If variants differ in load, selects the one with the
 * lowest load, which has the least noise.
 */
export function sensitivitySpec(subject: Subject, share: number): SensitivitySpec {
  const variant = subject.scenario.variants.length === 0 ? undefined : lowestLoad(subject);
  const scenario = variantsOf(subject.scenario).find(
    ({ name }) => variant === undefined || name === variant,
  )!.scenario;
  const constants = constantsOf(scenario).flatMap((constant): Varied[] => {
    const values = [1 - share, 1, 1 + share, PROBE_FACTOR].map((factor) => {
      const value = factor === 1 ? constant.written : scaledBy(constant, factor);
      return typeof value === "string" ? value : JSON.stringify(value);
    });
    const [less, usual, more, probed] = values;
    if (less === undefined || usual === undefined || more === undefined || less === more) return [];
    const { path } = constant;
    // Skips a constant whose range is too narrow. For example, a factor of 1.1 with a minimum of 1 cannot
    // drop by 20%.
    if (![less, more, probed!].every((value) => isValidPoint(subject, [`${path}=${value}`], variant)))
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

const keyFor = (variant: string | undefined): VariantKey => (variant === undefined ? {} : { variant });

function isValidPoint(subject: Subject, settings: readonly string[], variant: string | undefined): boolean {
  try {
    loadPoint(subject, settings, keyFor(variant));
    return true;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

/** A probe multiplies the constant by this factor, so that even a short run shows whether it matters. */
const PROBE_FACTOR = 5;
/** A probe's length as a fraction of the duration. It must be long enough for every request type to occur. */
const PROBE_SHARE = 0.05;
/**
 * If a probe changes medians and means by less than this fraction, the real variation would have no
 * measurable effect.
 */
const PROBE_CHANGE_MIN = 0.04;

/**
 * Whether a constant deserves full-length runs, judging by two short runs. Returns true if either run is
 * missing.
 */
export function isWorthwhile(usual: SweepRun | undefined, probe: SweepRun | undefined): boolean {
  if (usual === undefined || probe === undefined) return true;
  if (usual.digest === probe.digest) return false;
  const reliable = usual.operations.filter(({ count }) => count >= PROBE_COUNT_MIN);
  if (reliable.length === 0) return true;
  return reliable.some((before) => {
    const after = probe.operations.find(({ operation }) => operation === before.operation);
    const isChanged = (name: "p50Nanos" | "meanNanos"): boolean =>
      Math.abs((after?.[name] ?? 0) / before[name] - 1) > PROBE_CHANGE_MIN;
    return isChanged("p50Nanos") || isChanged("meanNanos");
  });
}
/** The median of fewer samples is too noisy. */
const PROBE_COUNT_MIN = 300;

/** Plans the probes: one short baseline run, and one short run per constant with a much larger value. */
export function probePlan(subject: Subject, question: SensitivitySpec): Plan {
  const { variant, constants } = question;
  const scenario = loadPoint(subject, [], keyFor(variant));
  const alone = scenario.variants[0]?.scenario ?? scenario;
  const length = [
    `duration=${formatQuantity(TIME, Math.ceil(PROBE_SHARE * alone.durationNanos))}`,
    "warmup=0s",
  ];
  // Scenarios with faults run at full length, because some constants matter only after a fault.
  const short = !hasFaults(alone) && isValidPoint(subject, length, variant) ? length : [];
  return starPlan(subject, question, short, (i) => [[constants[i]!.probed, `x${PROBE_FACTOR}`]]);
}

/** Plans the full-length runs: one baseline, and one decrease and one increase per constant. */
export function constantsPlan(subject: Subject, question: SensitivitySpec): Plan {
  const share = formatShare(question.share);
  return starPlan(subject, question, [], (i) => {
    const [less, , more] = question.constants[i]!.values;
    return [
      [less, `-${share}`],
      [more, `+${share}`],
    ];
  });
}

/** Plans a baseline point, plus points that each change one constant. */
function starPlan(
  subject: Subject,
  { variant, constants }: SensitivitySpec,
  always: readonly string[],
  othersOf: (index: number) => readonly (readonly [value: string, label: string])[],
): Plan {
  const usual = constants.map(({ values }) => values[1]);
  const applications = applicationsHash(loadPoint(subject, always, keyFor(variant)));
  const pointOf = (values: readonly string[], settings: readonly string[], label: string): Point => ({
    ...keyFor(variant),
    values,
    settings: [...settings, ...always],
    applications,
    label,
  });
  return {
    over: constants,
    points: [
      pointOf(usual, [], "baseline"),
      ...constants.flatMap(({ path }, i) =>
        othersOf(i).map(([value, label]) =>
          pointOf(usual.with(i, value), [`${path}=${value}`], `${path} ${label}`),
        ),
      ),
    ],
  };
}
