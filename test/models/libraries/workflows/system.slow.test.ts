/**
 * Fuzzed workflows on a simulated network, with workers and clients that crash, pause and are partitioned.
 */

import { expect, test } from "vitest";
import { hunt } from "../../../../experiments/fuzz/hunt.ts";
import { beldi, bokiFlow } from "../../../../models/libraries/workflows/system.ts";
import { MILLISECOND } from "../../../../sim/units.ts";
import { runLog } from "../../logs/log-run.ts";

const foundIn = (system: string, runs: number) =>
  hunt({ campaign: { system, seed: 1, mutation: "none", calm: false, given: {} }, runs, shrinkAttempts: 1 })
    .found;

test.for(["boki-flow", "beldi"])("%s satisfies its invariants despite crashes", (system) => {
  expect(foundIn(system, 25)).toBeUndefined();
});

test("the unsafe baseline applies transactions partially and effects twice", () => {
  const names = new Set(
    [...Array(4)].flatMap((_, i) => {
      const campaign = { system: "boki-flow", seed: i, mutation: "unsafe", calm: false, given: {} };
      return hunt({ campaign, runs: 10, shrinkAttempts: 1 }).found?.names ?? [];
    }),
  );
  expect([...names]).toEqual(expect.arrayContaining(["whole", "once"]));
});

test.for([bokiFlow, beldi])("$name behaves identically in checked mode", (system) => {
  const run = (mode: "fast" | "checked") =>
    runLog(system, {
      mode,
      settings: { restartEvery: 50 * MILLISECOND, restartAfter: 20 * MILLISECOND },
      clients: ["a", "b"].map((name) => ({
        name,
        mix: { buy: 1, move: 1 },
        startNanos: 0,
        stopNanos: 30 * MILLISECOND,
        arrival: { kind: "closedLoop", clients: 1, think: { kind: "constant", value: MILLISECOND } },
      })),
      faults: {
        timed: [20, 40].map((at) => ({
          atNanos: at * MILLISECOND,
          forNanos: 5 * MILLISECOND,
          fault: { kind: "crash", of: { role: "worker", count: 1 } },
        })),
      },
      untilNanos: 2_000 * MILLISECOND,
    });
  const { violated, digest, unsettled } = run("fast");
  expect([violated, unsettled()]).toEqual([[], []]);
  expect(run("checked").digest).toBe(digest);
});
