/**
 * Rewrites a case as a script, in which a fault follows a step instead of a time. When a part of the case is
 * removed, the later elections happen at other times, and a script can still hit them.
 */

import type { Case } from "../../../models/system/fuzz/case.ts";
import { restrictFaults } from "../../../models/system/fuzz/faults.ts";
import type { FuzzTarget } from "../../../models/system/system.ts";
import type { TimedFault } from "../../../sim/faults/fault.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { Edit } from "./edits.ts";
import { followShapes, type ShapeListener } from "./step-shapes.ts";
import { recordTrial } from "./trial-case.ts";

interface Step {
  readonly atNanos: Nanos;
  readonly process: string;
  readonly shape: string;
}

/** A case with numbered faults, and the steps of its run. */
export interface Observed<Subject extends Case> {
  readonly subject: Subject;
  readonly steps: readonly Step[];
  /** By the number of a fault, the step that it follows. */
  readonly causes: ReadonlyMap<number, Step>;
  /** Whether the run failed in a way that a trial can see. */
  readonly hasFailed: boolean;
}

/** The step that a move waits for. */
interface Cue extends Omit<Step, "atNanos"> {
  /** The steps of this shape since the previous move, by this process and by any. The move lets them pass. */
  readonly earlierOwn: number;
  readonly earlierAny: number;
  /** The time since the previous move in the observed run. */
  readonly gapNanos: Nanos;
}

/** A step and all that follows it until the next move. Times count from the step. The first move has no cue. */
export interface Move {
  readonly cue: Cue | undefined;
  readonly faults: ScriptedFault[];
  /** The faults that end with the step. */
  readonly ends: { readonly number: number; readonly isBeforeStep: boolean }[];
  readonly requests: { readonly index: number; readonly atNanos: Nanos }[];
}

interface ScriptedFault extends Required<TimedFault> {
  readonly needsStep: boolean;
  readonly isEndedByMove: boolean;
}

export interface Script<Subject extends Case> {
  /** The remaining case without its timed faults. */
  readonly subject: Subject;
  readonly moves: readonly Move[];
  /** The time from the last move to the end of the case. */
  readonly tailNanos: Nanos;
}

/** A move with its step and its time in the remaining case. */
interface Placed {
  readonly move: Move;
  readonly step?: Step;
  readonly atNanos: Nanos;
}

/** The faults of one action begin, and the cuts that it replaces end, within this time after its step. */
const ACTION_NANOS: Nanos = 16;

const isNear = (step: Step, atNanos: Nanos): boolean =>
  atNanos >= step.atNanos - 1 && atNanos <= step.atNanos + ACTION_NANOS;

export function observe<Subject extends Case>(
  system: FuzzTarget<Subject>,
  subject: Subject,
): Observed<Subject> {
  const { steps, hasFailed } = recordTrial(system, subject, true, ({ simulation }, recording, guard) => {
    const steps: Step[] = [];
    const listener: ShapeListener = {
      onShape: ({ name }, { key }) => steps.push({ atNanos: recording.nowNanos, process: name, shape: key }),
    };
    followShapes(simulation, system.fuzz.startUpOf(subject), listener, guard);
    return { result: (hasThrown) => ({ steps, hasFailed: recording.result(0, hasThrown).hasFailed }) };
  });
  const causes = new Map<number, Step>();
  for (const { number, atNanos, fault } of subject.faults.timed) {
    // A fault for some kinds of message waits for them by itself.
    if (fault.kind === "link" && fault.kinds !== undefined) continue;
    const near = steps.filter((step) => isNear(step, atNanos));
    const cause = near.find(({ process }) => process === fault.of.names?.[0]) ?? near[0];
    if (cause !== undefined) causes.set(number!, cause);
  }
  return { subject, steps, causes, hasFailed };
}

