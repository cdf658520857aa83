/**
 * Warnings about conditions that make a variant's results unreliable.
 */

import { systemOf } from "../../models/registry.ts";
import {
  ALL_REQUESTS,
  COLLECT_OPERATION,
  isHandler,
  isKindOfRequest,
} from "../../models/system/run/operation-names.ts";
import { type Warning, type WarningKind, warning } from "../../models/system/run/warning.ts";
import { readable, readableCount, TIME } from "../../scenarios/format/quantity.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { mean, sum } from "../../sim/metrics/sum.ts";
import { replaysRecording } from "../inputs/system-queries.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import { mergeReplications, withShare } from "../warnings/merge.ts";
import { counterSums, sumsByName } from "./aggregate.ts";

/** In a steady run, the two halves of the measured time differ in median latency by at most this fraction. */
const DRIFT_MAX = 0.25;
/** Drift must also exceed this many standard errors, and needs `DRIFT_COMPLETIONS_MIN` completions. */
const DRIFT_ERRORS_MIN = 3;
const DRIFT_COMPLETIONS_MIN = 100;
/** With more operations than this, the threshold rises so that false warnings are no more likely. */
const DRIFT_TESTS = 10;
const COLD_BEGINNING = " If the cold starts at the beginning are not of interest, increase warmup.";

/** Returns warnings about conditions that make the results unreliable. */
export function warningsOf(scenario: AnyScenario, replications: readonly ReplicationResult[]): Warning[] {
  const { warmupNanos } = scenario;
  const shouldBeSteady = replications[0]!.faults === undefined && !replaysRecording(scenario);
  return [
    ...mergeReplications(replications.map(({ warnings }) => warnings)),
    ...(shouldBeSteady
      ? mergeReplications(replications.map(({ series }) => driftOf(series, warmupNanos)))
      : []),
    ...undeliveredOf(replications),
    ...(systemOf(scenario).warnings?.(counterSums(replications)) ?? []),
    ...unfinishedOf(replications),
  ];
}

/**
 * Warns of operations whose latency drifted. If `request` drifted, the individual request types are omitted.
 */
function driftOf(
  { intervalNanos, operations, instances }: ReplicationResult["series"],
  warmupNanos: number,
): Warning[] {
  const from = Math.ceil(warmupNanos / intervalNanos);
  // With hundreds of operations, a few would exceed a fixed number of standard errors by chance.
  const errorsMin = Math.sqrt(
    DRIFT_ERRORS_MIN ** 2 + 2 * Math.log(Math.max(1, operations.length / DRIFT_TESTS)),
  );
  const drifting = operations.flatMap(({ operation, p50Nanos, completed }) => {
    // A round takes longer whenever checkpoints are due, and no client waits for it.
    if (operation === COLLECT_OPERATION) return [];
    const medians = p50Nanos.slice(from).filter((value) => value !== null);
    // Too few samples to detect drift.
    if (medians.length < 8 || sum(completed.slice(from)) < DRIFT_COMPLETIONS_MIN) return [];
    const half = Math.floor(medians.length / 2);
    const halves = [medians.slice(0, half), medians.slice(half)] as const;
    const [before, after] = [mean(halves[0]), mean(halves[1])];
    const error = Math.sqrt(sum(halves.map((each) => variance(each) / each.length)));
    const isDrift =
      Math.abs(after - before) > Math.max(DRIFT_MAX * Math.min(before, after), errorsMin * error);
    return isDrift ? [{ operation, before, after }] : [];
  });
  const allDrift = drifting.some(({ operation }) => operation === ALL_REQUESTS);
  return drifting
    .filter(({ operation }) => !allDrift || !isKindOfRequest(operation))
    .map(({ operation, before, after }) =>
      warning(
        after > before ? "risingLatency" : "fallingLatency",
        operation,
        `${operation} did not reach a steady state: its median latency ${after > before ? "rose" : "fell"} from ` +
          `${readable(TIME, before)} in the first half of the run to ${readable(TIME, after)} in the second.` +
          (instances !== undefined && after < before ? COLD_BEGINNING : ""),
      ),
    );
}

/**
 * Consumers are behind if at least this many messages, and this fraction of all messages, are undelivered.
 */
