/** Finds the same warning in several replications, runs or variants. */

import type { Warning, WarningKind } from "../../models/system/run/warning.ts";
import { type StoredWarnings, warningsIn } from "./stored.ts";
import { withoutFigures } from "./untyped.ts";

export interface Raised {
  readonly warning: Warning;
  /** The position of the list that has the warning. */
  readonly index: number;
}

const identityOf = ({ kind, subject }: Warning): string => `${kind} ${subject}`;

/** Groups equal warnings in order of appearance. A group has at most one warning of each list, so none is lost. */
export function groupWarnings(lists: readonly (readonly Warning[])[]): Raised[][] {
  // An old result can be compared with a new one, and only the wording connects their warnings.
  const all = lists.flat();
  const typed = all.some(({ kind }) => kind === "untyped")
    ? all.filter(({ kind }) => kind !== "untyped")
    : [];
  const byWording = new Map(typed.map((each) => [withoutFigures(each.text), each]));
  const keyed = lists.flatMap((warnings, index) => {
    const seen = new Map<string, number>();
    return warnings.map((warning) => {
      const identity = identityOf((warning.kind === "untyped" && byWording.get(warning.subject)) || warning);
      const earlier = seen.get(identity) ?? 0;
      seen.set(identity, earlier + 1);
      return { warning, index, key: `${earlier} ${identity}` };
    });
  });
  return [...Map.groupBy(keyed, ({ key }) => key).values()];
}

/** Adds the number of runs that raised a warning to its text, because a warning from only a few runs may be noise. */
export const withShare = (warning: Warning, count: number, total: number, noun: string): Warning =>
  count < total ? { ...warning, text: `${warning.text} (In ${count} of ${total} ${noun}.)` } : warning;

/** These kinds say that something never happened, which a single replication can refute. */
const NEEDS_EVERY_REPLICATION: readonly WarningKind[] = ["unwrittenTable", "uncalledDecision"];

/** Returns the warnings of a variant, with the figures of the first replication that raised each. */
export const mergeReplications = (lists: readonly (readonly Warning[])[]): Warning[] =>
  groupWarnings(lists).flatMap(({ 0: first, length }) =>
    length < lists.length && NEEDS_EVERY_REPLICATION.includes(first!.warning.kind)
      ? []
      : withShare(first!.warning, length, lists.length, "replications"),
  );

/** Returns each warning that at least `runsMin` runs raised, with the figures of the first. */
export const distinctWarnings = (runs: readonly StoredWarnings[], runsMin = 1): Warning[] =>
  groupWarnings(runs.map(warningsIn))
    .filter(({ length }) => length >= runsMin)
    .map(({ 0: first, length }) => withShare(first!.warning, length, runs.length, "runs"));
