/** The tasks that a campaign gives to workers. */

import type { Campaign } from "../../models/system/fuzz/case.ts";
import type { Work } from "../runner/workers.ts";
import type { RunRange } from "./driver.ts";
import type { Hunt } from "./hunt.ts";

export type CampaignTask =
  | ({ readonly kind: "batch"; readonly campaign: Campaign } & RunRange)
  | {
      /** Shrinks the case of a run. */
      readonly kind: "shrink";
      readonly campaign: Campaign;
      readonly run: number;
      readonly failure: string;
      readonly attempts: number;
    }
  | ({ readonly kind: "hunt" } & Hunt);

export const CAMPAIGN: Work<CampaignTask, unknown> = {
  name: "campaign",
  module: new URL("./campaign-worker.ts", import.meta.url),
};
