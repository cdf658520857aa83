/** The worker side of a fault search. */

import { onThread } from "../../runner/on-thread.ts";
import type { SearchTask } from "./search-work.ts";
import { runTrials, shrinkTrial } from "./trials.ts";

export default onThread<SearchTask, unknown>((task) =>
  task.kind === "batch"
    ? runTrials(task.space, task.seed, task.from, task.count)
    : shrinkTrial(task.space, task.trial, task.failure, task.attempts),
);