const UNDELIVERED_MIN = 100;
const UNDELIVERED_SHARE_MIN = 0.1;

/** Warns of lagging consumers. They mostly wait for responses, so no station appears saturated. */
function undeliveredOf(replications: readonly ReplicationResult[]): Warning[] {
  const countOf = (name: string, { operations }: ReplicationResult): number =>
    operations.find(({ operation }) => operation === name)?.count ?? 0;
  // Each replication is judged alone, because healthy ones would dilute the backlog of another.
  const lagging = replications.filter((each) => {
    const [pushed, delivered] = [countOf("push", each), countOf("delivery", each)];
    return delivered > 0 && pushed - delivered >= Math.max(UNDELIVERED_MIN, UNDELIVERED_SHARE_MIN * pushed);
  });
  if (lagging.length === 0) return [];
  const total = (name: string): string => readableCount(sum(lagging.map((each) => countOf(name, each))));
  const text = `Consumers fell behind: ${total("push")} messages were pushed and ${total("delivery")} delivered. The delivery latency covers only the delivered messages.`;
  return [
    withShare(
      warning("laggingConsumers", "delivery", text),
      lagging.length,
      replications.length,
      "replications",
    ),
  ];
}

function unfinishedOf(replications: readonly ReplicationResult[]): Warning[] {
  const sums = (list: "stuck" | "lost") =>
    sumsByName(
      replications.map((each) =>
        Object.fromEntries(each[list].map(({ operation, count }) => [operation, count])),
      ),
    );
  const ended = (how: "unknown" | "failed") =>
    sumsByName(
      replications.map(({ operations, counters }) =>
        Object.fromEntries(
          operations.map(({ operation, [how]: count }) => {
            // An abort is a regular response, so it does not make the results unreliable.
            const aborted = how === "failed" ? (counters[`aborted.${operation}`] ?? 0) : 0;
            return [operation, Math.max(0, count - aborted)];
          }),
        ),
      ),
    );
  const lines = (
    kind: WarningKind,
    counts: ReadonlyMap<string, number>,
    describe: (amount: string, isOne: boolean) => string,
  ) =>
    [...counts].flatMap(([operation, count]) => {
      // The total for `request` already includes the individual request types.
      const isCovered = isKindOfRequest(operation) && (counts.get(ALL_REQUESTS) ?? 0) > 0;
      return count <= 0 || isCovered
        ? []
        : [warning(kind, operation, describe(amountOf(count, operation), count === 1))];
    });
  return [
    ...lines(
      "stuckOperations",
      sums("stuck"),
      (them) => `${them} had been waiting for a response for more than 1 s when the run ended.`,
    ),
    ...lines(
      "lostOperations",
      sums("lost"),
      (them, isOne) =>
        `${them} ${isOne ? "was in flight when a fault killed its caller" : "were in flight when a fault killed their callers"}.`,
    ),
    ...lines("failureCount", ended("unknown"), (them) => `${them} ended without a known result.`),
    ...lines("failureCount", ended("failed"), (them) => `${them} failed.`),
  ];
}

/** Formats a count of operations: `7 appends`, `1 readPrev operation`, `574 calls of writers`. */
export const amountOf = (count: number, operation: string): string =>
  `${readableCount(count)} ${nounOf(operation, count !== 1)}`;

export function nounOf(operation: string, isPlural = true): string {
  const [kind = "", ...rest] = operation.split(" ");
  const ending = isPlural ? "s" : "";
  const name = rest.join(" ");
  if (kind === "call" && name !== "") return `call${ending} of ${name}`;
  if (isKindOfRequest(operation) || isHandler(operation)) return `${name} ${kind}${ending}`;
  if (operation === "push") return isPlural ? "pushes" : kind;
  if (operation === "delivery") return isPlural ? "deliveries" : kind;
  return ["append", "trim", "pop", ALL_REQUESTS, COLLECT_OPERATION].includes(operation)
    ? operation + ending
    : `${operation} operation${ending}`;
}

function variance(values: readonly number[]): number {
  const middle = mean(values);
  return mean(values.map((value) => (value - middle) ** 2));
}
