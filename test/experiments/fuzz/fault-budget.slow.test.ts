/** A search of a scenario stays within the fault budget, and reports name the assumption that faults have broken. */

import { expect, test } from "vitest";
import {
  evaluateTrial,
  kindOf,
  recordTrial,
} from "../../../experiments/fuzz/scenario-faults/evaluate-trial.ts";
import {
  baseOf,
  type FaultSpace,
  type FaultSpec,
  faultSpacesOf,
  scenarioWith,
  type Trial,
} from "../../../experiments/fuzz/scenario-faults/fault-space.ts";
import { generateTrial } from "../../../experiments/fuzz/scenario-faults/generate-trial.ts";
import { searchFaults } from "../../../experiments/fuzz/scenario-faults/search.ts";
import { runTrials, runWithinBudget, shrinkTrial } from "../../../experiments/fuzz/scenario-faults/trials.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { type Draw, drawFrom } from "../../../models/system/fuzz/draw.ts";
import { failureText } from "../../../reports/documents/run/failure-text.ts";
import { renderFaultSearch } from "../../../reports/documents/verification/fault-search.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { streamFor } from "../../../sim/random/streams.ts";

const APPLICATION = `name: notes
functions:
  Notes: { language: go, methods: { Add: { steps: [{ log: { operation: append, tag: 1, size: 100B } }] } } }
requests: { add: { call: Notes.Add } }
`;
const CUTS = { localCut: "5ms", globalCut: "5ms" };

function scenarioOf(faults: readonly FaultSpec[], fields: object = {}): AnyScenario {
  const text = JSON.stringify({
    name: "notes",
    system: "nightcore-boki",
    application: "notes.yaml",
    warmup: "0s",
    duration: "400ms",
    log: { storages: 3, sequencers: 3 },
    boki: CUTS,
    workload: [{ name: "users", arrival: { poisson: { rate: "30/s" } } }],
    faults: faults.map((fault) => ({ at: "100ms", for: "10ms", ...fault })),
    ...fields,
  });
  return loadAny(text, "scenario.yaml", { set: [], applications: { "notes.yaml": APPLICATION } });
}
const spaceOf = (faults: readonly FaultSpec[], fields?: object): FaultSpace =>
  faultSpacesOf(scenarioOf(faults, fields))[0]!;

interface Replication {
  readonly metalogReplicas: number;
  readonly userlogReplicas: number;
  readonly indexReplicas: number;
  readonly journal: boolean;
  readonly indexRebuild: boolean;
}

/** Each of these faults hits one node of a role, so none exceeds the budget alone. */
const FAULTS: readonly FaultSpec[] = [
  { crash: "any sequencer" },
  { crash: "primary" },
  { crash: "any backup" },
  { crash: "sequencer-2" },
  { crash: "any storage" },
  { crash: { of: "any storage", host: "off" } },
  { crash: { of: "any storage", disk: "lost" } },
  { disk: { of: "any storage", corrupt: "50%" } },
  { disk: { of: "any storage", unsyncedLoss: "50%" } },
  { crash: "any engine" },
  { crash: "node-1" },
  { crash: "any node" },
  { crash: ["storage-1", "sequencer-1"] },
  { pause: "any sequencer" },
  { disk: { of: "any storage", slow: "5x" } },
];

function drawSearch(draw: Draw): { readonly space: FaultSpace; readonly replication: Replication } {
  const replication = {
    metalogReplicas: draw.pick([2, 3, 3, 5]),
    userlogReplicas: draw.between(2, 3),
    indexReplicas: draw.between(2, 3),
    journal: draw.chance(0.5),
    indexRebuild: draw.chance(0.5),
  };
  const log = {
    sequencers: replication.metalogReplicas,
    storages: draw.between(3, 4),
    spareSequencers: draw.between(0, 1),
    spareStorages: draw.between(0, 1),
  };
  const fields = { log, boki: { ...CUTS, ...replication }, cluster: { nodes: 3 }, progressWithin: "off" };
  return { space: spaceOf(draw.some(FAULTS, draw.between(1, 3)), fields), replication };
}

/**
 * The oracle, written from the table in docs/reference/fuzzing.md. It returns how many more nodes the trial could
 * lose in the role that has the fewest to spare. It counts the processes that the faults really hit.
 */
function margin(space: FaultSpace, trial: Trial, replication: Replication): number {
  const { periods } = recordTrial(scenarioWith(space, baseOf(space), trial), space.healNanos);
  const victims = (role: string, survivesCrash: boolean): number => {
    const harmful = periods.filter(
      ({ fault }) =>
        (fault.kind === "crash" && !survivesCrash) ||
        (role === "storage" && /lost|corrupt|unsynced/.test(JSON.stringify(fault))),
    );
    return new Set(harmful.flatMap(({ struck }) => struck).filter((name) => name.startsWith(role))).size;
  };
  return Math.min(
    Math.floor(replication.metalogReplicas / 2) - victims("sequencer", false),
    replication.userlogReplicas - 1 - victims("storage", replication.journal),
    replication.indexReplicas - 1 - victims("engine", replication.indexRebuild),
  );
}

