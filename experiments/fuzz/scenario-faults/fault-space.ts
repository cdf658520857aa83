/**
 * The faults that a search may inject into a scenario. The scenario's expectations and its system's
 * invariants must hold under all of them. A trial differs from the scenario only in its fields, so every
 * finding is a scenario too.
 */

import { systemOf } from "../../../models/registry.ts";
import {
  FUNCTION_FAULTS,
  type OperationFault,
  type OperationFaultKind,
} from "../../../models/system/operations/faults.ts";
import { valueAt } from "../../../scenarios/format/findings.ts";
import { isFaultMetric } from "../../../scenarios/format/metrics.ts";
import { formatQuantity, TIME } from "../../../scenarios/format/quantity.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { settingsAlone, variantsOf } from "../../../scenarios/format/variants.ts";
import { applicationsOf, loadAny, type Overrides } from "../../../scenarios/systems/load.ts";
import { rateFields, settingsFor } from "../../capacity/load.ts";
import { hasInvariants } from "../../inputs/system-queries.ts";

/** A fault in scenario syntax, without its times: `{ crash: any running worker of Shop }`. */
export type FaultSpec = Readonly<Record<string, unknown>>;

/** One case of a fault search. */
export interface Trial {
  readonly seed: number;
  readonly faults: readonly FaultSpec[];
  /** A factor on the scenario's request rates. */
  readonly load: number;
  readonly operationFaults?: readonly OperationFault[];
  /** The limit on the requests of each workload, by name. Only shrinking sets it. */
  readonly requests?: Readonly<Record<string, number>>;
  /** Whether the warm-up becomes part of the measured period, so that the first request counts. */
  readonly measuresWarmup?: boolean;
}

/** The faults that a search may place at the operations of function code. */
interface OperationSpace {
  readonly methods: readonly string[];
  readonly kinds: readonly OperationFaultKind[];
  /** The labels of the timed faults that crash these methods too, but only by luck. */
  readonly covers: readonly string[];
  /** The single faults, in the order in which they are tried. Empty until a pilot run has listed them. */
  readonly singles: readonly OperationFault[];
}

/** One variant of a scenario, with the faults that may be injected and their time window. */
export interface FaultSpace {
  /** `base` if the scenario has no variants. */
  readonly variant: string;
  readonly file: string;
  readonly text: string;
  readonly overrides: Overrides;
  readonly mayFail: readonly FaultSpec[];
  readonly operations: OperationSpace;
  /** Faults start at or after this time, counted from the start of the warm-up, and end by `healNanos`. */
  readonly fromNanos: number;
  readonly healNanos: number;
}

export function faultSpacesOf(scenario: AnyScenario): FaultSpace[] {
  const { text, set } = scenario.source!;
  return variantsOf(scenario).map(({ name, settings, scenario: alone }) => {
    const { warmupNanos, durationNanos, faults, written } = alone;
    const healNanos = faults.plan.healAtNanos ?? warmupNanos + Math.floor(durationNanos / 2);
    const isAlone = scenario.variants.length === 0;
    const listed = withoutTimes(written.faults);
    const mayFail = listed ?? systemOf(alone).scenarioFaults?.(alone) ?? [];
    const methodsOf = (fault: FaultSpec) => systemOf(alone).methodsCrashedBy?.(alone, fault) ?? [];
    return {
      variant: name,
      file: scenario.file,
      text,
      overrides: {
        set: [
          ...set,
          ...(isAlone ? [] : settingsAlone({ settings })),
          "replications=1",
          // Invariant checks take about a third of the run time, but find failures that no expectation
          // covers.
          ...(hasInvariants(alone) ? ["check=on"] : []),
          ...progressSetting(alone),
        ],
        ...applicationsOf(scenario),
      },
      mayFail,
      operations: {
        methods: [...new Set(mayFail.flatMap(methodsOf))],
        // A scenario that lists its faults does not claim to tolerate any others.
        kinds: listed === undefined ? FUNCTION_FAULTS : ["crash"],
        covers: mayFail.flatMap((fault) => (methodsOf(fault).length > 0 ? `crash ${fault.crash}` : [])),
        singles: [],
      },
      // If `heal` lies within the warm-up, the faults must start there too.
      fromNanos: healNanos > warmupNanos ? warmupNanos : 0,
      healNanos,
    };
  });
}

