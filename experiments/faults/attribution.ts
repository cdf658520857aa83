/**
 * Attributes the differences from the baseline to faults. Each fault is observed until the next one. Faults
 * form one episode if they overlap, or if the effects of one still last when the next begins.
 */

import type { Nanos } from "../../sim/units.ts";
import { affectedNanos, hasNotRecovered, type Impact, isAffected } from "../result/impact.ts";
import type { FaultPeriodResult } from "../result/result.ts";
import { type Compared, effectsOf } from "./effects.ts";
import { kindsOf, totalOf } from "./kinds.ts";
import { impactOf } from "./measure-impact.ts";
import type { ActiveFault, RunEvents } from "./observation.ts";
import { EVIDENCE_BITS } from "./scan.ts";

export interface Period
  extends ActiveFault,
    Pick<FaultPeriodResult, "fault" | "kind" | "struck" | "untouched"> {
  /** Whether the fault has a duration, so that only the end of the run can leave it without an end. */
  readonly isTemporary: boolean;
}

export type Attributed = Omit<FaultPeriodResult, "replication">;

/** Returns the impact of each fault on each operation, in the order of `periods`, which must be their time order. */
export function attribute(
  periods: readonly Period[],
  operations: readonly Compared[],
  events: RunEvents,
): Attributed[] {
  const { measured } = events;
  const impactsOf = (faults: readonly Period[], untilNanos: Nanos): Impact[] => {
    const effects = new Map(operations.map((each) => [each, effectsOf(each, faults, events, untilNanos)]));
    return operations.flatMap((each) => {
      const kinds = kindsOf(each, operations).map((kind) => effects.get(kind)!);
      const own = kinds.length === 0 ? effects.get(each)! : totalOf(kinds, effects.get(each)!, each.own);
      return impactOf(each, own, faults[0]!.fromNanos) ?? [];
    });
  };
  // A fault that touched nothing neither joins an episode nor ends the observation of one.
  const effective = periods.filter(({ untouched }) => !untouched);
  const results = new Map(
    periods.map((period): [Period, Attributed] => {
      const { isTemporary: _, onlySlows: __, ...own } = period;
      const later = (period.untouched ? periods : effective).find(
        ({ fromNanos }) => fromNanos > period.fromNanos,
      );
      return [period, { ...own, operations: impactsOf([period], later?.fromNanos ?? measured.untilNanos) }];
    }),
  );
  const aloneOf = (period: Period): readonly Impact[] => results.get(period)!.operations;

  let longestRecoveryNanos = 0;
  const chains = chainsOf(effective, aloneOf, measured.untilNanos);
  while (chains.length > 0) {
    let { faults, untilNanos } = chains.shift()!;
    const togetherOf = (own: readonly Period[]) =>
      own.length === 1 ? aloneOf(own[0]!) : impactsOf(own, untilNanos);
    let together = togetherOf(faults);
    // Only the end of the run shows that an operation did not recover. Doubling keeps thousands of faults affordable.
    for (let count = 1; chains.length > 0 && together.some(hasNotRecovered); count *= 2) {
      const later = chains.splice(0, count);
      [faults, untilNanos] = [[...faults, ...later.flatMap((each) => each.faults)], later.at(-1)!.untilNanos];
      together = togetherOf(faults);
    }
    let episode = faults;
    const triggered = fromTrigger(faults, aloneOf);
    if (triggered.length < faults.length && startsWith(triggered, together)) {
      const own = togetherOf(triggered);
      if (chains.length === 0 || !own.some(hasNotRecovered)) [episode, together] = [triggered, own];
    }
    // An outage is expected while a fault lasts, so the end of the run may simply have come too soon.
    const isCutShort =
      episode.every(({ isTemporary }) => isTemporary) &&
      untilNanos - episode[0]!.fromNanos <= 2 * longestRecoveryNanos;
    if (isCutShort) together = together.map((each) => (hasNotRecovered(each) ? undetermined(each) : each));
    longestRecoveryNanos = Math.max(longestRecoveryNanos, ...together.map(affectedNanos));
    for (const [i, period] of episode.entries())
      results.set(period, {
        ...results.get(period)!,
        ...(episode.length === 1
          ? { operations: together }
          : { togetherFromNanos: episode[0]!.fromNanos, ...(i === 0 && { together }) }),
      });
  }
  return periods.map((period) => results.get(period)!);
}

type ImpactsAlone = (period: Period) => readonly Impact[];

/** Groups the faults that overlap each other or each other's effects. Each group is observed until the next begins. */
function chainsOf(
  periods: readonly Period[],
  aloneOf: ImpactsAlone,
  endNanos: Nanos,
): { readonly faults: readonly Period[]; readonly untilNanos: Nanos }[] {
  const chains: ReturnType<typeof chainsOf> = [];
  let faults: Period[] = [];
  let activeUntilNanos = 0;
  for (const [i, period] of periods.entries()) {
    const nextNanos = periods[i + 1]?.fromNanos ?? endNanos;
    faults.push(period);
    activeUntilNanos = Math.max(activeUntilNanos, period.untilNanos ?? (period.isTemporary ? Infinity : 0));
    const isOverlapped = nextNanos < activeUntilNanos || nextNanos === period.fromNanos;
    if (i < periods.length - 1 && (isOverlapped || aloneOf(period).some(hasNotRecovered))) continue;
    chains.push({ faults, untilNanos: nextNanos });
    [faults, activeUntilNanos] = [[], 0];
  }
  return chains;
}

/** Leaves out the first faults if enough operations passed unharmed before another one began. */
function fromTrigger(faults: readonly Period[], aloneOf: ImpactsAlone): readonly Period[] {
  const isHarmless = (impacts: readonly Impact[]): boolean =>
    !impacts.some(isAffected) && impacts.some(({ during }) => during.completed >= EVIDENCE_BITS);
  const trigger = faults.find((each) => !isHarmless(aloneOf(each))) ?? faults[0]!;
  return faults.filter(({ fromNanos }) => fromNanos >= trigger.fromNanos);
}

/**
 * Whether every loss begins while one of these faults is active, and the first one at once. Otherwise an earlier fault may
 * have had a late effect, such as an expired session.
 */
function startsWith(faults: readonly Period[], impacts: readonly Impact[]): boolean {
  const starts = impacts.flatMap(({ losses = [], baseline }) =>
    losses.map(({ fromNanos }) => ({ fromNanos, earliestNanos: fromNanos - 2 * (baseline?.maxNanos ?? 0) })),
  );
  return (
    (starts.length === 0 || starts.some(({ earliestNanos }) => earliestNanos <= faults[0]!.fromNanos)) &&
    starts.every(({ earliestNanos }) =>
      faults.some(({ untilNanos }) => earliestNanos <= (untilNanos ?? Infinity)),
    )
  );
}

const undetermined = ({ stopped: _, ...impact }: Impact): Impact => ({
  ...impact,
  recovery: { kind: "untold" },
});
