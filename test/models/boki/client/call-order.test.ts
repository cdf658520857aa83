/** Tests which calls an operation follows in an exported history. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runReplication } from "../../../../experiments/replication/replication.ts";
import { parseHistory } from "../../../../histories/format/read.ts";
import { runChecker } from "../../../../histories/run-checker.ts";
import { callsBefore } from "../../../../models/boki/client/call-order.ts";
import type { HistoryObservation } from "../../../../models/system/system.ts";
import { loadAny } from "../../../../scenarios/systems/load.ts";
import type { HistoryEvent } from "../../../../sim/metrics/recorder.ts";

/** A number is an operation of that call. A triple is the start or the return of a nested call. */
type Step = number | readonly [kind: "invokeBegun" | "invokeReturned", call: number, child: number];

/** Returns the calls that the last operation follows. */
function followedAfter(...steps: readonly Step[]): number[] {
  const events: HistoryEvent[] = [];
  const observations: HistoryObservation[] = [];
  for (const [operation, step] of steps.entries()) {
    if (typeof step === "number") {
      for (const type of ["invoke", "ok"] as const)
        events.push({
          type,
          operation,
          name: "append",
          process: 0,
          timeNanos: events.length,
          value: { call: step },
        });
    } else {
      const observed = { kind: step[0], call: step[1], child: step[2] };
      observations.push({ observed, eventsBefore: events.length });
    }
  }
  return callsBefore(events, observations, () => true).get(steps.length - 1) ?? [];
}

const begins = (call: number, child: number): Step => ["invokeBegun", call, child];
const returns = (call: number, child: number): Step => ["invokeReturned", call, child];

test("a nested call follows its caller, also through a call without operations", () => {
  expect(followedAfter(1, begins(1, 2), 2)).toEqual([1]);
  expect(followedAfter(1, begins(1, 2), begins(2, 3), 3)).toEqual([1]);
});

test("a caller follows a nested call once that call has returned", () => {
  expect(followedAfter(begins(1, 2), 2, 1)).toEqual([]);
  expect(followedAfter(begins(1, 2), 2, returns(1, 2), 1)).toEqual([2]);
});

test("a nested call follows the previous one, but not a concurrent one", () => {
  expect(
    followedAfter(begins(1, 2), 2, returns(1, 2), begins(1, 3), 3, returns(1, 3), begins(1, 4), 4),
  ).toEqual([3]);
  expect(followedAfter(begins(1, 2), begins(1, 3), 2, returns(1, 2), 3)).toEqual([]);
});

test("a nested call does not follow a caller that has seen more since", () => {
  expect(followedAfter(1, begins(1, 2), 1, 2)).toEqual([]);
});

test.each(["primary", "engine-3", "gateway"])(
  "functions on the log have a valid history while %s fails",
  (target) => {
    const file = "scenarios/functions-on-log.yaml";
    const text = `${readFileSync(file, "utf8")}\nfaults:\n  - { at: 200ms, for: 100ms, crash: ${target} }\n`;
    const set = [
      "duration=2s",
      "warmup=100ms",
      "expect=[]",
      "check=off",
      "workload.clients.arrival.poisson.rate=500/s",
    ];
    const scenario = loadAny(text, file, { set });
    const run = runReplication({ scenario, seed: 1, replication: 0, mode: "fast", history: true });
    const history = parseHistory(run.history!.join("\n"));
    expect(history.operations.filter(({ fields }) => fields?.after !== undefined).length).toBeGreaterThan(
      100,
    );
    expect(runChecker(history, "logbook")).toMatchObject({ verdict: "valid", anomalies: [] });
  },
  60_000,
);
