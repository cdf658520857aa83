import fc from "fast-check";
import { expect, test } from "vitest";
import { contentsSeen } from "../../../models/logs/log-invariants.ts";
import type { HistoryEvent } from "../../../sim/metrics/recorder.ts";

const operation = fc.record({
  name: fc.constantFrom("append", "place", "read", "latest", "tail", "trim"),
  outcome: fc.constantFrom("ok", "ok", "failed", "unknown", "pending"),
  startNanos: fc.nat(50),
  latencyNanos: fc.nat(50),
  output: fc.record({ position: fc.nat(5), content: fc.constantFrom(0, 1, "trimmed") }, { requiredKeys: [] }),
});

test("clients see the content of each successful append or read that has a position", () => {
  fc.assert(
    fc.property(fc.array(operation, { maxLength: 30, size: "max" }), (operations) => {
      const history: HistoryEvent[] = [];
      const expected = [];
      for (const [number, { name, outcome, startNanos, latencyNanos, output }] of operations.entries()) {
        const common = { operation: number, name, process: 0 };
        const id = 100 + number;
        const timeNanos = startNanos + latencyNanos;
        history.push({ ...common, type: "invoke", timeNanos: startNanos, value: { id } });
        if (outcome !== "pending") history.push({ ...common, type: outcome, timeNanos, value: output });
        if (outcome !== "ok" || name === "tail" || name === "trim" || output.position === undefined) continue;
        const isRead = name === "read" || name === "latest";
        const content = output.content ?? (isRead ? undefined : id);
        if (content !== undefined) expected.push({ isRead, position: output.position, content, timeNanos });
      }
      const byTime = (a: { timeNanos: number }, b: { timeNanos: number }) => a.timeNanos - b.timeNanos;
      expect(contentsSeen(history.sort(byTime))).toEqual(expected.sort(byTime));
    }),
    { seed: 1, numRuns: 300, endOnFailure: true },
  );
});
