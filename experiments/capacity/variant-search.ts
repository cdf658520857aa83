/** Searches one variant's capacity with all seeds, and extends the warm-up until the result is steady. */

import { hasFaults } from "../inputs/system-queries.ts";
import { longestWaitNanos } from "../run/steady-state.ts";
import { eachOf } from "../runner/each-of.ts";
import { searchConcurrency } from "./concurrency.ts";
import { isConclusive, neverRecovers, persistentFailures } from "./failures.ts";
import type { CapacityOptions } from "./options.ts";
import { type Probe, type Subject, scenarioOf } from "./probe.ts";
import type { PersistentFailures, Unsettled } from "./result.ts";
import { type Bracket, type SearchOptions, type SearchResult, searchCapacity, startNear } from "./search.ts";
import { checkSettled, missesAfterLateStart, type RunProbe } from "./settling.ts";

/** The search covers loads within this factor of the scenario's load, in both directions. */
const SPREAD = 64;

/** The state of one variant. It is filled in as searches finish, so that they survive an interruption. */
export interface VariantSearch {
  /** The variant, with the warm-up that its searches used. */
  subject: Subject;
  readonly isWarmupFixed: boolean;
  readonly firstSeed: number;
  /** The finished searches, by their seed's offset from `firstSeed`. */
  readonly results: (SearchResult<Probe> | undefined)[];
  /** A run just above the capacity that shows the bottleneck, if the searches' failing runs show the start-up. */
  settledMiss?: Probe | undefined;
  unsettled?: Unsettled;
  failures?: PersistentFailures;
}

export interface SearchProgress {
  /** A probe that checks for steady state has no bracket. */
  probed(probe: Probe, bracket?: Bracket): void;
  searched(): void;
}

interface Start extends Pick<SearchOptions<Probe>, "start" | "isNear" | "isResumed"> {
  /** A run that the search need not repeat. */
  readonly known?: Probe | undefined;
}

/** The first seed finds the warm-up and the approximate capacity. The other seeds start from its result. */
export async function searchVariant(
  state: VariantSearch,
  { precision, seeds, jobs }: CapacityOptions,
  progress: SearchProgress,
  signal: AbortSignal,
): Promise<void> {
  const scenario = scenarioOf(state.subject);
  const failuresIn = (probes: readonly Probe[]) =>
    persistentFailures(scenario, state.subject.conditions, probes);
  const checkWith =
    (signal: AbortSignal): RunProbe =>
    async (subject, request, seedOffset = 0) => {
      const seed = state.firstSeed + seedOffset;
      const probe = await subject.probe(subject, { ...request, seed }, signal);
      progress.probed(probe);
      // The check leaves out the faults, which may decide the bottleneck.
      if (
        seedOffset === 0 &&
        !hasFaults(scenario) &&
        missesAfterLateStart(probe, first, state.subject.warmupNanos)
      )
        state.settledMiss = probe;
      return probe;
    };
  const search = (offset: number, { known, ...start }: Start, signal: AbortSignal) => {
    const { subject } = state;
    const seed = state.firstSeed + offset;
    const run = async (factor: number) =>
      factor === known?.factor ? known : subject.probe(subject, { factor, seed }, signal);
    return searchCapacity(run, {
      precision,
      spread: SPREAD,
      ...start,
      onProbe(probe, bracket) {
        if (probe !== known) progress.probed(probe, bracket);
      },
      isHopeless: (probes) => neverRecovers(probes) || isConclusive(failuresIn(probes)),
    });
  };

  let first = await search(0, { start: 1 }, signal);
  const failuresOfFirst = () => (first.kind === "never" ? failuresIn(first.probes) : undefined);
  // Faults explain failures that occur at every load. Without faults, those may be part of the start-up.
  const isChecked = !hasFaults(scenario) || failuresOfFirst() === undefined;
  while (isChecked && !state.isWarmupFixed) {
    const found = await checkSettled(state.subject, first, checkWith(signal));
    if (found === undefined) break;
    const { factor, unsettled } = found;
    if (
      unsettled.reason === "never" ||
      state.subject.warmupNanos >= longestWaitNanos(scenario.durationNanos, unsettled.perSecond)
    ) {
      state.unsettled =
        unsettled.reason === "never"
          ? unsettled
          : { ...unsettled, reason: "never", nanos: state.subject.warmupNanos };
      break;
    }
    state.subject = { ...state.subject, warmupNanos: unsettled.nanos };
    state.settledMiss = undefined;
    first = await search(0, { start: factor, isResumed: found.isSlowStart, known: found.probe }, signal);
  }
  const failures = failuresOfFirst();
  if (failures !== undefined) state.failures = failures;
  state.results[0] = first;
  progress.searched();

  const tasks = Array.from({ length: seeds - 1 }, (_, i) => async (signal: AbortSignal) => {
    const offset = i + 1;
    state.results[offset] = await (first.kind === "found"
      ? search(offset, { start: startNear(first.factor, offset, precision), isNear: true }, signal)
      : search(offset, { start: 1 }, signal));
    progress.searched();
  });
  // A fixed warm-up stays the same whatever the check finds, so the other seeds need not wait for the check.
  if (isChecked && state.isWarmupFixed) {
    tasks.unshift(async (signal) => {
      const found = await checkSettled(state.subject, first, checkWith(signal));
      if (found !== undefined) state.unsettled = found.unsettled;
    });
  }
  await eachOf(
    tasks,
    Math.max(1, searchConcurrency(tasks.length, jobs)),
    (task, signal) => task(signal),
    signal,
  );
}

/** Returns the finished searches with their seeds. */
export const finishedSearches = ({
  results,
  firstSeed,
}: VariantSearch): { readonly seed: number; readonly result: SearchResult<Probe> }[] =>
  results.flatMap((result, offset) => (result === undefined ? [] : [{ seed: firstSeed + offset, result }]));
