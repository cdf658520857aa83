/** Splits the talks' withheld values by system, load and percentile, to show where the model predicts well. */

import { table } from "../../build/docs/markdown.ts";
import { closeOf, closeShare, type Judged, medianError, percent } from "../../build/published/agreement.ts";
import { TAIL_SHARE } from "../../build/published/curves.ts";
import type { TalkRow } from "../../build/published/talk-rows.ts";

export type Counted = Judged & Pick<TalkRow, "scenario" | "variant" | "load" | "metric" | "kind">;

interface Withheld extends Judged {
  readonly system: string;
  readonly isTail: boolean;
  readonly isHighLoad: boolean;
}

/** A row of derived.csv has its load in the variant's name, such as "OpenFaaS, 2,000/s". */
function placeOf({ variant, load }: Counted): { readonly system: string; readonly perSecond: number } {
  const [system = "", rate = load] = variant.split(", ");
  return { system, perSecond: Number.parseFloat(rate.replace(",", "")) };
}

/** The measured curve decides which loads are high, so the split does not depend on the simulated values. */
function withheldOf(rows: readonly Counted[]): Withheld[] {
  const placed = rows.map((row) => ({ ...row, ...placeOf(row) }));
  return placed
    .filter(({ kind }) => kind === "withheld")
    .map((row) => {
      const curve = placed.filter((each) => each.scenario === row.scenario && each.system === row.system);
      const highest = Math.max(...curve.map(({ perSecond }) => perSecond));
      return { ...row, isTail: row.metric.includes("p99"), isHighLoad: row.perSecond > TAIL_SHARE * highest };
    });
}

const select = (rows: readonly Withheld[], isHighLoad: boolean, isTail: boolean): Withheld[] =>
  rows.filter((row) => row.isHighLoad === isHighLoad && row.isTail === isTail);

export function withheldTable(rows: readonly Counted[]): string {
  const all = withheldOf(rows);
  const cells = (own: readonly Withheld[]): string[] =>
    [false, true]
      .flatMap((isHighLoad) => [false, true].map((isTail) => select(own, isHighLoad, isTail)))
      .map((each) => (each.length === 0 ? "" : `${closeOf(each)}; ${percent(medianError(each))}`));
  return table(
    ["system", "moderate load, p50", "moderate load, p99", "high load, p50", "high load, p99"],
    [
      ["all", ...cells(all)].map((cell) => cell && `**${cell}**`),
      ...[...new Set(all.map(({ system }) => system))].map((system) => [
        system,
        ...cells(all.filter((row) => row.system === system)),
      ]),
    ],
  );
}

/** Returns the README's statement of accuracy. */
export function accuracyText(rows: readonly Counted[]): string {
  const all = withheldOf(rows);
  const others = all.filter(({ system }) => system !== "OpenFaaS");
  const moderate = (isTail: boolean): string => closeOf(select(others, false, isTail));
  const high = closeOf(others.filter(({ isHighLoad }) => isHighLoad));
  const openfaas = closeOf(all.filter((row) => !others.includes(row)));
  return `**Trust latencies at a moderate load, but not near saturation or on OpenFaaS.** Of the authors' values that were
[withheld from tuning](docs/results/validation.md#withheld-values), ${closeShare(all)} are within 10%, or 25% for a p99.
OpenFaaS matches only ${openfaas}. The other systems match ${moderate(false)} medians and ${moderate(true)} tails up to three quarters of
the highest measured load, but only ${high} values above that.`;
}
