/** Collects the client history of a run, for `run --history` and for `simulate(case, { history: true })`. */

import { historyOf } from "../../../histories/format/read.ts";
import type { History } from "../../../histories/history.ts";
import type { Observed } from "../../../sim/machine.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { HistoryObservation, System } from "../system.ts";
import { jsonValueOf } from "./json-value.ts";

/** Times count from `startNanos`. */
export interface HistoryCollector {
  /** Returns the lines of `System.historyLines`, or else one for each operation that the clients recorded. */
  lines(startNanos: Nanos): string[];
  /** Returns those lines as a history. Without them, the history has the operations as the clients recorded them. */
  history(startNanos: Nanos): History;
}

/** Call it before the start of a simulation that records its history. */
export function collectHistory(
  { historyLines, historyObservations }: Pick<System, "historyLines" | "historyObservations">,
  simulation: Simulation,
): HistoryCollector {
  const events = simulation.recorder.history;
  const observations: HistoryObservation[] = [];
  if (historyObservations !== undefined) {
    simulation.addObserver((_at, observed: Observed) => {
      if (historyObservations.includes(observed.kind))
        observations.push({ observed, eventsBefore: events.length });
    });
  }
  const nameOf = (process: number): string => simulation.processes[process]!.name;
  const lines = (startNanos: Nanos): string[] => [
    ...(historyLines ?? recordedLines)(events, startNanos, nameOf, observations),
  ];
  return {
    lines,
    history: (startNanos) =>
      historyOf(
        historyLines === undefined
          ? events.map((each) => ({
              ...each,
              process: nameOf(each.process),
              timeNanos: each.timeNanos - startNanos,
            }))
          : lines(startNanos).map((line): object => JSON.parse(line)),
      ),
  };
}

function* recordedLines(
  events: readonly HistoryEvent[],
  startNanos: Nanos,
  nameOf: (process: number) => string,
): Generator<string> {
  const endings = new Map(events.flatMap((each) => (each.type === "invoke" ? [] : [[each.operation, each]])));
  for (const { type, operation, name, process, timeNanos, value } of events) {
    if (type !== "invoke") continue;
    yield JSON.stringify({
      process: nameOf(process),
      operation: name,
      input: jsonValueOf(value),
      invokedNanos: timeNanos - startNanos,
      ...endingOf(endings.get(operation), startNanos),
    });
  }
}

function endingOf(ending: HistoryEvent | undefined, startNanos: Nanos): object {
  if (ending === undefined) return { outcome: "unknown" };
  const { type: outcome, value, timeNanos } = ending;
  const nanos = timeNanos - startNanos;
  if (outcome === "unknown") return { outcome, abandonedNanos: nanos };
  return outcome === "ok"
    ? { output: jsonValueOf(value), returnedNanos: nanos }
    : { outcome, returnedNanos: nanos };
}
