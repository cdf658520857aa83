/** When the released code aborts, in situations beyond those that test/conformance has recordings of. */

import { describe, expect, test } from "vitest";
import { recordedCase, replay } from "../../../bench/conformance/cases.ts";
import { simulate } from "../../../experiments/library.ts";
import type { LogCase } from "../../../models/boki/fuzz/case.ts";
import type { Fault } from "../../../sim/faults/fault.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";

describe("losing ZooKeeper (P22), with a session timeout of 4 s", () => {
  const idle: LogCase = { ...recordedCase("pause-storage-1s"), requests: [] };
  /** Covers one ping interval. */
  const STARTS_MS = [0, 200, 400, 600, 800, 1000, 1200];

  /** Returns the distinct sets of processes that abort, over all start times of the fault. */
  function aborts(fault: Fault, lengthMs: number, subject: LogCase = idle): string[] {
    const exits = STARTS_MS.map((startMs) => {
      const timed = [{ atNanos: startMs * MILLISECOND, forNanos: lengthMs * MILLISECOND, fault }];
      return replay({ ...subject, faults: { timed }, healNanos: 12 * SECOND }).exited.join(" ");
    });
    return [...new Set(exits)].sort();
  }
  const pause = (name: string): Fault => ({ kind: "pause", of: { names: [name] } });
  const cutOff: Fault = {
    kind: "partition",
    shape: "symmetric",
    of: { names: ["storage-1"] },
    from: { names: ["zookeeper"] },
  };

  test.each(["controller", "gateway", "sequencer-1", "storage-1", "engine-1"])(
    "%s survives a pause below a third of the timeout, and no longer one",
    (name) => {
      expect(aborts(pause(name), 1300)).toEqual([""]);
      expect(aborts(pause(name), 1500)).toEqual([name]);
      expect(aborts(pause(name), 8000)).toEqual([name]);
    },
  );

  test("a partition is fatal from between one and two thirds of the timeout, depending on the last ping", () => {
    expect(aborts(cutOff, 1100)).toEqual([""]);
    expect(aborts(cutOff, 2000)).toEqual(["", "storage-1"]);
    expect(aborts(cutOff, 2700)).toEqual(["storage-1"]);
  });

  test("every server survives a short pause of ZooKeeper, and none survives a long one", () => {
    expect(aborts(pause("zookeeper"), 1200)).toEqual([""]);
    expect(aborts(pause("zookeeper"), 2700).map((names) => names.split(" ").length)).toEqual([10]);
  });

  test("the limit follows the session timeout", () => {
    const patient = { ...idle, settings: { ...idle.settings, zookeeperSessionTimeoutNanos: 12 * SECOND } };
    expect(aborts(pause("storage-1"), 3900, patient)).toEqual([""]);
    expect(aborts(pause("storage-1"), 4500, patient)).toEqual(["storage-1"]);
  });

  test("without the defect, a process reconnects", () => {
    const without = { ...idle, defects: idle.defects.filter((id) => id !== "P22") };
    expect(aborts(pause("storage-1"), 8000, without)).toEqual([""]);
  });

  test("the gateway and the engines of nightcore-boki abort too", async () => {
    const set = ["faults=[{at: 500ms, for: 3s, pause: zookeeper}]"];
    const { variants } = await simulate("data/real/kills/kill-go-process.yaml", { set, jobs: 1 });
    expect(variants[0]!.counters).toMatchObject({ "gateway.aborted": 1, "engine.aborted": 1 });
    expect(variants[0]!.failures![0]!.unanswered).toBeGreaterThan(60);
  });
});

describe("a restarted engine (P8) that has not appended since", () => {
  const recorded = recordedCase("restart-engine-one-record");

  test("aborts at the view change if the sealed tail has one of its old records", () => {
    expect(replay({ ...recorded, requests: recorded.requests.slice(0, 2) }).exited).toEqual(["engine-2"]);
  });

  test("survives if it never appended before", () => {
    expect(replay({ ...recorded, requests: recorded.requests.slice(0, 1) }).exited).toEqual([]);
  });
});
