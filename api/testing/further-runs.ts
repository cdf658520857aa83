/** The runs that follow the single faults: pairs of faults, other interleavings, and failures of nodes. */

import {
  type IssuedRequest,
  isSamePoint,
  isUsersEffect,
  type OperationFault,
} from "../../models/system/operations/faults.ts";
import { type RandomStream, streamFor } from "../../sim/random/streams.ts";
import { type FaultSpace, isCatchable } from "./fault-space.ts";
import type { Schedule } from "./schedule.ts";

/** A single fault that has been tried, with the requests that its run made afterwards. */
export interface TriedFault {
  readonly fault: OperationFault;
  readonly later: readonly IssuedRequest[];
}

export interface FurtherRun {
  readonly kind: "pairs" | "interleavings" | "nodeFailures";
  readonly schedule: Schedule;
}

/** A test whose runs can differ only by their faults gets an interleaving in one of this many rounds. */
const ROUNDS_PER_INTERLEAVING = 4;

/**
 * Returns the pairs that hit the handling of a failure: a timeout and a timeout of one of the next requests, and a lag
 * with a failure of the same append, whose retry then reads a stale log.
 */
export function retryPairs(
  { requests, singles }: FaultSpace,
  tried: readonly TriedFault[],
): OperationFault[][] {
  const catchable = requests.filter(isCatchable);
  const lags = singles
    .filter(({ kind }) => kind === "lag")
    .flatMap((lag) =>
      singles
        .filter(
          (each) => each.kind === "crash" && each.when === "after" && !each.isLong && isSamePoint(each, lag),
        )
        .map((crash) => [lag, crash]),
    );
  const timeouts = tried.filter(
    ({ fault }) => fault.kind === "timeout" && catchable.some((each) => isSamePoint(each, fault)),
  );
  const nextOf = ({ fault, later }: TriedFault, distance: number): OperationFault[][] => {
    const next = later.filter(isCatchable)[distance];
    if (next === undefined) return [];
    const { method, call, operation, hasEffect } = next;
    return (hasEffect ? (["after", "before"] as const) : (["after"] as const)).map((when) => [
      fault,
      { kind: "timeout", when, method, call, operation },
    ]);
  };
  return [...lags, ...[0, 1, 2].flatMap((distance) => timeouts.flatMap((each) => nextOf(each, distance)))];
}

export interface SearchState {
  readonly seed: number;
  readonly tried: readonly TriedFault[];
  /** The pairs that get a run in any case. */
  readonly reserved: readonly (readonly OperationFault[])[];
  /** Whether the test has concurrent requests or random numbers. */
  readonly mayVary: boolean;
  /** Whether to continue with interleavings when nothing else is left. */
  readonly isEndless: boolean;
}

export function* furtherRuns(
  space: FaultSpace,
  { seed, tried, reserved, mayVary, isEndless }: SearchState,
): Generator<FurtherRun, void> {
  const random = streamFor(seed, "further runs");
  const runs = (kind: FurtherRun["kind"], all: OperationFault[][]): FurtherRun[] =>
    shuffled(all, random).map((faults) => ({ kind, schedule: { seed, hasDelays: false, faults } }));
  const known = new Set(reserved.map(keyOf));
  const [likely, others] = [true, false].map((isLikely) =>
    runs(
      "pairs",
      pairs(space, tried, isLikely, random).filter((each) => !known.has(keyOf(each))),
    ),
  ) as [FurtherRun[], FurtherRun[]];
  const nodes = runs(
    "nodeFailures",
    space.nodeFaults.map((fault) => [fault]),
  );
  const lengths = runs(
    "interleavings",
    space.otherLengths.map((fault) => [fault]),
  );
  const singles = space.faultsAt(space.requests);
  for (let round = 1, interleavings = 0; ; round++) {
    const next = [
      ...[likely, likely, others].map((first) => first.pop() ?? likely.pop() ?? others.pop()),
      nodes.pop(),
      lengths.pop(),
    ].filter((each) => each !== undefined);
    if (next.length === 0 && !isEndless && interleavings >= ROUNDS_PER_INTERLEAVING) return;
    if (mayVary || next.length === 0 || round % ROUNDS_PER_INTERLEAVING === 1) {
      const faults =
        ++interleavings % 2 === 0 && singles.length > 0 ? [singles[random.below(singles.length)]!] : [];
      yield interleaving(seed, interleavings, faults);
    }
    yield* next;
  }
}

export const interleaving = (
  seed: number,
  number: number,
  faults: readonly OperationFault[] = [],
): FurtherRun => ({
  kind: "interleavings",
  schedule: { seed: seed + number, hasDelays: true, isSpread: number % 3 === 0, faults },
});

const keyOf = (faults: readonly OperationFault[]): string =>
  faults
    .map(({ kind, when, method, call, operation }) => `${kind} ${when} ${method} ${call} ${operation}`)
    .join();

/** Bounds the memory for the pairs, whose number grows with the square of the operations. */
const PAIRS_MAX = 20_000;

/**
 * The second fault of a pair hits a request that follows the first fault in its run, such as one of a retry. The likely
 * pairs are two crashes, each just after one of the user's effects.
 */
function pairs(
  { requests, faultsAt }: FaultSpace,
  tried: readonly TriedFault[],
  isLikely: boolean,
  random: RandomStream,
): OperationFault[][] {
  const share = Math.ceil(PAIRS_MAX / Math.max(1, tried.length));
  const isFirstLikely = likelyAmong(requests);
  return tried.flatMap(({ fault, later }) => {
    const isSecondLikely = isFirstLikely(fault) ? likelyAmong(later) : undefined;
    if (fault.isLong || (isLikely && isSecondLikely === undefined)) return [];
    const seconds = faultsAt(later).filter((second) => (isSecondLikely?.(second) ?? false) === isLikely);
    return shuffled(seconds, random)
      .slice(0, share)
      .map((second) => [fault, second]);
  });
}

function likelyAmong(requests: readonly IssuedRequest[]): (fault: OperationFault) => boolean {
  const effects = requests.filter(isUsersEffect);
  return (fault) =>
    fault.kind === "crash" && fault.when === "after" && effects.some((each) => isSamePoint(each, fault));
}

function shuffled<Item>(items: Item[], random: RandomStream): Item[] {
  for (let i = items.length - 1; i > 0; i--) {
    const j = random.below(i + 1);
    [items[i], items[j]] = [items[j]!, items[i]!];
  }
  return items;
}
