/**
 * Judges the conclusions of a report by the client histories of its run and of the same seed without faults. It uses no code
 * of the reports. Its margins are wide enough for any reasonable definition of the metrics, so each failed check is a bug in the report.
 */

const MS = 1e6;
const sum = (values) => values.reduce((a, b) => a + b, 0);
const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];
const largest = (values) => values.reduce((a, b) => Math.max(a, b), 0);
const inMs = (nanos) => `${(nanos / MS).toFixed(1)} ms`;
const endingIn = (list, from, to) => list.filter(({ end }) => from < end && end < to);
const succeeded = (list) => list.filter(({ state }) => state === "ok");

/** Joins the attempts of each request. A pending request has no end. */
export function requestsOf(lines) {
  const requests = [];
  const latest = new Map();
  for (const line of lines) {
    const { process, operation, attempt, invokedNanos, returnedNanos, abandonedNanos, outcome } =
      JSON.parse(line);
    if (attempt === undefined) {
      latest.set(process, { kind: operation, start: invokedNanos });
      requests.push(latest.get(process));
    }
    const request = latest.get(process);
    request.end = returnedNanos ?? abandonedNanos ?? Infinity;
    request.latency = request.end - request.start;
    request.state = outcome === undefined ? "ok" : request.end === Infinity ? "pending" : "failed";
  }
  return requests;
}

function gapsIn(requests, from, to) {
  const ends = endingIn(succeeded(requests), from, to).map(({ end }) => end);
  const times = [from, ...ends.sort((a, b) => a - b), to];
  return times.slice(1).map((end, i) => ({ from: times[i], to: end, length: end - times[i] }));
}

/**
 * `own` and `twin` have the requests of one operation. `run` has the measured time, and from the scenario the times at which
 * clients, or all of Boki's engines, were down: a history does not show why the clients stopped sending.
 */
export function* contradictionsOf({ service, impacts, failures }, own, twin, run) {
  const slowest = {};
  for (const { kind, latency } of succeeded(twin)) slowest[kind] = Math.max(slowest[kind] ?? 0, latency);
  const facts = { ...run, own, twin, slowest };
  yield* ofFailures(failures, facts);
  if (succeeded(twin).length === 0) {
    if (service.outageNanos > 0) yield "false outage: the operation never succeeds without faults either";
    return;
  }
  yield* ofOutages(service, impacts, facts);
  yield* ofRecovery(service, impacts, facts);
  yield* ofAvailability(service, facts);
}

const isDuring = (periods, from, to) => periods.some((each) => each.from < to && from < each.to);

/** Whether a request failed, or took clearly longer than most of its kind do without faults. */
const harmedBy = (twin) => {
  const kinds = new Set(twin.map(({ kind }) => kind));
  const latenciesOf = (kind) => succeeded(twin).flatMap((each) => (each.kind === kind ? each.latency : []));
  const usual = new Map([...kinds].map((kind) => [kind, median(latenciesOf(kind))]));
  return ({ kind, state, latency }) => state !== "ok" || latency > 1.1 * usual.get(kind);
};

function* ofFailures(failures, { own, start, end, hasRetries, replications }) {
  if (replications > 1) return;
  const { failed = 0, unknown = 0, unanswered = 0 } = failures ?? {};
  const ended = endingIn(own, start, end + MS).filter(({ state }) => state === "failed").length;
  const pending = own.filter(({ state }) => state === "pending").length;
  // The history shows a request that waits for its next attempt as failed.
  const waiting = hasRetries ? ended - failed - unknown : 0;
  if (waiting < 0 || Math.abs(ended - waiting - failed - unknown) > 1)
    yield `wrong count: ${failed + unknown} failures, but the history has ${ended}`;
  if (unanswered > pending + waiting + 1)
    yield `false failures: ${unanswered} unanswered, but ${pending} are pending`;
}

