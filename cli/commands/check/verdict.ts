/** Prints the anomalies that a checker found (histories/checker.ts). */

import type { Anomaly, CheckerResult } from "../../../histories/checker.ts";
import type { Clock } from "../../../histories/history.ts";
import { oneLine, operationsTable } from "../../../reports/histories/text.ts";
import { formatCount } from "../../../reports/render/format.ts";

export const anomaliesText = ({ anomalies }: CheckerResult, clock: Clock): string =>
  anomalies.map((anomaly) => `\n${anomalyLines(anomaly, clock).map(oneLine).join("\n")}\n`).join("");

function anomalyLines({ name, count, harmless, cases }: Anomaly, clock: Clock): string[] {
  const title = `${name}${harmless ? " (allowed)" : ""}`;
  const [first] = cases;
  if (first === undefined) return [`${title}: ${formatCount(count)}`];
  const { message, operations, proof = [] } = first;
  const table = operations.length === 0 ? [] : ["", ...operationsTable(operations, clock, first)];
  const steps = proof.length === 0 ? [] : ["", ...proof];
  const more = count > 1 ? ["", `${formatCount(count - 1)} more like this.`] : [];
  return [`${title}: ${message}`, ...table, ...steps, ...more];
}
