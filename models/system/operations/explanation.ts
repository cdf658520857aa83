/** Turns a trace into the text that explains a failure: the faults, each operation, and likely causes. */

import type { Nanos } from "../../../sim/units.ts";
import { sourceLineOf } from "../user-code/source-line.ts";
import { STALL_NANOS } from "./faults.ts";
import {
  affectedByFaults,
  type OperationTrace,
  TracedCall,
  type TracedOperation,
  type TraceEntry,
  type TraceEvent,
} from "./trace.ts";

/** Plain data, so that it can cross threads. */
export interface OperationsExplanation {
  /** A phrase for each fault that was injected at an operation. */
  readonly faults: readonly string[];
  /** One aligned line for each call, operation and fault, in order. */
  readonly lines: readonly string[];
  /** A sentence for each workflow step to which a re-execution gave other values. */
  readonly hints: readonly string[];
}

export interface ExplanationOptions {
  /** Times count from here. */
  readonly startNanos: Nanos;
  /** Returns the name by which the user knows a method. Default: the method's name. */
  readonly nameOf?: (method: string) => string;
  /** Further lines to show at their times, such as timed faults. */
  readonly events?: readonly { readonly atNanos: Nanos; readonly text: string }[];
  /** Whether a long trace shows only the calls around its faults and the last of each method. Default: false. */
  readonly focusesOnFaults?: boolean;
}

const LINES_MAX = 80;
/** The lines that a long trace keeps at its start and its end, and on each side of a fault. */
const CONTEXT_LINES = 15;
/** For each method. Retries can repeat the same call many times. */
const AFFECTED_CALLS_MAX = 4;
const VALUE_LENGTH_MAX = 120;

export function explainOperations(trace: OperationTrace, options: ExplanationOptions): OperationsExplanation {
  const { startNanos, nameOf = (method) => method, events = [], focusesOnFaults = false } = options;
  const outside = new TracedCall(trace, "", 0, -1);
  const entries = [
    ...trace.entries,
    ...events.map(
      ({ atNanos, text }): TraceEntry => ({ atNanos, call: outside, event: { kind: "note", text } }),
    ),
  ].sort((a, b) => a.atNanos - b.atNanos);
  // Call 0 is a client.
  const labelOf = ({ method, number }: TracedCall): string =>
    number === 0 ? method : `${nameOf(method)}#${number}`;
  const isCentre = ({ call, event }: TraceEntry): boolean => event.kind === "fault" || call === outside;
  const kept = selected(entries, isCentre, focusesOnFaults ? relevantCalls(trace) : undefined);
  const rows = kept.map((index) => {
    const { atNanos, call, event } = entries[index]!;
    return [`${((atNanos - startNanos) / 1e6).toFixed(1)} ms`, labelOf(call), textOf(event)] as const;
  });
  const [timeWidth, labelWidth] = [0, 1].map((column) =>
    Math.max(0, ...rows.map((row) => row[column]!.length)),
  );
  const lines = rows.flatMap(([time, label, text], i) => {
    const skipped = kept[i]! - (kept[i - 1] ?? -1 - trace.dropped) - 1;
    const line = `${time.padStart(timeWidth!)}  ${label.padEnd(labelWidth!)}  ${text}`;
    return skipped === 0 ? [line] : [`(${skipped} more lines)`, line];
  });
  return {
    faults: entries.flatMap(({ call, event }) =>
      event.kind === "fault" ? `${labelOf(call)}: ${faultText(event)}${lineOf(event.within)}` : [],
    ),
    lines: trace.isCut ? [...lines, "(later operations were not recorded)"] : lines,
    hints: changedSteps(entries, labelOf),
  };
}

/**
 * Returns the calls that matter in a long trace with faults: those with a fault, the first that a fault has
 * affected, and the last of each method, which show the final state.
 */
function relevantCalls(trace: OperationTrace): ReadonlySet<TracedCall> | undefined {
  const { entries } = trace;
  const faulted = entries.flatMap(({ call, event }) => (event.kind === "fault" ? call : []));
  if (faulted.length === 0) return undefined;
  const isAffected = affectedByFaults(trace);
  const byMethod = Map.groupBy([...new Set(entries.map(({ call }) => call))], ({ method }) => method);
  const others = [...byMethod.values()].flatMap((calls) => [
    ...calls.filter(isAffected).slice(0, AFFECTED_CALLS_MAX),
    calls.at(-1)!,
  ]);
  return new Set([...faulted, ...others, entries.at(-1)!.call]);
}

/** Returns the indices of the entries to show. */
function selected(
  entries: readonly TraceEntry[],
  isCentre: (entry: TraceEntry) => boolean,
  calls: ReadonlySet<TracedCall> | undefined,
): number[] {
  let all = [...entries.keys()];
  if (all.length > LINES_MAX && calls !== undefined)
    all = all.filter((i) => calls.has(entries[i]!.call) || isCentre(entries[i]!));
  if (all.length <= LINES_MAX) return all;
  const centres = [0, all.length - 1, ...all.flatMap((index, i) => (isCentre(entries[index]!) ? i : []))];
  return all.filter((_, i) => centres.some((centre) => Math.abs(i - centre) <= CONTEXT_LINES));
}

