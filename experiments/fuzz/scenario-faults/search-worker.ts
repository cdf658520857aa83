/** A thread of a search of faults. */

import { onThread } from "../../runner/on-thread.ts";
import type { SearchTask } from "./search-work.ts";
import { runStretch, shrinkTrial } from "./stretch.ts";

export default onThread<SearchTask, unknown>((task) =>
  task.kind === "stretch"
    ? runStretch(task.sought, task.seed, task.from, task.count)
    : shrinkTrial(task.sought, task.trial, task.failure, task.attempts),
);
