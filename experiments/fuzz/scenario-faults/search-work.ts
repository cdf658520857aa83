/** The tasks that a fault search gives to workers. */

import type { Work } from "../../runner/workers.ts";
import type { RunRange } from "../driver.ts";
import type { FaultSpace, Trial } from "./fault-space.ts";

export type SearchTask =
  | { readonly kind: "pilot"; readonly space: FaultSpace; readonly seed: number }
  | ({ readonly kind: "batch"; readonly space: FaultSpace; readonly seed: number } & RunRange)
  | {
      readonly kind: "shrink";
      readonly space: FaultSpace;
      readonly trial: Trial;
      readonly failure: string;
      readonly attempts: number;
    };

export const FAULT_SEARCH: Work<SearchTask, unknown> = {
  name: "fault-search",
  module: new URL("./search-worker.ts", import.meta.url),
};
