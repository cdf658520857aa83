/** Runs the scenarios that were recorded on the real Boki and Nightcore (docs/results/real-systems.md). */

import { expect, test } from "vitest";
import { namesIn, rowsOf } from "../../bench/conformance/recordings.ts";
import {
  cutPoints,
  killPoint,
  poolPoint,
  RESPONSES,
  run,
  stallPoints,
} from "../../bench/conformance/scenarios.ts";

test("a paused sequencer aborts after the same pauses as the real one", () => {
  const points = stallPoints();
  expect(points.map(({ aborted }) => aborted.simulated)).toEqual(points.map(({ aborted }) => aborted.real));
  expect(new Set(points.map(({ aborted }) => aborted.real))).toEqual(new Set([0, 6]));
});

/** The real kills came up to 45 ms late, and a call arrives every 33 ms. */
const CALLS_TOLERANCE = 2;

async function responsesOutOfTolerance(name: string, ...set: string[]): Promise<string[]> {
  const { real, simulated } = await killPoint(name, ...set);
  return RESPONSES.filter(
    (key) => !real.some((each) => Math.abs(each[key] - simulated[key]) <= CALLS_TOLERANCE),
  );
}

test.each(namesIn("kills"))("%s gives the recorded responses", async (name) => {
  expect(await responsesOutOfTolerance(name)).toEqual([]);
});

test("a gateway of Boki that answers 404 is detected", async () => {
  expect(await responsesOutOfTolerance("kill-go-process", "nightcore.sendChecked=on")).toEqual([
    "status404",
    "noAnswer",
  ]);
});

test.each(namesIn("pools"))("%s grows its pool and completes calls as recorded", async (name) => {
  const { workers, completed } = await poolPoint(name, 3);
  // The arrivals are random in both systems, so the ranges need only overlap.
  for (const { real, simulated } of [workers, completed]) {
    expect(Math.min(...simulated)).toBeLessThanOrEqual(Math.max(...real));
    expect(Math.max(...simulated)).toBeGreaterThanOrEqual(Math.min(...real));
  }
});

test("mean append latency is within 10% of the real one, or within its confidence interval", async () => {
  const points = await cutPoints("replications=8");
  expect(points).toHaveLength(6);
  const far = points.filter(
    ({ meanMs: { real, simulated } }) =>
      Math.abs(simulated.mean - real.mean) > Math.max(0.1 * real.mean, real.high! - real.mean),
  );
  expect(far).toEqual([]);
});

test("view changes lose acknowledged records in both systems (P7)", async () => {
  const unreadable = rowsOf<"reads" | "failed">("other/lost-flushes.csv").filter(
    (row) => row.failed === row.reads,
  );
  expect(unreadable).not.toEqual([]);
  const [result] = await run("other/lost-flushes");
  expect(Object.keys(result!.violationCounts)).toEqual(expect.arrayContaining(["D1", "D3"]));
});

test.each([
  { scenario: "stalled-storage", aborts: 1, reason: "storage-2 aborted" },
  { scenario: "stalled-zookeeper", aborts: 10, reason: "10 processes aborted" },
])("$scenario ends in an outage that the report explains", async ({ scenario, aborts, reason }) => {
  const [result] = await run(`other/${scenario}`);
  const counts = Object.entries(result!.counters).filter(([name]) => name.endsWith(".aborted"));
  expect(counts.reduce((sum, [, count]) => sum + count, 0)).toBe(aborts);
  expect(result!.faults!.service).toContainEqual(
    expect.objectContaining({ notRecovered: "stopped", reason: expect.stringContaining(reason) }),
  );
});

test("the log recovers when the operator's list names the dead primary as a backup", async () => {
  const [result] = await run("other/primary-stays-in-list");
  expect(result!.faults!.viewChanges).toEqual([
    expect.objectContaining({ firstAppendNanos: expect.any(Number) }),
  ]);
});
