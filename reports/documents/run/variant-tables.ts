/** The tables of one variant of a run, apart from those of its operations, faults and worker pools. */

import type { ScenarioResult, VariantResult } from "../../../experiments/result/result.ts";
import {
  estimateNanos,
  estimateNumber,
  estimatePerSecond,
  estimateShare,
  formatBytes,
  formatCount,
  formatNanos,
  formatPerSecond,
  formatShare,
} from "../../render/format.ts";
import {
  type Cell,
  codeColumn,
  estimateCell,
  firstRows,
  numberColumn,
  proseColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";
import { MISSING_SHARE_MAX } from "../failure-rates.ts";
import { formatMeasured } from "../measured.ts";
import { internalCallNotes } from "./internal-calls.ts";
import { chooseStations } from "./station-choice.ts";
import type { SummaryVerdict } from "./summary.ts";
import { changedText } from "./variant.ts";

const BUSIEST_STATIONS = 12;
const VIOLATIONS_SHOWN_MAX = 50;

const VERDICT_CELLS: Readonly<Record<SummaryVerdict, Cell>> = {
  held: { text: "held", tone: "good" },
  failed: { text: "failed", tone: "bad" },
  untested: { text: "not tested", tone: "quiet" },
  warning: { text: "held (!)", tone: "warning" },
};

export const verdictCell = (verdict: SummaryVerdict): Cell => VERDICT_CELLS[verdict];

/** The `limit` busiest stations, grouped by role. */
export function stationsTable({ stations }: VariantResult, limit = BUSIEST_STATIONS): Table {
  const { shown, omittedCount } = chooseStations(stations, limit);
  return tableOf(
    omittedCount === 0 ? "Stations" : "Busiest stations",
    shown,
    [
      textColumn("role", ({ role }) => role, { groups: true, shortenTo: 14 }),
      textColumn("station", ({ station }) => station, { shortenTo: 26 }),
      numberColumn("servers", ({ servers }) => String(servers)),
      numberColumn("utilisation", ({ utilisation }) => ({
        ...estimateCell(estimateShare(utilisation)),
        tone: utilisation.mean >= 0.9 ? "bad" : utilisation.mean >= 0.7 ? "warning" : undefined,
        bar: utilisation.mean,
      })),
      shown.some(({ throttledShare }) => throttledShare !== undefined) &&
        numberColumn(
          "throttled",
          ({ throttledShare }) =>
            throttledShare === undefined ? "" : estimateCell(estimateShare(throttledShare)),
          { interval: "omitted" },
        ),
      numberColumn("mean queue", ({ queueLength }) => estimateCell(estimateNumber(queueLength))),
      numberColumn("max queue", ({ queueLengthMax }) => formatCount(queueLengthMax)),
      numberColumn(
        "mean wait",
        ({ waitMeanNanos, jobsPerSecond }) =>
          jobsPerSecond.mean === 0 ? "" : estimateCell(estimateNanos(waitMeanNanos)),
        {
          interval: "omitted",
        },
      ),
      numberColumn("jobs", ({ jobsPerSecond }) => estimateCell(estimatePerSecond(jobsPerSecond)), {
        interval: "omitted",
      }),
    ],
    {
      notes: [
        ...(omittedCount === 0 ? [] : [`and ${omittedCount} less busy stations, in result.json`]),
        ...(shown.some(({ queueLength, queueLengthMax }) => queueLength.mean > queueLengthMax)
          ? [
              "Where threads have separate queues, the mean is their sum and the maximum is that of one thread.",
            ]
          : []),
      ],
    },
  );
}

/** The message kinds, with the most frequent first. */
export const messagesTable = (variant: VariantResult): Table =>
  tableOf(
    "Messages",
    variant.messages.toSorted((a, b) => b.countPerSecond - a.countPerSecond),
    [
      textColumn("message", ({ kind }) => kind, { shortenTo: 32 }),
      numberColumn("count", ({ count }) => formatCount(count)),
      numberColumn("rate", ({ countPerSecond }) => formatPerSecond(countPerSecond)),
      numberColumn("bytes", ({ bytes }) => formatBytes(bytes)),
      numberColumn("bandwidth", ({ bytesPerSecond }) => `${formatBytes(bytesPerSecond)}/s`),
    ],
    { notes: internalCallNotes(variant) },
  );

/** The caches that had at least one lookup. */
export const cachesTable = ({ caches }: VariantResult): Table =>
  tableOf(
    "Caches",
    caches.filter(({ hitRate }) => hitRate !== null),
    [
      textColumn("cache", ({ cache }) => cache, { shortenTo: 32 }),
      numberColumn("hit rate", ({ hitRate }) => formatShare(hitRate!)),
      numberColumn("hits", ({ hits }) => formatCount(hits)),
      numberColumn("misses", ({ misses }) => formatCount(misses)),
    ],
  );

export const countersTable = ({ counters }: VariantResult): Table =>
  tableOf("Counters", Object.entries(counters), [
    textColumn("name", ([name]) => name),
    numberColumn("count", ([, count]) => formatCount(count)),
  ]);

export const expectationsTable = ({ expectations }: VariantResult): Table =>
  tableOf("Expectations", expectations, [
    textColumn("verdict", ({ held, missingShare = 0, withoutSamples }) =>
      verdictCell(!held ? "failed" : withoutSamples || missingShare > MISSING_SHARE_MAX ? "warning" : "held"),
    ),
    proseColumn("expectation", ({ expression }) => expression, { shortenTo: 70 }),
    numberColumn("measured", formatMeasured),
  ]);

export function violationsTable({ violations, violationCounts, seeds }: VariantResult): Table {
  const totals = Object.entries(violationCounts).map(([name, count]) => `${formatCount(count)} of ${name}`);
  const table = tableOf(
    "Violated invariants",
    violations,
    [
      proseColumn("invariant", ({ invariant, rule }) => ({ text: invariant, detail: rule })),
      numberColumn("time", ({ atNanos }) => formatNanos(atNanos)),
      numberColumn("seed", ({ replication }) => String(seeds[replication] ?? "?")),
      proseColumn("violation", ({ message }) => message),
    ],
    { notes: [`Total violations: ${totals.join(", ")}.`] },
  );
  return firstRows(table, VIOLATIONS_SHOWN_MAX, "result.json");
}

/** The settings and seeds that reproduce each variant, and the digests that a repeated run must have. */
export const provenanceTable = (result: ScenarioResult): Table =>
  tableOf("Settings and digests", result.variants, [
    textColumn("variant", ({ variant }) => variant),
    codeColumn("settings", (variant) => changedText(result, variant) || "as in the scenario"),
    numberColumn("events", ({ events }) => formatCount(events)),
    codeColumn("digests", ({ digests, seeds }) =>
      digests.map((digest, i) => `${digest} (seed ${seeds[i] ?? "?"})`).join("\n"),
    ),
  ]);
