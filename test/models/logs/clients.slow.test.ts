import { describe, expect, test } from "vitest";
import { corfu } from "../../../models/logs/corfu/corfu.ts";
import { erwin } from "../../../models/logs/erwin/erwin.ts";
import { raft } from "../../../models/logs/raft/raft.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { runLog } from "./log-run.ts";

const FAULT_AT = 100 * MILLISECOND;

/** Runs four clients through one fault, and returns the longest time without a completed operation. */
function outageMillis(system, fault, forMillis, { settings = {}, seed = 1, mix = { append: 1 } } = {}) {
  const think = { kind: "constant", value: 10 * MILLISECOND } as const;
  const stopNanos = 2_800 * MILLISECOND;
  const { simulation, violated } = runLog(system, {
    seed,
    settings,
    clients: [
      { name: "a", mix, startNanos: 0, stopNanos, arrival: { kind: "closedLoop", clients: 4, think } },
    ],
    faults: { timed: [{ atNanos: FAULT_AT, forNanos: forMillis * MILLISECOND, fault }], repeated: [] },
    untilNanos: 4 * SECOND,
  });
  expect(violated).toEqual([]);
  const ends = simulation.recorder.history
    .filter(({ type }) => type === "ok")
    .map(({ timeNanos }) => timeNanos);
  expect(ends.at(-1)).toBeGreaterThan(stopNanos - 100 * MILLISECOND);
  return Math.max(...ends.slice(1).map((end, i) => end - ends[i])) / MILLISECOND;
}

const pause = (name: string) => ({ kind: "pause", of: { names: [name] } });

describe("Raft's client", () => {
  test.each([150, 500])("returns to a leader as soon as a pause of %i ms ends", (millis) => {
    const outage = outageMillis(raft, pause("node-1"), millis);
    expect(outage).toBeGreaterThanOrEqual(millis);
    expect(outage).toBeLessThan(millis + 25);
  });

  test.each([1, 2, 3])(
    "finds the successor of a failed leader within one request timeout (seed %i)",
    (seed) => {
      // The election ends at most 600 ms after the fault. A client that kept doubling its timeout for the old
      // leader would not notice before 700 ms.
      const settings = { electionTimeout: 300 * MILLISECOND };
      const crash = { kind: "crash", of: { names: ["node-1"] }, wholeHost: true };
      expect(outageMillis(raft, crash, 2_000, { settings, seed })).toBeLessThan(650);
    },
  );

  test("shares the search among thousands of operations, and catches up", () => {
    const arrival = { kind: "poisson", perSecond: 12_000 } as const;
    const crash = { kind: "crash", of: { names: ["node-1"] }, wholeHost: true } as const;
    const { simulation, violated } = runLog(raft, {
      settings: { durable: false, recordSize: 1_024, electionTimeout: 300 * MILLISECOND },
      clients: [{ name: "a", mix: { append: 1 }, startNanos: 0, stopNanos: 1_200 * MILLISECOND, arrival }],
      faults: { timed: [{ atNanos: 20 * MILLISECOND, fault: crash }], repeated: [] },
      untilNanos: 1_250 * MILLISECOND,
    });
    expect(violated).toEqual([]);
    expect(simulation.recorder.pending()).toEqual([]);
    const proposals = simulation.messageCounts().find(({ kind }) => kind === "propose")!.count;
    expect(proposals / simulation.recorder.results()[0]!.count).toBeLessThan(1.3);
  });

  test("with suspectTimeouts 0, retries a failed leader with ever longer timeouts", () => {
    const settings = { electionTimeout: 400 * MILLISECOND, suspectTimeouts: 0, timeoutBackoff: 10 };
    expect(outageMillis(raft, pause("node-1"), 2_000, { settings })).toBeGreaterThan(1_050);
  });
});

test("Erwin's backoff settings decide how soon a client sees a new view", () => {
  const outage = (settings) => outageMillis(erwin, pause("replica-2"), 2_000, { settings });
  const byDefault = outage({});
  expect(outage({ requestTimeout: 20 * MILLISECOND, timeoutBackoff: 1 })).toBeLessThan(byDefault);
  expect(outage({ timeoutBackoff: 20, timeoutsPerOperation: 1 })).toBeGreaterThan(byDefault + 400);
});

test.each([
  ["CORFU", corfu, "sequencer-1"],
  ["Erwin", erwin, "replica-1"],
])("the waiting operations of %s share their polls for a new configuration", (_, system, target) => {
  const arrival = { kind: "poisson", perSecond: 4_000 } as const;
  const crash = { kind: "crash", of: { names: [target] }, wholeHost: true } as const;
  const { simulation, violated } = runLog(system as typeof corfu, {
    settings: { durable: false },
    clients: [{ name: "a", mix: { append: 1 }, startNanos: 0, stopNanos: 1_200 * MILLISECOND, arrival }],
    faults: { timed: [{ atNanos: 20 * MILLISECOND, fault: crash }], repeated: [] },
    untilNanos: 2_500 * MILLISECOND,
  });
  expect(violated).toEqual([]);
  expect(simulation.recorder.pending()).toEqual([]);
  const polls = simulation.messageCounts().find(({ kind }) => kind === "getProjection")!.count;
  expect(polls).toBeLessThan(simulation.recorder.results()[0]!.count / 2);
});