function* ofOutages(service, impacts, { own, twin, start, end, slowest, clientsDown, enginesDown, isInner }) {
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

  for (const { from, to, length } of gapsIn(own, start, end)) {
    if (length < 300 * MS || service.outageNanos >= length / 2) continue;
    if (endingIn(succeeded(twin), from, to).length < 30) continue;
    if (largest(gapsIn(twin, from, to).map((each) => each.length)) > length / 3) continue;
    const failing = own.filter((each) => each.state === "failed" && from < each.end && each.end < to);
    const isBlocked = own.some(
      (each) =>
        each.state === "ok" &&
        each.start < from + length / 4 &&
        each.end >= to &&
        each.latency > 2 * slowest[each.kind],
    );
    const isFailing =
      failing.length >= 3 &&
      failing[0].start < from + length / 4 &&
      largest(failing.map((each) => each.end)) > to - length / 4;
    const isStuck =
      own.filter((each) => each.state === "pending" && from < each.start && each.start < from + length / 4)
        .length >= 3;
    const isWanted = isBlocked || isFailing || isStuck || isDuring(enginesDown, from, to);
    if (isWanted && !isDuring(clientsDown, from - MS, to))
      yield `missed outage: ${inMs(service.outageNanos)}, but nothing succeeded from ${inMs(from)} to ${inMs(to)}`;
  }
  if (service.recoveryNanos < 0.8 * service.outageNanos - 50 * MS && !impacts.some(isUntold))
    yield `recovery before the outage ends: ${inMs(service.recoveryNanos)} against ${inMs(service.outageNanos)}`;
}

const isUntold = ({ recovery }) => recovery.kind === "untold";

function* ofRecovery({ notRecovered }, impacts, { own, twin, end, slowest, clientsDown, isInner }) {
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
  if (!notRecovered && isWanted && isDown && lostIn(own, end, slowest).length > 0 && !impacts.some(isUntold))
    yield `missed non-recovery: ${tail.length} successes in the last quarter, against ${twinTail.length}`;
}

/** A pending request may still succeed if others of its kind have taken as long, for example with a retry. */
function lostIn(list, end, slowest) {
  const longest = {};
  for (const { kind, latency } of succeeded(list)) longest[kind] = Math.max(longest[kind] ?? 0, latency);
  const isOverdue = ({ kind, start }) =>
    end - start > Math.max(3 * slowest[kind] + 200 * MS, 2 * (longest[kind] ?? 0));
  return list.filter((each) => each.state === "failed" || (each.state === "pending" && isOverdue(each)));
}

function* ofAvailability({ availability = 1 }, { own, twin, start, end, slowest, onlyClientsCrash }) {
  if (onlyClientsCrash && availability < 0.98)
    yield `availability too low: ${availability.toFixed(3)}, but only clients crashed`;
  const expected = succeeded(twin);
  const demand = endingIn(expected, start, end).length;
  if (demand < 200) return;
  // Availability averages over time, so each slice with demand has the same weight.
  const slices = [];
  const timely = succeeded(own).filter(({ kind, latency }) => latency <= slowest[kind]);
  const late = succeeded(own).filter(({ kind, latency }) => latency > 2 * slowest[kind]);
  const [lost, usuallyLost] = [own, twin].map((list) => lostIn(list, end, slowest));
  for (let from = start; from < end; from += 250 * MS) {
    const begun = (list) => list.filter((each) => from <= each.start && each.start < from + 250 * MS).length;
    const wanted = endingIn(expected, from, from + 250 * MS).length;
    if (wanted === 0) continue;
    // Blocked clients may catch up within the slice, and the history omits their wait for a connection.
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
      lost: Math.max(0, begun(lost) - begun(usuallyLost)) / Math.max(begun(twin), begun(own), 1),
    });
  }
  const [harmed, missing] = ["harmed", "lost"].map(
    (field) => sum(slices.map((each) => each[field])) / slices.length,
  );
  if (1 - availability > harmed + 0.06)
    yield `availability too low: ${availability.toFixed(3)}, but at most ${harmed.toFixed(3)} were late, lost or not sent`;
  if (1 - availability < missing - 0.06 && lostIn(twin, end, slowest).length === 0)
    yield `availability too high: ${availability.toFixed(3)}, but ${missing.toFixed(3)} were lost`;
}
