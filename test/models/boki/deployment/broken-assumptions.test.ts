import { expect, test } from "vitest";
import { brokenLogAssumptions } from "../../../../models/boki/deployment/broken-assumptions.ts";
import { CASE_BOKI } from "../../../../models/boki/fuzz/case.ts";
import type { BokiConfig } from "../../../../models/boki/protocol/config.ts";
import { describeBroken } from "../../../../models/system/run/fault-budget.ts";
import type { Fault, FaultPeriod } from "../../../../sim/faults/fault.ts";
import { MILLISECOND } from "../../../../sim/units.ts";

const CRASH: Fault = { kind: "crash", of: { part: "processes", count: 1 }, wholeHost: true };

const at = (millis: number, struck: readonly string[], fault = CRASH): FaultPeriod => ({
  index: 0,
  fault,
  struck,
  fromNanos: millis * MILLISECOND,
  untilNanos: (millis + 1) * MILLISECOND,
});
const broken = (periods: readonly FaultPeriod[], settings: Partial<BokiConfig> = {}): string | undefined =>
  describeBroken(
    brokenLogAssumptions(
      { population: {}, settings: { ...CASE_BOKI, ...settings }, network: {}, defects: [] },
      periods,
    ),
  );

test("a rolling restart breaks no assumption, but the same restarts in quick succession do", () => {
  const restarts = (gapMillis: number): FaultPeriod[] =>
    [["sequencer-1"], ["engine-1", "worker-1.1"], ["sequencer-2"]].map((struck, i) =>
      at(i * gapMillis, struck),
    );
  expect(broken(restarts(10_000), { indexRebuild: true })).toBeUndefined();
  expect(broken(restarts(2), { indexRebuild: true })).toMatch(
    /sequencer-1 and sequencer-2 .* 1 of the 3 replicas of the metalog/,
  );
});

test("a journal helps only a storage node that restarts", () => {
  const all = at(0, ["storage-1", "storage-2", "storage-3"]);
  const settings = { journal: true, userlogReplicas: 3 };
  expect(broken([all], settings)).toBeUndefined();
  expect(broken([{ ...all, untilNanos: undefined }], settings)).toMatch(/2 of the 3 replicas of a record/);
});

test("the log does not depend on the gateway, on workers or on the disks of sequencers", () => {
  const corrupt: Fault = { kind: "disk", of: {}, rule: { corruptShare: 1 } };
  const periods = [
    at(0, ["gateway", "controller", "worker-1.1"]),
    at(1, ["sequencer-1", "sequencer-2"], corrupt),
  ];
  expect(broken(periods)).toBeUndefined();
});

test("every broken assumption is named", () => {
  const misdirected: Fault = { kind: "disk", of: {}, rule: { misdirectedShare: 1 } };
  const engines = at(0, ["engine-1", "engine-2"]);
  const settings = { indexRebuild: false, indexReplicas: 2 };
  expect(broken([engines, at(1, ["storage-2"], misdirected)], settings)).toMatch(
    /an index; .*storage-2 misdirected/,
  );
  expect(broken([at(0, ["zookeeper", "gateway"])])).toMatch(/ZooKeeper/);
});
