/** Runs an exploration on the calling thread, and confirms its counterexample on the simulation kernel. */

import { waivedIn } from "../../models/system/design/waivers.ts";
import type { CaseVerdict } from "../../models/system/fuzz/verdict.ts";
import { predicatesOf } from "../../models/system/invariant-forms.ts";
import { type ExploredCase, exploredRules, runExploredCase } from "../../scenarios/cases/explored-case.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { EXCEPTION, STUCK } from "../../sim/explore/model.ts";
import type { Counterexample, Progress } from "../../sim/explore/result.ts";
import { lengthOf } from "../../sim/explore/schedule.ts";
import { assumptionsOf, warningsOf } from "./caveats.ts";
import type { Spelling } from "./choices.ts";
import { faultsLeftOut } from "./left-out.ts";
import { type Limits, type StopReason, watchLimits } from "./limits.ts";
import type { ExplorePlan } from "./plan.ts";
import type { ConfirmedCounterexample, ExplorationResult } from "./result.ts";
import { searchWorkloads } from "./workloads.ts";

export interface Exploration {
  readonly result: ExplorationResult;
  /** The counterexample as a case, and the verdict of its replay. */
  readonly replayed?: { readonly case: ExploredCase; readonly verdict: CaseVerdict };
}

/** Throws `InputError` if the replay of a counterexample does not show its violation. */
export function runExploration(
  requested: ExplorePlan,
  limits: Limits,
  spell: Spelling,
  onProgress?: (progress: Progress) => void,
): Exploration {
  const watch = watchLimits(limits);
  const { plan, model, found } = searchWorkloads(
    requested,
    (progress, bytes) => {
      onProgress?.(progress);
      return watch.exceeded(bytes);
    },
    watch.stopsWalks,
  );
  const { system, subject, bounds } = plan;
  const faults = faultsLeftOut(plan, model);
  const { outcome, stoppedBy, states, transitions, queued, depth, reductions, coverage } = found;
  const invariants = checkedInvariants(plan);
  const servers = model.processes.filter(({ role }) => role !== "client");
  const result: ExplorationResult = {
    system: system.name,
    outcome,
    ...(stoppedBy !== undefined && { stoppedBy: stoppedBy as StopReason }),
    states,
    transitions,
    queued,
    depth,
    ...subject,
    bounds,
    mayCrash: model.mayCrash,
    faults,
    ...(plan !== requested && { requestedWorkload: requested.subject.workload }),
    processes: Object.fromEntries(
      [...Map.groupBy(servers, ({ role }) => role)].map(([role, { length }]) => [role, length]),
    ),
    invariants,
    reductions,
    coverage,
    warnings: warningsOf(plan, found, faults, spell),
    assumptions: assumptionsOf(plan, coverage),
    limits,
    wallMillis: watch.elapsedMillis(),
    peakMemoryBytes: watch.peakBytes(),
  };
  if (found.counterexample === undefined) return { result };
  const { counterexample, replayed } = confirm(plan, found.counterexample, invariants);
  return { result: { ...result, counterexample }, replayed };
}

/** An invariant that is only a description is not checked unless the system has a `check` to report it. */
function checkedInvariants({ system, subject, definition }: ExplorePlan): Record<string, string> {
  const rules = exploredRules(system);
  const own =
    definition.check === undefined
      ? predicatesOf(definition.invariants).map(([name]) => name)
      : Object.keys(definition.invariants ?? {});
  const waived = waivedIn(subject, definition.invariants);
  const checked = own.filter((name) => !waived.includes(name));
  return Object.fromEntries([...checked, STUCK, EXCEPTION].map((name) => [name, rules[name]!]));
}

function confirm(
  { system, subject }: ExplorePlan,
  { violations, schedule, isShortest }: Counterexample,
  invariants: Readonly<Record<string, string>>,
): { readonly counterexample: ConfirmedCounterexample; readonly replayed: Exploration["replayed"] & {} } {
  const explored: ExploredCase = { system: system.name, subject, schedule };
  const length = lengthOf(schedule);
  const unconfirmed = (replay: string): InputError =>
    new InputError(
      `${system.name} is nondeterministic or impure, so the exploration has no verdict. The search saw a violation of ${violations[0]!.invariant} after ${length} steps, but the replay of those steps ${replay}. Look for variables outside the state, and for comparisons of received objects with ===.`,
    );
  const verdict = runExploredCase(system, explored);
  if (verdict.mismatch !== undefined) throw unconfirmed(`diverged (${verdict.mismatch})`);
  const confirmed = violations.filter(({ invariant }) => Object.hasOwn(verdict.counts, invariant));
  if (confirmed.length === 0) {
    const [other] = verdict.failures;
    throw unconfirmed(
      other === undefined ? "violated nothing" : `ended with ${other.name} (${other.message})`,
    );
  }
  // The replay's message is the one that `bokisim run` prints, and an exception's names the line that threw.
  const described = [...new Set(confirmed.map(({ invariant }) => invariant))].map((invariant) => ({
    invariant,
    description: invariants[invariant] ?? "",
    message: verdict.failures.find(({ name }) => name === invariant)!.message,
  }));
  return {
    counterexample: { violations: described, length, isShortest, schedule },
    replayed: { case: explored, verdict },
  };
}
