/** Judges whether a search exercised each kind of client request. Operations inside functions do not count. */

import type { RequestKindStatus } from "../../../models/system/run/progress.ts";
import type { AnyScenario, Expectation } from "../../../scenarios/format/scenario.ts";
import type { ReplicationResult } from "../../replication/replication-result.ts";

/**
 * The best that requests of one kind achieved, in ascending order:
 * - `failed`: they failed, timed out or hung.
 * - `unanswered`: closed-loop calls ran until the end. They may be loops, but showed no progress.
 * - `late`: one succeeded, but only after the measured period.
 * - `rejected`: none succeeded, and an expectation asks for that.
 * - `worked`: one succeeded, or looped with visible progress.
 */
const ACHIEVEMENTS = ["failed", "unanswered", "late", "rejected", "worked"] as const;
export type Achievement = (typeof ACHIEVEMENTS)[number];

/** By the operation that measures a kind. It omits the kinds that no client sent in the measured period. */
export type RequestCoverage = Readonly<Record<string, Achievement>>;

export function requestCoverageOf(
  { expectations }: AnyScenario,
  { operations, requestStatuses = [] }: ReplicationResult,
): RequestCoverage {
  const achievementOf = ({
    kind,
    isOpen,
    isClosedLoop,
    isLooping,
    hasSucceeded,
  }: RequestKindStatus): Achievement | undefined => {
    const {
      count = 0,
      failed = 0,
      unknown = 0,
    } = operations.find(({ operation }) => operation === kind) ?? {};
    if (count > 0 || isLooping) return "worked";
    if (hasSucceeded) return "late";
    if (failed + unknown === 0 && !isOpen) return undefined;
    if (expectations.some((each) => expectsNoSuccess(each, kind))) return "rejected";
    return isClosedLoop && failed === 0 ? "unanswered" : "failed";
  };
  return Object.fromEntries(
    requestStatuses.flatMap((status) => {
      const achievement = achievementOf(status);
      return achievement === undefined ? [] : [[status.kind, achievement]];
    }),
  );
}

function expectsNoSuccess(
  { operation, metric, deadlineNanos, comparison, value }: Expectation,
  kind: string,
): boolean {
  if (operation !== kind) return false;
  if (metric === "failed" || metric === "unknown") return comparison.startsWith(">");
  if (metric === "success") return deadlineNanos === undefined && !comparison.startsWith(">") && value === 0;
  return metric === "count" && !comparison.startsWith(">") && value === (comparison === "<" ? 1 : 0);
}

/** Returns the better achievement of each kind. */
export function bestOf(one: RequestCoverage, other: RequestCoverage): RequestCoverage {
  const best = { ...one };
  for (const [kind, achievement] of Object.entries(other))
    if (ACHIEVEMENTS.indexOf(achievement) > ACHIEVEMENTS.indexOf(best[kind]!)) best[kind] = achievement;
  return best;
}

/** The kinds of request that a search did not exercise in one variant. */
export interface RequestGaps {
  /** No request of any kind did its work in the measured period. */
  readonly isIdle: boolean;
  readonly failed: readonly string[];
  readonly unanswered: readonly string[];
}

export function gapsOf(coverage: RequestCoverage): RequestGaps {
  const kindsThat = (...wanted: Achievement[]): string[] =>
    Object.keys(coverage).filter((kind) => wanted.includes(coverage[kind]!));
  return {
    isIdle: kindsThat("worked", "rejected").length === 0,
    failed: kindsThat("failed"),
    unanswered: kindsThat("unanswered", "late"),
  };
}
