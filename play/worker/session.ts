/**
 * Serves the page's requests. The scenario's text is the only state: after an edit or a step back, the run
 * restarts at time 0. Everything that the page shows therefore belongs to a run that `bokisim run` repeats.
 */

import { describeError } from "#describe-error";
import { runSteps } from "../../experiments/explain/steps.ts";
import { systemOf } from "../../models/registry.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import { rejectionOf } from "../limits.ts";
import type { Requests, RunInfo } from "../protocol.ts";
import { columnsOf } from "../topology.ts";
import { LiveRun } from "./live-run.ts";
import { slidersOf } from "./sliders.ts";

/** A reply takes about this long at most, so that a click never waits for a long computation. */
const ADVANCE_MILLIS = 40;

/** The debugger must open promptly, so its log is shorter than that of a command. */
const STEP_LIMITS = { steps: 600 };

export function createSession(): Requests {
  let scenario: AnyScenario;
  let run: LiveRun;
  return {
    load(text, file) {
      try {
        const loaded = loadAny(text, file);
        const rejection = rejectionOf(loaded);
        if (rejection !== undefined) return { error: rejection, problems: [] };
        run = new LiveRun(loaded);
        scenario = loaded;
        return { info: infoOf(scenario, run) };
      } catch (error) {
        if (error instanceof InputError) return { error: error.message, problems: error.problems };
        return { error: describeError(error), problems: [] };
      }
    },
    advance(toNanos, view) {
      if (toNanos < run.nowNanos) run = new LiveRun(scenario);
      const deadlineMillis = performance.now() + ADVANCE_MILLIS;
      const fromNanos = run.nowNanos;
      run.advance(toNanos, () => performance.now() > deadlineMillis);
      // Measuring costs would only delay a run that is far from its target.
      const isNear = toNanos - run.nowNanos <= 4 * (run.nowNanos - fromNanos);
      return run.frame(view, isNear || run.ending !== undefined);
    },
    nextArrival: () => run.nextArrival(),
    follow: (operation) => run.follow(operation),
    stepLog: () =>
      runSteps({ scenario, variant: "base", seed: scenario.seed, replication: 0, limits: STEP_LIMITS }),
  };
}

function infoOf(scenario: AnyScenario, { topology: { nodes }, endNanos }: LiveRun): RunInfo {
  const system = systemOf(scenario);
  const mutations = Object.entries(system.mutations);
  return {
    name: scenario.name,
    summary: scenario.summary || system.summary,
    endNanos,
    warmupNanos: scenario.warmupNanos,
    nodes,
    columns: columnsOf(nodes, system.presentation ?? {}),
    operations: system.measuredOperations(scenario) ?? system.countedOperations(scenario),
    sliders: slidersOf(system, scenario),
    mutations: mutations.map(([id, { description }]) => ({ id, description })),
    mutation: mutations.find(([, { number }], i) => (number ?? i + 1) === scenario.mutation)?.[0],
    isChecked: system.invariants && scenario.check,
    isReleased: system.defects && scenario.profile === "published",
    warnings: scenario.remarks ?? [],
    applications: scenario.source?.applications ?? {},
  };
}
