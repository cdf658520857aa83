/** The metrics of a function runtime that belong to no operation. */

import { sum } from "../../sim/metrics/sum.ts";
import type { VariantResult } from "../result/result.ts";

/**
 * Returns the fraction of the calls to Nightcore's engines that came from functions, from 0 to 1. It counts the
 * calls that arrive rather than `dispatch` messages, which omit calls that were rejected or are still queued.
 *
 * It is undefined for other systems, and if no call used the fast path. The messages then do not show whether
 * there were no nested calls, or whether they went through the gateway.
 */
export function internalCallShare({ messages }: VariantResult): number | undefined {
  const countOf = (name: string): number => messages.find(({ kind }) => kind === name)?.count ?? 0;
  const internal = countOf("invoke");
  const external = countOf("externalCall");
  return internal === 0 || external === 0 ? undefined : internal / (internal + external);
}

export const isNodeCores = ({ station }: { readonly station: string }): boolean =>
  /^node-\d+\/cores$/.test(station);

/** Returns the mean utilisation of the worker nodes' cores, or undefined if there are no such nodes, as on Lambda. */
export function cpuUse({ stations }: VariantResult): number | undefined {
  const nodes = stations.filter(isNodeCores);
  return nodes.length === 0
    ? undefined
    : sum(nodes.map(({ utilisation }) => utilisation.mean)) / nodes.length;
}
