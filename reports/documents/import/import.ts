/** The terminal summary of `bokisim import`. */

import pc from "picocolors";
import type {
  ComparedRecording,
  Comparison,
  Figure,
  ImportSummary,
  Latencies,
} from "../../../experiments/import/summary.ts";
import { isNotable } from "../../../scenarios/import/missing-work.ts";
import { rateText, shareText, timeText } from "../../../scenarios/import/numbers.ts";
import { countedPlain } from "../../../sim/counts.ts";
import { sum } from "../../../sim/metrics/sum.ts";
import { formatCount, formatDifference, formatNanos, formatShare } from "../../render/format.ts";
import { firstRows, numberColumn, type Table, tableOf, textColumn } from "../../render/table-description.ts";
import { paragraph, textTable } from "../../render/text-table.ts";
import { assumptions, fitNotes, listed, resourceTable } from "./import-resources.ts";

/** With fewer traces, a median says little about the recorded system. */
const TRACES_MIN = 30;
/** Below this latency, the overhead of the simulated client is a visible error. */
const SHORT_NANOS = 2_000_000;
const ROWS_MAX = 20;

const SOURCES = ["recorded", "simulated", "error"] as const;

export function renderImport(summary: ImportSummary, colour: boolean): string {
  const colours = pc.createColors(colour);
  const {
    traces,
    files,
    functions,
    stores,
    queues,
    requests,
    recordings,
    skippedFiles,
    skippedTraces,
    notes,
  } = summary;
  const skipped = sum(skippedTraces.map(({ count }) => count));
  const parts = [
    countedPlain(functions.length, "function"),
    ...(stores.length > 0 ? [countedPlain(stores.length, "store")] : []),
    ...(queues.length > 0 ? [countedPlain(queues.length, "queue")] : []),
    countedPlain(requests.length, "request"),
  ];
  const shown = (table: Table, rows: number): string =>
    textTable(firstRows(table, rows, "the output of --json"), colours);
  const paragraphs = (texts: readonly string[]): string => texts.map((text) => paragraph(text)).join("\n");
  const list = (title: string, lines: readonly string[]): string =>
    lines.length === 0 ? "" : [title, ...lines.map((line) => paragraph(line))].join("\n");
  const sections = [
    [
      colours.bold(
        `Imported ${skipped > 0 ? `${traces} of ` : ""}${countedPlain(traces + skipped, "trace")}${verdict(summary)}.${cpuDoubt(summary)}`,
      ),
      paragraph(`${parts.join(", ")}, from ${countedPlain(files.length, "file")}.`),
      ...summary.warnings.map((text) => colours.yellow(paragraph(`Warning: ${text}`))),
    ].join("\n"),
    list("Skipped", [
      ...skippedTraces.map(({ description, count }) => `${countedPlain(count, "trace")}: ${description}`),
      ...skippedFiles.slice(0, ROWS_MAX).map(({ file, reason }) => `${file}: ${reason}`),
      ...(skippedFiles.length > ROWS_MAX
        ? [`and ${skippedFiles.length - ROWS_MAX} more files, which --json lists`]
        : []),
    ]),
    list(
      "Adjusted",
      notes.map(({ description, count }) => `${description}: ${formatCount(count)}`),
    ),
    ...(recordings.length === 1
      ? []
      : ["Resources", shown(resourceTable(summary), 2 * ROWS_MAX), paragraphs(fitNotes(summary))]),
    ...recordings.flatMap((each) => [
      `Latency of ${each.name} ${loadText(each)}, on ${summary.system}`,
      shown(latencyTable(each), SOURCES.length * ROWS_MAX),
    ]),
    paragraphs(caveats(summary)),
  ];
  return `${sections.filter((section) => section !== "").join("\n\n")}\n`;
}

/** Completes the first line, with the worst news first. */
function verdict({ recordings, resources, system, missingWork }: ImportSummary): string {
  const missed = recordings.filter(({ reproduced }) => !reproduced);
  if (isNotable(missingWork))
    return `, but the application lacks ${shareText(missingWork.share)} of the recorded work${missed.length > 0 ? " and does not reproduce the latencies" : ""}`;
  const model = system === "rpc" ? "the model" : `the model on ${system}`;
  const extent = missed.every(({ total }) => total.mismatches.length === 0) ? "some requests of " : "";
  if (recordings.length === 1)
    return ` with assumed resources${missed.length > 0 ? `, but ${model} does not reproduce ${extent}the recording` : ""}`;
  const rates = (all: readonly ComparedRecording[]): string =>
    all.map(({ ratePerSecond }) => rateText(ratePerSecond!)).join(" and ");
  if (missed.length > 0)
    return `, but ${model} does not reproduce ${extent}the recording${missed.length > 1 ? "s" : ""} at ${rates(missed)}`;
  const fitted = resources.filter(({ basis }) => basis === "fitted").length;
  return fitted === 0
    ? `, but found no limit at ${rates(recordings)}, so the resources are assumed`
    : ` and fitted ${countedPlain(fitted, "limit")} to the recordings at ${rates(recordings)}`;
}

function cpuDoubt({ unexplainedCpu: [largest] }: ImportSummary): string {
  return largest === undefined ? "" : ` A CPU step of ${timeText(largest.cpuNanos)} may be waiting.`;
}

