/** For programs: whatever was found out as files, as the commands write them. */

import type { CapacityResult } from "../../experiments/capacity/capacity.ts";
import type { ComparisonResult } from "../../experiments/compare/comparison.ts";
import type { ScenarioResult } from "../../experiments/run/result.ts";
import { questionOf, type SweepResult } from "../../experiments/sweep/sweep.ts";
import type { Explanation } from "../../scenarios/tracing/explanation.ts";
import type { SpaceTime } from "../../scenarios/tracing/space-time.ts";
import { writeSweep } from "../export/sweep-files.ts";
import { writeReport } from "../render/write.ts";
import { writeCapacity } from "./capacity-page.ts";
import { writeComparison } from "./comparison-page.ts";
import { writeExplanation } from "./explain-page.ts";
import { writeSpaceTime } from "./space-time-page.ts";

/** What `report` writes: whatever the functions of this package answer with, but for states. */
export type Reported =
  | ScenarioResult
  | ComparisonResult
  | SweepResult
  | CapacityResult
  | Explanation
  | SpaceTime;

/** What a report looks like. */
export interface ReportOptions {
  /** Pictures also as PNG, for programs that want pixels. */
  readonly png?: boolean | undefined;
  /** Of a sweep: what its charts show, such as `append.p99`. */
  readonly metric?: string | undefined;
}

/** Writes the data, a page that opens offline and its pictures to a directory; returns the path of the page. */
export async function report(
  result: Reported,
  directory: string,
  { metric, ...pictures }: ReportOptions = {},
): Promise<string> {
  switch (result?.format) {
    case "bokisim-result-1":
      return (await writeReport(result, directory, pictures)).reportHtml;
    case "bokisim-comparison-1":
      return writeComparison(result, directory, pictures);
    case "bokisim-sweep-1":
      return writeSweep(result, questionOf(result, metric), directory, pictures);
    case "bokisim-capacity-1":
      return writeCapacity(result, directory, pictures);
    case "bokisim-explanation-1":
      return (await writeExplanation(result, directory, pictures)).html;
    case "bokisim-space-time-1":
      return writeSpaceTime(result, directory, pictures);
    default:
      throw new TypeError(
        "this is nothing that there is a report of: what simulate, compare and others answer with is wanted",
      );
  }
}
