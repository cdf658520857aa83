/** An application whose auditor reads from the log what became of each message of a queue. */

import { readFileSync } from "node:fs";
import { defineFunctions, type FunctionSteps, measured, now, readNext } from "../../api/functions.ts";
import { vacuumedTags } from "../../models/libraries/queue/measured.ts";

/** Reads a whole shard and records each message as `popped`, `confirmed` or `left`. */
function* audit(shard: number): FunctionSteps<void> {
  const { queue, pushes } = vacuumedTags(shard);
  const waiting: number[] = [];
  const taken = new Map<number, number>();
  let confirmed = 0;
  let popped = 0;
  for (let at = 0; ;) {
    const entry = yield* readNext(queue, at);
    if (entry === undefined) break;
    const { seqnum, record } = entry;
    at = seqnum + 1;
    const { queue: what, take = 0 } = (record.value ?? {}) as { queue?: string; take?: number };
    if (record.tags.includes(pushes)) waiting.push(seqnum);
    else if (what === undefined) popped += waiting.splice(0, 1).length;
    else if (what === "take" && waiting.length > 0) taken.set(seqnum, waiting.sort((a, b) => a - b).shift()!);
    else if (what !== "take" && taken.has(take)) {
      if (what === "confirm") confirmed++;
      else waiting.push(taken.get(take)!);
      taken.delete(take);
    }
  }
  const since = yield* now();
  for (let i = 0; i < popped; i++) yield* measured("popped", since);
  for (let i = 0; i < confirmed; i++) yield* measured("confirmed", since);
  for (let i = 0; i < waiting.length + taken.size; i++) yield* measured("left", since);
}

const SHARDS_MAX = 16;

export default defineFunctions({
  audit: {
    description: "Says what has become of all messages.",
    *run() {
      for (let shard = 0; shard < SHARDS_MAX; shard++) yield* audit(shard);
    },
  },
});

export const application = readFileSync("scenarios/apps/queues.yaml", "utf8")
  .replace("requests:\n", "requests:\n  audit: { call: Auditor.Audit }\n")
  .replace(
    "functions:\n",
    "functions:\n  Auditor: { language: go, methods: { Audit: { steps: [{ run: audit }] } } }\n",
  )
  .replace("mixes:\n", "mixes:\n  auditor: { audit: 100% }\n");
