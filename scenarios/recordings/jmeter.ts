/**
 * JMeter's results can have several rows for one request: a row for the sampler, one for each of its redirects and
 * embedded resources, and one for each transaction controller around it. This module keeps the samplers' rows.
 */

import { counted } from "../../sim/counts.ts";
import { shown } from "../format/problems.ts";
import { keyOf, type PlainColumns, parseHeader } from "./columns.ts";
import { type Nesting, nestingOf, type Sample } from "./jmeter-nesting.ts";
import type { NumberReader } from "./numbers.ts";
import type { RecordingOptions } from "./recording.ts";
import { detached } from "./rows.ts";
import { nameAt, type Table, textAt, warn } from "./table.ts";
import { timeReader } from "./times.ts";
import { UNIT_NANOS } from "./units.ts";

export interface JmeterRows {
  /** 1 for each row that is not replayed, by its position among the rows. */
  readonly isSkipped: Uint8Array;
  /** Phrases for the line that describes the recording. */
  readonly notes: readonly string[];
}

/** The rows as parallel arrays, which need less memory than objects. */
interface Results {
  readonly lines: number[];
  readonly labels: string[];
  readonly atNanos: number[];
  /** Includes a transaction's idle time. NaN if it is unknown. */
  readonly lengthNanos: number[];
  readonly transactionSizes: Map<number, number>;
  /** The rows of each thread. */
  readonly threads: Map<string, number[]>;
}

/** The response message of a transaction controller. */
const TRANSACTION = /^Number of samples in transaction *: *(\d+)/;
const ADVICE = "Keep only the rows of the samplers";

/** Returns undefined unless the table has JMeter's headers. */
export function jmeterRows(
  table: Table,
  columns: PlainColumns,
  numbers: NumberReader,
  options: RecordingOptions,
): JmeterRows | undefined {
  const names = table.header.map((cell) => parseHeader(cell).name);
  const [label, elapsed, idle, message] = ["label", "elapsed", "idletime", "responsemessage"].map((name) =>
    names.indexOf(name),
  ) as [number, number, number, number];
  const thread = names.findIndex((name) => name === "threadname" || name === "thread");
  if (label < 0 || (elapsed < 0 && thread < 0)) return undefined;
  const results = readResults(table, columns, numbers, options, { label, elapsed, idle, message, thread });
  const { lines, atNanos, lengthNanos } = results;
  const ignored = (options.columns?.ignore ?? []).map(keyOf);
  const isDismissed = [thread, label].some((column) => ignored.includes(keyOf(table.header[column] ?? "?")));
  const doubt = (rows: readonly number[], describe: (count: string, line: number) => string): void => {
    if (rows.length === 0 || isDismissed) return;
    const first = rows.reduce((a, b) => Math.min(a, b));
    const dismissal = `or list ${shown(table.header[thread < 0 ? label : thread])} in columns.ignore`;
    warn(table, `${describe(counted(rows.length, "row"), lines[first]!)}, ${dismissal}.`);
  };

  const isCoarse = atNanos.every((nanos) => nanos % UNIT_NANOS.s === 0);
  const canNest = thread >= 0 && !lengthNanos.some(Number.isNaN) && !isCoarse;
  if (!canNest) {
    const reason = "They were replayed, because telling them apart needs threadName, elapsed and times in ms";
    doubt(
      likelySubSamples(results),
      (count, line) =>
        `the file seems to have JMeter's sub-samples, labelled NAME-0, NAME-1 and so on, first on line ${line}, in ${count}. ${reason}. ${ADVICE}, labelled NAME`,
    );
    doubt(
      results.transactionSizes.size < lines.length ? [...results.transactionSizes.keys()] : [],
      (count, line) =>
        `the file has JMeter's transactions in ${count}, first on line ${line}, which may repeat other rows. ${reason}. ${ADVICE}`,
    );
    return undefined;
  }

  const { subSamples, transactions, keptTransactions, overlapping } = bestNesting(results);
  doubt(
    overlapping,
    (count, line) =>
      `a JMeter thread runs one sampler at a time, but samples overlap in ${count}, first on line ${line}. If these are sub-samples or parts of a transaction, their requests were replayed twice. ${ADVICE}`,
  );
  // Without the idle time, a transaction seems to end before a sample that follows a timer.
  if (idle < 0 && results.transactionSizes.size < lines.length) {
    doubt(
      keptTransactions,
      (count, line) =>
        `the file has JMeter's transactions in ${count}, first on line ${line}, whose samples were not found, so they were replayed as calls. If the samples have their own rows, remove the transactions`,
    );
  }
  const isSkipped = new Uint8Array(lines.length);
  for (const rows of [subSamples, transactions]) for (const row of rows) isSkipped[row] = 1;
  const noteOf = (rows: readonly number[], describe: (count: number) => string): string[] =>
    rows.length === 0 ? [] : [describe(rows.length)];
  const notes = [
    ...noteOf(
      subSamples,
      (count) => `skipped ${counted(count, "JMeter sub-sample")} (redirects and resources)`,
    ),
    ...noteOf(
      transactions,
      (count) => `skipped ${counted(count, "JMeter transaction")} (totals of other rows)`,
    ),
    ...noteOf(
      keptTransactions,
      (count) => `replayed ${counted(count, "JMeter transaction")} as one call each`,
    ),
  ];
  return { isSkipped, notes };
}

