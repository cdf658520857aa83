/**
 * Close-up charts of latency and throughput around a fault, fine enough to show an outage and the recovery.
 */

import type {
  CloseUpResult,
  ScenarioResult,
  VariantResult,
  ViewChangeResult,
} from "../../experiments/result/result.ts";
import { phaseNamesOf, phasesOf } from "../documents/faults/faults.ts";
import { formatNanos } from "../render/format.ts";
import { binsOf, binWidthText } from "./common/bins.ts";
import type { Chart } from "./common/chart.ts";
import { operationsOf } from "./common/colours.ts";
import { type FaultsShown, faultsOfFirst } from "./common/fault-lanes.ts";
import { latencyLines, throughputLines } from "./common/operation-lines.ts";
import { aroundFault } from "./common/time-chart.ts";

/** Returns a latency and a throughput chart for each of the first few faults of the first replication. */
export const closeUps = (result: ScenarioResult, { faults }: VariantResult): readonly Chart[] =>
  (faults?.closeUps ?? []).flatMap((closeUp, index) =>
    chartsOf(`fault-${index + 1}`, closeUp, faultsOfFirst(faults), operationsOf(result)),
  );

function chartsOf(
  name: string,
  closeUp: CloseUpResult,
  faults: FaultsShown,
  palette: readonly string[],
): Chart[] {
  const { fault, fromNanos, intervalNanos, atNanos, operations } = closeUp;
  const intervals = Math.max(0, ...operations.map((each) => each.p50Nanos.length));
  const untilNanos = fromNanos + intervals * intervalNanos;
  const frame = aroundFault({ fromNanos, untilNanos }, atNanos, faults);
  const changes = faults.viewChanges
    .filter(({ frozenNanos }) => frozenNanos >= fromNanos && frozenNanos < untilNanos)
    .map((change) => ` ${describeViewChange(change)}`)
    .join("");
  const bins = binsOf(closeUp);
  const { note, ...rates } = throughputLines(frame, bins, palette);
  if (rates.rows.length === 0) return [];
  const throughput = {
    name: `${name}-throughput`,
    title: `Throughput around ${fault}`,
    description: `Operations completed per second in the first replication, in ${binWidthText(bins)}.${note}${changes}`,
    ...rates,
  };
  const latencies = latencyLines(frame, bins, palette, { tail: "max" });
  if (latencies === undefined) return [throughput];
  const latency = {
    name: `${name}-latency`,
    title: `Latency around ${fault}`,
    description: `Median and maximum latency of the operations that completed in the first replication, in ${binWidthText(bins)}. A gap means that none completed.${changes}`,
    ...latencies,
  };
  return [latency, throughput];
}

function describeViewChange(change: ViewChangeResult): string {
  const phases = phasesOf(change);
  const words = phaseNamesOf(change).map(
    (phase) => `${phase} ${phases[phase] === undefined ? "never finished" : formatNanos(phases[phase])}`,
  );
  return `Reconfiguration after view ${change.viewId}: ${words.join(", ")}.`;
}
