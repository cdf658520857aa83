/** Builds the space-time diagram of a case: the messages that lead up to its first failure. */

import { basename } from "node:path";
import type { Case } from "../../models/system/fuzz/case.ts";
import type { TimelineEntry } from "../../models/system/fuzz/happening.ts";
import { hasFailedRecovery } from "../../models/system/fuzz/recovery.ts";
import type { Failure } from "../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { OperationId } from "../../sim/machine.ts";
import type { TracedOperation } from "../../sim/trace/records.ts";
import type { Tracer } from "../../sim/trace/tracer.ts";
import { MICROSECOND, type Nanos } from "../../sim/units.ts";
import { diagramOf, type SpaceTime } from "../tracing/space-time.ts";
import { processesOf, stepsOf, type TraceStep } from "../tracing/trace.ts";
import { BOKISIM_VERSION } from "../version.ts";
import { healedAt } from "./run-case.ts";
import { runWithTimeline } from "./timeline.ts";

/** More messages make the diagram unreadable. */
const MESSAGES_SHOWN = 120;
const MARGIN_NANOS: Nanos = 50 * MICROSECOND;
/** Heartbeats, which are frequent and rarely relevant to a failure. */
const BACKGROUND = new Set(["zkPing", "zkPong"]);

/** Matches a record's sequence number in failure messages and timelines: 16 hexadecimal digits. */
const RECORD = /\b[0-9a-f]{16}\b/g;

/** Returns undefined if the run sent no message. `file` is the case's file name, which the diagram shows. */
export function caseDiagram<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  file: string,
): SpaceTime | undefined {
  const startUpNanos = system.fuzz.startUpOf(subject);
  const operations: TracedOperation[] = [];
  let tracer: Tracer | undefined;
  const { verdict, timeline, simulation, periods } = runWithTimeline(system, subject, {
    onBuilt: (built) => {
      tracer = built.trace({ onOperation: (each) => operations.push(each) });
    },
  });
  const [failure] = verdict.failures;
  const unended = new Set(
    timeline.flatMap(({ operation, untilNanos }) => (untilNanos === undefined ? [operation] : [])),
  );
  const open = simulation.recorder
    .pending()
    .filter(({ operation }) => unended.has(operation))
    .map(({ startNanos, ...rest }) => ({ ...rest, startNanos: startNanos - startUpNanos }));
  // A liveness failure is detected long after its cause.
  const isLate = failure === undefined || (open.length > 0 && failure.atNanos >= healedAt(system, subject));
  const processes = processesOf({ simulation });
  const steps = stepsOf(tracer!, startUpNanos, simulation.nowNanos).filter(
    (step) => !BACKGROUND.has(String(step.name)) && sentAt(step) >= 0,
  );
  // The many attempts of a failed recovery check would hide the case's own messages, which contain the cause.
  const window = hasFailedRecovery(verdict)
    ? (windowOf(steps, { ...failure!, atNanos: verdict.simulatedNanos - 1 }) ?? windowOf(steps, undefined))
    : windowOf(steps, isLate ? undefined : failure);
  if (window === undefined) return undefined;
  const since = (nanos: Nanos): Nanos => nanos - startUpNanos;
  const shown = diagramOf(
    {
      processes,
      ...window,
      open,
      // Steps that only overlap the window are excluded, to stay within the message limit.
      steps: chosen(steps, window),
      operations: operations.map(({ startNanos, endNanos, begunNanos: _, ...rest }) => ({
        ...rest,
        startNanos: since(startNanos),
        endNanos: since(endNanos),
        path: [],
        complete: false,
        phases: {},
        steps: [],
      })),
      broken: new Set([
        ...(isLate ? open : []).map(({ operation }) => operation),
        ...showing(timeline, failure),
      ]),
      faults: periods.map(({ fault, struck, fromNanos, untilNanos }) => ({
        fault: fault.kind,
        struck,
        fromNanos: since(fromNanos),
        untilNanos: untilNanos === undefined ? undefined : since(untilNanos),
      })),
    },
    { of: window, nodes: [] },
  );
  return {
    format: "bokisim-space-time-1",
    bokisimVersion: BOKISIM_VERSION,
    scenario: basename(file, ".yaml"),
    file,
    variant: "base",
    seed: subject.seed,
    digest: verdict.digest,
    ...shown,
    marks: verdict.failures
      .filter(({ atNanos }) => atNanos <= window.untilNanos)
      .slice(0, 1)
      .map(({ name, atNanos }) => ({ name, atNanos, broken: true })),
  };
}

/**
 * Returns the operations to highlight: those that ended at the moment of the failure or involve a record that
 * its message names.
 */
function showing(timeline: readonly TimelineEntry[], failure: Failure | undefined): OperationId[] {
  const records: readonly string[] = failure?.message.match(RECORD) ?? [];
  return timeline.flatMap(({ operation, untilNanos, what, result }) => {
    const isAbout = records.some((record) => what.includes(record) || result.includes(record));
    return operation !== undefined && (isAbout || untilNanos === failure?.atNanos) ? [operation] : [];
  });
}

interface Window {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
}

const sentAt = ({ nanos }: TraceStep): Nanos => nanos.sent ?? nanos.arrived ?? 0;

/**
 * Returns the interval to show: the last messages before `failure`, or the first messages of the run if
 * `failure` is undefined.
 */
function windowOf(steps: readonly TraceStep[], failure: Failure | undefined): Window | undefined {
  const sent = steps
    .filter(({ kind }) => kind === "message")
    .map((step) => ({ atNanos: sentAt(step), arrivesNanos: step.nanos.arrived ?? sentAt(step) }));
  const before = failure === undefined ? sent : sent.filter(({ atNanos }) => atNanos <= failure.atNanos);
  if (before.length === 0) return undefined;
  before.sort((a, b) => a.atNanos - b.atNanos);
  const inside = failure === undefined ? before.slice(0, MESSAGES_SHOWN) : before.slice(-MESSAGES_SHOWN);
  const fromNanos = inside[0]!.atNanos;
  const last = inside.at(-1)!.atNanos;
  const arrived = Math.max(...inside.map(({ arrivesNanos }) => arrivesNanos));
  // A violation found by the final checks can be long after the last relevant message.
  const untilNanos =
    failure === undefined
      ? last
      : Math.min(failure.atNanos, Math.max(arrived, last + Math.max(MARGIN_NANOS, last - fromNanos)));
  return { fromNanos: Math.max(0, fromNanos - MARGIN_NANOS), untilNanos: untilNanos + MARGIN_NANOS };
}

/** Returns the steps whose input was sent within the window. */
const chosen = (steps: readonly TraceStep[], { fromNanos, untilNanos }: Window): TraceStep[] =>
  steps.filter((step) => sentAt(step) >= fromNanos && sentAt(step) <= untilNanos);
