/** Builds the timeline of a case's run: its operations, faults and reconfigurations in time order. */

import type { Case } from "../../models/system/fuzz/case.ts";
import type { CaseWatcher, TimelineEntry } from "../../models/system/fuzz/happening.ts";
import { describeOperation } from "../../models/system/fuzz/happening.ts";
import { hasFailedRecovery } from "../../models/system/fuzz/recovery.ts";
import type { CaseVerdict } from "../../models/system/fuzz/verdict.ts";
import type { FuzzTarget } from "../../models/system/system.ts";
import type { FaultPeriod } from "../../sim/faults/fault.ts";
import type { OperationId } from "../../sim/machine.ts";
import type { HistoryEvent } from "../../sim/metrics/recorder.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { Nanos } from "../../sim/units.ts";
import { describeNetworkEffect } from "./network-effect.ts";
import { runCase } from "./run-case.ts";

/** A finished run with its timeline. */
export interface RunWithTimeline {
  readonly verdict: CaseVerdict;
  readonly timeline: readonly TimelineEntry[];
  readonly simulation: Simulation;
  readonly periods: readonly FaultPeriod[];
}

export function runWithTimeline<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  { onBuilt, onEnd }: CaseWatcher = {},
): RunWithTimeline {
  let simulation: Simulation | undefined;
  let periods: readonly FaultPeriod[] = [];
  const verdict = runCase(system, subject, {
    onBuilt: (built) => {
      simulation = built;
      onBuilt?.(built);
    },
    onEnd: (its) => {
      periods = its;
      onEnd?.(its);
    },
  });
  const timeline = timelineOf(system, subject, simulation!, periods);
  const shown = hasFailedRecovery(verdict) ? withRecoveryCheck(timeline, verdict.simulatedNanos) : timeline;
  return { verdict, timeline: shown, simulation: simulation!, periods };
}

const ATTEMPTS_SHOWN = 8;

/** Marks the start of the recovery check, and keeps only its first operations. */
function withRecoveryCheck(timeline: readonly TimelineEntry[], fromNanos: Nanos): TimelineEntry[] {
  const own = timeline.filter((each) => each.fromNanos < fromNanos);
  const added = timeline.slice(own.length);
  const result =
    added.length > ATTEMPTS_SHOWN ? `first ${ATTEMPTS_SHOWN} of ${added.length} operations:` : "";
  const start = { fromNanos, untilNanos: undefined, who: "fuzzer", what: "checks recovery", result };
  return [...own, start, ...added.slice(0, ATTEMPTS_SHOWN)];
}

function timelineOf<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
  { recorder: { history }, processes }: Simulation,
  periods: readonly FaultPeriod[],
): TimelineEntry[] {
  const { describe = describeOperation } = system.fuzz;
  const startUpNanos = system.fuzz.startUpOf(subject);
  const since = (nanos: Nanos | undefined): Nanos | undefined => nanos && nanos - startUpNanos;
  const endings = new Map<OperationId, HistoryEvent>();
  for (const event of history) if (event.type !== "invoke") endings.set(event.operation, event);
  const operations = history.flatMap((event): TimelineEntry[] => {
    if (event.type !== "invoke") return [];
    const { operation, process, timeNanos } = event;
    const ending = endings.get(operation);
    const words = describe(event, ending);
    if (words === undefined) return [];
    const span = { fromNanos: timeNanos - startUpNanos, untilNanos: since(ending?.timeNanos) };
    return [{ ...span, who: processes[process]!.name, ...words, operation }];
  });
  const faults = periods.map(
    ({ fault, struck, fromNanos, untilNanos }): TimelineEntry => ({
      fromNanos: fromNanos - startUpNanos,
      untilNanos: untilNanos === fromNanos ? undefined : since(untilNanos),
      who: describeTargets(struck),
      what: `fault: ${fault.kind}`,
      result: describeNetworkEffect(fault, untilNanos && untilNanos - fromNanos),
    }),
  );
  const orders = system.fuzz.otherEvents?.(subject) ?? [];
  return [...operations, ...faults, ...orders].sort((a, b) => a.fromNanos - b.fromNanos);
}

/** A worker node's host has dozens of processes, whose names would make every row of the timeline that wide. */
const TARGETS_SHOWN_MAX = 12;

const describeTargets = (names: readonly string[]): string =>
  names.length > TARGETS_SHOWN_MAX ? `${names[0]} and ${names.length - 1} more` : names.join(", ");
