import { expect, test } from "vitest";
import { NO_ACTIVITY } from "../../../experiments/fuzz/activity.ts";
import { runCampaign } from "../../../experiments/fuzz/campaign.ts";
import type { CampaignTask } from "../../../experiments/fuzz/campaign-work.ts";
import { type Workers, WorkLost } from "../../../experiments/runner/workers.ts";
import { fuzzTargetOf } from "../../../models/registry.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";

test("if a batch crashes its process, the campaign isolates the responsible run and its case", async () => {
  const campaign = { system: "boki", seed: 5, mutation: "none", calm: false, given: {} };
  const stretches: string[] = [];
  const workers: Workers = {
    async perform<Task, Result>(_: unknown, task: Task): Promise<Result> {
      const { from, count } = task as CampaignTask & { readonly kind: "batch" };
      stretches.push(`${from}+${count}`);
      if (from <= 12 && 12 < from + count) throw new WorkLost("it ended with SIGKILL");
      const sums = { events: 1, simulatedNanos: 1, settledNanosMax: 0, injected: {}, succeeded: 1 };
      return { runs: count, marks: {}, failed: [], activity: NO_ACTIVITY, ...sums } as Result;
    },
  };
  const options = { runs: 30, jobs: 1, shrinkAttempts: 1, workers };
  await expect(runCampaign(campaign, options)).rejects.toMatchObject({
    name: "CaseLost",
    run: 12,
    case: drawCase(fuzzTargetOf(campaign), campaign, 12),
    message: expect.stringContaining("SIGKILL"),
  });
  expect(stretches).toEqual(["0+10", "10+10", "10+1", "11+1", "12+1"]);
});
