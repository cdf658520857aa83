/** The audit's oracle rejects wrong conclusions about a run whose truth is known. */

import { expect, test } from "vitest";
import { requestsOf } from "./history.ts";
import { contradictionsOf } from "./oracle.ts";

const MS = 1e6;

/** A request every 10 ms for 5 s. Those that begin in the outage fail. */
const historyWith = (from, to) =>
  requestsOf(
    Array.from({ length: 499 }, (_, i) => {
      const [invokedNanos, endNanos] = [10 * i * MS, (10 * i + 1) * MS];
      const isLost = from <= 10 * i && 10 * i < to;
      const ending = isLost ? { outcome: "unknown", abandonedNanos: endNanos } : { returnedNanos: endNanos };
      return JSON.stringify({ process: "client", operation: "get", invokedNanos, ...ending });
    }),
  );

function lawsBrokenBy(untilMs, { service, fromMs = 1000, unknown }) {
  const loss = { kind: "outage", fromNanos: fromMs * MS, untilNanos: 2000 * MS };
  const claims = {
    service: { outageNanos: 1000 * MS, recoveryNanos: 1000 * MS, availability: 0.8, ...service },
    impacts: [{ recovery: { kind: "recovered" }, losses: [loss] }],
    failures: { unknown: unknown ?? (untilMs - 1000) / 10 },
  };
  const run = { start: 0, end: 5000 * MS, replications: 1, clientsDown: [], enginesDown: [], crashes: [] };
  const found = contradictionsOf(claims, historyWith(1000, untilMs), historyWith(0, 0), run);
  return [...found].map((text) => text.replace(/(:| from).*/, ""));
}

test("a true report passes", () => {
  expect(lawsBrokenBy(2000, {})).toEqual([]);
});

test.each([
  ["missed outage", 2000, { service: { outageNanos: 0 } }],
  ["false outage", 2000, { fromMs: 500 }],
  ["false non-recovery", 2000, { service: { notRecovered: "failing" } }],
  ["missed non-recovery", 5000, {}],
  ["recovery before the outage ends", 2000, { service: { recoveryNanos: 100 * MS } }],
  ["availability too low", 2000, { service: { availability: 0.6 } }],
  ["availability too high", 2000, { service: { availability: 1 } }],
  ["wrong count", 2000, { unknown: 50 }],
])("finds: %s", (law, untilMs, claims) => {
  expect(lawsBrokenBy(untilMs, claims)).toContain(law);
});
