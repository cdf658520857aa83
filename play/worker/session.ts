/**
 * Serves the page's requests. The scenario's text is the only state: after an edit or a step back, a run of that
 * text starts at time 0. Every result that the page shows therefore belongs to a run that `bokisim run` repeats.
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
import { ContinuedRun } from "./continued-run.ts";
import type { LiveRun } from "./live-run.ts";
import { slidersOf } from "./sliders.ts";

/** A reply takes about this long at most, so that a click never waits for a long computation. */
const ADVANCE_MILLIS = 40;
/** Background work runs in slices of this length, so that it delays no frame of slow motion. */
const IDLE_MILLIS = 10;

/** The debugger must open promptly, so its log is shorter than that of a command. */
const STEP_LIMITS = { steps: 600 };

export interface Session extends Requests {
  /** Does some background work between two requests. Returns whether more is left. */
  idle(): boolean;
}

function deadlineIn(millis: number): () => boolean {
  const deadlineMillis = performance.now() + millis;
  return () => performance.now() > deadlineMillis;
}

export function createSession(): Session {
  let run: ContinuedRun;
  return {
    load(text, file, continues) {
      try {
        const loaded = loadAny(text, file);
        const rejection = rejectionOf(loaded);
        if (rejection !== undefined) return { error: rejection, problems: [] };
        run = new ContinuedRun(loaded, continues ? run : undefined);
        return { info: infoOf(loaded, run.shown) };
      } catch (error) {
        if (error instanceof InputError) return { error: error.message, problems: error.problems };
        return { error: describeError(error), problems: [] };
      }
    },
    advance(toNanos, view) {
      const fromNanos = toNanos < run.shown.nowNanos ? 0 : run.shown.nowNanos;
      run.advance(toNanos, deadlineIn(ADVANCE_MILLIS));
      const { nowNanos, ending } = run.shown;
      // Measuring costs would only delay a run that is far from its target.
      const isNear = toNanos - nowNanos <= 4 * (nowNanos - fromNanos);
      return run.frame(view, isNear || ending !== undefined);
    },
    nextArrival: () => run.shown.nextArrival(),
    follow: (operation) => run.shown.follow(operation),
    stepLog() {
      const { scenario } = run;
      const { seed } = scenario;
      return runSteps({
        scenario,
        variant: "base",
        seed,
        replication: 0,
        limits: STEP_LIMITS,
        withPictures: true,
      });
    },
    idle: () => run?.catchUp(deadlineIn(IDLE_MILLIS)) ?? false,
  };
}

function infoOf(scenario: AnyScenario, { topology: { nodes } }: LiveRun): RunInfo {
  const system = systemOf(scenario);
  const mutations = Object.entries(system.mutations);
  return {
    name: scenario.name,
    summary: scenario.summary || system.summary,
    endNanos: scenario.warmupNanos + scenario.durationNanos,
    warmupNanos: scenario.warmupNanos,
    nodes,
    columns: columnsOf(nodes, system.presentation ?? {}),
    operations: system.measuredOperations(scenario) ?? system.countedOperations(scenario),
    sliders: slidersOf(system, scenario),
    mutations: mutations.map(([id, { description }]) => ({ id, description })),
    mutation: mutations.find(([, { number }], i) => (number ?? i + 1) === scenario.mutation)?.[0],
    isChecked: system.invariants && scenario.check,
    isReleased: system.defects && scenario.profile === "published",
    warnings: [
      ...(scenario.remarks ?? []),
      ...(scenario.designCaveats ?? []).map((message) => ({ where: scenario.file, path: "design", message })),
    ],
    applications: scenario.source?.applications ?? {},
  };
}
