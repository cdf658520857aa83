/** Lays a log out as rows (one per step, fault boundary, cycle or violation) and the lines that connect them. */

import type { LoggedFault, LoggedStep, LoggedViolation } from "../../../scenarios/tracing/step-log.ts";
import type { LogIndex } from "./log-index.ts";

export type Row = { readonly atNanos: number } & (
  | { readonly kind: "step"; readonly step: LoggedStep }
  | { readonly kind: "fault" | "recovery"; readonly fault: LoggedFault }
  | { readonly kind: "cycle" }
  | { readonly kind: "violation"; readonly violation: LoggedViolation }
);

/** A line between two rows. An end whose step is filtered out lies between the neighbouring rows. */
export interface Line {
  readonly kind: "message" | "unreceived" | "timer" | "sync" | "unsynced" | "lost" | "down" | "fault";
  readonly fromProcess: number;
  readonly toProcess: number;
  readonly fromRow: number;
  readonly toRow: number;
  /** The steps at the two ends. Clicking the line selects the last one. */
  readonly steps: readonly LoggedStep[];
}

export interface Layout {
  readonly rows: readonly Row[];
  readonly steps: readonly LoggedStep[];
  /** The row of every step of the log, by step number. It is fractional if the step is filtered out. */
  readonly rowOf: ReadonlyMap<number, number>;
  /** The processes that get a column. */
  readonly columns: readonly number[];
  readonly lines: readonly Line[];
}

export interface Filter {
  readonly fromNanos: number;
  readonly untilNanos: number;
  /** The numbers of the steps to keep. All are kept if this is undefined. */
  readonly only: ReadonlySet<number> | undefined;
}

export function layOut(index: LogIndex, { fromNanos, untilNanos, only }: Filter): Layout {
  const rows: Row[] = [];
  const rowOf = new Map<number, number>();
  const faultRows = new Map<LoggedFault, number[]>();
  for (const row of allRows(index)) {
    const isInWindow = row.atNanos >= fromNanos && row.atNanos <= untilNanos;
    const isShown = isInWindow && (row.kind !== "step" || (only?.has(row.step.number) ?? true));
    const position = isShown ? rows.push(row) - 1 : rows.length - 0.5;
    if (row.kind === "step") rowOf.set(row.step.number, position);
    else if ("fault" in row) faultRows.set(row.fault, [...(faultRows.get(row.fault) ?? []), position]);
  }
  const steps = rows.flatMap((row) => (row.kind === "step" ? [row.step] : []));
  const active = new Set(steps.flatMap((step) => [step.process, ...step.sent.map(({ to }) => to)]));
  for (const { input } of steps) if (input.kind === "message") active.add(input.from);
  const columns = [...index.log.processes.keys()].filter((process) => active.has(process));

  const end = rows.length - 0.5;
  const lines: Line[] = [];
  for (const [fault, [fromRow = 0, toRow = fault.untilNanos === null ? end : fromRow]] of faultRows) {
    // A crash is drawn from the steps instead, as the time for which the process is down.
    if (fault.kind === "crash") continue;
    for (const process of fault.processes) {
      lines.push({ kind: "fault", fromProcess: process, toProcess: process, fromRow, toRow, steps: [] });
    }
  }
  const drawn = [...lines, ...stepLines(index, rowOf, end)].filter(
    (line) => line.toRow > line.fromRow && active.has(line.fromProcess) && active.has(line.toProcess),
  );
  return { rows, steps, rowOf, columns, lines: drawn };
}

function allRows({ log, byNumber }: LogIndex): Row[] {
  const faults = log.faults.flatMap((fault): Row[] => {
    const { fromNanos, untilNanos } = fault;
    const begins: Row = { kind: "fault", fault, atNanos: fromNanos };
    if (untilNanos === null || untilNanos === fromNanos) return [begins];
    return [begins, { kind: "recovery", fault, atNanos: untilNanos }];
  });
  const { cycleFrom, stepNanos = 0 } = log.schedule ?? {};
  const rows: Row[] =
    cycleFrom === undefined ? [...faults] : [{ kind: "cycle", atNanos: cycleFrom * stepNanos }, ...faults];
  const violationsAt = (number: number | null): Row[] =>
    log.violations
      .filter(({ step }) => (step !== null && byNumber.has(step) ? step : null) === number)
      .map((violation) => ({
        kind: "violation",
        violation,
        atNanos: (number === null ? violation : byNumber.get(number)!).atNanos,
      }));
  for (const step of log.steps) {
    rows.push({ kind: "step", step, atNanos: step.atNanos }, ...violationsAt(step.number));
  }
  // The sort is stable, so a fault precedes the steps of the same instant, and a violation follows its step.
  return [...rows, ...violationsAt(null)].sort((a, b) => a.atNanos - b.atNanos);
}

function stepLines(index: LogIndex, rowOf: Layout["rowOf"], end: number): Line[] {
  const lines: Line[] = [];
  const isShown = (step: LoggedStep): boolean => Number.isInteger(rowOf.get(step.number));
  /** Without `to`, the line runs to the end of the diagram. */
  const between = (kind: Line["kind"], from: LoggedStep, to: LoggedStep | undefined): Line => ({
    kind,
    fromProcess: from.process,
    toProcess: (to ?? from).process,
    fromRow: rowOf.get(from.number)!,
    toRow: to === undefined ? end : rowOf.get(to.number)!,
    steps: to === undefined ? [from] : [from, to],
  });
  for (const steps of index.stepsOfProcess) {
    for (const [at, step] of steps.entries()) {
      const { input } = step;
      const cause = "cause" in input && input.cause !== null ? index.byNumber.get(input.cause) : undefined;
      if (input.kind === "crash") lines.push(between("down", step, steps[at + 1]));
      else if (input.kind !== "start" && cause !== undefined && (isShown(cause) || isShown(step))) {
        lines.push(between(input.kind, cause, step));
      }
      if (!isShown(step)) continue;
      for (const { id, to } of step.sent) {
        if (index.receivers.has(id)) continue;
        const line = between("unreceived", step, undefined);
        lines.push({ ...line, toProcess: to, toRow: line.fromRow + 0.45 });
      }
    }
  }
  for (const writes of index.writesOfProcess) {
    let previous: Line | undefined;
    for (const { step, settledBy, lostBy } of writes) {
      const line = between(lostBy === undefined ? "unsynced" : "lost", step, lostBy ?? settledBy);
      // Writes that end in the same sync or crash share the bar of the first one.
      if (previous?.kind === line.kind && previous.toRow === line.toRow) continue;
      lines.push(line);
      previous = line;
    }
  }
  return lines;
}
