/** Reads a client history, and answers the oracle's questions about it. */

export const MS = 1e6;
export const sum = (values) => values.reduce((a, b) => a + b, 0);
export const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];
export const largest = (values) => values.reduce((a, b) => Math.max(a, b), 0);
export const inMs = (nanos) => `${(nanos / MS).toFixed(1)} ms`;
export const endingIn = (list, from, to) => list.filter(({ end }) => from < end && end < to);
export const inFlightIn = (list, from, to) => list.filter(({ start, end }) => start < to && end > from);
export const succeeded = (list) => list.filter(({ state }) => state === "ok");

/** Joins the attempts of each request. A pending request has no end. */
export function requestsOf(lines) {
  const requests = [];
  const latest = new Map();
  for (const line of lines) {
    const {
      process,
      operation,
      attempt,
      queuedNanos = 0,
      invokedNanos,
      returnedNanos,
      abandonedNanos,
      outcome,
    } = JSON.parse(line);
    if (attempt === undefined) {
      latest.set(process, {
        kind: operation,
        caller: process.split(".")[0],
        start: invokedNanos - queuedNanos,
      });
      requests.push(latest.get(process));
    }
    const request = latest.get(process);
    request.end = returnedNanos ?? abandonedNanos ?? Infinity;
    request.latency = request.end - request.start;
    request.state = outcome === undefined ? "ok" : request.end === Infinity ? "pending" : "failed";
  }
  return requests.sort((a, b) => a.start - b.start);
}

export function gapsIn(requests, from, to) {
  const ends = endingIn(succeeded(requests), from, to).map(({ end }) => end);
  const times = [from, ...ends.sort((a, b) => a - b), to];
  return times.slice(1).map((end, i) => ({ from: times[i], to: end, length: end - times[i] }));
}

/** Whether a request failed, or took clearly longer than most of its kind do without faults. */
export const harmedBy = (twin) => {
  const kinds = new Set(twin.map(({ kind }) => kind));
  const latenciesOf = (kind) => succeeded(twin).flatMap((each) => (each.kind === kind ? each.latency : []));
  const usual = new Map([...kinds].map((kind) => [kind, median(latenciesOf(kind))]));
  return ({ kind, state, latency }) => state !== "ok" || latency > 1.1 * usual.get(kind);
};

/** A pending request may still succeed if others of its kind have taken as long, for example with a retry. */
export function lostIn(list, end, slowest) {
  const longest = {};
  for (const { kind, latency } of succeeded(list)) longest[kind] = Math.max(longest[kind] ?? 0, latency);
  const isOverdue = ({ kind, start }) =>
    end - start > Math.max(3 * slowest[kind] + 200 * MS, 2 * (longest[kind] ?? 0));
  return list.filter((each) => each.state === "failed" || (each.state === "pending" && isOverdue(each)));
}

/** Whether a request that no crash interrupted waited far longer than the fastest of its kind. */
export function isQueueing(list, { crashes, end }) {
  return [...Map.groupBy(list, ({ kind }) => kind).values()].some((own) => {
    const fastest =
      succeeded(own).length === 0 ? 0 : Math.min(...succeeded(own).map(({ latency }) => latency));
    return own.some((each) => {
      const crash = crashes.find(({ from }) => from >= each.start)?.from ?? end;
      return Math.min(each.end, crash) - each.start > fastest + 500 * MS;
    });
  });
}

export const isDuring = (periods, from, to) => periods.some((each) => each.from < to && from < each.to);

/** An operation whose caller has crashed stays pending in the history. */
export const mayHaveDied = ({ kind, start }, crashes, slowest) =>
  crashes.some(({ from }) => start <= from && from - start < slowest[kind]);
