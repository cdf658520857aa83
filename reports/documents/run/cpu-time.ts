/** The tables of CPU time by kind of work. */

import type { CpuTimeResult, CpuUsage, VariantResult } from "../../../experiments/result/result.ts";
import {
  estimateNanos,
  estimateNumber,
  formatNanos,
  formatNumber,
  formatShare,
} from "../../render/format.ts";
import {
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";

export const CPU_TIME_CAVEAT = "The split follows from the model's cost constants, and is not validated.";

/** Variants that do not fit in the terminal's width continue in another table. */
const WIDTH_MAX = 110;
const CELL_WIDTH = "999.9 us 100.0%".length;
const GAP_WIDTH = 2;
const TOTAL = "total";

/** The CPU time of one group of hosts in one variant. */
export interface VariantCpuTime extends CpuTimeResult {
  readonly variant: string;
  readonly main: string | undefined;
}

/** Returns the groups of hosts that used any CPU time, variant by variant. */
export const cpuTimesOf = (variants: readonly VariantResult[]): VariantCpuTime[] =>
  variants.flatMap(({ variant, main, cpuTime = [] }) =>
    cpuTime.filter(({ total }) => total.busyCores.mean > 0).map((group) => ({ ...group, variant, main })),
  );

/** Returns the kinds that took time in any of the groups, in their fixed order. */
export const usedKinds = (groups: readonly CpuTimeResult[]): string[] =>
  (groups[0]?.kinds ?? [])
    .map(({ kind }) => kind)
    .filter((kind) => groups.some((group) => usageOf(group, kind).busyCores.mean > 0));

export const usageOf = ({ kinds, total }: CpuTimeResult, kind: string): CpuUsage =>
  kind === TOTAL ? total : kinds.find((each) => each.kind === kind)!;

export const shareOf = (group: CpuTimeResult, kind: string): number =>
  usageOf(group, kind).busyCores.mean / group.total.busyCores.mean;

/** Returns the operation that the times can be divided by, or undefined if the groups have none in common. */
export function commonOperation(groups: readonly VariantCpuTime[]): string | undefined {
  const main = groups[0]?.main;
  return groups.every((group) => group.main === main && group.requests > 0) ? main : undefined;
}

/** Returns tables for each group of hosts. Several variants are side by side. */
export function cpuTimeTables(variants: readonly VariantResult[]): Table[] {
  const byHosts = [...Map.groupBy(cpuTimesOf(variants), ({ hosts }) => hosts).values()];
  const tables = byHosts.flatMap((groups) =>
    variants.length === 1 ? [variantTable(groups[0]!)] : comparisonTables(groups),
  );
  return tables.map((table) => (table === tables.at(-1) ? { ...table, notes: [CPU_TIME_CAVEAT] } : table));
}

function variantTable(group: VariantCpuTime): Table {
  const title = `CPU time of ${group.hosts}`;
  const operation = commonOperation([group]);
  return tableOf(
    title,
    [...usedKinds([group]), TOTAL],
    [
      textColumn(title, (kind) => kind),
      operation !== undefined &&
        numberColumn(`per ${operation}`, (kind) =>
          estimateCell(estimateNanos(usageOf(group, kind).nanosPerRequest!)),
        ),
      numberColumn("busy cores", (kind) => estimateCell(estimateNumber(usageOf(group, kind).busyCores))),
      numberColumn("share", (kind) => formatShare(shareOf(group, kind))),
    ],
  );
}

function comparisonTables(groups: readonly VariantCpuTime[]): Table[] {
  const operation = commonOperation(groups);
  const { hosts } = groups[0]!;
  const title = operation === undefined ? `busy cores of ${hosts}` : `CPU time of ${hosts} per ${operation}`;
  const cellOf = (group: VariantCpuTime, kind: string): string => {
    const { busyCores, nanosPerRequest } = usageOf(group, kind);
    if (busyCores.mean === 0) return "–";
    const amount =
      operation === undefined ? formatNumber(busyCores.mean) : formatNanos(nanosPerRequest!.mean);
    return `${amount} ${formatShare(shareOf(group, kind)).padStart("100.0%".length)}`;
  };
  const kinds = [...usedKinds(groups), TOTAL];
  const columnWidth = GAP_WIDTH + Math.max(CELL_WIDTH, ...groups.map(({ variant }) => variant.length));
  const perTable = Math.max(1, Math.floor((WIDTH_MAX - GAP_WIDTH - title.length) / columnWidth));
  return Array.from({ length: Math.ceil(groups.length / perTable) }, (_, i) =>
    tableOf(title, kinds, [
      textColumn(title, (kind) => kind),
      ...groups
        .slice(i * perTable, (i + 1) * perTable)
        .map((group) => numberColumn(group.variant, (kind: string) => cellOf(group, kind))),
    ]),
  );
}
