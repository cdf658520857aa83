/**
 * The names that a report's charts can have. Only the result decides which charts are drawn, but a command must
 * know before it simulates whether a file of the user is in the way.
 */

import { METRICS, shownMetric } from "../../scenarios/format/metrics.ts";

/** `run` is the report of a single variant, and `variants` that of a run with several. */
export type ReportKind = "run" | "variants" | "comparison" | "sweep" | "capacity";

const METRIC = `(?:${METRICS.map((each) => shownMetric(each).replace(".", "-")).join("|")}|success-\\d[\\w-]*)`;

const OVER_TIME = "compare-(?:throughput|failures)-over-time";

/** The group `operation` matches the name of an operation. */
const NAMES: Readonly<Record<ReportKind, readonly string[]>> = {
  run: [
    "latency-cdf|percentiles|anatomy-append|throughput|latency|view-changes|instances|pool-sizes|cpu-time",
    "utilisation|utilisation-over-time|queue-lengths|messages",
    String.raw`before-after-\d{1,2}|fault-\d{1,2}-(?:latency|throughput)`,
  ],
  variants: [
    "p99-memory|measured",
    "compare-(?:curves|measured-operations|instances|throughput|latency|cpu-time|pool-sizes|view-changes)",
    OVER_TIME,
    "compare-cdf-(?<operation>.+)",
  ],
  comparison: ["compared|differences|by-replication", OVER_TIME],
  sweep: [
    "sweep-(?:lines|heat-map|effects|throughput)|fault-matrix",
    OVER_TIME,
    "load-(?<operation>.+)",
    `(?:load|sensitivity)-(?<operation>.+)-${METRIC}`,
  ],
  capacity: [
    String.raw`capacity|missed-failures|missed-latency(?:-\d{1,2})?|throughput-latency`,
    "throughput-latency-(?<operation>.+)",
  ],
};

/** Charts differ in which characters of an operation's name they replace. */
const lettersOf = (name: string): string => name.replaceAll(/\W+/g, "");

/**
 * Whether a report can have a chart with this name. `operations` returns the operations of the scenario, and is
 * called only if the answer depends on them.
 */
export async function canHaveChart(
  kind: ReportKind,
  name: string,
  operations: () => Promise<readonly string[]>,
): Promise<boolean> {
  for (const pattern of NAMES[kind]) {
    const match = new RegExp(`^(?:${pattern})$`).exec(name);
    if (match === null) continue;
    const operation = match.groups?.operation;
    if (operation === undefined || (await operations()).map(lettersOf).includes(lettersOf(operation)))
      return true;
  }
  return false;
}
