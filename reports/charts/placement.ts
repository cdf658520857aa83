/** Decides where each chart of a run's report appears on its page. */

import type { ScenarioResult } from "../../experiments/result/result.ts";
import { assess, healthOf } from "../../experiments/run/health.ts";
import { failuresOf } from "../documents/failure-rates.ts";
import { headlineRange } from "../documents/run/result-sentence.ts";
import type { Chart } from "./common/chart.ts";

/** Returns the chart that supports the first sentence of the summary. */
export function leadingChart(result: ScenarioResult, charts: readonly Chart[]): Chart | undefined {
  const wanted = result.variants.length === 1 ? [nameForOne(result)] : namesForSeveral(result);
  return wanted.flatMap((name) => charts.filter((each) => each.name === name))[0] ?? charts[0];
}

const hasFinding = ({ variants }: ScenarioResult, kinds: readonly string[]): boolean =>
  variants.some((variant) => assess([healthOf(variant)]).some(({ kind }) => kinds.includes(kind)));

const losesOperations = (result: ScenarioResult): boolean =>
  hasFinding(result, ["notRecovered", "outage"]) ||
  result.variants.some((each) => failuresOf(each).length > 0);

const hasFaults = ({ variants }: ScenarioResult): boolean =>
  variants.some(({ faults }) => faults !== undefined);

function nameForOne(result: ScenarioResult): string {
  if (losesOperations(result)) return "throughput";
  // Under an open load, the throughput stays level while operations only wait longer.
  if (hasFinding(result, ["slowdown", "overload", "backlog"])) return "latency";
  return hasFaults(result) ? "throughput" : "latency-cdf";
}

const namesForSeveral = (result: ScenarioResult): string[] => [
  ...(hasFaults(result) || losesOperations(result) ? ["compare-throughput-over-time"] : []),
  "compare-curves",
  "compare-measured-operations",
  "p99-memory",
  headlineRange(result)?.metric === "throughput" ? "compare-throughput" : "compare-latency",
];

/** The `main` charts are always visible. Each other topic is a collapsed section. */
export type Topic = "main" | "faults" | "operations" | "resources" | "messages";

const FOLDED: readonly (readonly [names: RegExp, topic: Topic])[] = [
  [/^(before-after|fault)-/, "faults"],
  [/^percentiles$/, "operations"],
  [/^(pool-sizes|cpu-time|utilisation|queue-lengths)/, "resources"],
  [/^messages$/, "messages"],
];

export const topicOf = ({ name }: Chart): Topic => FOLDED.find(([names]) => names.test(name))?.[1] ?? "main";