function loadText({ ratePerSecond, arrival }: ComparedRecording): string {
  if (ratePerSecond === null) return "at low load";
  return `at ${rateText(ratePerSecond)}${arrival === "constantRate" ? ", evenly spaced" : ""}`;
}

const hasFailures = ({ total }: ComparedRecording): boolean =>
  total.recorded.failed + total.simulated.failed > 0;

function latencyTable(recording: ComparedRecording): Table {
  const { total, requests } = recording;
  const groups = requests.length === 1 ? requests : [{ request: "(all)", ...total }, ...requests];
  const rows = groups.flatMap((group) => SOURCES.map((source) => ({ ...group, source })));
  type Row = (typeof rows)[number];
  const toneOf = ({ mismatches }: Comparison, figure: Figure): "warning" | undefined =>
    mismatches.includes(figure) ? "warning" : undefined;
  const failedText = ({ failed, count }: Latencies): string =>
    count === 0 ? "–" : formatShare(failed / count);
  return tableOf("Latencies", rows, [
    textColumn("request", ({ request, source }) => (source === "recorded" ? request : ""), { shortenTo: 30 }),
    numberColumn("traces", ({ recorded, source }) =>
      source === "recorded" ? formatCount(recorded.count) : "",
    ),
    textColumn("latency", ({ source }) => source),
    ...(["p50", "p90", "p99"] as const).map((figure) =>
      numberColumn(figure, (row: Row) => {
        const [recorded, simulated] = [row.recorded[`${figure}Nanos`], row.simulated[`${figure}Nanos`]];
        if (row.source === "error")
          return {
            text: recorded && simulated ? formatDifference(simulated / recorded - 1) : "–",
            tone: toneOf(row, figure),
          };
        const nanos = row.source === "recorded" ? recorded : simulated;
        return nanos === null ? "–" : formatNanos(nanos);
      }),
    ),
    hasFailures(recording) &&
      numberColumn("failed", (row) =>
        row.source === "error" ? "" : { text: failedText(row[row.source]), tone: toneOf(row, "failures") },
      ),
  ]);
}

function mismatchText({ name, total, requests }: ComparedRecording): string {
  const missed = requests.filter(({ mismatches }) => mismatches.length > 0);
  const shown = missed.length > 0 ? missed : [{ request: "all requests", ...total }];
  return `Not reproduced in ${name}: ${listed(shown.map(({ request, mismatches }) => `${request} (${mismatches.join(", ")})`))}.`;
}

const RATE_NOTES: Readonly<Record<ComparedRecording["rateSource"], readonly string[]>> = {
  timestamps: ["The rate assumes that every request was traced. If not, give --sampled or --rate."],
  sampler: ["The rate includes untraced requests, by the sampling probability that the traces state."],
  stated: [],
  unknown: [
    "The traces show no rate, because they are too few, start together or are very far apart. Give it with --rate.",
  ],
};

function caveats(summary: ImportSummary): string[] {
  const { requests, recordings, system, coldStartFunctions, stateMachines } = summary;
  const missed = recordings.filter((each) =>
    [each.total, ...each.requests].some(({ mismatches }) => mismatches.length > 0),
  );
  const few = requests.filter(({ recorded }) => recorded.count < TRACES_MIN).length;
  const cause =
    system === "rpc"
      ? 'See "Accuracy" in docs/guides/import.md for the usual causes.'
      : `The overhead of ${system} replaces the recorded transport time. Use --system rpc to check the import itself.`;
  return [
    ...missed.map(mismatchText),
    missed.length > 0 && cause,
    coldStartFunctions.length > 0 &&
      `These latencies exclude cold starts, which became the \`coldStart\` of ${listed(coldStartFunctions)}.${system === "rpc" ? " To simulate them, use --system lambda." : ""}`,
    stateMachines.length > 0 &&
      `Step Functions state machines became functions that only sleep and call: ${listed(stateMachines)}.${system === "rpc" ? "" : ` On ${system}, they also get the cold starts, limits and costs of functions, which real state machines do not have.`}`,
    summary.unexplainedCpu.length > 0 &&
      "A small error does not confirm the long `cpu` steps, because waiting takes as long as computing at low load.",
    recordings.some(hasFailures) &&
      "These percentiles include failed requests. Those of `bokisim run` cover only successes.",
    requests.some(({ recorded }) => recorded.p50Nanos! < SHORT_NANOS) &&
      "Simulated latencies are measured at the client, which adds about 0.2 ms to a server's span.",
    few > 0 &&
      `Fewer than ${TRACES_MIN} traces support ${countedPlain(few, "request")}, so rare paths and slow calls are probably missing.`,
    ...new Set(recordings.flatMap(({ rateSource }) => RATE_NOTES[rateSource])),
    recordings.some(({ arrival }) => arrival === "constantRate") &&
      "The written scenario has Poisson arrivals, which queue more than evenly spaced ones.",
    ...(recordings.length === 1
      ? assumptions(summary)
      : ["The model comes from these same recordings. Trust it between their loads more than beyond them."]),
  ].filter((text) => text !== false);
}
