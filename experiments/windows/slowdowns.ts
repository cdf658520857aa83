/** Chooses the window that describes each operation's slowdown. */

import { sum } from "../../sim/metrics/sum.ts";
import { episodesOf } from "../faults/episodes.ts";
import { serviceIn } from "../faults/service.ts";
import { type Interval, lengthOf, merged, without } from "../faults/timeline.ts";
import type { VariantResult } from "../result/result.ts";
import type { WindowChange } from "../result/windows.ts";
import { largestChange } from "./changes.ts";
import { type Window, windowsIn } from "./combine.ts";

/** Returns the largest change of each affected operation. An outage has its own sentence, so its window comes last. */
export function slowdownsIn(variant: VariantResult): WindowChange[] {
  const windows = windowsIn(variant);
  const episodes = episodesOf(variant.faults?.periods ?? []);
  const affected = serviceIn(variant.faults).filter(({ faults }) => faults.length > 0);
  return [...Map.groupBy(affected, ({ operation }) => operation)].flatMap(([operation, own]) => {
    const named = own.flatMap((each) => each.slowdown?.faults ?? each.faults);
    // A fault that overlaps the cause of an outage may add a slowdown of its own.
    const faults = episodes
      .map(({ periods }) => periods.map(({ fault }) => fault))
      .flatMap((names) => (names.some((name) => named.includes(name)) ? names : []));
    const outagesIn = (replication: number): Interval[] =>
      episodes
        .flatMap(({ periods, operations }) => (periods[0]!.replication === replication ? operations : []))
        .flatMap((each) => (each.operation === operation && each.losses) || [])
        .filter(({ kind }) => kind === "outage" || kind === "blocked");
    const served = windows.filter((each) => isMostlyOutside(each, outagesIn));
    return largestChange(served, operation, faults) ?? largestChange(windows, operation, faults) ?? [];
  });
}

const isMostlyOutside = ({ replications }: Window, outagesIn: (replication: number) => Interval[]): boolean =>
  replications.every(({ replication, periods }) => {
    const outages = merged(outagesIn(replication));
    return (
      2 * sum(periods.flatMap((each) => without(each, outages)).map(lengthOf)) >= sum(periods.map(lengthOf))
    );
  });
