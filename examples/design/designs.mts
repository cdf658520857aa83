import { defineDesign } from "bokisim/system";

/** Orders a record once a majority of its storage replicas has it. */
const majority = defineDesign({
  name: "majority",
  orderedCount: ({ replicaCounts }) => [...replicaCounts].sort((a, b) => b - a)[replicaCounts.length >> 1]!,
  waives: ["A3"],
});

/** Reports progress and cuts as soon as there is a record to order. */
const onDemand = defineDesign({
  name: "on-demand",
  reportDelay: () => 0,
  cutDelay: () => 0,
});

/** Sends all calls of a LogBook to one engine, so that its records stay on that engine's shard. */
const fixedShard = defineDesign({
  name: "fixed-shard",
  pickNode: ({ nodes, logBook }) => logBook % nodes.length,
});

export default [majority, onDemand, fixedShard];
