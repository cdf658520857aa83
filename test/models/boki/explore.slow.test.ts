import { describe, expect, test } from "vitest";
import { ExploreOptionError } from "../../../experiments/explore/choices.ts";
import { planExploration } from "../../../experiments/explore/plan.ts";
import { BOKI_CORE } from "../../../models/boki/explore/core.ts";
import { MUTATIONS } from "../../../models/boki/protocol/mutations.ts";
import { boki } from "../../../models/boki/system.ts";
import { deployExplored } from "../../../models/system/explore/deploy.ts";
import { defaultsOf } from "../../../models/system/settings.ts";
import { formatExploredCase, runExploredCase } from "../../../scenarios/cases/explored-case.ts";
import { openExploredCase } from "../../../scenarios/systems/open-explored-case.ts";
import { lengthOf } from "../../../sim/explore/schedule.ts";
import { search } from "../../../sim/explore/search.ts";

function explore({ mutation, crashes = 1, losses = 0, partialOrder = true, onState, ...settings }) {
  const subject = {
    settings: { ...defaultsOf(BOKI_CORE.settings), ...settings },
    mutation,
    workload: { clients: 0, operations: 0, mix: [] },
  };
  const bounds = { crashes, losses, duplicates: 0, timeouts: 0, depth: Infinity, choices: 16 };
  const { model } = deployExplored(BOKI_CORE, subject);
  return { subject, ...search(model, { bounds, symmetry: false, partialOrder, onState }) };
}

describe("Boki's core without a mutation", () => {
  test("exhausts the defaults, through a crash, a seal and the next view", () => {
    const primaries = new Set();
    const finals = new Set();
    const result = explore({
      onState({ states: [zooKeeper] }) {
        for (const { phase, view, logs } of zooKeeper.log) {
          if (phase === "new") primaries.add(view.sequencers[0]);
          if (phase === "finalize") finals.add(logs[0].final);
        }
      },
    });
    expect(result.outcome).toBe("exhausted");
    expect(result.coverage).toMatchObject({ occurred: ["crashes"], cutByTimeouts: 0, wideChoices: [] });
    expect([...finals].sort()).toEqual([0, 1, 2]);
    expect(primaries.size).toBeGreaterThan(1);
  });

  test.each([
    { records: 1, laterRecords: 1, sequencers: 2, shuffle: true },
    { records: 1, sequencers: 2, spareSequencers: 1 },
    { records: 1, sequencers: 2, storages: 2 },
    { records: 1, sequencers: 2, partialOrder: false },
    { records: 1, sequencers: 2, crashes: 0, reconfigurations: 1, retransmission: true, losses: 1 },
  ])("exhausts %j", (options) => {
    expect(explore(options).outcome).toBe("exhausted");
  });
});

describe("Boki's core with a mutation", () => {
  const RECONFIGURED = { crashes: 0, reconfigurations: 1, records: 1 };

  test.each([
    ["cutMadeAnewWhenSent", "A1", 10, {}],
    ["lastCutNotUpdated", "A2", 10, {}],
    ["cutUsesMax", "A3", 4, { storages: 2 }],
    ["quorumOffByOne", "A4", 5, {}],
    ["severalOutstanding", "A5", 8, {}],
    ["progressOverwrites", "M1", 6, {}],
    ["sealQuorumTooSmall", "S1", 17, {}],
    ["frozenBackupAcks", "S1", 17, RECONFIGURED],
    ["sortedShardOrder", "O1", 8, { engines: 2, records: 1 }],
    ["dirtyClearedUnsent", "L1", 3, { crashes: 0 }],
    ["tokensKept", "L1", 27, { records: 0, laterRecords: 1 }],
    ["futureDropped", "L1", 28, { records: 0, laterRecords: 1 }],
  ])(
    "%s violates %s in %i steps, also when its saved case is replayed",
    (mutation, invariant, length, options) => {
      const { subject, counterexample } = explore({ mutation, ...options });
      const { violations, schedule } = counterexample;
      expect(violations[0].invariant).toBe(invariant);
      expect(MUTATIONS[mutation].breaks).toContain(invariant);
      expect(lengthOf(schedule)).toBe(length);
      const found = { system: "boki", subject, schedule };
      const text = formatExploredCase(boki, found, runExploredCase(boki, found), []);
      const verdict = runExploredCase(boki, openExploredCase(text, "saved.yaml").case);
      expect(verdict.mismatch).toBeUndefined();
      expect(verdict.counts).toHaveProperty(invariant);
    },
  );

  test.each(["acknowledgesTwice", "frozenPrimaryCommits", "reportsReplicatedOnly"])(
    "%s is harmless",
    (mutation) => {
      expect(explore({ mutation, ...RECONFIGURED }).outcome).toBe("exhausted");
    },
  );
});

test("clients are rejected, because the core has no operations", () => {
  expect(planExploration(boki, {}, String).subject.workload.clients).toBe(0);
  expect(() => planExploration(boki, { clients: 2 }, String)).toThrow(ExploreOptionError);
});

test("a node that ends a log at another position violates S2, and one that aborts violates L1", () => {
  const { settings } = explore({ crashes: 0, records: 0 }).subject;
  const { model } = deployExplored(BOKI_CORE, { settings, workload: { clients: 0 } });
  const reported = [];
  const monitor = model.createMonitor({}, (invariant) => reported.push(invariant));
  const log = { logspace: 1, final: 2, tail: [] };
  monitor.observe(5, { kind: "ended", role: "storage", node: 1, log, position: 2 }, 0);
  monitor.observe(5, { kind: "ended", role: "storage", node: 1, log, position: 1 }, 0);
  monitor.observe(5, { kind: "aborted", role: "storage", node: 1, reason: "a test" }, 0);
  expect(reported).toEqual(["S2", "L1"]);
});
