/** The parts of one report agree with each other: totals and kinds, sentences, tables, JSON and expectations. */

import { costsTable } from "../../../../reports/documents/faults/cost-tables.ts";
import { largest, sum } from "./history.ts";

/** `text` is what the terminal shows. */
export function* inconsistenciesOf(report, text) {
  yield* totalsOf(report);
  yield* agreementOf(report, text);
  yield* tablesOf(report, text);
  yield* blameOf(report);
}

const isKind = ({ operation }) => operation.startsWith("request ");
const isTotal = ({ operation }) => operation === "request";

function* sumsUp(where, rows, fields) {
  for (const field of fields) {
    const [total, kinds] = [isTotal, isKind].map((is) => sum(rows.filter(is).map((row) => row[field] ?? 0)));
    if (total !== kinds) yield `wrong total: ${field} is ${total} in ${where}, but ${kinds} in its kinds`;
  }
}

function* totalsOf({ operations, failures = [], windows = [], faults }) {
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

const UNITS = { ns: 1, us: 1e3, ms: 1e6, s: 1e9 };

function* agreementOf({ faults: { service }, expectations: [outage, availability] }, text) {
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

function* tablesOf({ faults }, text) {
  const { rows } = costsTable(faults);
  const nanosOf = (cell) => Number.parseFloat(cell) * UNITS[cell.split(" ")[1]] || 0;
  const totals = text.split("\n\n").find((block) => /^ +operation +availability/.test(block)) ?? "";
  for (const [operation, service] of Map.groupBy(faults.service, (each) => each.operation)) {
    const own = rows.filter((row) => row[1] === operation);
    const isOpen = own.some((row) => /not recovered|fault continues/.test(row.at(-1)));
    if (isOpen !== service.some(({ notRecovered }) => notRecovered))
      yield `disagreement: the table and the JSON differ on whether ${operation} recovered`;
    for (const [field, column] of [["outageNanos", 2], ...(isOpen ? [] : [["recoveryNanos", -1]])]) {
      const shown = largest(own.map((row) => nanosOf(row.at(column))));
      const stored = largest(service.map((each) => each[field]));
      if (Math.abs(shown - stored) > 0.001 * stored)
        yield `disagreement: ${field} of ${operation} is ${shown} in the table, but ${stored} in the JSON`;
    }
    const [, percent] = new RegExp(`^  ${operation}  +([\\d.]+)%`, "m").exec(totals) ?? [];
    const stored = sum(service.map(({ availability }) => availability)) / service.length;
    if (Math.abs(percent - 100 * stored) > 0.051)
      yield `disagreement: the availability of ${operation} is ${percent}% in the table, but ${stored} in the JSON`;
  }
}

/** A cause does not follow its effect. */
function* blameOf({ faults: { service, periods } }) {
  for (const {
    replication,
    operation,
    faults,
    outageFaults = faults,
    laterFaults = [],
    outageNanos,
    partial,
  } of service) {
    if (!outageNanos && !partial) continue;
    const own = periods.filter((each) => each.replication === replication);
    const losses = own
      .flatMap(({ operations, together = [] }) => [...operations, ...together])
      .flatMap((each) => (each.operation === operation && each.losses) || []);
    const lastNanos = largest(losses.map(({ untilNanos }) => untilNanos));
    const isInOutage = (nanos) =>
      losses.some((each) => each.kind === "outage" && each.fromNanos < nanos && nanos < each.untilNanos);
    for (const name of laterFaults)
      if (!own.some(({ fault, fromNanos }) => fault === name && isInOutage(fromNanos)))
        yield `wrong cause: ${name} did not begin during an outage (${operation})`;
    if (laterFaults.length > 0 && faults.every((name) => laterFaults.includes(name)))
      yield `wrong cause: no fault began the outage (${operation})`;
    for (const name of outageFaults)
      if (!own.some(({ fault, fromNanos }) => fault === name && fromNanos <= lastNanos))
        yield `wrong cause: ${name} began after the last outage had ended (${operation})`;
  }
}
