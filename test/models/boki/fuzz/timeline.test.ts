import { describe, expect, test } from "vitest";
import { EMPTY_LOG_CASE, type LogCase } from "../../../../models/boki/fuzz/case.ts";
import { boki as LOG } from "../../../../models/boki/system.ts";
import type { TimelineEntry } from "../../../../models/system/fuzz/happening.ts";
import { renderTimeline } from "../../../../reports/documents/inspection/timeline.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { runWithTimeline } from "../../../../scenarios/cases/timeline.ts";

function timelineOfRun(subject: LogCase): readonly TimelineEntry[] {
  const { verdict, timeline } = runWithTimeline(LOG, subject);
  // Recording the timeline does not change the run.
  expect(verdict).toEqual(runCase(LOG, subject));
  return timeline;
}

describe("the timeline of a case", () => {
  const subject: LogCase = {
    ...EMPTY_LOG_CASE,
    population: { engines: 1 },
    settings: { indexReplicas: 1 },
    requests: [
      {
        atNanos: 1_000_000,
        logBook: 3,
        operations: [
          { op: "append", tags: [2, 5] },
          { op: "readPrev", tag: 2, at: "end" },
          { op: "readNext", tag: 7, at: "start" },
          { op: "checkTail", tag: 0 },
          { op: "setAuxData", at: { back: 0 } },
          { op: "trim", tag: 2, at: { back: 0 } },
        ],
      },
    ],
    reconfigurations: [{ atNanos: 30_000_000 }],
    faults: {
      timed: [
        { atNanos: 20_000_000, forNanos: 5_000_000, fault: { kind: "pause", of: { names: ["storage-2"] } } },
      ],
    },
    healNanos: 25_000_000,
  };

  test("lists operations with their results, faults and operator commands in time order", () => {
    const rows = timelineOfRun(subject).map(({ who, what, result }) => [who, what, result]);
    expect(rows).toEqual([
      ["worker-1.2", "append [2, 5] in LogBook 3", "0000000100000000"],
      ["worker-1.2", "readPrev from the end with tag 2 in LogBook 3", "0000000100000000"],
      ["worker-1.2", "readNext from the start with tag 7 in LogBook 3", "nothing"],
      ["worker-1.2", "checkTail in LogBook 3", "0000000100000000"],
      ["worker-1.2", "setAuxData from 0000000100000000 in LogBook 3", "done"],
      ["worker-1.2", "trim from 0000000100000000 with tag 2 in LogBook 3", "done"],
      ["storage-2", "fault: pause", ""],
      ["operator", "requests a view change", ""],
    ]);
  });

  test("counts times from the end of the start-up, and gives both ends of a period", () => {
    const timeline = timelineOfRun(subject);
    expect(timeline[0]!.fromNanos).toBeGreaterThan(1_000_000);
    for (const { fromNanos, untilNanos } of timeline.slice(0, 7))
      expect(untilNanos).toBeGreaterThan(fromNanos);
    expect(timeline.slice(6).map(({ fromNanos, untilNanos }) => [fromNanos, untilNanos])).toEqual([
      [20_000_000, 25_000_000],
      [30_000_000, undefined],
    ]);
  });

  test("is truncated, with a note, if the case was not shrunk", () => {
    const one: TimelineEntry = {
      fromNanos: 1_500_000,
      untilNanos: undefined,
      who: "a",
      what: "b",
      result: "c",
    };
    const lines = renderTimeline(new Array(75).fill(one)).split("\n");
    expect(lines).toHaveLength(62);
    expect(lines[1]).toMatch(/1\.500 +a +b +c/);
    expect(lines.at(-1)).toBe("  and 15 more");
  });
});
