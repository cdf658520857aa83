/** The rates and causes of unsuccessful operations, as sentences and table cells. */

import { isClient, stopsProcesses } from "../../experiments/faults/callers.ts";
import type { OperationFailures, VariantResult } from "../../experiments/result/result.ts";
import { combinedFailures, missingShare } from "../../experiments/run/failures.ts";
import { formatCount, formatShare } from "../render/format.ts";
import type { Cell } from "../render/table-description.ts";

/** A latency expectation gets a warning if more than this fraction of its operations have no latency. */
export const MISSING_SHARE_MAX = 0.01;
const SENTENCES_MAX = 4;

function rateOf(failures: OperationFailures): string {
  const share = missingShare(failures);
  if (share > 0.999 && share < 1) return ">99.9%";
  return share < 0.001 ? "<0.1%" : formatShare(share);
}

export const failuresCell = (failures: OperationFailures | undefined): Cell =>
  failures === undefined
    ? { text: "0%" }
    : { text: rateOf(failures), tone: failures.aborted > 0 ? "warning" : "bad" };

/** Returns the suffix of a chart label for a value that omits some operations, such as `, 12.7% unsuccessful`. */
export const failuresSuffix = (failures: OperationFailures | undefined): string =>
  failures === undefined ? "" : `, ${failuresLabel(failures)}`;

export const failuresLabel = (failures: OperationFailures): string => `${rateOf(failures)} unsuccessful`;

/** Whether the fraction of unsuccessful operations is too high for the latencies to be representative. */
export const isMisleading = (failures: OperationFailures | undefined): failures is OperationFailures =>
  failures !== undefined && missingShare(failures) > MISSING_SHARE_MAX;

/** Returns a variant's failures, worst first. Request types are omitted, because `request` includes them. */
export function failuresOf(variant: VariantResult): OperationFailures[] {
  const names = new Set(
    [...variant.operations, ...(variant.failures ?? [])].map(({ operation }) => operation),
  );
  return [...names]
    .filter((name) => !(name.startsWith("request ") && names.has("request")))
    .flatMap((name) => combinedFailures([variant], name) ?? [])
    .sort((a, b) => missingShare(b) - missingShare(a));
}

function failureSentence(failures: OperationFailures, where: string): string {
  const { operation, total, failed, aborted, unknown, unanswered, backlog, httpStatuses, faults } = failures;
  const { unsent = 0 } = failures;
  const statuses = httpStatuses.map((status) => (status === 429 ? "429, rejected by a rate limit" : status));
  const parts = (
    [
      [failed - aborted, statuses.length === 0 ? "failed" : `failed (HTTP ${statuses.join("; ")})`],
      [aborted, "aborted or rejected in a regular response"],
      [unknown, "timed out or lost the connection"],
      [unanswered, "got no response"],
      [unsent, "not sent, because their client was down (estimated)"],
      [backlog - unsent, `still waiting at the end (estimated${faults.length === 0 ? "; overload" : ""})`],
    ] as const
  ).flatMap(([count, what]) => (count > 0 ? [`${formatCount(count)} ${what}`] : []));
  const what = operation === "request" ? "requests" : `${operation} operations`;
  return `${rateOf(failures)} of ${formatCount(total)} ${what} did not succeed${where}: ${parts.join(", ")}.${causeSentences(failures)}`;
}

/** Blames the faults only for the failures beyond those of the baseline. */
function causeSentences(failures: OperationFailures): string {
  const { failed, unknown, unanswered, backlog, usual = 0, faults } = failures;
  if (faults.length === 0) return "";
  const names = faults.slice(0, SENTENCES_MAX).join(", ");
  if (usual === 0) return ` Likely cause: ${names}.`;
  const others = failed + unknown + unanswered + backlog - usual;
  const also = ` About ${formatCount(usual)} of these also occur without faults.`;
  // The difference of two counts of about n varies by √(2n).
  return others <= 2 * Math.sqrt(2 * usual)
    ? also
    : `${also} Likely cause of the other ${formatCount(others)}: ${names}.`;
}

/** Describes the highest failure rates. `where` is empty or a phrase such as ` in "small"`. */
export function failureSentences(
  all: readonly { readonly failures: OperationFailures | undefined; readonly where: string }[],
): string[] {
  const sentences = all
    .flatMap(({ failures, where }) => (failures === undefined ? [] : [{ failures, where }]))
    .sort((a, b) => missingShare(b.failures) - missingShare(a.failures))
    .map(({ failures, where }) => failureSentence(failures, where));
  const more = sentences.length - SENTENCES_MAX;
  return more <= 0
    ? sentences
    : [...sentences.slice(0, SENTENCES_MAX), `The tables show ${more} more with failures.`];
}

const stopsClients = ({ faults }: VariantResult): boolean =>
  faults?.periods.some((each) => stopsProcesses(each) && each.struck.some(isClient)) ?? false;

/** Warns about expectations that held on an incomplete or empty sample, despite a partial outage, or with stopped clients. */
export function expectationCaveats(variant: VariantResult, where: string): string[] {
  return variant.expectations.flatMap(({ expression, held, missingShare: share = 0, withoutSamples }) => {
    if (!held) return [];
    const [isOutageBound, operation] = /^(?:(.+)\.)?outage\s*[<=]/.exec(expression) ?? [];
    const service = variant.faults?.service ?? [];
    if (
      isOutageBound &&
      service.some((each) => each.partial && (operation ?? each.operation) === each.operation)
    )
      return [
        `Warning: ${expression} held${where}, but it does not count partial outages. Limit availability as well.`,
      ];
    if (/^(?:.+\.)?(?:outage|availability|recovery)\s*[<=>]/.test(expression) && stopsClients(variant))
      return [
        `Warning: ${expression} held${where}, but a fault stopped clients. An outage is not seen while no client sends.`,
      ];
    if (withoutSamples) return [`Warning: ${expression} held${where}, but no such operation ended.`];
    return share > MISSING_SHARE_MAX
      ? [
          `Warning: ${expression} held${where} only for successful operations; ${formatShare(share)} are missing.`,
        ]
      : [];
  });
}
