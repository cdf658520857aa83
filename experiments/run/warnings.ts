/**
 * Warnings about conditions that make a variant's results unreliable.
 */

import { systemOf } from "../../models/registry.ts";
import { COLLECT_OPERATION } from "../../models/system/run/operation-names.ts";
import { readable, readableCount, TIME } from "../../scenarios/format/quantity.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { mean, sum } from "../../sim/metrics/sum.ts";
import { replaysRecording } from "../inputs/system-queries.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { VariantResult } from "../result/result.ts";
import { counterSums, sumsByName } from "./aggregate.ts";

/** In a steady run, the two halves of the measured time differ in median latency by at most this fraction. */
const DRIFT_MAX = 0.25;
/** Drift must also exceed this many standard errors, and needs `DRIFT_COMPLETIONS_MIN` completions. */
const DRIFT_ERRORS_MIN = 3;
const DRIFT_COMPLETIONS_MIN = 100;
/** With more operations than this, the threshold rises so that false warnings are no more likely. */
const DRIFT_TESTS = 10;
/** The operation that covers all requests of an application. A single request type is `request NAME`. */
const ALL_REQUESTS = "request";
const COLD_BEGINNING = " If the cold starts at the beginning are not of interest, increase warmup.";

/** Returns warnings about conditions that make the results unreliable. */
export function warningsOf(scenario: AnyScenario, replications: readonly ReplicationResult[]): string[] {
  const { warmupNanos } = scenario;
  // A warning about user code counts only if every replication raised it. Otherwise the case was merely rare.
  const [first, ...others] = replications.map(({ userCodeWarnings = [] }) => userCodeWarnings);
  const shouldBeSteady = replications[0]!.faults === undefined && !replaysRecording(scenario);
  return [
    ...first!.filter((warning) => others.every((each) => each.includes(warning))),
    ...(shouldBeSteady ? driftOf(replications[0]!.series, warmupNanos) : []),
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
): string[] {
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
    .filter(({ operation }) => !allDrift || !operation.startsWith(`${ALL_REQUESTS} `))
    .map(
      ({ operation, before, after }) =>
        `${operation} did not reach a steady state: its median latency ${after > before ? "rose" : "fell"} from ` +
        `${readable(TIME, before)} in the first half of the run to ${readable(TIME, after)} in the second.` +
        (instances !== undefined && after < before ? COLD_BEGINNING : ""),
    );
}

/**
 * Consumers are behind if at least this many messages, and this fraction of all messages, are undelivered.
 */
const UNDELIVERED_MIN = 100;
const UNDELIVERED_SHARE_MIN = 0.1;

/** Warns of lagging consumers. They mostly wait for responses, so no station appears saturated. */
function undeliveredOf(replications: readonly ReplicationResult[]): string[] {
  const [pushed, delivered] = ["push", "delivery"].map((name) =>
    sum(replications.map(({ operations }) => operations.find((each) => each.operation === name)?.count ?? 0)),
  ) as [number, number];
  const isBehind = pushed - delivered >= Math.max(UNDELIVERED_MIN, UNDELIVERED_SHARE_MIN * pushed);
  if (delivered === 0 || !isBehind) return [];
  return [
    `Consumers fell behind: ${readableCount(pushed)} messages were pushed and ${readableCount(delivered)} delivered. The delivery latency covers only the delivered messages.`,
  ];
}

function unfinishedOf(replications: readonly ReplicationResult[]): string[] {
  const sums = (list: "stuck" | "lost") =>
    sumsByName(
      replications.map((each) =>
        Object.fromEntries(each[list].map(({ operation, count }) => [operation, count])),
      ),
    );
  const counters = counterSums(replications);
  // An abort is a regular response, so it does not make the results unreliable.
  const withoutAborts = (counts: ReadonlyMap<string, number>) =>
    new Map([...counts].map(([name, count]) => [name, count - (counters.get(`aborted.${name}`) ?? 0)]));
  const ended = (how: "unknown" | "failed") =>
    sumsByName(
      replications.map(({ operations }) =>
        Object.fromEntries(operations.map((each) => [each.operation, each[how]])),
      ),
    );
  const lines = (counts: ReadonlyMap<string, number>, describe: (amount: string, isOne: boolean) => string) =>
    [...counts].flatMap(([operation, count]) => {
      // The total for `request` already includes the individual request types.
      const isCovered = operation.startsWith(`${ALL_REQUESTS} `) && (counts.get(ALL_REQUESTS) ?? 0) > 0;
      return count <= 0 || isCovered ? [] : [describe(amountOf(count, operation), count === 1)];
    });
  return [
    ...lines(
      sums("stuck"),
      (them) => `${them} had been waiting for a response for more than 1 s when the run ended.`,
    ),
    ...lines(
      sums("lost"),
      (them, isOne) =>
        `${them} ${isOne ? "was in flight when a fault killed its function" : "were in flight when a fault killed their functions"}.`,
    ),
    ...lines(ended("unknown"), (them) => `${them} ended without a known result.`),
    ...lines(withoutAborts(ended("failed")), (them) => `${them} failed.`),
  ];
}

/** Whether a warning of `unfinishedOf` only counts operations that failed or have an unknown outcome. */
const isFailureCount = (warning: string): boolean =>
  /^\d[\d,]* [^.:]*(?:\.\S[^.:]*)* (?:failed|ended without a known result)\.$/.test(warning);

/** Returns a variant's warnings, without the failure counts that the summary and the tables already show. */
export const shownWarnings = ({ warnings }: Pick<VariantResult, "warnings">): string[] =>
  warnings.filter((warning) => !isFailureCount(warning));

/** Formats a count of operations: `7 appends`, `1 readPrev operation`, `574 calls of writers`. */
export const amountOf = (count: number, operation: string): string =>
  `${readableCount(count)} ${nounOf(operation, count !== 1)}`;

export function nounOf(operation: string, isPlural = true): string {
  const [kind = "", ...rest] = operation.split(" ");
  const ending = isPlural ? "s" : "";
  const name = rest.join(" ");
  if (name !== "") return kind === "call" ? `call${ending} of ${name}` : `${name} ${kind}${ending}`;
  if (kind === "push") return isPlural ? "pushes" : kind;
  if (kind === "delivery") return isPlural ? "deliveries" : kind;
  return ["append", "trim", "request", "pop"].includes(kind) ? kind + ending : `${kind} operation${ending}`;
}

function variance(values: readonly number[]): number {
  const middle = mean(values);
  return mean(values.map((value) => (value - middle) ** 2));
}
