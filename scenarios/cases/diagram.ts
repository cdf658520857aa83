/** The run of a case as a space-time diagram: what went between processes up to the moment at which something was broken. */

import { basename } from "node:path";
import type { Case } from "../../models/system/fuzz/case.ts";
import type { Happening } from "../../models/system/fuzz/happening.ts";
import type { Failure } from "../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { OperationId } from "../../sim/machine.ts";
import type { TracedOperation } from "../../sim/trace/records.ts";
import type { Tracer } from "../../sim/trace/tracer.ts";
import { MICROSECOND, type Nanos } from "../../sim/units.ts";
import { diagramOf, type SpaceTime } from "../tracing/space-time.ts";
import { processesOf, stepsOf, type TraceStep } from "../tracing/trace.ts";
import { BOKISIM_VERSION } from "../version.ts";
import { wholeAt } from "./run-case.ts";
import { tellCase } from "./timeline.ts";

/** As many as can be told apart. */
const MESSAGES_SHOWN = 120;
const MARGIN_NANOS: Nanos = 50 * MICROSECOND;
/** Between processes and those who only watch over them: many, and not what a case is about. */
const BACKGROUND = new Set(["zkPing"]);

/** A record of a log, as messages and timelines name it: sixteen hexadecimal digits. */
const RECORD = /\b[0-9a-f]{16}\b/g;

/** Undefined where no message was sent. `file`: the case's, which the diagram names. */
export function caseDiagram<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  file: string,
): SpaceTime | undefined {
  const startUpNanos = system.fuzz.startUpOf(subject);
  const operations: TracedOperation[] = [];
  let tracer: Tracer | undefined;
  const { verdict, timeline, simulation, periods } = tellCase(system, subject, {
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
  // An answer that did not come is found long after it should have.
  const isLate = failure === undefined || (open.length > 0 && failure.atNanos >= wholeAt(system, subject));
  const processes = processesOf({ simulation });
  const steps = stepsOf(tracer!, startUpNanos, simulation.nowNanos).filter(
    (step) => !BACKGROUND.has(String(step.name)) && sentAt(step) >= 0,
  );
  const window = windowOf(steps, isLate ? undefined : failure);
  if (window === undefined) return undefined;
  const since = (nanos: Nanos): Nanos => nanos - startUpNanos;
  const shown = diagramOf(
    {
      processes,
      ...window,
      open,
      // The window is where enough of them are; what else reaches into it would be too much.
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

/** Operations that ended at the moment of the failure, or that are about a record which its message names. */
function showing(timeline: readonly Happening[], failure: Failure | undefined): OperationId[] {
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

/** Up to what was broken; what never came is found long after, so there the beginning is shown (`failure` undefined). */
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
  // What is only found when all is quiet lies far behind the messages that matter.
  const untilNanos =
    failure === undefined
      ? last
      : Math.min(failure.atNanos, Math.max(arrived, last + Math.max(MARGIN_NANOS, last - fromNanos)));
  return { fromNanos: Math.max(0, fromNanos - MARGIN_NANOS), untilNanos: untilNanos + MARGIN_NANOS };
}

/** Messages that are sent in the window, and the steps of it. */
const chosen = (steps: readonly TraceStep[], { fromNanos, untilNanos }: Window): TraceStep[] =>
  steps.filter((step) => sentAt(step) >= fromNanos && sentAt(step) <= untilNanos);
