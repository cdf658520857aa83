/** States what an exploration assumed, and where it covered less than its options suggest. */

import { faultTargetsIn, rolesIn } from "../../models/system/defined/processes.ts";
import { exploredPart } from "../../models/system/design/designs.ts";
import { designCaveats } from "../../models/system/design/waivers.ts";
import type { Workload } from "../../models/system/explore/declaration.ts";
import { predicatesOf } from "../../models/system/invariant-forms.ts";
import { oneLine } from "../../models/system/user-code/user-code-error.ts";
import { counted } from "../../sim/counts.ts";
import type { Coverage, SearchResult } from "../../sim/explore/result.ts";
import type { Spelling } from "./choices.ts";
import { BOUND_OF, type FaultsLeftOut } from "./left-out.ts";
import type { ExplorePlan } from "./plan.ts";
import type { ExplorationWarning } from "./result.ts";

const FAULTS = {
  crashes: "crash",
  losses: "message loss",
  duplicates: "duplicate",
  resets: "reset",
  lateMessages: "late message",
} as const;

export function warningsOf(
  plan: ExplorePlan,
  { outcome, coverage }: SearchResult,
  { leftOutDeclared }: FaultsLeftOut,
  spell: Spelling,
): ExplorationWarning[] {
  if (outcome === "violated") return brokenAssumptions(plan, spell);
  const {
    definition,
    subject: { workload },
    bounds,
  } = plan;
  const warnings: ExplorationWarning[] = [];
  const warn = (kind: ExplorationWarning["kind"], summary: string, message: string): void =>
    void warnings.push({ kind, summary, message });
  const { outcomes, occurred, cutByDepth, cutByTimeouts, wideChoices, sampled } = coverage;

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
  for (const fault of Object.keys(FAULTS) as (keyof typeof FAULTS)[]) {
    if (bounds[fault]! > 0 && !occurred.includes(fault))
      warn(
        "faultNeverOccurred",
        `no ${FAULTS[fault]} occurred`,
        `${spell(fault)} is ${bounds[fault]}, but no execution had a ${FAULTS[fault]}.`,
      );
  }
  const beyondBounds = leftOutDeclared.filter((kind) => BOUND_OF[kind] === undefined);
  if (beyondBounds.length > 0)
    warn(
      "faultsLeftOut",
      "declared faults were left out",
      `The system declares that it tolerates faults that only fuzz can inject: ${beyondBounds.join(", ")}.`,
    );
  const missed = Object.entries(coverage.situations ?? {}).flatMap(([name, states]) =>
    states === 0 ? [name] : [],
  );
  if (missed.length > 0)
    warn(
      "situationMissed",
      `${missed.join(" and ")} never occurred`,
      `No explored state is in the situation ${missed.join(" or ")}, which the system declares with sometimes. Raise the bounds that it needs.`,
    );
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
  // Built-in systems sample only times and sizes.
  if (sampled.length > 0 && definition.isUserDefined === true)
    warn(
      "sampled",
      "random values were only sampled",
      `Where ${sampled.join(", ")} called sample(), only the mean of a distribution or the two ends of [0, 1) were explored. Use choose() for a value that decides a branch, and jitter() for one that affects only timing.`,
    );
  if (cutByTimeouts > 0)
    warn(
      "livenessUndecided",
      "liveness is partly undecided",
      `Liveness is undecided for ${statesText(cutByTimeouts)} in which the system waits for one more timeout than ${spell("timeouts")} allows.`,
    );
  return warnings;
}

function brokenAssumptions(
  { definition, subject: { crashRoles = [], settings }, bounds }: ExplorePlan,
  spell: Spelling,
): ExplorationWarning[] {
  if (bounds.crashes === 0 || crashRoles.length === 0) return [];
  const { neverFailing = [] } = faultTargetsIn(definition, settings);
  const roles = rolesIn(definition, settings);
  return crashRoles
    .filter((role) => roles.get(role)?.some((name) => neverFailing.includes(name)))
    .map((role) => ({
      kind: "assumptionBroken",
      summary: `its ${role} is assumed never to fail`,
      message: `${spell("crashRoles")} lets the ${role} crash and lose its data. A violation that follows such a crash is not a bug of ${definition.name}.`,
    }));
}

const isEmpty = ({ clients, operations }: Partial<Workload>): boolean => clients === 0 || operations === 0;

const statesText = (count: number): string => counted(count, "state");

export function assumptionsOf(
  { system, subject, definition, bounds }: ExplorePlan,
  coverage: Coverage,
): string[] {
  const { readClock, sampled, ordersHistories, forgetsDeadlines } = coverage;
  const hasHistory = predicatesOf(definition.invariants).some(([, { form }]) => form === "history");
  const { timers = {}, assumptions = [] } = definition.explore ?? {};
  const timersOf = (wanted: string): string => {
    const names = Object.keys(timers).filter((name) => timers[name] === wanted);
    // Numbered timers, such as one for each thread, are listed once.
    const stemOf = (name: string): string => name.replace(/\d+$/, "N");
    return [...Map.groupBy(names, stemOf)].map(([stem, own]) => (own.length > 1 ? stem : own[0])).join(", ");
  };
  const [prompt, never] = [timersOf("prompt"), timersOf("never")];
  return [
    ...designCaveats(subject, exploredPart(system)),
    "There is no time: a message can take arbitrarily long, and a timer can fire at any moment.",
    ...(bounds.crashes > 0 && !bounds.lateMessages
      ? ["A crash drops the messages in flight to its process, so none arrives after the restart."]
      : []),
    ...(hasHistory && !ordersHistories
      ? [
          "History invariants depend only on which operations precede which, not on times or on the order of concurrent completions.",
        ]
      : []),
    ...(forgetsDeadlines
      ? ["hasElapsed can answer no after it has answered yes, because all timestamps of a process are equal."]
      : []),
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
