/**
 * Judges the conclusions of a report by the client histories of its run and of the same seed without faults. It uses no code
 * of the reports. The margins are wide, so that the checks do not depend on the exact definitions of the metrics.
 */

import {
  endingIn,
  gapsIn,
  harmedBy,
  inFlightIn,
  inMs,
  largest,
  lostIn,
  MS,
  median,
  succeeded,
  sum,
} from "./history.ts";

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

const isDuring = (periods, from, to) => periods.some((each) => each.from < to && from < each.to);

/** An operation whose caller has crashed stays pending in the history. */
const mayHaveDied = ({ kind, start }, crashes, slowest) =>
  crashes.some(({ from }) => start <= from && from - start < slowest[kind]);

function* ofFailures(failures, { own, twin, start, end, slowest, hasRetries, replications }) {
  if (replications > 1) return;
  const { failed = 0, unknown = 0, unanswered = 0, backlog = 0 } = failures ?? {};
  const ended = endingIn(own, start, end + MS).filter(({ state }) => state === "failed").length;
  const pending = own.filter(({ state }) => state === "pending").length;
  // The history shows a request that waits for its next attempt as failed.
  const waiting = hasRetries ? ended - failed - unknown : 0;
  if (waiting < 0 || Math.abs(ended - waiting - failed - unknown) > 1)
    yield `wrong count: ${failed + unknown} failures, but the history has ${ended}`;
  if (unanswered > pending + waiting + 1)
    yield `false failures: ${unanswered} unanswered, but ${pending} are pending`;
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

function* ofPartialOutages(impacts, { own, twin }) {
  const isHarmed = harmedBy(twin);
  for (const { kind, fromNanos: from, untilNanos: to, count } of impacts.flatMap(
    ({ losses = [] }) => losses,
  )) {
    // Reports do not mention a smaller loss.
    if (kind === "outage" || count < 3) continue;
    const present = inFlightIn(own, from - MS, to + MS);
    const [served, usual] = [own, twin].map((list) => endingIn(succeeded(list), from, to).length);
    const hasEvidence = {
      failed: present.some(({ state }) => state !== "ok"),
      blocked: present.some(isHarmed),
      reduced: served < usual || present.some(isHarmed),
    }[kind];
    if (!hasEvidence) yield `false partial outage from ${inMs(from)} to ${inMs(to)}: nothing was ${kind}`;
  }
}

function* ofOutages(service, impacts, facts) {
  const { own, twin, start, end, slowest, clientsDown, enginesDown, crashes, isInner } = facts;
  const isHarmed = harmedBy(twin);
  const outages = impacts.flatMap(({ losses = [] }) => losses.filter(({ kind }) => kind === "outage"));
  for (const { fromNanos: from, untilNanos: to } of outages) {
    const what = `false outage from ${inMs(from)} to ${inMs(to)}`;
    if (endingIn(succeeded(own), from + MS, to - MS).length > 0) yield `${what}: requests succeeded in it`;
    const isFelt = own.some((each) => each.start < to + MS && each.end > from - MS && isHarmed(each));
    const isMissed = endingIn(succeeded(twin), from, to).length > 0;
    const isUnwanted =
      !isMissed || ((isInner || isDuring(clientsDown, from, to)) && !isDuring(enginesDown, from, to));
    if (!isFelt && isUnwanted) yield `${what}: no request waited or failed`;
    const [failing, usuallyFailing] = [own, twin].map(
      (list) => list.filter((each) => each.start < to && each.end > from && each.state === "failed").length,
    );
    const waitsToo = twin.some((each) => each.start < from && each.end > to && each.state === "ok");
    if (!isMissed && failing <= usuallyFailing && (waitsToo || usuallyFailing >= 3))
      yield `${what}: the run without faults has the same gap`;
  }

  const unserved = own.filter(
    ({ state, kind, latency }) => state !== "ok" || latency > 2 * slowest[kind],
  ).length;
  for (const { from, to, length } of gapsIn(own, start, end)) {
    if (length < 300 * MS || service.outageNanos >= length / 2) continue;
    // Under a sparse load, a gap is a clear outage only if it is long and at least half of the late or lost requests began in it.
    const arrived = own.filter((each) => from < each.start && each.start < to).length;
    const expectedMin = length >= 1000 * MS && arrived >= Math.max(10, unserved / 2) ? 10 : 30;
    if (endingIn(succeeded(twin), from, to).length < expectedMin) continue;
    if (largest(gapsIn(twin, from, to).map((each) => each.length)) > length / 3) continue;
    // A gap in a total is no clear outage while a rare kind of request is being served as usual.
    const kinds = [...Map.groupBy(inFlightIn(own, from, to), ({ kind }) => kind).values()];
    const isUsual = (each) =>
      !isHarmed(each) || (each.state === "pending" && end - each.start < slowest[each.kind]);
    if (kinds.length > 1 && kinds.some((list) => list.every(isUsual))) continue;
    const failing = own.filter((each) => each.state === "failed" && from < each.end && each.end < to);
    const isBlocked = own.some(
      (each) =>
        each.state === "ok" &&
        each.start < from + length / 4 &&
        each.end >= to &&
        // A log that has served later operations is not down, although the functions may then fall idle.
        !(isInner && each.start < from - 2 * slowest[each.kind]) &&
        each.latency > 2 * slowest[each.kind],
    );
    const isFailing =
      failing.length >= 3 &&
      failing[0].start < from + length / 4 &&
      largest(failing.map((each) => each.end)) > to - length / 4;
    // A crashed function's log operations stay pending in the history, although their caller no longer exists.
    const mayBeKilled = isInner && crashes.some((each) => from < each.from && each.from < to);
    const isStuck =
      !mayBeKilled &&
      own.filter((each) => each.state === "pending" && from < each.start && each.start < from + length / 4)
        .length >= 3;
    const isWanted = isBlocked || isFailing || isStuck || (!isInner && isDuring(enginesDown, from, to));
    if (isWanted && !isDuring(clientsDown, from - MS, to))
      yield `missed outage: ${inMs(service.outageNanos)}, but nothing succeeded from ${inMs(from)} to ${inMs(to)}`;
  }
  // An application's functions may be idle around a crash of all engines, so only the crash itself is a clear outage.
  for (const { from, to } of enginesDown.map((each) => ({ ...each, to: Math.min(each.to, end) }))) {
    const missed = endingIn(succeeded(twin), from, to).map((each) => each.end);
    const length = largest(missed) - from;
    if (
      missed.length >= 10 &&
      length >= 300 * MS &&
      service.outageNanos < length / 2 &&
      !isDuring(clientsDown, from, to)
    )
      yield `missed outage: ${inMs(service.outageNanos)}, but all engines were down from ${inMs(from)} to ${inMs(to)}`;
  }
  if (service.recoveryNanos < 0.8 * service.outageNanos - 50 * MS && !impacts.some(isUntold))
    yield `recovery before the outage ends: ${inMs(service.recoveryNanos)} against ${inMs(service.outageNanos)}`;
}

const isUntold = ({ recovery }) => recovery.kind === "untold";

function* ofRecovery(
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
  const isBack =
    lastHealing > from &&
    endingIn(succeeded(own), lastHealing, end).length > 0 &&
    lost.every(
      (each) => each.start < lastHealing && (each.state === "failed" || mayHaveDied(each, crashes, slowest)),
    );
  if (!notRecovered && isWanted && isDown && lost.length > 0 && !isBack && !impacts.some(isUntold))
    yield `missed non-recovery: ${tail.length} successes in the last quarter, against ${twinTail.length}`;
}

/** Each way of not recovering needs its own evidence, and so does a recovery. */
function* ofFinalState(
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
      sum(waits) <= sum(usualWaits),
  }[notRecovered];
  if (isRefuted) yield `false non-recovery: the end of the history does not show "${notRecovered}"`;

  if (lostIn(twin, end, slowest).length > 0 || impacts.some(isUntold)) return;
  const failed = own.filter(({ state }) => state === "failed");
  if (failed.length >= 3 && faults?.length === 0) yield `missed effect: ${failed.length} requests failed`;
  const later = failed.filter(({ start }) => start > lastFault + recoveryNanos + 50 * MS);
  if (!notRecovered && later.length >= 3) yield `recovery too early: ${later.length} later requests failed`;
}

