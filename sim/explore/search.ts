/**
 * The model checker: visits every state of a model within bounds, breadth-first, so that the first violation
 * that it finds has a shortest schedule (docs/guides/explore.md).
 *
 * Steps are pure, so each is executed once and memoized (moves.ts). States of hosts, messages and histories
 * are interned (parts.ts), which makes a global state a few integers (state.ts) and its fingerprint a sum.
 * Expensive work, such as running a role or checking a history, happens once per distinct value.
 */

import { findFairCycle } from "./cycles.ts";
import type { Model } from "./model.ts";
import type { Input } from "./parts.ts";
import { Prober } from "./probe.ts";
import type { Coverage, Reduction, SearchOptions, SearchResult, VisitedState } from "./result.ts";
import { lengthOf } from "./schedule.ts";
import { Space } from "./space.ts";
import { CRASHES, DUPLICATES, LENGTH, LOSSES, stateIdOf, TIMEOUTS } from "./state.ts";
import { AsymmetryError, Symmetry } from "./symmetry.ts";
import { type Ends, traverse } from "./traverse.ts";

const SWITCHED_OFF: Reduction = { applied: false, detail: "switched off" };
const BOUND_FIELDS = [
  ["crashes", CRASHES],
  ["losses", LOSSES],
  ["duplicates", DUPLICATES],
  ["timeouts", TIMEOUTS],
] as const;

/** Random walks begin after this much work (see `Poll`), and then take these steps at each poll. */
const PROBE_FROM_WORK = 2_500_000;
const PROBE_STEPS = 500;

export function search(model: Model, options: SearchOptions): SearchResult {
  if (!options.symmetry) return searchOnce(model, options, SWITCHED_OFF);
  if (!model.symmetric.some((group) => group.length > 1))
    return searchOnce(model, options, {
      applied: false,
      detail: "no processes are declared interchangeable",
    });
  try {
    return searchOnce(model, options, undefined);
  } catch (error) {
    if (!(error instanceof AsymmetryError)) throw error;
    return searchOnce(model, options, { applied: false, detail: error.message });
  }
}

/** Uses symmetry unless `noSymmetry` gives a reason not to. */
function searchOnce(model: Model, options: SearchOptions, noSymmetry: Reduction | undefined): SearchResult {
  const { bounds, partialOrder, poll, onState } = options;
  const space = new Space(model, bounds, partialOrder);
  const symmetry = noSymmetry === undefined ? new Symmetry(space) : undefined;
  const prober = new Prober(space);
  const traversed = traverse(space, {
    identity: symmetry ?? space,
    onState: onState && ((depth) => onState(visitedState(space, depth))),
    poll(progress, work) {
      const { best } = prober;
      const report = () => poll?.({ ...progress, ...(best && { knownLength: lengthOf(best.schedule) }) }, 0);
      if (work >= (options.probeFromWork ?? PROBE_FROM_WORK)) prober.run(PROBE_STEPS, report);
      return report();
    },
  });
  const { progress, ends } = traversed;
  let { counterexample = prober.best, stoppedBy } = traversed;
  const coverage = coverageOf(space, ends);
  if (counterexample === undefined && stoppedBy === undefined) {
    space.moves.onFirstUse = undefined;
    const found = findFairCycle(space, (bytes) => poll?.(progress, bytes));
    if (typeof found === "string") stoppedBy = found;
    else counterexample = found;
  }
  return {
    ...progress,
    outcome: counterexample !== undefined ? "violated" : stoppedBy !== undefined ? "stopped" : "exhausted",
    ...(stoppedBy !== undefined && { stoppedBy }),
    ...(counterexample !== undefined && { counterexample }),
    coverage,
    reductions: {
      symmetry: noSymmetry ?? describeSymmetry(model, symmetry!),
      partialOrder: partialOrder ? describePartialOrder(space) : SWITCHED_OFF,
    },
  };
}

function visitedState({ parts, current, transitions }: Space, depth: number): VisitedState {
  const flights = [...current.words.subarray(transitions.flightsAt, current.words[LENGTH])];
  return {
    depth,
    states: parts.hostOf.map((_, address) => parts.values.entries[stateIdOf(parts, current, address)]),
    inFlight: flights
      .flatMap((flight) => parts.flights.entries[flight]!.messages)
      .map((id) => parts.inputs.entries[id] as Input & { kind: "message" })
      .map(({ from, address, message }) => ({ from, to: address, message })),
  };
}

function coverageOf({ histories, transitions, executor, moves }: Space, ends: Ends): Coverage {
  const { readClock, sampled, wideChoices } = executor.approximations;
  return {
    ...ends,
    outcomes: Object.fromEntries(
      [...histories.outcomes].map(([name, outcomes]) => [name, [...outcomes].sort()]),
    ),
    occurred: BOUND_FIELDS.filter(([, field]) => transitions.used.has(field)).map(([name]) => name),
    readClock: [...readClock].sort(),
    sampled: [...sampled].sort(),
    wideChoices: [...wideChoices].sort(),
    localSteps: moves.all.length,
  };
}

function describeSymmetry({ symmetric, processes }: Model, { permutations }: Symmetry): Reduction {
  const roles = symmetric.filter((group) => group.length > 1).map(([first]) => processes[first!]!.role);
  return {
    applied: true,
    detail: `${permutations.length} permutations of the ${roles.join(" and ")} processes`,
  };
}

const describePartialOrder = ({ transitions }: Space): Reduction =>
  transitions.obsoleteMessages > 0
    ? { applied: true, detail: "obsolete messages are delivered in one order only" }
    : { applied: false, detail: "no message was known to be obsolete" };