export function scriptOf<Subject extends Case>(
  system: FuzzTarget<Subject>,
  { subject, steps, causes }: Observed<Subject>,
  edit: Edit,
): Script<Subject> {
  const [fromNanos, untilNanos] = edit.period ?? [0, 0];
  const isRemoved = (nanos: Nanos): boolean => fromNanos <= nanos && nanos < untilNanos;
  const spliced = (nanos: Nanos): Nanos =>
    Math.min(nanos, Math.max(fromNanos, nanos - (untilNanos - fromNanos)));
  const endOf = ({ atNanos, forNanos = subject.healNanos }: TimedFault): Nanos =>
    Math.min(subject.healNanos, atNanos + forNanos);
  // The last request of a removed period stays, because later faults may need an operation that has completed.
  const last = subject.requests.findLast(({ atNanos }) => isRemoved(atNanos));
  const requests = subject.requests
    .filter((request) => request === last || !isRemoved(request.atNanos))
    .map((request) => ({ ...request, atNanos: spliced(request.atNanos) }));
  const timed = edit.timed.filter((each) => !(isRemoved(each.atNanos) && endOf(each) <= untilNanos));
  const healNanos = spliced(subject.healNanos);
  const left = { ...subject, requests, faults: { ...subject.faults, timed }, healNanos };
  const { faults } = restrictFaults(left, system.fuzz.namesIn(left));
  const placed = placeMoves(
    steps.filter(({ atNanos }) => !isRemoved(atNanos)),
    new Set(faults.timed.map(({ number }) => causes.get(number!))),
    spliced,
  );
  const latestBefore = (nanos: Nanos): Placed =>
    placed.findLast(({ atNanos }) => atNanos < nanos) ?? placed[0]!;
  for (const each of faults.timed) {
    const { number = 0, fault } = each;
    const atNanos = spliced(each.atNanos);
    const caused = placed.find(({ step }) => step !== undefined && step === causes.get(number));
    const begun = caused ?? latestBefore(atNanos);
    const isCut = fault.kind === "partition" || fault.kind === "link";
    const ending = placed.find(
      (other) => isCut && other !== begun && other.atNanos > atNanos && isNear(other.step!, endOf(each)),
    );
    ending?.move.ends.push({ number, isBeforeStep: endOf(each) < ending.step!.atNanos });
    begun.move.faults.push({
      number,
      atNanos: atNanos - begun.atNanos,
      forNanos: Math.max(1, spliced(endOf(each)) - atNanos),
      fault,
      needsStep: caused !== undefined,
      isEndedByMove: ending !== undefined,
    });
  }
  for (const [index, { atNanos }] of requests.entries()) {
    const before = latestBefore(atNanos);
    before.move.requests.push({ index, atNanos: atNanos - before.atNanos });
  }
  return {
    subject: { ...left, faults: { ...faults, timed: [] } },
    moves: placed.map(({ move }) => move),
    tailNanos: healNanos - placed.at(-1)!.atNanos,
  };
}

/** Returns an empty move for the start, and one for each of the steps that cause a fault. */
function placeMoves(
  steps: readonly Step[],
  causes: ReadonlySet<Step | undefined>,
  spliced: (nanos: Nanos) => Nanos,
): Placed[] {
  const moveOf = (cue: Cue | undefined): Move => ({ cue, faults: [], ends: [], requests: [] });
  const placed: Placed[] = [{ move: moveOf(undefined), atNanos: 0 }];
  let since = 0;
  for (const [index, step] of steps.entries()) {
    if (!causes.has(step)) continue;
    const { process, shape } = step;
    const earlier = steps.slice(since, index).filter((each) => each.shape === shape);
    const atNanos = spliced(step.atNanos);
    const move = moveOf({
      process,
      shape,
      earlierOwn: earlier.filter((each) => each.process === process).length,
      earlierAny: earlier.length,
      gapNanos: atNanos - placed.at(-1)!.atNanos,
    });
    placed.push({ move, step, atNanos });
    since = index + 1;
  }
  return placed;
}
