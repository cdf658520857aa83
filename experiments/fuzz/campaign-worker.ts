/** The worker side of a campaign: runs batches, shrinks failing cases, and searches for injected bugs. */

import { fuzzTargetOf } from "../../models/registry.ts";
import { drawCase } from "../../scenarios/cases/generate-case.ts";
import { shrinkCase } from "../../scenarios/cases/shrink.ts";
import { onThread } from "../runner/on-thread.ts";
import { runBatch } from "./batch.ts";
import type { CampaignTask } from "./campaign-work.ts";
import { hunt } from "./hunt.ts";

export default onThread<CampaignTask, unknown>((task) => {
  switch (task.kind) {
    case "batch":
      return runBatch(task.campaign, task.from, task.count, task.untilFailure);
    case "shrink": {
      const { campaign, run, failure, attempts } = task;
      const system = fuzzTargetOf(campaign);
      return shrinkCase(system, drawCase(system, campaign, run), failure, {
        attempts,
        fixed: campaign.given.settings,
      });
    }
    case "hunt":
      return hunt(task);
  }
});
