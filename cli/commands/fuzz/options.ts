/** The options of `bokisim fuzz`, and the command line that reproduces a campaign. */

import type { OptionalFault } from "../../../models/system/fuzz/fault-kinds.ts";
import { DEFAULT_SYSTEM } from "../../../scenarios/format/defaults.ts";
import { shellWord } from "../../../scenarios/format/shell-word.ts";

export interface FuzzOptions {
  /** Defaults to the scenario's system, or `boki`. */
  readonly system?: string | undefined;
  readonly runs?: number | undefined;
  readonly jobs?: number | undefined;
  readonly on?: string | true | undefined;
  readonly time?: number | undefined;
  readonly bail?: true | undefined;
  /** Defaults to the scenario's seed, or 1. */
  readonly seed?: number | undefined;
  readonly profile?: string | undefined;
  readonly mutation?: string | undefined;
  readonly defect?: readonly string[] | undefined;
  /** The kinds that `--faults` adds, or false for `--no-faults`. */
  readonly faults?: readonly OptionalFault[] | false | undefined;
  readonly out: string;
  readonly shrink?: number | undefined;
  readonly details?: true | undefined;
  readonly json?: true | undefined;
  readonly quiet?: true | undefined;
  readonly set?: readonly string[] | undefined;
  readonly variant?: string | undefined;
  /** Modules that define custom systems (see load-programs.ts). */
  readonly load?: readonly string[];
}

export type SeededOptions = FuzzOptions & { readonly seed: number };

/** Returns the command line that reproduces a campaign. Pass `system` if no scenario determines it. */
export function commandOf(
  scenario: string | undefined,
  options: SeededOptions,
  system = DEFAULT_SYSTEM,
): string {
  const { seed, set = [], variant, profile, mutation, faults, defect = [] } = options;
  return [
    "bokisim fuzz",
    ...(system === DEFAULT_SYSTEM ? [] : [`--system ${system}`]),
    ...(scenario === undefined ? [] : [shellWord(scenario)]),
    `--seed ${seed}`,
    ...set.map((each) => `--set ${shellWord(each)}`),
    ...(variant === undefined ? [] : [`--variant ${shellWord(variant)}`]),
    ...(profile === undefined ? [] : [`--profile ${profile}`]),
    ...(mutation === undefined ? [] : [`--mutation ${mutation}`]),
    ...(faults === false ? ["--no-faults"] : []),
    ...(faults ? [`--faults ${faults.join(",")}`] : []),
    ...defect.map((id) => `--defect ${id}`),
    ...loadWords(options),
  ].join(" ");
}

export const loadWords = ({ load = [] }: Pick<FuzzOptions, "load">): string[] =>
  load.map((file) => `--load ${shellWord(file)}`);
