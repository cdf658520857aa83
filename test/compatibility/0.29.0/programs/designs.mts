/** A correct design that replaces all six decisions, and an incorrect one. */

import {
  type Decisions,
  type Design,
  defineDesign,
  type FunctionLoad,
  type NodeChoice,
  type PendingBatch,
  type ReplicaChoice,
  type ShardReports,
} from "bokisim/system";

const batching: Decisions = {
  reportDelay: ({ records, untilTickNanos }: PendingBatch) => (records >= 4 ? 0 : Math.min(untilTickNanos, 50_000)),
  cutDelay: ({ choose }: PendingBatch) => 20_000 + choose(10_000),
};

const eager: Design = defineDesign({
  name: "eager",
  ...batching,
  orderedCount: ({ replicaCounts }: ShardReports) => Math.min(...replicaCounts),
  readReplica: ({ replicas, engine, turn }: ReplicaChoice) => (engine + turn) % replicas.length,
  pickNode({ nodes, loads, logBook, turn, choose }: NodeChoice) {
    const [first, second] = [(logBook + turn) % nodes.length, choose(nodes.length)];
    return loads[first]! <= loads[second]! ? first : second;
  },
  concurrencyLimit: ({ functionName, ratePerSecond, latencyNanos, estimate, minWorkers, maxWorkers }: FunctionLoad) =>
    functionName !== "Shop" || estimate === undefined
      ? maxWorkers
      : Math.min(maxWorkers, Math.max(minWorkers, 4, Math.ceil((ratePerSecond * latencyNanos) / 1e9))),
  waives: ["I13"],
});

/** Has a bug: it orders a record that only one replica has. */
const fastest = defineDesign({
  name: "fastest",
  orderedCount: ({ replicaCounts }) => Math.max(...replicaCounts),
  waives: ["A3", "D1.every"],
});

export default [eager, fastest];
