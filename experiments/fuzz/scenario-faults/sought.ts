/**
 * A scenario that faults are looked for in: what it expects, and the invariants of its system, are to hold whatever of this goes wrong. A run with drawn
 * faults differs from the scenario in fields alone, so that whatever is found is a scenario again.
 */

import { systemOf } from "../../../models/registry.ts";
import { formatQuantity, TIME } from "../../../scenarios/format/quantity.ts";
import { type AnyScenario, FAULT_METRICS, type Metric } from "../../../scenarios/format/scenario.ts";
import { settingsAlone, variantsOf } from "../../../scenarios/format/variants.ts";
import { loadAny, type Overrides } from "../../../scenarios/systems/load.ts";
import { rateFields, settingsFor } from "../../capacity/load.ts";
import { hasInvariants } from "../../run/system-queries.ts";

/** A fault as scenarios have it, without its times: `{ crash: any running worker of Shop }`. */
export type Happening = Readonly<Record<string, unknown>>;

/** What a search draws, and makes small. */
export interface Trial {
  readonly seed: number;
  readonly faults: readonly Happening[];
  /** Of the rates that the scenario has. */
  readonly load: number;
}

/** A scenario, or a variant of one. */
export interface Sought {
  /** `base` where there is only one. */
  readonly variant: string;
  readonly file: string;
  readonly text: string;
  readonly overrides: Overrides;
  readonly mayFail: readonly Happening[];
  /** Faults strike from then on, counted from the start of the warm-up, and are over by `healNanos`. */
  readonly fromNanos: number;
  readonly healNanos: number;
}

export function soughtIn(scenario: AnyScenario): Sought[] {
  const { text, set, applications } = scenario.source!;
  return variantsOf(scenario).map(({ name, settings, scenario: alone }) => {
    const { warmupNanos, durationNanos, faults, written } = alone;
    const healNanos = faults.plan.healAtNanos ?? warmupNanos + Math.floor(durationNanos / 2);
    const isAlone = scenario.variants.length === 0;
    return {
      variant: name,
      file: scenario.file,
      text,
      overrides: {
        set: [
          ...set,
          ...(isAlone ? [] : settingsAlone({ settings })),
          "replications=1",
          // Checks cost a third of the time, and find what nobody expected.
          ...(hasInvariants(alone) ? ["check=on"] : []),
        ],
        ...(applications && { applications }),
      },
      mayFail: withoutTimes(written.faults) ?? systemOf(alone).scenarioFaults?.(alone) ?? [],
      // Who has them heal during the warm-up wants them there.
      fromNanos: healNanos > warmupNanos ? warmupNanos : 0,
      healNanos,
    };
  });
}

/** What a scenario says may go wrong; undefined where it says nothing. */
function withoutTimes(written: unknown): readonly Happening[] | undefined {
  if (!Array.isArray(written) || written.length === 0) return undefined;
  const faults = written.map(({ at, every, for: _, from, until, ...fault }: Happening) => fault);
  const known = new Set<string>();
  return faults.filter((each) => {
    const words = JSON.stringify(each);
    return !known.has(words) && known.add(words);
  });
}

/** What sets a run apart from the scenario, as `--set` takes it. */
export function settingsOf(
  { overrides, healNanos }: Sought,
  { written, expectations }: Pick<AnyScenario, "written" | "expectations">,
  { seed, faults, load }: Trial,
): string[] {
  const workloads = (written.workload ?? []) as readonly unknown[];
  // Rates that change over time stay as they are.
  const rates = workloads.flatMap((each) => {
    const found = rateFields({ workload: [each] });
    return found.ok ? found.fields : [];
  });
  // Outages and recoveries are those of faults.
  const [others, ofFaults] = [false, true].map((isOne) =>
    expectations.flatMap(({ metric, expression }) =>
      (FAULT_METRICS as readonly Metric[]).includes(metric) === isOne ? expression : [],
    ),
  );
  return [
    ...overrides.set,
    ...(faults.length === 0 && ofFaults!.length > 0 ? [`expect=${JSON.stringify(others)}`] : []),
    `seed=${seed}`,
    `faults=${JSON.stringify(faults)}`,
    `heal=${faults.length === 0 ? "" : formatQuantity(TIME, healNanos)}`,
    ...(load === 1 ? [] : settingsFor(rates, load)),
  ];
}

export const scenarioWith = (sought: Sought, base: AnyScenario, trial: Trial): AnyScenario =>
  loadAny(sought.text, sought.file, { ...sought.overrides, set: settingsOf(sought, base, trial) });
