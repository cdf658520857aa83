/** What threads do for a search of faults. */

import type { Work } from "../../runner/workers.ts";
import type { Sought, Trial } from "./sought.ts";

export type SearchTask =
  | {
      readonly kind: "stretch";
      readonly sought: Sought;
      readonly seed: number;
      readonly from: number;
      readonly count: number;
    }
  | {
      readonly kind: "shrink";
      readonly sought: Sought;
      readonly trial: Trial;
      readonly failure: string;
      readonly attempts: number;
    };

export const FAULT_SEARCH: Work<SearchTask, unknown> = {
  name: "fault-search",
  module: new URL("./search-worker.ts", import.meta.url),
};