function readResults(
  table: Table,
  columns: PlainColumns,
  numbers: NumberReader,
  options: RecordingOptions,
  at: Readonly<Record<"label" | "elapsed" | "idle" | "message" | "thread", number>>,
): Results {
  const results: Results = {
    lines: [],
    labels: [],
    atNanos: [],
    lengthNanos: [],
    transactionSizes: new Map(),
    threads: new Map(),
  };
  const times = timeReader(table, columns, numbers, options);
  const givenUnit = columns.duration === at.elapsed ? options.durationUnit : undefined;
  const unitNanos = UNIT_NANOS[givenUnit ?? parseHeader(table.header[at.elapsed] ?? "").unit ?? "ms"];
  const nanosAt = (cells: readonly string[], column: number): number =>
    Math.round(Number(numbers.normalize(textAt(cells, column))) * unitNanos);
  const labels = new Map<string, string>();
  let thread = "";
  table.scan([columns.time, columns.date, ...Object.values(at)], (cells, line) => {
    const row = results.lines.push(line) - 1;
    const label = nameAt(cells, at.label);
    if (!labels.has(label)) {
      const copy = detached(label);
      labels.set(copy, copy);
    }
    results.labels.push(labels.get(label)!);
    results.atNanos.push(times.read(cells, line));
    const size = TRANSACTION.exec(textAt(cells, at.message))?.[1];
    if (size !== undefined) results.transactionSizes.set(row, Number(size));
    const idleNanos = size === undefined ? 0 : nanosAt(cells, at.idle) || 0;
    results.lengthNanos.push(nanosAt(cells, at.elapsed) + idleNanos);
    // A sub-sample may lack the thread's name. JMeter writes it after its parent.
    thread = textAt(cells, at.thread).replaceAll(/\s/g, " ") || (/-\d+$/.test(label) ? thread : "");
    if (!results.threads.has(thread)) results.threads.set(detached(thread), []);
    results.threads.get(thread)!.push(row);
  });
  return results;
}

/** The other reading of the times wins only if it leaves at most this fraction of the overlaps. */
const OVERLAPS_LEFT_MAX = 0.1;

/** A timestamp is normally a sample's start, but JMeter can be set to write its end. The file does not say which. */
function bestNesting(results: Results): Nesting {
  const fromStarts = nestingIn(results, "start");
  if (fromStarts.overlapping.length === 0) return fromStarts;
  const fromEnds = nestingIn(results, "end");
  return fromEnds.overlapping.length <= OVERLAPS_LEFT_MAX * fromStarts.overlapping.length
    ? fromEnds
    : fromStarts;
}

function nestingIn(results: Results, timestamp: "start" | "end"): Nesting {
  const { labels, atNanos, lengthNanos, transactionSizes, threads } = results;
  const sampleOf = (row: number): Sample => {
    const startNanos = atNanos[row]! - (timestamp === "end" ? lengthNanos[row]! : 0);
    const endNanos = startNanos + lengthNanos[row]!;
    return { row, label: labels[row]!, startNanos, endNanos, transactionSize: transactionSizes.get(row) };
  };
  const all = Array.from(threads.values(), (rows) => nestingOf(rows.map(sampleOf)));
  return {
    subSamples: all.flatMap((each) => each.subSamples),
    transactions: all.flatMap((each) => each.transactions),
    keptTransactions: all.flatMap((each) => each.keptTransactions),
    overlapping: all.flatMap((each) => each.overlapping),
  };
}

/** Returns the rows labelled `NAME-0`, `NAME-1` and so on, for each `NAME` whose rows share times with them. */
function likelySubSamples({ labels, atNanos }: Results): number[] {
  const known = new Set(labels);
  const parents = new Map(
    [...known].filter((label) => known.has(`${label}-0`)).map((label) => [label, new Set<number>()]),
  );
  for (const [row, label] of labels.entries()) parents.get(label)?.add(atNanos[row]!);
  const parentOf = (row: number): string | undefined => /^(.*)-\d+$/.exec(labels[row]!)?.[1];
  const children = [...labels.keys()].filter((row) => parents.has(parentOf(row) ?? "\n"));
  const confirmed = new Set(
    children.filter((row) => parents.get(parentOf(row)!)!.has(atNanos[row]!)).map(parentOf),
  );
  return children.filter((row) => confirmed.has(parentOf(row)));
}
