/** Faults that did not happen, and the attribution of view changes. */

import { describe, expect, test } from "vitest";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { unfiredFaultWarnings } from "../../../experiments/run/fault-warnings.ts";
import { textsOf } from "../../../models/system/run/warning.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

function run(text: string, seeds = [1]) {
  const scenario = loadAny(`name: t\nwarmup: 20ms\n${text}`, "t.yaml", { set: [] });
  const replications = seeds.map((seed) => runReplication({ scenario, seed, replication: 0, mode: "fast" }));
  return { replications, warnings: textsOf(unfiredFaultWarnings(scenario, replications)) };
}

const LOAD = "workload: [{ name: w, arrival: { constantRate: { rate: 200/s } } }]";
const raft = (faults: string, seeds?: number[]) =>
  run(`system: raft\nduration: 100ms\n${LOAD}\nfaults: ${faults}`, seeds);

describe("a fault", () => {
  test.each([
    "[{ every: 1s, for: 5ms, pause: any node }]",
    "[{ every: 100ms, for: 5ms, pause: any node }]",
    "[{ every: 50ms, until: 60ms, for: 5ms, pause: any node }]",
    "[{ every: 50ms, for: 5ms, pause: any node }]\nheal: 40ms",
    "[{ at: 30ms, disk: { of: client-w, stalled: on } }]",
    "[{ every: 30ms, for: 5ms, disk: { of: client-w, stalled: on } }]",
  ])("that never fired gives a warning: %s", (faults) => {
    expect(raft(faults).warnings).toHaveLength(1);
  });

  test("that fired gives none", () => {
    expect(raft("[{ every: 30ms, for: 5ms, pause: any node }, { at: 0s, reset: node-1 }]").warnings).toEqual(
      [],
    );
  });

  test("that fired in only some replications gives their number", () => {
    const { replications, warnings } = raft(
      "[{ every: exponential 150ms, for: 5ms, pause: any node }]",
      [1, 2, 3, 4, 5, 6],
    );
    const without = replications.filter(({ faults }) => faults!.periods.length === 0).length;
    expect(warnings).toEqual([expect.stringContaining(`${without} of 6`)]);
  });

  test("is not mistaken for another with the same label", () => {
    const { warnings } = raft(
      "[{ at: 30ms, for: 5ms, pause: node-2 }, { every: 1s, for: 5ms, pause: node-2 }]",
    );
    expect(warnings).toHaveLength(1);
  });
});

describe("a view change", () => {
  const boki = (rest: string) => {
    const { replications, warnings } = run(
      `duration: 400ms\n${LOAD}\ncluster: { sequencers: 4, workersPerEngine: 2 }\nboki: { zookeeperSessionTimeout: 60ms }\n${rest}`,
    );
    return {
      warnings,
      changes: replications[0]!.faults!.viewChanges.map(({ cause, trigger }) => [cause, trigger]),
    };
  };

  test("to fewer sequencers happens once", () => {
    expect(boki("reconfigure: [{ at: 50ms, sequencers: [2, 3, 4] }]")).toEqual({
      warnings: [],
      changes: [["reconfiguration", "request"]],
    });
  });

  test("that follows a rejoin is distinguished from the one that follows the crash", () => {
    expect(boki("faults: [{ at: 50ms, for: 200ms, crash: sequencer-1 }]").changes).toEqual([
      ["crash sequencer-1", "failure"],
      ["crash sequencer-1", "rejoin"],
    ]);
  });

  test("that was requested too late gives a warning", () => {
    const { warnings, changes } = boki("reconfigure: [{ at: 419ms }]");
    expect(changes).toEqual([]);
    expect(warnings).toHaveLength(1);
  });
});
