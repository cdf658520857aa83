import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { INVARIANTS } from "../../../models/boki/invariants/violations.ts";
import { RUNTIME_INVARIANTS } from "../../../models/nightcore/invariants/violations.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const FILE = "scenarios/functions-on-log.yaml";

function violationsWith(set, prepare?) {
  const scenario = loadAny(readFileSync(FILE, "utf8"), FILE, {
    set: ["check=on", "duration=100ms", "warmup=0s", "variants=[]", ...set],
  });
  const { violations } = runReplication(
    { scenario, seed: 1, replication: 0, mode: "fast" },
    undefined,
    prepare,
  );
  return violations.map(({ invariant, rule }) => [invariant, rule]);
}

test("a violation in the runtime keeps its name", () => {
  expect(violationsWith(["mutation=neverCountedDown"])).toContainEqual(["I7", RUNTIME_INVARIANTS.I7]);
});

test("a violation in the log is reported with a prefix", () => {
  const abortStorageNode = ({ simulation, invariants }) => {
    const { address } = simulation.processes.find(({ role }) => role === "storage");
    invariants.observe(address, { kind: "aborted", role: "storage", node: 1, reason: "test" }, 0);
  };
  expect(violationsWith([], abortStorageNode)).toEqual([["log L1", INVARIANTS.L1]]);
});
