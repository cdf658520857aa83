/** Relations between the reports of two similar scenarios. They need no oracle. */

import { isQueueing } from "./history.ts";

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
  const faultsOf = ({ report }) =>
    String(report.faults.periods.flatMap((each) => (each.untouched ? [] : each.fromNanos)));
  return run.replications === 1 && faultsOf(run) === faultsOf(other) && timesOf(run) === timesOf(other);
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
      if (!isSameRun(run, other)) return;
      yield* sameVerdicts("the order in the file", run.report, other.report, ({ faults }) =>
        faults.toSorted(),
      );
    },
  },
  longer: {
    change: () => ({ duration: "7s" }),
    *compare({ report, end, hasEndlessFaults, calls, crashes }, other) {
      // While one operation is down, the long requests that depend on it may only seem to be in time.
      if (report.faults.service.some(({ notRecovered }) => notRecovered === "stopped")) return;
      for (const { replication, operation, outageNanos, recoveryNanos, notRecovered } of report.faults
        .service) {
        const lastNanos = Math.max(0, ...report.faults.periods.map(({ fromNanos }) => fromNanos));
        if (notRecovered || hasEndlessFaults || lastNanos + recoveryNanos > end - 1e9) continue;
        const later = other.report.faults.service.find(
          (each) => each.replication === replication && each.operation === operation,
        );
        // An overloaded system can collapse in the added time, which is a new outage.
        const isNew = other.report.faults.periods
          .flatMap(({ operations, together = [] }) => [...operations, ...together])
          .some(
            (each) => each.outageNanos === later.outageNanos && each.outageFromNanos + each.outageNanos > end,
          );
        if (isNew && isQueueing(calls, { crashes, end })) continue;
        if (Math.abs(later.outageNanos - outageNanos) > 0.1 * outageNanos + 20e6)
          yield `a longer run changes the outage of ${operation} from ${outageNanos} to ${later.outageNanos}`;
      }
    },
  },
};
