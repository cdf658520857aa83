/**
 * Runs all scenarios that have published latencies beside them, prints how close the simulated ones are, and draws the picture of docs/results/validation.md:
 *
 *     node bench/predictions.ts [--out docs/images] [--tables] [RESULT.json ...]
 *
 * Results that are there already are taken as they are. `--tables` prints each latency as well, as the pages on calibration have them.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { simulate } from "../api/index.ts";
import type { ScenarioResult } from "../experiments/run/result.ts";
import { type Prediction, predictionsChart } from "../reports/charts/predictions.ts";
import { closeness } from "../reports/documents/measurements.ts";
import { chartSvg } from "../reports/render/svg.ts";
import { writeWhole } from "../scenarios/format/files/whole-file.ts";
import { MILLISECOND } from "../sim/units.ts";

const CATALOGUE = new URL("../scenarios", import.meta.url).pathname;
/** The measurements of `queues-compared` once more, without functions; and those of other papers (docs/results/studies.md). */
const LEFT_OUT = ["published-queue.yaml", "logs-published.yaml"];

const { values, positionals } = parseArgs({
  options: { out: { type: "string" }, tables: { type: "boolean", default: false } },
  allowPositionals: true,
});

const results = positionals.map((file) => JSON.parse(readFileSync(file, "utf8")) as ScenarioResult);
if (positionals.length === 0) {
  const files = readdirSync(CATALOGUE).filter(
    (name) =>
      name.endsWith(".yaml") &&
      !LEFT_OUT.includes(name) &&
      /\bmeasured:/.test(readFileSync(join(CATALOGUE, name), "utf8")),
  );
  for (const file of files) {
    console.error(file);
    results.push(await simulate(join(CATALOGUE, file)));
  }
}

/** Who was measured beside whom. The variants of a comparison are named after them. */
const GROUPS = {
  "BokiFlow, Beldi": /bokiflow|beldi/i,
  "BokiStore, MongoDB": /bokistore|mongodb/i,
  "BokiQueue, Pulsar, SQS": /bokiqueue|pulsar|sqs/i,
};
const groupOf = (variant: string): string =>
  Object.entries(GROUPS).find(([, names]) => names.test(variant))?.[0] ?? "Nightcore, OpenFaaS, Lambda";

const all = results.flatMap(({ scenario, variants }) =>
  variants.flatMap(({ variant, measurements = [] }) =>
    measurements.map((each) => ({ ...each, scenario, variant, group: groupOf(variant) })),
  ),
);

const tell = (name: string, rows: typeof all): void =>
  console.log(
    `| ${name} | ${closeness(rows)
      .map(({ words }) => words)
      .join(" | ")} |`,
  );
for (const group of new Set(all.map((each) => each.group))) {
  tell(
    group,
    all.filter((each) => each.group === group),
  );
}
tell("all", all);

if (values.tables) {
  const milliseconds = (nanos: number): string => (nanos / MILLISECOND).toPrecision(4);
  for (const { scenario, variant, operation, metric, measuredNanos, simulatedNanos, difference } of all) {
    const percent = `${difference < 0 ? "" : "+"}${(100 * difference).toFixed(1)} %`;
    const both = `${milliseconds(measuredNanos)} | ${milliseconds(simulatedNanos.mean)} | ${percent}`;
    console.log(`| \`${scenario}\` | ${variant} | ${operation} ${metric} | ${both} |`);
  }
}

if (values.out !== undefined) {
  const predictions = all
    .filter(({ metric }) => metric === "p50" || metric === "p99")
    .map(
      ({ scenario, variant, operation, metric, group, measuredNanos, simulatedNanos }): Prediction => ({
        group,
        what: `${scenario}, ${variant}: ${operation}`,
        isTail: metric === "p99",
        measuredNanos,
        simulatedNanos: simulatedNanos.mean,
      }),
    );
  await writeWhole(join(values.out, "predictions.svg"), await chartSvg(predictionsChart(predictions)));
}
