/** Presents the warnings that a comparison or a sweep kept from its runs. */

import { groupWarnings, type Raised } from "../../../experiments/warnings/merge.ts";
import { textsOf, type Warning } from "../../../models/system/run/warning.ts";

const SENTENCES_MAX = 6;

/**
 * Returns one sentence for each warning, with the figures of the first variant or point that has it. `where` is a
 * phrase such as ` with "small"`. Warnings whose subject names the reported operation come first.
 */
export function warningSentences(
  all: readonly { readonly warnings: readonly Warning[]; readonly where: string }[],
  operation: string,
): string[] {
  // A waived invariant is never left out, and its sentence already names the design.
  const isOfDesign = ({ kind }: Warning): boolean => kind === "design";
  const ofDesigns = new Set(all.flatMap(({ warnings }) => textsOf(warnings.filter(isOfDesign))));
  const groups = groupWarnings(all.map(({ warnings }) => warnings.filter((each) => !isOfDesign(each))));
  const relevance = ([first]: readonly Raised[]): number =>
    Number(first!.warning.subject.includes(operation));
  groups.sort((a, b) => relevance(b) - relevance(a));
  const sentences = groups.map((alike) => {
    const { text } = alike[0]!.warning;
    const whereOf = (i: number): string => all[alike[i]!.index]!.where;
    const isEverywhere = alike.length === all.length;
    if (isEverywhere && alike.every(({ warning }) => warning.text === text)) return `Warning: ${text}`;
    const more = alike.length - 1;
    const others = more === 1 ? whereOf(1) : ` in ${isEverywhere ? "all others" : `${more} others`}`;
    return `Warning${whereOf(0)}${more === 0 ? "" : ` (and similarly${others})`}: ${text}`;
  });
  const more = sentences.length - SENTENCES_MAX;
  return [
    ...ofDesigns,
    ...sentences.slice(0, SENTENCES_MAX),
    ...(more > 0 ? [`The JSON file has ${more} more kinds of warning.`] : []),
  ];
}
