/** Warnings about a study as a whole: the variants of a run, a comparison, a sweep or a capacity search. */

import { abridged } from "../../scenarios/format/problems.ts";
import type { InertSetting } from "../../scenarios/format/scenario.ts";

/** The part of a scenario that the warnings need. A sweep has too many points to keep whole scenarios. @internal */
export interface StudiedScenario {
  readonly inertSettings?: readonly InertSetting[] | undefined;
}

/** Warns about the inert settings whose values differ between the scenarios. @internal */
export function studyWarnings(scenarios: readonly StudiedScenario[]): string[] {
  const all = scenarios.flatMap(({ inertSettings = [] }) => inertSettings);
  const varied = [...Map.groupBy(all, ({ setting, owner }) => `${setting} ${owner}`).values()]
    .filter((same) => same.some(({ value }) => value !== same[0]!.value))
    .map(([first]) => first!);
  return [...Map.groupBy(varied, ({ setting, reason }) => `${setting} ${reason}`).values()].map((alike) => {
    const { setting, reason } = alike[0]!;
    return `This study varies the ${setting} of ${abridged(alike.map(({ owner }) => owner))}, but ${reason}`;
  });
}
