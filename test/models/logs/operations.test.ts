import { describe, expect, test } from "vitest";
import { corfu } from "../../../models/logs/corfu/corfu.ts";
import { erwin } from "../../../models/logs/erwin/erwin.ts";
import { raft } from "../../../models/logs/raft/raft.ts";
import { scalog } from "../../../models/logs/scalog/scalog.ts";
import { DISK_DEFAULTS } from "../../../models/system/constants/hardware.ts";
import { MICROSECOND, MILLISECOND } from "../../../sim/units.ts";
import { runLog } from "./log-run.ts";

/** A single client that runs its operations sequentially. */
function run(system: typeof erwin, mix: Record<string, number>) {
  const think = { kind: "constant", value: 100 * MICROSECOND } as const;
  const { outputs, violated } = runLog(system, {
    clients: [
      {
        name: "a",
        mix,
        startNanos: 0,
        stopNanos: 60 * MILLISECOND,
        arrival: { kind: "closedLoop", clients: 1, think },
      },
    ],
    untilNanos: 100 * MILLISECOND,
  });
  expect(violated).toEqual([]);
  return outputs;
}

interface Read {
  readonly position: number;
  readonly content?: unknown;
}

describe.each([corfu, erwin, raft, scalog] as (typeof erwin)[])("in $name", (system) => {
  test("a trim removes exactly the positions below its trim point", () => {
    const outputs = run(system, { append: 4, read: 8, trim: 1 });
    const reads = (outputs("read") as Read[]).filter(({ content }) => content !== undefined);
    const gone = reads.filter(({ content }) => content === "trimmed");
    expect(gone.length).toBeGreaterThan(5);
    expect(reads.length - gone.length).toBeGreaterThan(5);
    const highest = Math.max(...(outputs("trim") as { below: number }[]).map(({ below }) => below));
    expect(Math.max(...gone.map(({ position }) => position))).toBeLessThan(highest);
  });

  test("latest returns the last appended record", () => {
    const latest = run(system, { append: 1, latest: 1 })("latest") as Read[];
    const positions = latest.map(({ position }) => position);
    expect(positions.length).toBeGreaterThan(20);
    expect(positions).toEqual(positions.toSorted((a, b) => a - b));
    expect(new Set(positions).size).toBeGreaterThan(10);
  });

  test("the highest of concurrent trims wins, even after a restart", () => {
    const several = (operation: string, fromMillis: number, count: number) =>
      Array.from({ length: count }, () => ({ atNanos: fromMillis * MILLISECOND, operation }));
    const operations = [
      ...several("append", 0, 40),
      ...several("read", 30, 20),
      ...several("trim", 40, 8),
      ...several("read", 100, 60),
    ];
    const crash = { kind: "crash", of: { role: system.name === "raft" ? "node" : "storage" } } as const;
    const { violated, outputs } = runLog(system, {
      clients: [
        {
          name: "a",
          mix: {},
          startNanos: 0,
          stopNanos: 200 * MILLISECOND,
          arrival: { kind: "script", operations },
        },
      ],
      seed: 2,
      disk: { ...DISK_DEFAULTS, syncLatency: { kind: "constant", value: MILLISECOND } },
      faults: { timed: [{ atNanos: 60 * MILLISECOND, forNanos: 1_000, fault: crash }] },
      settings: { requestTimeout: 10 * MILLISECOND },
    });
    expect([outputs("trim").length, outputs("read").length > 70]).toEqual([8, true]);
    expect(violated).toEqual([]);
  });
});
