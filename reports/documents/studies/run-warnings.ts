/** Presents the warnings that a comparison or a sweep kept from its runs. */

import { warningKey } from "../../../experiments/compare/caveats.ts";
import { isDesignCaveat } from "../../../models/system/design/waivers.ts";
import { groupBy } from "../../../sim/structures/group-by.ts";

const SENTENCES_MAX = 6;

/**
 * Returns one sentence for each warning, with the figures of the first variant or point that has it. `where` is a
 * phrase such as ` with "small"`. Warnings that mention the reported operation come first.
 */
export function warningSentences(
  all: readonly { readonly warnings: readonly string[]; readonly where: string }[],
  operation: string,
): string[] {
  // A waived invariant is never left out, and its sentence already names the design.
  const ofDesigns = new Set(all.flatMap(({ warnings }) => warnings.filter(isDesignCaveat)));
  const raised = all.flatMap(({ warnings, where }) =>
    warnings.filter((each) => !ofDesigns.has(each)).map((warning) => ({ warning, where })),
  );
  const relevance = (warning: string): number => Number(warning.includes(operation));
  raised.sort((a, b) => relevance(b.warning) - relevance(a.warning));
  const sentences = [...groupBy(raised, ({ warning }) => warningKey(warning)).values()].map((alike) => {
    const { warning, where } = alike[0]!;
    const isEverywhere = alike.length === all.length;
    if (isEverywhere && alike.every((each) => each.warning === warning)) return `Warning: ${warning}`;
    const more = alike.length - 1;
    const others = more === 1 ? alike[1]!.where : ` in ${isEverywhere ? "all others" : `${more} others`}`;
    return `Warning${where}${more === 0 ? "" : ` (and similarly${others})`}: ${warning}`;
  });
  const more = sentences.length - SENTENCES_MAX;
  return [
    ...ofDesigns,
    ...sentences.slice(0, SENTENCES_MAX),
    ...(more > 0 ? [`The JSON file has ${more} more kinds of warning.`] : []),
  ];
}
