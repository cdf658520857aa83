/** The reservations about a variant or point that comparisons and sweeps keep from its runs. */

import { isLatencyMetric, type OperationMetric } from "../../scenarios/format/metrics.ts";
import type { OperationFailures, RunFigures } from "../result/result.ts";
import { combinedFailures, missingShare } from "../run/failures.ts";
import { isStep, isWholeRequest, mainOperations } from "../run/operation-order.ts";

/** Warns if a latency that the user named is a whole request in some variants and one step in others. @internal */
export function intervalWarnings(
  variants: readonly (readonly RunFigures[])[],
  { operation, metric }: OperationMetric,
): string[] {
  const mains = mainOperations(variants);
  const longer = mains.find((main) => main !== undefined && isWholeRequest(main));
  if (!isLatencyMetric(metric) || !isStep(operation) || !mains.includes(operation) || longer === undefined)
    return [];
  return [
    `The latency of ${operation} does not cover the same interval everywhere: where ${longer} exists, ${operation} omits the wait for a worker. Omit --metric to compare what the clients see.`,
  ];
}

/**
 * Returns the failures of `operation`, or of the clients' requests if those are worse. A request that is lost
 * before it reaches the operation is missing from the operation's latency too. @internal
 */
export function worstFailures(runs: readonly RunFigures[], operation: string): OperationFailures | undefined {
  const completed = runs.flatMap(({ operations }) => operations.filter(({ count }) => count > 0));
  // A request that never ends by design can only fail, so its failure rate means nothing.
  const names = [...new Set(completed.map((each) => each.operation))];
  const requests = names.filter(names.some(isWholeRequest) ? isWholeRequest : isStep);
  const all = [operation, ...requests].flatMap((name) => combinedFailures(runs, name) ?? []);
  return all.sort((a, b) => missingShare(b) - missingShare(a))[0];
}
