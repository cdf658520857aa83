/** Recognises and describes overload in comparisons and sweeps. */

import type { OperationFailures } from "../../experiments/run/result.ts";

/**
 * Whether the load left operations waiting. Operations that failed promptly do not indicate overload, and
 * neither do those that a fault left hanging.
 */
export const isLoadBacklog = ({ backlog, unanswered, faults }: OperationFailures): boolean =>
  backlog + unanswered > 0 && faults.length === 0;

/** Whether a run was overloaded. Runs of earlier versions record only the shortfall. */
export const isOverloadedRun = (
  run: { readonly shortfall?: object; readonly failures?: readonly OperationFailures[] } | null | undefined,
): boolean => run?.shortfall !== undefined && (run.failures?.some(isLoadBacklog) ?? true);

/** The warning that accompanies latencies of an overloaded system, which mostly reflect the run's length. */
export const overloadSentence = (where: string): string =>
  `${where} the system does not serve all offered requests, so its latencies depend on the length of the run.`;
