/**
 * Warnings about faults that may not do what the user meant. If a fault or a reconfiguration did not happen, a
 * result would suggest that the system tolerated it. If `loss` was meant as packet loss, a result would show an
 * outage that TCP prevents.
 */

import { ALL_REQUESTS } from "../../models/system/run/operation-names.ts";
import { type Warning, warning } from "../../models/system/run/warning.ts";
import { formatQuantity, readable, TIME } from "../../scenarios/format/quantity.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { sum } from "../../sim/metrics/sum.ts";
import type { Nanos } from "../../sim/units.ts";
import type { BlockedOperations } from "../faults/blocked-operations.ts";
import { operationFaultsEnd } from "../faults/operation-faults.ts";
import type { ReplicationFaults } from "../faults/results.ts";
import { reconfigurationsOf } from "../inputs/system-queries.ts";
import { sumsByName } from "./aggregate.ts";
import { amountOf } from "./warnings.ts";

export function unfiredFaultWarnings(
  scenario: AnyScenario,
  replications: readonly {
    readonly faults?: ReplicationFaults | undefined;
    readonly firedOperationFaults?: readonly boolean[];
  }[],
): Warning[] {
  const runs = replications.flatMap(({ faults }) => faults ?? []);
  return [
    ...scenario.faults.labels.flatMap((_, index) => faultWarnings(scenario, index, runs)),
    ...reconfigurationWarnings(scenario, runs),
    ...(scenario.operationFaults ?? []).flatMap(({ kind, when, operation, method, call }, index) => {
      const unfired = replications.filter((each) => !each.firedOperationFaults?.[index]).length;
      if (unfired === 0) return [];
      return neverFired(
        `"${kind} ${when} operation ${operation} of ${method}#${call}"`,
        inSome(unfired, replications.length),
        `that request was not made before ${time(operationFaultsEnd(scenario))}, when faults end.`,
      );
    }),
  ];
}

/** Returns one warning if dropped messages left operations waiting in any replication. */
export function blockedWarnings(
  scenario: AnyScenario,
  replications: readonly { readonly blocked?: BlockedOperations }[],
): Warning[] {
  const found = replications.flatMap(({ blocked }) => blocked ?? []);
  if (found.length === 0) return [];
  const labels = new Set(
    found.flatMap(({ faults }) => faults.map((index) => `"${scenario.faults.labels[index]}"`)),
  );
  const counts = sumsByName(found.map((each) => each.counts));
  // The total for `request` includes the request types, and the operations that those requests wait for.
  const shown = [...counts].filter(([operation]) => operation === ALL_REQUESTS || !counts.has(ALL_REQUESTS));
  const amounts = shown.map(([operation, count]) => amountOf(count, operation));
  const followed = readable(TIME, Math.min(...found.map(({ followedNanos }) => followedNanos)));
  const names = [...labels].join(" and ");
  return [
    warning(
      "droppedMessages",
      names,
      `${names} dropped messages that were never sent again: ${amounts.join(" and ")} still had no response ${followed} after the run ended${inSome(found.length, replications.length)}. To model lost packets, which TCP retransmits, use \`packetLoss\`. Otherwise, set a timeout.`,
    ),
  ];
}

function faultWarnings(scenario: AnyScenario, index: number, runs: readonly ReplicationFaults[]): Warning[] {
  const { plan, labels } = scenario.faults;
  const timed = plan.timed[index];
  const name = `"${labels[index]}"${timed === undefined ? "" : ` at ${time(timed.atNanos)}`}`;
  const counts = runs.flatMap(({ occurrences }) => occurrences?.[index] ?? []);
  const totalOf = (field: "due" | "targetless") => sum(counts.map((each) => each[field]));
  const neverDue = counts.filter(({ due }) => due === 0).length;
  const warnings: Warning[] = [];
  if (neverDue > 0)
    warnings.push(neverFired(name, inSome(neverDue, counts.length), whyNeverDue(scenario, index)));
  const [due, targetless] = [totalOf("due"), totalOf("targetless")];
  if (targetless === 0) return warnings;
  const fault = (timed ?? plan.repeated![index - plan.timed.length]!).fault;
  const lacking = fault.kind === "disk" ? "no process with a disk" : "no process";
  const reason = `${lacking} matched its target at that time.`;
  if (timed !== undefined) return [...warnings, neverFired(name, inSome(targetless, counts.length), reason)];
  if (targetless === due) return [...warnings, neverFired(name, "", reason)];
  const text = `${name} did not fire in ${targetless} of its ${due} occurrences: ${reason}`;
  return [...warnings, warning("skippedOccurrences", name, text)];
}

function neverFired(name: string, where: string, reason: string): Warning {
  const summary = `${name} never fired${where}`;
  return { ...warning("unfiredFault", name, `${summary}: ${reason}`), summary };
}

function whyNeverDue({ faults: { plan }, warmupNanos, durationNanos }: AnyScenario, index: number): string {
  const repeated = plan.repeated?.[index - plan.timed.length];
  const limits = [
    { what: "the end of the run", nanos: warmupNanos + durationNanos },
    { what: "`heal`", nanos: plan.healAtNanos ?? Number.POSITIVE_INFINITY },
    { what: "`until`", nanos: repeated?.untilNanos ?? Number.POSITIVE_INFINITY },
  ];
  const { what, nanos } = limits.reduce((first, each) => (each.nanos < first.nanos ? each : first));
  const limit = `${what} at ${time(nanos)}`;
  if (repeated === undefined) return `it was not due before ${limit}.`;
  return `its first occurrence is due one \`every\` interval after ${time(repeated.fromNanos)}, which was not before ${limit}. Shorten \`every\`, or use \`at\`.`;
}

function reconfigurationWarnings(scenario: AnyScenario, runs: readonly ReplicationFaults[]): Warning[] {
  return reconfigurationsOf(scenario).flatMap(({ atNanos }) => {
    const ignored = runs.filter(
      ({ viewChanges }) =>
        !viewChanges.some(({ trigger, causeNanos }) => trigger === "request" && causeNanos === atNanos),
    ).length;
    if (ignored === 0) return [];
    return [
      warning(
        "ignoredReconfiguration",
        time(atNanos),
        `The reconfiguration at ${time(atNanos)} caused no view change of its own${inSome(ignored, runs.length)}. Another view change was in progress, too few nodes were reachable, or the run ended first.`,
      ),
    ];
  });
}

const inSome = (count: number, all: number): string =>
  count === all ? "" : ` in ${count} of ${all} replications`;

const time = (nanos: Nanos): string => formatQuantity(TIME, nanos);
