/** Warns about the scenario fields and the options that a command accepts but does not use. */

import { formatProblems } from "../scenarios/format/problems.ts";
import type { AnyScenario, VariantOf } from "../scenarios/format/scenario.ts";
import { plural } from "../sim/counts.ts";
import { printToStderr } from "./output.ts";

export interface UnusedInput {
  /** A field's path, or an option. */
  readonly name: string;
  /** Whether the command replaces the field by its nature, so that nearly every use has this warning. */
  readonly isRoutine?: boolean;
}

export interface UnusedInVariant {
  readonly variant: string;
  readonly unused: readonly UnusedInput[];
}

/** Further variants are only counted. */
const NAMED_VARIANTS_MAX = 3;

export const routine = (name: string): UnusedInput => ({ name, isRoutine: true });

/** Returns the `--set` options that a variant overrides. */
export const overriddenOptions = ({ ignored = [] }: VariantOf<AnyScenario>): UnusedInput[] =>
  ignored.map((name) => ({ name }));

/** Prints one line for each set of variants that leave the same input unused. `--quiet` hides a routine line. */
export function warnOfUnused(command: string, variants: readonly UnusedInVariant[], quiet = false): void {
  const inputs = new Map(variants.flatMap(({ unused }) => unused.map((each) => [each.name, each])));
  const byPlace = new Map<string, UnusedInput[]>();
  for (const input of inputs.values()) {
    const affected = variants.filter(({ unused }) => unused.some(({ name }) => name === input.name));
    const place = affected.length === variants.length ? "" : ` in ${variantList(affected)}`;
    byPlace.set(place, [...(byPlace.get(place) ?? []), input]);
  }
  for (const [place, unused] of byPlace) {
    if (quiet && unused.every(({ isRoutine }) => isRoutine)) continue;
    printToStderr(`warning: ${command} does not use ${unused.map(({ name }) => name).join(", ")}${place}.\n`);
  }
}

/** Prints the loader's warnings, such as that a field has no effect. `run` has them in its report instead. */
export function printRemarks(scenarios: readonly AnyScenario[], quiet = false): void {
  const remarks = scenarios.flatMap((scenario) => scenario.remarks ?? []);
  if (remarks.length > 0 && !quiet) printToStderr(`${formatProblems(remarks, "warning: ")}\n`);
}

function variantList(variants: readonly { readonly variant: string }[]): string {
  const named = variants.slice(0, NAMED_VARIANTS_MAX).map(({ variant }) => `"${variant}"`);
  const more = variants.length - named.length;
  return `${plural(variants.length, "variant")} ${named.join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
