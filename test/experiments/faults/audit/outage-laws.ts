/** Every reported outage has evidence in the history, and every clear outage in the history is reported. */

import { endingIn, gapsIn, harmedBy, inFlightIn, inMs, isDuring, largest, MS, succeeded } from "./history.ts";
import { isUntold } from "./recovery-laws.ts";

export function* ofPartialOutages(impacts, { own, twin }) {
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

export function* ofOutages(service, impacts, facts) {
  const { own, twin, start, end, slowest, clientsDown, enginesDown, crashes, isInner } = facts;
  const isHarmed = harmedBy(twin);
  const outages = impacts.flatMap(({ losses = [] }) => losses.filter(({ kind }) => kind === "outage"));
  for (const { fromNanos: from, untilNanos: to } of outages) {
    const what = `false outage from ${inMs(from)} to ${inMs(to)}`;
    if (endingIn(succeeded(own), from + MS, to - MS).length > 0) yield `${what}: requests succeeded in it`;
    const isFelt = own.some((each) => each.start < to + MS && each.end > from - MS && isHarmed(each));
    const isMissed = endingIn(succeeded(twin), from, to).length > 0;
    // A client that cannot connect sends nothing, and may crash only later in the outage.
    const stopped = clientsDown.find((each) => each.to > from)?.from ?? to;
    const missedEarlier = endingIn(succeeded(twin), from, stopped).length;
    const isUnwanted =
      !isMissed ||
      ((isInner || (isDuring(clientsDown, from, to) && missedEarlier < 10)) &&
        !isDuring(enginesDown, from, to));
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
