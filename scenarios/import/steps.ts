/**
 * Infers a method's steps from the calls of its executions.
 *
 * Each execution becomes a sequence of items: single calls, parallel stages and loops. The sequences are then
 * aligned, and an item that only some executions have becomes a branch.
 */

import type { Call, Execution } from "./executions.ts";

export type Step =
  /** `calls` holds every recorded call that this step stands for. They all have the same key. */
  | { readonly kind: "call"; readonly calls: readonly Call[] }
  | { readonly kind: "parallel"; readonly lanes: readonly Lane[]; readonly durations: readonly number[] }
  | { readonly kind: "repeat"; readonly counts: readonly number[]; readonly steps: readonly Step[] }
  | {
      readonly kind: "branch";
      readonly taken: number;
      readonly of: number;
      readonly steps: readonly Step[];
      readonly otherwise: readonly Step[];
    };

interface Lane {
  readonly steps: readonly Step[];
  /** For each stage, the time before and between this lane's calls. */
  readonly delays: readonly number[];
}

/** Returns the same text for calls that have the same target. */
export type CallKey = (call: Call) => string;

/** A single call, or calls that overlap transitively. */
interface Stage {
  readonly key: string;
  readonly calls: readonly Call[];
}

/** One stage, or several rounds of the same stages. */
interface Item {
  readonly key: string;
  readonly rounds: readonly (readonly Stage[])[];
}

/** A position in the aligned sequences, with the item that each sequence has there. */
interface Slot {
  readonly key: string;
  readonly items: Map<number, Item>;
}

/** Two calls are sequential if they overlap by at most this fraction of the shorter one. */
const OVERLAP_MAX = 0.05;
/** The longest loop body that is recognized, in stages. */
const PERIOD_MAX = 4;
/** Branches that would be nested deeper than this become independent of each other. */
const NESTING_MAX = 6;
/** Limits the table of an alignment. Longer sequences are not aligned, and become alternatives. */
const ALIGNMENT_CELLS_MAX = 4_000_000;

/** Returns the execution's duration minus its cold start and the union of its calls. */
export function selfNanos({ start, end, coldStart, calls }: Execution): number {
  let self = 0;
  let covered = Math.min(end, start + (coldStart?.waitedNanos ?? 0));
  for (const call of calls) {
    self += Math.max(0, call.start - covered);
    covered = Math.max(covered, call.end);
  }
  return self + end - covered;
}

/** `executions` holds the calls of each execution, in order of their start. */
export function inferSteps(executions: readonly (readonly Call[])[], keyOf: CallKey): Step[] {
  const sequences = executions.map((calls) => itemsOf(stagesOf(calls, keyOf)));
  return stepsOfSlots(align(sequences), new Set(sequences.keys()), keyOf, 0);
}

const follows = (call: Call, earlier: Call): boolean =>
  earlier.end - call.start <= OVERLAP_MAX * Math.min(call.end - call.start, earlier.end - earlier.start);

function stagesOf(calls: readonly Call[], keyOf: CallKey): Stage[] {
  const groups: Call[][] = [];
  let latest: Call | undefined;
  for (const call of calls) {
    if (latest === undefined || follows(call, latest)) groups.push([call]);
    else groups.at(-1)!.push(call);
    if (latest === undefined || call.end >= latest.end) latest = call;
  }
  return groups.map((group) => ({
    key: group.length === 1 ? keyOf(group[0]!) : JSON.stringify([...new Set(group.map(keyOf))].sort()),
    calls: group,
  }));
}

/** Finds loops: consecutive repetitions of the same stages. */
function itemsOf(stages: readonly Stage[]): Item[] {
  const items: Item[] = [];
  for (let at = 0; at < stages.length;) {
    let period = 1;
    let count = 1;
    for (let tried = 1; tried <= PERIOD_MAX && count === 1; tried++) {
      let end = at + tried;
      while (end < stages.length && stages[end]!.key === stages[end - tried]!.key) end++;
      if (end - at >= 2 * tried) [period, count] = [tried, Math.floor((end - at) / tried)];
    }
    const rounds = Array.from({ length: count }, (_, i) =>
      stages.slice(at + i * period, at + (i + 1) * period),
    );
    items.push({ key: rounds[0]!.map(({ key }) => key).join("\n"), rounds });
    at += period * count;
  }
  return items;
}

