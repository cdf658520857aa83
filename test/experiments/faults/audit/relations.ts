/** Relations that hold within one report, or between the reports of two similar scenarios. They need no oracle. */

const sum = (values) => values.reduce((a, b) => a + b, 0);
const isKind = ({ operation }) => operation.startsWith("request ");
const isTotal = ({ operation }) => operation === "request";

function* sumsUp(where, rows, fields) {
  for (const field of fields) {
    const [total, kinds] = [isTotal, isKind].map((is) => sum(rows.filter(is).map((row) => row[field] ?? 0)));
    if (total !== kinds) yield `wrong total: ${field} is ${total} in ${where}, but ${kinds} in its kinds`;
  }
}

export function* totalsOf({ operations, failures = [], windows = [], faults }) {
  if (![...operations, ...failures].some(isKind)) return;
  yield* sumsUp("the failures", failures, ["failed", "unknown", "unanswered", "backlog"]);
  for (const window of windows) {
    yield* sumsUp("a window", window.operations, ["completed", "failures"]);
    yield* sumsUp("a baseline", window.baseline.operations, ["completed", "failures"]);
  }
  for (const { operations: impacts } of faults.periods) {
    const unserved = impacts.map(({ operation, unserved }) => ({ operation, ...unserved }));
    yield* sumsUp("a fault's impact", unserved, ["failed", "unknown", "unanswered"]);
  }
  for (const { replication, availability, notRecovered } of faults.service.filter(isTotal)) {
    const kinds = faults.service.filter((each) => isKind(each) && each.replication === replication);
    const parts = kinds.flatMap((each) => each.availability ?? []);
    if (availability < Math.min(...parts) - 1e-9 || availability > Math.max(...parts) + 1e-9)
      yield `total availability outside its kinds: ${availability} against ${parts}`;
    if (notRecovered && notRecovered !== "slow" && !kinds.some((each) => each.notRecovered))
      yield `wrong total: it is "${notRecovered}", but every kind has recovered`;
  }
}

export const EXPECTATIONS = ["outage < 1us", "availability >= 99%"];

const UNITS = { us: 1e3, ms: 1e6, s: 1e9 };

/** `text` is what the terminal shows. */
export function* agreementOf({ faults: { service }, expectations: [outage, availability] }, text) {
  if (service.length === 0) return;
  const longest = Math.max(...service.map(({ outageNanos }) => outageNanos));
  if (outage.measured !== longest || outage.held !== longest < 1e3)
    yield `disagreement: expect measures an outage of ${outage.measured}, but the JSON has ${longest}`;
  const means = [...new Set(service.map(({ operation }) => operation))].flatMap((operation) => {
    const values = service.flatMap((each) => (each.operation === operation ? (each.availability ?? []) : []));
    return values.length === 0 ? [] : [[operation, sum(values) / values.length]];
  });
  if (means.length > 0 && Math.abs(availability.measured - Math.min(...means.map(([, mean]) => mean))) > 1e-9)
    yield `disagreement: expect measures an availability of ${availability.measured}, but the JSON has ${means}`;

  const summary = text.split("\n\n")[1].replace(/\s+/g, " ").slice(2);
  const isStopped = service.some(({ notRecovered }) => notRecovered === "stopped");
  if (isStopped !== /^[\w ]+ stopped and did not recover/.test(summary))
    yield `disagreement: the JSON has ${isStopped ? "a" : "no"} stopped operation, but the summary is: ${summary}`;
  if (
    longest > 0 &&
    !/unavailable|did not recover|blocked|not served|no response (for|\d+ times)/.test(summary)
  )
    yield `disagreement: the JSON has an outage, but the summary is: ${summary}`;
  const [, operation, value, unit] = /^([\w ]+) was unavailable for ([\d.]+) (\w+) after/.exec(summary) ?? [];
  const isShown = (each) =>
    each.operation === operation && Math.abs(each.outageNanos / (value * UNITS[unit]) - 1) < 0.01;
  if (operation !== undefined && !service.some(isShown))
    yield `disagreement: the JSON lacks the outage in: ${summary}`;
}

const verdictsOf = ({ faults, failures = [] }, pick) =>
  JSON.stringify([
    faults.service.map((each) => JSON.stringify([each.replication, each.operation, pick(each)])).sort(),
    failures
      .map(({ operation, failed, unknown, unanswered }) => `${operation} ${failed} ${unknown} ${unanswered}`)
      .sort(),
  ]);

function* sameVerdicts(change, report, other, pick) {
  const [before, after] = [report, other].map((each) => verdictsOf(each, pick));
  if (before !== after) yield `${change} changes the verdicts from ${before} to ${after}`;
}

/** Faults and processes are numbered by their order, and the numbers select random streams. */
function isSameRun(run, other) {
  const timesOf = ({ requests }) => String(requests.map(({ end }) => end).sort());
  return run.replications === 1 && timesOf(run) === timesOf(other);
}

/** Each relation changes a scenario, and compares the two runs. A run has a report and requests. */
export const RELATIONS = {
  untouched: {
    // Hardly any message is sent in this microsecond.
    change: ({ faults }) => ({
      faults: [...faults, { at: "1913777us", for: "1us", partition: "client-w0" }],
    }),
    *compare(run, other) {
      const { report } = run;
      const added = other.report.faults.periods.find(({ fromNanos }) => fromNanos === 1_913_777_000);
      if (!added.untouched || !isSameRun(run, other)) return;
      const pick = ({ faults, outageNanos, recoveryNanos, availability, notRecovered }) => [
        // The added fault may give another one's label a start time.
        faults.map((label) => label.replace(/ (at|from) \S+$/, "")),
        outageNanos,
        recoveryNanos,
        availability,
        notRecovered,
      ];
      yield* sameVerdicts("a fault that touches nothing", report, other.report, pick);
    },
  },
  order: {
    change: ({ faults, workload }) => ({ faults: faults.toReversed(), workload: workload.toReversed() }),
    *compare(run, other) {
      const touchedIn = ({ report }) => report.faults.periods.filter(({ untouched }) => !untouched).length;
      if (!isSameRun(run, other) || touchedIn(run) !== touchedIn(other)) return;
      yield* sameVerdicts("the order in the file", run.report, other.report, ({ faults }) =>
        faults.toSorted(),
      );
    },
  },
  longer: {
    change: () => ({ duration: "7s" }),
    *compare({ report, end, hasEndlessFaults }, other) {
      for (const { replication, operation, outageNanos, recoveryNanos, notRecovered } of report.faults
        .service) {
        const lastNanos = Math.max(0, ...report.faults.periods.map(({ fromNanos }) => fromNanos));
        if (notRecovered || hasEndlessFaults || lastNanos + recoveryNanos > end - 1e9) continue;
        const later = other.report.faults.service.find(
          (each) => each.replication === replication && each.operation === operation,
        );
        if (Math.abs(later.outageNanos - outageNanos) > 0.1 * outageNanos + 20e6)
          yield `a longer run changes the outage of ${operation} from ${outageNanos} to ${later.outageNanos}`;
      }
    },
  },
};
