/** States what an exploration assumed, and where it covered less than its options suggest. */

import type { Workload } from "../../models/system/explore/declaration.ts";
import { predicatesOf } from "../../models/system/invariant-forms.ts";
import { oneLine } from "../../models/system/user-code-error.ts";
import { readableCount } from "../../scenarios/format/quantity.ts";
import type { Coverage, SearchResult } from "../../sim/explore/result.ts";
import { groupBy } from "../../sim/structures/group-by.ts";
import type { Spelling } from "./choices.ts";
import type { ExplorePlan } from "./plan.ts";
import type { ExplorationWarning } from "./result.ts";

const FAULTS = { crashes: "crash", losses: "message loss", duplicates: "duplicate" } as const;

export function warningsOf(
  { definition, subject: { workload }, bounds }: ExplorePlan,
  { outcome, coverage }: SearchResult,
  spell: Spelling,
): ExplorationWarning[] {
  if (outcome === "violated") return [];
  const warnings: ExplorationWarning[] = [];
  const warn = (kind: ExplorationWarning["kind"], summary: string, message: string): void =>
    void warnings.push({ kind, summary, message });
  const { outcomes, occurred, cutByDepth, cutByTimeouts, wideChoices } = coverage;

  if (definition.check === undefined && predicatesOf(definition.invariants).length === 0)
    warn(
      "noInvariants",
      "the system has no invariants",
      "Only exceptions and operations that never complete can be detected. Declare invariants with always, eventually or history.",
    );
  if (isEmpty(workload)) {
    // A system whose default workload is empty creates its own work.
    if (!isEmpty(definition.explore?.defaults ?? {}))
      warn(
        "noWorkload",
        "no operation was run",
        "The workload is empty, so only background work was explored.",
      );
  } else if (!Object.values(outcomes).some((each) => each.includes("ok")))
    warn(
      "noSuccess",
      "no operation succeeded",
      `No operation succeeded in any explored execution, so the invariants may hold trivially. If the system needs timers to make progress, raise ${spell("timeouts")}.`,
    );
  for (const fault of ["crashes", "losses", "duplicates"] as const) {
    if (bounds[fault] > 0 && !occurred.includes(fault))
      warn(
        "faultNeverOccurred",
        `no ${FAULTS[fault]} occurred`,
        `${spell(fault)} is ${bounds[fault]}, but no execution had a ${FAULTS[fault]}.`,
      );
  }
  if (cutByDepth > 0)
    warn(
      "cutByDepth",
      `executions were cut at ${bounds.depth} steps`,
      `${spell("depth")} left ${statesText(cutByDepth)} unexpanded. Longer executions are unchecked, and so are the checks at their ends.`,
    );
  if (wideChoices.length > 0)
    warn(
      "wideChoices",
      "wide choices were only sampled",
      `Where ${wideChoices.join(", ")} chose among more than ${bounds.choices} options, only the first and the last were explored. Raise ${spell("choices")}, or use jitter() if the choice affects only timing.`,
    );
  if (cutByTimeouts > 0)
    warn(
      "livenessUndecided",
      "liveness is partly undecided",
      `Liveness is undecided for ${statesText(cutByTimeouts)} in which the system waits for one more timeout than ${spell("timeouts")} allows.`,
    );
  return warnings;
}

const isEmpty = ({ clients, operations }: Partial<Workload>): boolean => clients === 0 || operations === 0;

const statesText = (count: number): string => `${readableCount(count)} state${count === 1 ? "" : "s"}`;

export function assumptionsOf({ definition }: ExplorePlan, { readClock, sampled }: Coverage): string[] {
  const { timers = {}, assumptions = [] } = definition.explore ?? {};
  const timersOf = (wanted: string): string => {
    const names = Object.keys(timers).filter((name) => timers[name] === wanted);
    // Numbered timers, such as one for each thread, are listed once.
    const stemOf = (name: string): string => name.replace(/\d+$/, "N");
    return [...groupBy(names, stemOf)].map(([stem, own]) => (own.length > 1 ? stem : own[0])).join(", ");
  };
  const [prompt, never] = [timersOf("prompt"), timersOf("never")];
  return [
    "There is no time: a message can take arbitrarily long, and a timer can fire at any moment.",
    ...(definition.explore?.keepsIgnoredMessages === true
      ? ["A message is never delivered while its receiver would ignore it. This affects only liveness."]
      : []),
    ...(readClock.length === 0
      ? []
      : [
          `Clocks are frozen, so a deadline that is computed from the clock never passes (read by ${readClock.join(", ")}).`,
        ]),
    ...(prompt === "" ? [] : [`These timers do not count as timeouts: ${prompt}.`]),
    ...(never === "" ? [] : [`These timers never fire: ${never}.`]),
    ...(sampled.length === 0
      ? []
      : [
          `A distribution yields only its mean, and sample() only its extremes (used by ${sampled.join(", ")}).`,
        ]),
    ...assumptions.map(oneLine),
  ];
}
