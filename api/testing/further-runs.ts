/** The runs that follow the single faults: pairs of faults, other interleavings, and failures of nodes. */

import {
  type IssuedRequest,
  isSamePoint,
  isUsersEffect,
  NODE_FAULTS,
  type OperationFault,
  singleFaults,
} from "../../models/system/operations/faults.ts";
import { type RandomStream, streamFor } from "../../sim/random/streams.ts";
import type { Schedule } from "./schedule.ts";

/** A single fault that has been tried, with the requests that its run made afterwards. */
export interface TriedFault {
  readonly fault: OperationFault;
  readonly later: readonly IssuedRequest[];
}

export interface FaultSpace {
  readonly seed: number;
  /** The requests of the run without faults. */
  readonly requests: readonly IssuedRequest[];
  readonly tried: readonly TriedFault[];
  /** Returns the single faults at these requests, of the kinds that the test has selected. */
  faultsAt(requests: readonly IssuedRequest[]): OperationFault[];
  readonly hasNodeFaults: boolean;
}

export interface FurtherRun {
  readonly kind: "pairs" | "interleavings" | "nodeFailures";
  readonly schedule: Schedule;
}

/** Never ends, because there is always another interleaving. */
export function* furtherRuns(space: FaultSpace): Generator<FurtherRun, never> {
  const { seed, requests, hasNodeFaults } = space;
  const random = streamFor(seed, "further runs");
  const at = (faults: readonly OperationFault[]): Schedule => ({ seed, hasDelays: false, faults });
  const [likely, others] = [true, false].map((isLikely) => pairs(space, isLikely, random).map(at));
  const ofFunctions = requests.filter(({ call }) => call > 0);
  const nodes = shuffled(hasNodeFaults ? singleFaults(ofFunctions, NODE_FAULTS) : [], random).map((fault) =>
    at([fault]),
  );
  const singles = space.faultsAt(requests);
  for (let round = 1; ; round++) {
    const fault = round % 2 === 0 && singles.length > 0 ? [singles[random.below(singles.length)]!] : [];
    yield { kind: "interleavings", schedule: { seed: seed + round, hasDelays: true, faults: fault } };
    for (const first of [likely!, likely!, others!]) {
      const schedule = first.pop() ?? likely!.pop() ?? others!.pop();
      if (schedule !== undefined) yield { kind: "pairs", schedule };
    }
    if (nodes.length > 0) yield { kind: "nodeFailures", schedule: nodes.pop()! };
  }
}

/** Bounds the memory for the pairs, whose number grows with the square of the operations. */
const PAIRS_MAX = 20_000;

/**
 * Returns pairs in random order. The second fault hits a request that follows the first fault in its run, such as one of
 * a retry. The likely pairs are two crashes, each just after one of the user's effects.
 */
function pairs(
  { tried, requests, faultsAt }: FaultSpace,
  isLikely: boolean,
  random: RandomStream,
): OperationFault[][] {
  const share = Math.ceil(PAIRS_MAX / Math.max(1, tried.length));
  const isFirstLikely = likelyAmong(requests);
  const all = tried.flatMap(({ fault, later }) => {
    const isSecondLikely = isFirstLikely(fault) ? likelyAmong(later) : undefined;
    if (isLikely && isSecondLikely === undefined) return [];
    const seconds = faultsAt(later).filter((second) => (isSecondLikely?.(second) ?? false) === isLikely);
    return shuffled(seconds, random)
      .slice(0, share)
      .map((second) => [fault, second]);
  });
  return shuffled(all, random);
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
