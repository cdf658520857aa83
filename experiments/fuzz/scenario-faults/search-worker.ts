/** The worker side of a fault search. */

import { onThread } from "../../runner/on-thread.ts";
import { listSingleFaults } from "./placements.ts";
import type { SearchTask } from "./search-work.ts";
import { runTrials, shrinkTrial } from "./trials.ts";

export default onThread<SearchTask, unknown>((task) => {
  switch (task.kind) {
    case "pilot":
      return listSingleFaults(task.space, task.seed);
    case "batch":
      return runTrials(task.space, task.seed, task.from, task.count, task.untilFailure);
    case "shrink":
      return shrinkTrial(task.space, task.trial, task.failure, task.attempts);
  }
});
