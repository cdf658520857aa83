/** The reported recovery, or its absence, agrees with the end of the history. */

import {
  endingIn,
  inFlightIn,
  isDuring,
  largest,
  lostIn,
  MS,
  mayHaveDied,
  median,
  succeeded,
  sum,
} from "./history.ts";

export const isUntold = ({ recovery }) => recovery.kind === "untold";

export function* ofRecovery(
  { notRecovered },
  impacts,
  { own, twin, end, slowest, clientsDown, isInner, lastHealing, crashes },
) {
  const from = 0.75 * end;
  const [tail, twinTail] = [own, twin].map((list) => endingIn(succeeded(list), from, end));
  const isClean = own.every(
    (each) =>
      each.state === "ok" ||
      Math.min(each.end, each.state === "pending" ? each.start : Infinity) < from - 500 * MS ||
      (each.state === "pending" && end - each.start < slowest[each.kind]),
  );
  const areBack = Object.keys(slowest).every((kind) => {
    const [now, usual] = [tail, twinTail].map((list) =>
      list.flatMap((each) => (each.kind === kind ? each.latency : [])),
    );
    return now.length >= 0.97 * usual.length && median(now) < 1.3 * median(usual);
  });
  if (notRecovered && notRecovered !== "slow" && tail.length >= 40 && isClean && areBack)
    yield `false non-recovery: "${notRecovered}", but the last quarter has ${tail.length} normal successes and no failure`;
  const isWanted = !isDuring(clientsDown, from, end) && !isInner;
  const late = endingIn(succeeded(own), 0.9 * end, end).length;
  const isDown = twinTail.length >= 20 && tail.length < twinTail.length / 2 && late < 0.2 * twinTail.length;
  // A recurring fault can halve the last quarter, although service returns after each occurrence.
  const lost = lostIn(own, end, slowest);
  // A system that aborts transactions without faults also aborts some after its recovery.
  const failedShare = (list) => list.filter(({ state }) => state === "failed").length / list.length;
  const abortsAsUsual = failedShare(own.filter(({ start }) => start >= lastHealing)) <= 2 * failedShare(twin);
  const isOrdinary = ({ state }) => state === "failed" && abortsAsUsual;
  const isBack =
    lastHealing > from &&
    endingIn(succeeded(own), lastHealing, end).length > 0 &&
    lost
      .filter((each) => !isOrdinary(each))
      .every(
        (each) =>
          each.start < lastHealing && (each.state === "failed" || mayHaveDied(each, crashes, slowest)),
      );
  // An outage can end just before the run does. Every request from the first new success on then succeeds.
  const resumed = own.find(({ state, start }) => state === "ok" && start > from)?.start;
  const since = own.filter(({ start }) => start >= resumed);
  const hasResumed =
    since.length > 1 &&
    since.every(({ state }) => state === "ok") &&
    since.length >= endingIn(twinTail, resumed, end).length;
  if (
    !notRecovered &&
    !hasResumed &&
    isWanted &&
    isDown &&
    lost.length > 0 &&
    !isBack &&
    !impacts.some(isUntold)
  )
    yield `missed non-recovery: ${tail.length} successes in the last quarter, against ${twinTail.length}`;
}

/** Each way of not recovering needs its own evidence, and so does a recovery. */
export function* ofFinalState(
  { notRecovered, recoveryNanos, faults },
  impacts,
  { own, twin, end, slowest, lastFault, hasEndlessFaults },
) {
  const from = end - 1500 * MS;
  const [tail, twinTail] = [own, twin].map((list) => inFlightIn(list, from, end));
  const [waits, usualWaits] = [tail, twinTail].map((list) =>
    list.map((each) => Math.min(each.end, end) - each.start),
  );
  const misses = own.flatMap((each, i) =>
    each.state === "failed" || (each.state === "pending" && !(end - each.start <= slowest[each.kind]))
      ? i
      : [],
  );
  const longestStreak = largest(misses.slice(1).map((index, i) => index - misses[i]));
  const lastStreak = succeeded(own.slice(misses.at(-1))).length;
  const isOneKind = new Set(own.map(({ kind }) => kind)).size === 1;
  // A lasting fault that delays few requests can spare all of the last ones.
  const late = succeeded(own).filter(({ kind, latency }) => latency > 2 * slowest[kind]);
  const recurs = late.some(({ start }) => start > late[0].end);
  const isRefuted = {
    // `ofOutages` checks the evidence for that outage.
    stopped: !impacts.some(({ losses = [] }) =>
      losses.some((each) => each.kind === "outage" && each.untilNanos >= end),
    ),
    failing: own.every(({ state }) => state === "ok") || (isOneKind && lastStreak >= 30 + 20 * longestStreak),
    reduced:
      isOneKind &&
      succeeded(tail).length >= succeeded(twinTail).length &&
      largest(waits) <= 1.1 * largest(usualWaits),
    slow:
      !(hasEndlessFaults && (tail.length === 0 || recurs)) &&
      tail.length >= twinTail.length &&
      largest(waits) <= largest(usualWaits) &&
      sum(waits) <= sum(usualWaits) &&
      // Long requests that are pending in both runs dominate the sum.
      !(median(waits) > 1.1 * median(usualWaits)),
  }[notRecovered];
  if (isRefuted) yield `false non-recovery: the end of the history does not show "${notRecovered}"`;

  if (lostIn(twin, end, slowest).length > 0 || impacts.some(isUntold)) return;
  const failed = own.filter(({ state }) => state === "failed");
  if (failed.length >= 3 && faults?.length === 0) yield `missed effect: ${failed.length} requests failed`;
  const later = failed.filter(({ start }) => start > lastFault + recoveryNanos + 50 * MS);
  if (!notRecovered && later.length >= 3) yield `recovery too early: ${later.length} later requests failed`;
}