/** Turns the progress check on, unless the scenario decides about it. */
function progressSetting(scenario: AnyScenario): string[] {
  const nanos =
    scenario.progressNanos === undefined ? systemOf(scenario).progressDefault?.(scenario) : undefined;
  return nanos === undefined ? [] : [`progressWithin=${formatQuantity(TIME, nanos)}`];
}

/** Returns the scenario's distinct faults without their times, or undefined if it has none. */
function withoutTimes(written: unknown): readonly FaultSpec[] | undefined {
  if (!Array.isArray(written) || written.length === 0) return undefined;
  const faults = written.map(({ at, every, for: _, from, until, ...fault }: FaultSpec) => fault);
  const known = new Set<string>();
  return faults.filter((each) => {
    const key = JSON.stringify(each);
    return !known.has(key) && known.add(key);
  });
}

/** Returns the `--set` values that turn the scenario into the trial. */
export function settingsOf(
  { overrides, healNanos }: FaultSpace,
  { written, expectations, warmupNanos, durationNanos }: AnyScenario,
  { seed, faults, load, operationFaults = [], requests = {}, measuresWarmup }: Trial,
): string[] {
  const workloads = (written.workload ?? []) as readonly unknown[];
  // Rates that change over time stay as they are.
  const rates = workloads.flatMap((each) => {
    const found = rateFields({ workload: [each] });
    return found.ok ? found.fields : [];
  });
  // Expectations on outage and recovery time are dropped from a trial without faults.
  const [others, ofFaults] = [false, true].map((isOne) =>
    expectations.flatMap(({ metric, expression }) => (isFaultMetric(metric) === isOne ? expression : [])),
  );
  return [
    ...overrides.set,
    ...(faults.length === 0 && ofFaults!.length > 0 ? [`expect=${JSON.stringify(others)}`] : []),
    `seed=${seed}`,
    `faults=${JSON.stringify(faults)}`,
    `operationFaults=${operationFaults.length === 0 ? "" : JSON.stringify(operationFaults.map(writtenFault))}`,
    `heal=${faults.length + operationFaults.length === 0 ? "" : formatQuantity(TIME, healNanos)}`,
    ...Object.entries(requests).map(([name, count]) => `workload.${name}.requests=${count}`),
    ...(measuresWarmup ? ["warmup=0s", `duration=${formatQuantity(TIME, warmupNanos + durationNanos)}`] : []),
    ...(load === 1
      ? []
      : [...settingsFor(rates, load), ...workloads.flatMap((each, i) => scaledReplay(each, i, load))]),
  ];
}

/** Returns a fault at an operation in scenario syntax. */
export const writtenFault = ({
  method,
  call,
  operation,
  kind,
  when,
  forNanos,
}: OperationFault): FaultSpec => ({
  in: method,
  call,
  operation,
  [kind]: when,
  ...(forNanos !== undefined && { for: formatQuantity(TIME, forNanos) }),
});

/** Returns the `--set` value that multiplies the calls of a workload, if it replays a file. */
function scaledReplay(workload: unknown, index: number, factor: number): string[] {
  const file = valueAt(workload, ["arrival", "file"]);
  if (file === undefined) return [];
  return [`workload.${index}.arrival.file.scale=${factor * Number(valueAt(file, ["scale"]) ?? 1)}`];
}

export const scenarioWith = (space: FaultSpace, base: AnyScenario, trial: Trial): AnyScenario =>
  loadAny(space.text, space.file, { ...space.overrides, set: settingsOf(space, base, trial) });

/** Returns the variant that the trials are derived from. */
export const baseOf = ({ text, file, overrides }: FaultSpace): AnyScenario => loadAny(text, file, overrides);