function* ofAvailability(
  { availability = 1 },
  { own, twin, start, end, slowest, crashes, clientsDown, isPoisson, onlyClientsCrash },
) {
  if (onlyClientsCrash && availability < 0.98)
    yield `availability too low: ${availability.toFixed(3)}, but only clients crashed`;
  const expected = succeeded(twin);
  const demand = endingIn(expected, start, end).length;
  if (demand < 200) return;
  // Availability averages over time, so each slice with demand has the same weight.
  const slices = [];
  let awaited = 0;
  const timely = succeeded(own).filter(({ kind, latency }) => latency <= slowest[kind]);
  const late = succeeded(own).filter(({ kind, latency }) => latency > 2 * slowest[kind]);
  const [lost, usuallyLost] = [own, twin].map((list) => lostIn(list, end, slowest));
  // A request that died with its own client says nothing about the service.
  const unserved = lost.filter((each) => each.state === "failed" || !mayHaveDied(each, clientsDown, slowest));
  for (let from = start; from < end; from += 250 * MS) {
    const begun = (list) => list.filter((each) => from <= each.start && each.start < from + 250 * MS).length;
    const wanted = endingIn(expected, from, from + 250 * MS).length;
    if (wanted === 0) {
      // A request that still waits is demand, even if the twin has finished its load.
      if (
        inFlightIn(
          [...lost.filter((each) => !mayHaveDied(each, crashes, slowest)), ...late],
          from,
          from + 250 * MS,
        ).length > 0
      )
        awaited++;
      continue;
    }
    // Blocked clients may catch up within the slice.
    const blocked = gapsIn(own, from, from + 250 * MS).filter(
      (gap) =>
        late.some((each) => each.start < gap.to && each.end >= gap.to) ||
        endingIn(expected, gap.from, gap.to).length >= 3,
    );
    slices.push({
      harmed: Math.max(
        sum(blocked.map(({ length }) => length)) / (250 * MS),
        1 - endingIn(timely, from, from + 250 * MS).length / wanted,
        begun(lost) / (begun(own) || 1),
      ),
      lost: Math.max(0, begun(unserved) - begun(usuallyLost)) / Math.max(begun(twin), begun(own), 1),
    });
  }
  const harmed = (awaited + sum(slices.map((each) => each.harmed))) / (awaited + slices.length);
  // Random arrivals may crowd into a fault, so each lost request stands at most for the time until the next one.
  const lostTime = sum(lost.map((each) => (own[own.indexOf(each) + 1]?.start ?? end) - each.start));
  const missing =
    Math.min(sum(slices.map((each) => each.lost)), isPoisson ? lostTime / (250 * MS) : Infinity) /
    slices.length;
  if (1 - availability > harmed + 0.06)
    yield `availability too low: ${availability.toFixed(3)}, but at most ${harmed.toFixed(3)} were late, lost or not sent`;
  if (1 - availability < missing - 0.06 && lostIn(twin, end, slowest).length === 0)
    yield `availability too high: ${availability.toFixed(3)}, but ${missing.toFixed(3)} were lost`;
}
