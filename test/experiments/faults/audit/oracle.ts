/**
 * Checks the conclusions of a report against the client histories of its run and of the same seed without faults. It uses no code
 * of the reports. The margins are wide, so that the checks do not depend on the exact definitions of the metrics.
 */

import { ofAvailability } from "./availability-law.ts";
import { endingIn, lostIn, MS, succeeded, sum } from "./history.ts";
import { ofOutages, ofPartialOutages } from "./outage-laws.ts";
import { ofFinalState, ofRecovery } from "./recovery-laws.ts";

/**
 * `own` and `twin` have the requests of one operation. `run` has the measured time, and from the scenario the times at which
 * clients, or all of Boki's engines, were down: a history does not show why the clients stopped sending.
 */
export function* contradictionsOf({ service, impacts, failures, windows = [] }, own, twin, run) {
  const slowest = {};
  for (const { kind, latency } of succeeded(twin)) slowest[kind] = Math.max(slowest[kind] ?? 0, latency);
  // The history of a log names the function's worker, and not the client that called it.
  const clientsDown = run.clientsDown.filter(({ struck }) =>
    twin.some(({ caller }) => struck.includes(caller) || !caller.startsWith("client-")),
  );
  const facts = { ...run, own, twin, slowest, clientsDown };
  yield* ofFailures(failures, facts);
  yield* ofWindows(windows, facts);
  if (succeeded(twin).length === 0) {
    if (service.outageNanos > 0) yield "false outage: the operation never succeeds without faults either";
    return;
  }
  yield* ofOutages(service, impacts, facts);
  yield* ofPartialOutages(impacts, facts);
  yield* ofRecovery(service, impacts, facts);
  yield* ofFinalState(service, impacts, facts);
  yield* ofAvailability(service, facts);
}

export function* omissionsOf(service, operationsOfTwin) {
  for (const { operation } of operationsOfTwin)
    if (!service.some((each) => each.operation === operation))
      yield `missed operation: the report says nothing about ${operation}`;
}

function* ofFailures(failures, { own, twin, start, end, slowest, hasRetries, replications }) {
  if (replications > 1) return;
  const { failed = 0, unknown = 0, unanswered = 0, backlog = 0, usual = 0 } = failures ?? {};
  const ended = endingIn(own, start, end + MS).filter(({ state }) => state === "failed").length;
  const pending = own.filter(({ state }) => state === "pending").length;
  // The history shows a request that waits for its next attempt as failed.
  const waiting = hasRetries ? ended - failed - unknown : 0;
  if (waiting < 0 || Math.abs(ended - waiting - failed - unknown) > 1)
    yield `wrong count: ${failed + unknown} failures, but the history has ${ended}`;
  if (unanswered > pending + waiting + 1)
    yield `false failures: ${unanswered} unanswered, but ${pending} are pending`;
  const unserved = twin.filter(({ state }) => state !== "ok").length;
  if (
    failures?.faults?.length > 0 &&
    unserved > Math.max(50, twin.length / 2) &&
    backlog > unserved / 2 &&
    usual < unserved / 4
  )
    yield `wrong cause: ${usual} failures also occur without faults, but that history has ${unserved}`;
  const stuck = lostIn(own, end, slowest).filter(({ state }) => state === "pending").length;
  if (unanswered + backlog < stuck && lostIn(twin, end, slowest).length === 0)
    yield `missed failures: ${unanswered + backlog} unanswered, but ${stuck} are long overdue`;
}

function* ofWindows(windows, { own }) {
  for (const { periods, completed } of windows) {
    const [least, most] = [-MS, MS].map((margin) =>
      sum(
        periods.map(
          (each) => endingIn(succeeded(own), each.fromNanos - margin, each.untilNanos + margin).length,
        ),
      ),
    );
    if (completed < least || completed > most)
      yield `wrong window: ${completed} successes, but the history has ${least} to ${most}`;
  }
}
