/** The terminal summary of `bokisim import`. */

import pc from "picocolors";
import type { ComparedRequest, ImportSummary } from "../../experiments/import/summary.ts";
import { counted, sum } from "../../scenarios/import/numbers.ts";
import { formatCount, formatDifference, formatNanos } from "../render/format.ts";
import { firstRows, numberColumn, tableOf, textColumn } from "../render/table-description.ts";
import { paragraph, textTable } from "../render/text-table.ts";

/** Larger errors of the median are pointed out. */
const ERROR_MAX = 0.15;
/** With fewer traces, a median says little about the recorded system. */
const TRACES_MIN = 30;
const ROWS_MAX = 20;

const isOff = ({ medianError }: ComparedRequest): boolean => Math.abs(medianError ?? 0) > ERROR_MAX;
const shown = (nanos: number | null): string => (nanos === null ? "–" : formatNanos(nanos));

export function renderImport(summary: ImportSummary, colour: boolean): string {
  const colours = pc.createColors(colour);
  const { traces, files, functions, stores, queues, requests, skippedFiles, skippedTraces, notes } = summary;
  const skipped = sum(skippedTraces.map(({ count }) => count));
  const parts = [
    counted(functions.length, "function"),
    ...(stores.length > 0 ? [counted(stores.length, "store")] : []),
    ...(queues.length > 0 ? [counted(queues.length, "queue")] : []),
    counted(requests.length, "request"),
  ];
  const table = tableOf("Latencies", requests, [
    textColumn("request", ({ request }) => request, { shortenTo: 30 }),
    numberColumn("traces", ({ recorded }) => formatCount(recorded.count)),
    numberColumn("recorded p50", ({ recorded }) => shown(recorded.p50Nanos)),
    numberColumn("simulated p50", ({ simulated }) => shown(simulated.p50Nanos)),
    numberColumn("error", (each) => ({
      text: each.medianError === null ? "–" : formatDifference(each.medianError),
      tone: isOff(each) ? "warning" : undefined,
    })),
    numberColumn("recorded p99", ({ recorded }) => shown(recorded.p99Nanos)),
    numberColumn("simulated p99", ({ simulated }) => shown(simulated.p99Nanos)),
  ]);
  const list = (title: string, lines: readonly string[]): string =>
    lines.length === 0 ? "" : [title, ...lines.map((line) => paragraph(line))].join("\n");
  const sections = [
    colours.bold(
      `Imported ${skipped > 0 ? `${traces} of ` : ""}${counted(traces + skipped, "trace")} from ${counted(files.length, "file")}: ${parts.join(", ")}.`,
    ),
    list("Skipped", [
      ...skippedTraces.map(({ description, count }) => `${counted(count, "trace")}: ${description}`),
      ...skippedFiles.slice(0, ROWS_MAX).map(({ file, reason }) => `${file}: ${reason}`),
      ...(skippedFiles.length > ROWS_MAX
        ? [`and ${skippedFiles.length - ROWS_MAX} more files, which --json lists`]
        : []),
    ]),
    list(
      "Adjusted",
      notes.map(({ description, count }) => `${description}: ${formatCount(count)}`),
    ),
    `Latency at low load on ${summary.system}, with self time as ${summary.selfTime}`,
    textTable(firstRows(table, ROWS_MAX, "the output of --json"), colours),
    caveats(summary)
      .map((text) => paragraph(text))
      .join("\n"),
  ];
  return `${sections.filter((section) => section !== "").join("\n\n")}\n`;
}

function caveats({ requests, system, warnings }: ImportSummary): string[] {
  const off = requests.filter(isOff).length;
  const few = requests.filter(({ recorded }) => recorded.count < TRACES_MIN).length;
  const cause =
    system === "rpc"
      ? 'See "Accuracy" in docs/guides/import.md for the usual causes.'
      : `The overhead of ${system} replaces the recorded transport time. Use --system rpc to check the import itself.`;
  return [
    ...(off > 0
      ? [`The median is off by more than ${ERROR_MAX * 100}% for ${counted(off, "request")}. ${cause}`]
      : []),
    ...(few > 0
      ? [
          `Fewer than ${TRACES_MIN} traces support ${counted(few, "request")}, so rare paths and slow calls are probably missing.`,
        ]
      : []),
    "The times come from these same traces, so a match does not validate predictions for higher loads.",
    ...warnings,
  ];
}
