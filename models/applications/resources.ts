/** Places each function's replicas on the nodes, and applies its CPU limit (docs/models/services.md). */

import type { CostModel, Tagged } from "../../sim/machine.ts";
import type { FunctionSpec, ServiceResources } from "./application.ts";

/**
 * Returns the node of each replica, by function. Nodes are numbered from 1. By default a function has one
 * replica on each node. The other replicas fill the nodes round-robin, in the order of their functions.
 */
export function placeReplicas(functions: readonly ServiceResources[], nodes: number): number[][] {
  let placed = 0;
  return functions.map(({ replicas = nodes }) => {
    const first = replicas % nodes === 0 ? 0 : placed;
    placed += replicas;
    return Array.from({ length: replicas }, (_, i) => 1 + ((first + i) % nodes));
  });
}

/** Numbers the replicas of all functions consecutively from 0. */
export function numberReplicas(placement: readonly (readonly number[])[]): number[][] {
  let next = 0;
  return placement.map((replicas) => replicas.map(() => next++));
}

/** Returns how many of a replica's threads may compute at the same time. */
export const threadsWithin = ({ cores = Infinity }: ServiceResources, threads: number): number =>
  Math.min(threads, Math.ceil(cores));

/** Slows a replica's threads so that together they use at most its cores. */
export function withinCores<Message extends Tagged>(
  given: CostModel<Message>,
  { replicas, cores, workers = Infinity }: FunctionSpec,
  threads: number,
): CostModel<Message> {
  if (cores === undefined && replicas === undefined) return given;
  // Steps are not preempted. A replica with a backlog would otherwise keep its core, and starve the threads that
  // are queued there even while other cores are idle.
  const costs = { ...given, ...(given.idle && { idle: { ...given.idle, yields: true } }) };
  const factor = Math.min(threads, workers) / (cores ?? Infinity);
  if (factor <= 1) return costs;
  return {
    ...costs,
    receiveNanos: (message) => Math.round(factor * costs.receiveNanos(message)),
    sendNanos: (message) => Math.round(factor * costs.sendNanos(message)),
    workNanos: (kind, amount) => Math.round(factor * costs.workNanos(kind, amount)),
  };
}