/** Builds a common supersequence, by merging in each distinct sequence along a longest common subsequence. */
function align(sequences: readonly (readonly Item[])[]): Slot[] {
  const shapes = Map.groupBy([...sequences.keys()], (i) =>
    JSON.stringify(sequences[i]!.map(({ key }) => key)),
  );
  let slots: Slot[] = [];
  for (const members of [...shapes.values()].sort((a, b) => b.length - a.length)) {
    const shape = sequences[members[0]!]!;
    const common = commonLengths(slots, shape);
    const merged: Slot[] = [];
    let s = 0;
    for (const [i, { key }] of shape.entries()) {
      while (s < slots.length && slots[s]!.key !== key && common(s + 1, i) >= common(s, i + 1))
        merged.push(slots[s++]!);
      const slot = slots[s]?.key === key ? slots[s++]! : { key, items: new Map<number, Item>() };
      for (const member of members) slot.items.set(member, sequences[member]![i]!);
      merged.push(slot);
    }
    slots = merged.concat(slots.slice(s));
  }
  return slots;
}

/** Returns a lookup for the length of the longest common subsequence of two suffixes. */
function commonLengths(slots: readonly Slot[], items: readonly Item[]): (s: number, i: number) => number {
  const width = items.length + 1;
  if (slots.length * width > ALIGNMENT_CELLS_MAX) return () => 0;
  const table = new Uint16Array((slots.length + 1) * width);
  const at = (s: number, i: number): number => table[s * width + i]!;
  for (let s = slots.length - 1; s >= 0; s--) {
    for (let i = items.length - 1; i >= 0; i--) {
      table[s * width + i] =
        slots[s]!.key === items[i]!.key ? at(s + 1, i + 1) + 1 : Math.max(at(s + 1, i), at(s, i + 1));
    }
  }
  return at;
}

/**
 * A slot that only some of the sequences fill opens a branch. The following slots join the branch while they
 * occur only together with it, and join `otherwise` while they never do.
 */
function stepsOfSlots(
  slots: readonly Slot[],
  among: ReadonlySet<number>,
  keyOf: CallKey,
  depth: number,
): Step[] {
  const steps: Step[] = [];
  for (let at = 0; at < slots.length;) {
    const slot = slots[at++]!;
    if (slot.items.size === among.size) {
      steps.push(...stepsOfItems([...slot.items.values()], keyOf));
      continue;
    }
    const taken = new Set(slot.items.keys());
    const inside = [slot];
    const outside: Slot[] = [];
    for (; at < slots.length && depth < NESTING_MAX; at++) {
      const members = [...slots[at]!.items.keys()];
      if (members.every((member) => taken.has(member))) inside.push(slots[at]!);
      else if (members.every((member) => !taken.has(member))) outside.push(slots[at]!);
      else break;
    }
    const others = new Set([...among].filter((member) => !taken.has(member)));
    steps.push({
      kind: "branch",
      taken: taken.size,
      of: among.size,
      steps: stepsOfSlots(inside, taken, keyOf, depth + 1),
      otherwise: stepsOfSlots(outside, others, keyOf, depth + 1),
    });
  }
  return steps;
}

function stepsOfItems(items: readonly Item[], keyOf: CallKey): Step[] {
  const rounds = items.flatMap((item) => item.rounds);
  const steps = rounds[0]!.map((_, i): Step => {
    const stages = rounds.map((round) => round[i]!.calls);
    return stages[0]!.length === 1 ? { kind: "call", calls: stages.flat() } : parallelStep(stages, keyOf);
  });
  if (rounds.length === items.length) return steps;
  return [{ kind: "repeat", counts: items.map((item) => item.rounds.length), steps }];
}

/** Lanes of different stages correspond if they start with the same target. */
function parallelStep(stages: readonly (readonly Call[])[], keyOf: CallKey): Step {
  const lanes = new Map<string, { calls: Call[][]; delays: number[] }>();
  for (const [i, stage] of stages.entries()) {
    for (const [key, alike] of Map.groupBy(lanesOf(stage), (lane) => keyOf(lane[0]!))) {
      for (const [n, calls] of alike.entries()) {
        const name = `${n} ${key}`;
        if (!lanes.has(name)) lanes.set(name, { calls: stages.map(() => []), delays: [] });
        const busy = calls.reduce((sum, { start, end }) => sum + end - start, 0);
        lanes.get(name)!.calls[i] = calls;
        lanes.get(name)!.delays.push(Math.max(0, calls.at(-1)!.end - stage[0]!.start - busy));
      }
    }
  }
  return {
    kind: "parallel",
    lanes: [...lanes.values()].map(({ calls, delays }) => ({ steps: inferSteps(calls, keyOf), delays })),
    durations: stages.map(
      (stage) => stage.reduce((last, { end }) => Math.max(last, end), -Infinity) - stage[0]!.start,
    ),
  };
}

/** Splits a stage into sequences. A call continues the lane that ended most recently before it. */
function lanesOf(stage: readonly Call[]): Call[][] {
  const lanes: Call[][] = [];
  for (const call of stage) {
    const free = lanes.filter((lane) => follows(call, lane.at(-1)!));
    if (free.length === 0) lanes.push([call]);
    else free.reduce((a, b) => (b.at(-1)!.end > a.at(-1)!.end ? b : a)).push(call);
  }
  return lanes;
}
