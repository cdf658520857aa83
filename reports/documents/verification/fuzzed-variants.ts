/** The terminal report of `bokisim fuzz` for a scenario whose variants are fuzzed separately. */

import pc from "picocolors";
import type { CampaignOutcome } from "../../../experiments/fuzz/coverage.ts";
import { sum } from "../../../sim/metrics/sum.ts";
import { formatCount } from "../../render/format.ts";
import { numberColumn, tableOf, textColumn } from "../../render/table-description.ts";
import { type Colours, textTable } from "../../render/text-table.ts";
import { detailsHint } from "./campaign-verdict.ts";

export interface VariantTotals {
  readonly variant: string;
  readonly system: string;
  readonly runs: number;
  readonly failedRuns: number;
  readonly outcome: CampaignOutcome;
  readonly stopped: boolean;
}

interface Skipped {
  readonly variant: string;
}

/** `sections` are the rendered reports of the variants. That of a single variant has its own verdict. */
export function renderVariants(
  sections: readonly string[],
  variants: readonly VariantTotals[],
  skipped: readonly Skipped[],
  { colour, details }: { readonly colour: boolean; readonly details: boolean },
): string {
  if (variants.length + skipped.length === 1) return sections[0]!;
  const colours = pc.createColors(colour);
  const table = tableOf("All variants", variants, [
    textColumn("variant", ({ variant }) => variant),
    textColumn("system", ({ system }) => system),
    numberColumn("runs", ({ runs }) => formatCount(runs)),
    numberColumn("failed", ({ failedRuns }) => formatCount(failedRuns)),
    textColumn("outcome", ({ outcome }) => outcome),
  ]);
  const hint = details ? "" : `\n${detailsHint(colours)}\n`;
  return `${verdict(variants, skipped, colours)}\n\n${textTable(table, colours)}\n\n${sections.join("\n")}${hint}`;
}

function verdict(variants: readonly VariantTotals[], skipped: readonly Skipped[], colours: Colours): string {
  const total = (what: "runs" | "failedRuns"): string => formatCount(sum(variants.map((each) => each[what])));
  const early = variants.some(({ stopped }) => stopped) ? " (stopped early)" : "";
  const having = (wanted: CampaignOutcome) => variants.filter(({ outcome }) => outcome === wanted);
  const list = (label: string, some: readonly Skipped[]): string =>
    some.length === 0 ? "" : ` ${label}: ${some.map(({ variant }) => `"${variant}"`).join(", ")}.`;
  const untested = list("Untested", having("untested")) + list("Skipped", skipped);
  if (having("failed").length > 0)
    return colours.red(
      `${total("failedRuns")} of ${total("runs")} runs failed${early}.${list("Failed", having("failed"))}${untested}`,
    );
  const incomplete = list("Incomplete", having("incomplete"));
  // Scripts look for the words of a pass, so a report with an untested variant must not have them.
  if (untested !== "")
    return colours.yellow(
      `Incomplete: none of ${total("runs")} runs failed${early}.${untested}${incomplete}`,
    );
  const passed = `No failures in ${total("runs")} runs of ${variants.length} variants${early}.`;
  return incomplete === "" ? colours.green(passed) : colours.yellow(`${passed}${incomplete}`);
}
