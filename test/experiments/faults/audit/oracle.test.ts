/** The audit's oracle rejects wrong conclusions about a run whose truth is known. */

import { expect, test } from "vitest";
import { requestsOf } from "./history.ts";
import { contradictionsOf, omissionsOf } from "./oracle.ts";

const MS = 1e6;

/** A request every 10 ms for 5 s. Those that begin in the outage fail. */
const historyWith = (from, to, hangs = false) =>
  requestsOf(
    Array.from({ length: 499 }, (_, i) => {
      const [invokedNanos, endNanos] = [10 * i * MS, (10 * i + 1) * MS];
      const isLost = from <= 10 * i && 10 * i < to;
      const ending = isLost
        ? { outcome: "unknown", ...(!hangs && { abandonedNanos: endNanos }) }
        : { returnedNanos: endNanos };
      return JSON.stringify({ process: "client", operation: "get", invokedNanos, ...ending });
    }),
  );

function lawsBrokenBy(untilMs, { service, fromMs = 1000, unknown, windows, hangs }) {
  const loss = { kind: "outage", fromNanos: fromMs * MS, untilNanos: 2000 * MS };
  const claims = {
    service: { outageNanos: 1000 * MS, recoveryNanos: 1000 * MS, availability: 0.8, ...service },
    impacts: [{ recovery: { kind: "recovered" }, losses: [loss] }],
    windows,
    failures: { unknown: unknown ?? (untilMs - 1000) / 10 },
  };
  const run = {
    start: 0,
    end: 5000 * MS,
    replications: 1,
    clientsDown: [],
    enginesDown: [],
    crashes: [],
    lastFault: 1000 * MS,
  };
  const found = contradictionsOf(claims, historyWith(1000, untilMs, hangs), historyWith(0, 0), run);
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
  [
    "wrong window",
    2000,
    { windows: [{ periods: [{ fromNanos: 1100 * MS, untilNanos: 1900 * MS }], completed: 1 }] },
  ],
  ["missed failures", 2000, { hangs: true, unknown: 0 }],
  ["missed effect", 2000, { service: { faults: [] } }],
  ["recovery too early", 3000, {}],
  ["wrong count", 2000, { unknown: 50 }],
])("finds: %s", (law, untilMs, claims) => {
  expect(lawsBrokenBy(untilMs, claims)).toContain(law);
});

test("finds: missed operation", () => {
  const [get, put] = [{ operation: "get" }, { operation: "put" }];
  expect([...omissionsOf([get], [get, put])]).toEqual([
    "missed operation: the report says nothing about put",
  ]);
});

test("finds: wrong cause of a backlog", () => {
  const overloaded = historyWith(0, 5000, true);
  const claims = { service: {}, failures: { backlog: 499, faults: ["crash"] } };
  const found = contradictionsOf(claims, overloaded, overloaded, {
    start: 0,
    end: 5000 * MS,
    clientsDown: [],
  });
  expect([...found]).toEqual([expect.stringMatching(/^wrong cause/)]);
});