/** Returns an entry without its time and source line. Values are complete, so that two runs can be compared. */
export function contentOf({ call, event }: TraceEntry): string {
  const who = `${call.method} ${call.number}`;
  if (event.kind !== "operation") return `${who} ${event.kind === "note" ? event.text : textOf(event)}`;
  const { name, given, outcome } = { ...event, ...event.data };
  return `${who} ${name}(${given}) -> ${outcome}`;
}

export function textOf(event: TraceEvent): string {
  switch (event.kind) {
    case "note":
      return shortened(event.text);
    case "fault":
      return `*** ${faultText(event)}`;
    case "operation": {
      const { outcome = "no result" } = event;
      // A write to an object returns a list with one result for each change.
      const isEmpty = /^\[?undefined(, undefined)*\]?$/.test(outcome);
      const isVoid = isEmpty && !/read|get|check|find|call$|^ask$/i.test(event.name);
      return `${callText(event)} -> ${isVoid ? "ok" : shortened(outcome)}${lineOf(event)}`;
    }
  }
}

const shortened = (text: string): string =>
  text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX - 3)}...` : text;

const callText = ({ name, shown = { name }, given }: TracedOperation): string =>
  shown.hasArguments ? shown.name : `${shown.name}(${shortened(given)})`;

function lineOf(operation: TracedOperation | undefined): string {
  const line = operation && [operation.site, ...(operation.otherSites ?? [])].map(sourceLineOf).find(Boolean);
  return line === undefined ? "" : `  (${line})`;
}

export const longTime = (nanos: Nanos): string =>
  nanos % 60e9 === 0 ? `${nanos / 60e9} min` : `${nanos / 1e9} s`;

function faultText({ fault, description, within }: Extract<TraceEvent, { kind: "fault" }>): string {
  const { kind, when, forNanos = STALL_NANOS, isLong } = fault;
  const length = isLong ? longTime(forNanos) : `${Number((forNanos / 1e6).toFixed(3))} ms`;
  let request = `the library's ${description}`;
  if (within !== undefined)
    request = description.startsWith(within.name)
      ? callText(within)
      : `the ${description} in ${callText(within)}`;
  switch (kind) {
    case "crash":
      return `crash ${when} ${request}${isLong ? `, and a restart only after ${length}` : ""}`;
    case "timeout":
      return `timeout of ${request}, which ${when === "after" ? "took effect" : "had no effect"}`;
    case "stall":
      return `stall of ${length} ${when} ${request}`;
    case "pause":
      return `pause of its process for ${length} ${when} ${request}`;
    case "outage":
      return `outage of ${length}, beginning with a timeout of ${request}, which ${when === "after" ? "took effect" : "had no effect"}`;
    case "overlap":
      return `overlap with a second execution of the workflow, during a stall of ${length} ${when} ${request}`;
    case "late":
      return `late effect of ${request}, which times out and takes effect ${length} after it was sent`;
    case "lag":
      return `lag of the other nodes' indexes for ${length}, so that they lack ${request}`;
    case "duplicate":
      return `duplicate of ${request}, sent ${when === "after" ? "after its reply" : "at the same time"}`;
    case "engine":
      return `crash of its engine's host ${when} ${request}`;
    case "storage":
      return `crash of a storage node ${when} ${request}`;
    case "primary":
      return `crash of the primary sequencer ${when} ${request}`;
  }
}

/**
 * The libraries skip a step that an earlier execution has completed, and compare only its table and key. If the
 * values differ, some effects come from one execution and some from another.
 */
function changedSteps(entries: readonly TraceEntry[], labelOf: (call: TracedCall) => string): string[] {
  const firsts = new Map<string, { readonly call: TracedCall; readonly event: TracedOperation }>();
  const counts = new Map<TracedCall, number>();
  const hints = new Map<number, string>();
  for (const { call, event } of entries) {
    if (call.instance === undefined || event.kind !== "operation" || !event.name.startsWith("flow."))
      continue;
    counts.set(call, (counts.get(call) ?? 0) + 1);
    const step = `${call.instance} ${counts.get(call)}`;
    const first = firsts.get(step);
    if (first === undefined) firsts.set(step, { call, event });
    else if (
      first.event.name === event.name &&
      first.event.given !== event.given &&
      !hints.has(call.instance)
    )
      hints.set(
        call.instance,
        `A re-execution of a workflow used a different value. ${labelOf(first.call)} ran ${callText(first.event)}, but ${labelOf(call)} ran ${callText(event)}${lineOf(event).slice(1)}. A workflow may depend only on its input, flow.id and the results of its steps.`,
      );
  }
  return [...hints.values()].slice(0, 3);
}