test("a trial loses faults if and only if it exceeds the budget, and then it uses the whole budget", () => {
  const RUNS = 24;
  let limited = 0;
  for (let seed = 1; seed <= RUNS; seed++) {
    const { space, replication } = drawSearch(drawFrom(streamFor(seed, "fault budget")));
    const generated = generateTrial(space, seed, 1);
    const { trial, verdict } = runWithinBudget(space, baseOf(space), generated);
    if (margin(space, generated, replication) >= 0) expect(trial, `seed ${seed}`).toEqual(generated);
    else {
      limited++;
      expect(margin(space, trial, replication), `seed ${seed}`).toBe(0);
    }
    expect(verdict.broken, `seed ${seed}`).toEqual([]);
  }
  expect(limited).toBeGreaterThan(RUNS / 4);
  expect(limited).toBeLessThan((3 * RUNS) / 4);
});

test("shrinking rejects a smaller trial that exceeds the budget", () => {
  const space = spaceOf([{ crash: "primary" }], {
    boki: { ...CUTS, zookeeperSessionTimeout: "30ms" },
    duration: "600ms",
    heal: "500ms",
    workload: [{ name: "users", arrival: { poisson: { rate: "200/s" } } }],
    progressWithin: "off",
    expect: ["request.mean < 50ms"],
  });
  // The first pause makes sequencer-3 the primary, so both crashes hit that node. Without the pause, they hit two.
  const faults = [
    { at: "0ms", for: "80ms", pause: "sequencer-1" },
    { at: "150ms", for: "5ms", crash: "primary" },
    { at: "151ms", for: "5ms", crash: "sequencer-3" },
    { at: "160ms", for: "340ms", pause: "gateway" },
  ];
  const trial = { seed: 1, load: 1, faults };
  const verdictOf = (some: readonly FaultSpec[]) =>
    evaluateTrial(scenarioWith(space, baseOf(space), { ...trial, faults: some }));
  expect(verdictOf(faults).broken.map(kindOf)).toEqual(["expect1"]);
  expect(verdictOf(faults.slice(1))).toMatchObject({ surplus: { index: 1 }, broken: [] });
  const shrunk = shrinkTrial(space, trial, "expect1", 20).trial;
  expect(verdictOf(shrunk.faults).surplus).toBeUndefined();
  expect(shrunk.faults).toContainEqual(faults[3]);
});

test("a search of repeated crashes passes, crashes a sequencer in every run, and says that it left faults out", async () => {
  const scenario = scenarioOf([{ crash: "any sequencer" }]);
  const result = await searchFaults(scenario, { runs: 5, seed: 1, jobs: 1, shrinkAttempts: 1 });
  expect(result.outcome).toBe("passed");
  const { faults, limitedByBudget } = result.variants[0]!;
  expect(faults["crash any sequencer"]!.struck).toBeGreaterThanOrEqual(4);
  expect(limitedByBudget!.runs).toBeGreaterThan(0);
  expect(renderFaultSearch(result, [], false)).toContain("fault budget");
});

test("a listed fault that exceeds the budget alone is injected, and its finding names the assumption", async () => {
  const scenario = scenarioOf([{ crash: "sequencers" }], { progressWithin: "1s" });
  const result = await searchFaults(scenario, { runs: 2, seed: 1, jobs: 1, shrinkAttempts: 3 });
  expect(result.findings.map(({ kind }) => kind)).toContain("progress-over-budget");
  const report = renderFaultSearch(result, [], false).replaceAll(/\s+/g, " ");
  expect(report).toContain("1 of the 3 replicas of the metalog");
  expect(report).not.toContain("progressWithin");
});

test("a failure within the budget is not blamed on it", () => {
  const space = spaceOf([{ crash: "sequencer-1" }], { expect: ["request.count > 1000"] });
  const { failed } = runTrials(space, 1, 1, 1);
  expect(failed[0]!.broken.map(kindOf)).toEqual(["expect1"]);
});

const bokiScenario = (faults: readonly FaultSpec[], fields: object = {}): AnyScenario =>
  loadAny(
    JSON.stringify({
      name: "log",
      warmup: "0s",
      duration: "3s",
      check: "on",
      cluster: { engines: 1, storages: 3, sequencers: 3 },
      boki: CUTS,
      workload: [{ name: "users", arrival: { poisson: { rate: "30/s" } }, mix: { append: "100%" } }],
      faults: faults.map((fault) => ({ at: "200ms", for: "10ms", ...fault })),
      ...fields,
    }),
    "log.yaml",
  );

test.each([
  [
    "boki",
    // Only without timeouts does an append wait forever, which violates L1.
    bokiScenario([{ crash: "primary" }, { crash: "any backup" }], { duration: "20s", defects: ["P10"] }),
    "replicas of the metalog",
  ],
  ["boki", bokiScenario([{ crash: { of: "storages", disk: "lost" } }]), "replicas of a record"],
  [
    "nightcore-boki",
    scenarioOf([{ crash: "primary" }, { crash: "any backup" }], { check: "on", progressWithin: "1s" }),
    "replicas of the metalog",
  ],
])("a run of %s names the broken assumption with its violations (%#)", async (_, scenario, assumption) => {
  const result = await runScenario(scenario, { jobs: 1 });
  expect(failureText(result)).toContain(assumption);
  for (const { message } of result.variants[0]!.violations) expect(message).not.toContain("progressWithin");
});
