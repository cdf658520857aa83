/** Matches the names in a recording with the requests or operations that a system offers. */

import { FROM_MIX, type Replay } from "../../../models/system/replay/replay.ts";
import { sum } from "../../../sim/metrics/sum.ts";
import { ownOf } from "../../../sim/structures/own-property.ts";
import { FOREVER } from "../../../sim/units.ts";
import type { FieldFinding } from "../findings.ts";
import { shown, suggestion } from "../problems.ts";
import type { RecordedLoad } from "./recorded-load.ts";

export interface BoundReplay {
  readonly replay: Replay;
  /** Each operation's share of the replayed calls. It replaces the workload's mix in rules and reports. */
  readonly shares: readonly number[];
  readonly findings: readonly FieldFinding[];
}

/** A recording may have thousands of unknown names. */
const UNKNOWN_SHOWN = 3;

/** Whether any call of the load takes its request from the workload's mix. */
export const usesMix = ({ fields, calls }: RecordedLoad): boolean =>
  fields.requests === "mix" || calls.at(-1)! > 0;

/**
 * `weights` is the workload's mix, parallel to `operations`. `noun` is the word for an operation in messages.
 * `names` replaces the recorded names.
 */
export function bindNames(
  load: RecordedLoad,
  {
    operations,
    weights,
    noun,
  }: { readonly operations: readonly string[]; readonly weights: readonly number[]; readonly noun: string },
  names: readonly string[] = load.recording.names,
): BoundReplay {
  const { fields, recording, firstRow, calls, lengthNanos } = load;
  const { from, until = FOREVER, scale, speed, requests = {} } = fields;
  const indexOf = new Map(operations.map((name, index) => [name, index]));
  const operationOf = [...names.keys(), names.length].map((name) => {
    if (requests === "mix" || name === names.length) return FROM_MIX;
    return indexOf.get(ownOf(requests, names[name]!) ?? names[name]!) ?? FROM_MIX;
  });

  const weightTotal = sum(weights);
  let cumulative = 0;
  const mix = weights.map((weight) => (cumulative += weight) / weightTotal);
  const fromMix = sum(calls.filter((_, name) => operationOf[name] === FROM_MIX));
  const expected = weights.map((weight) => (fromMix * weight) / weightTotal);
  for (const [name, operation] of operationOf.entries()) {
    if (operation !== FROM_MIX) expected[operation]! += calls[name]!;
  }
  const callTotal = sum(calls);
  const unknown = names.filter((_, name) => calls[name]! > 0 && operationOf[name] === FROM_MIX);
  return {
    replay: {
      kind: "replay",
      recording: recording.id,
      firstRow,
      fromNanos: from,
      untilNanos: until,
      lengthNanos,
      scale,
      speed,
      operations,
      operationOf,
      mix,
    },
    shares: expected.map((each) => each / callTotal),
    findings: requests === "mix" ? [] : nameErrors(load, requests, unknown, operations, noun),
  };
}

function nameErrors(
  { path, fields }: RecordedLoad,
  requests: Readonly<Record<string, string>>,
  unknown: readonly string[],
  operations: readonly string[],
  noun: string,
): FieldFinding[] {
  const missing = (name: string): string =>
    `there is no ${noun} ${shown(name)}${suggestion(name, operations, "there are")}`;
  const findings = Object.entries(requests)
    .filter(([, target]) => !operations.includes(target))
    .map(([name, target]): FieldFinding => ({ path: [...path, "requests", name], message: missing(target) }));
  const unmapped = unknown.filter((name) => !Object.hasOwn(requests, name));
  if (unmapped.length === 0) return findings;
  const [first, ...others] = unmapped as [string, ...string[]];
  const more = others.length > UNKNOWN_SHOWN ? ` and ${others.length - UNKNOWN_SHOWN} more` : "";
  const sentences = [
    `${fields.path} has calls named ${shown(first)}, but ${missing(first)}`,
    ...(others.length > 0
      ? [`Also unknown: ${others.slice(0, UNKNOWN_SHOWN).map(shown).join(", ")}${more}`]
      : []),
    `To map the names, write "file: { path: ${fields.path}, requests: { NAME: ${operations[0]} } }"; to ignore them, use "requests: mix"`,
  ];
  return [...findings, { path, message: sentences.join(". ").replace("?. ", "? ") }];
}

/** Binds the recordings of workloads whose `mix` gives the weight of each of the system's operations. */
export function bindOperations<
  Workload extends { readonly mix: Readonly<Record<string, number | undefined>> },
>(
  workloads: readonly Workload[],
  recorded: readonly (RecordedLoad | undefined)[],
  operations: readonly string[],
): {
  readonly workload: Workload[];
  readonly replays: (Replay | undefined)[];
  readonly findings: FieldFinding[];
} {
  const bound = workloads.map(({ mix }, i) => {
    const weights = operations.map((name) => ownOf(mix, name) ?? 0);
    return recorded[i] && bindNames(recorded[i], { operations, weights, noun: "operation" });
  });
  return {
    workload: workloads.map((workload, i) => {
      const shares = bound[i]?.shares.map((share, index) => [operations[index]!, share] as const);
      return shares === undefined
        ? workload
        : { ...workload, mix: Object.fromEntries(shares.filter(([, share]) => share > 0)) };
    }),
    replays: bound.map((each) => each?.replay),
    findings: bound.flatMap((each) => each?.findings ?? []),
  };
}
