/**
 * Starts the long test files first, so that no core idles at the end of a run. Without the times of an earlier run,
 * Vitest goes by a file's size, and these files are short for the work that they do.
 */

import { BaseSequencer, type TestSpecification } from "vitest/node";

/** The longest file of each project comes first. */
const LONG = [
  "package/package.slow",
  "bench/search.slow",
  "experiments/import/fit.slow",
  "experiments/reuse/edits.slow",
  "package/tutorials.slow",
  "play/browser.slow",
  "compatibility/declarations.slow",
  "sim/explore/teaching.slow",
  "play/session.slow",
  "cli/output.slow",
  "cli/cache.slow",
  "experiments/faults/audit/audit.slow",
  "experiments/runner/queue/queue.slow",
  "reports/pages-browser.slow",
  "models/system/fault-model.slow",
  "models/nightcore-boki/fuzz/campaign.slow",
  "scenarios/collection.slow",
  "docs/contributing.slow",
  "validation/accuracy.slow",
  "api/testing/clients/stored-callbacks.isolated.slow",
  "experiments/capacity/ratio.isolated.slow",
  "experiments/capacity/known-answers.isolated.slow",
  "experiments/faults/partial-faults.isolated.slow",
  "docs/readme",
  "cli/every-command",
];

function rankOf({ moduleId }: TestSpecification): number {
  const index = LONG.findIndex((name) => moduleId.endsWith(`/test/${name}.test.ts`));
  return index < 0 ? LONG.length : index;
}

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
    // The files of one project must stay together, because they share processes.
    return [...Map.groupBy(sorted, ({ project }) => project.name).values()].flat();
  }
}
