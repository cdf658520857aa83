/** The API for writing a result to files, in the same way as the commands do. */

import type { CapacityResult } from "../../experiments/capacity/capacity.ts";
import type { ComparisonResult } from "../../experiments/compare/comparison.ts";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { questionOf } from "../../experiments/sweep/question.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";
import {
  SHARED_EXPERIMENT_OPTIONS,
  warnOfUnknownOptions,
} from "../../models/system/user-code/option-names.ts";
import type { Explanation } from "../../scenarios/tracing/explanation.ts";
import type { SpaceTime } from "../../scenarios/tracing/space-time.ts";
import { writeSweep } from "../export/sweep-files.ts";
import type { PictureOptions } from "../render/pictures.ts";
import { writeReport } from "../render/write.ts";
import { writeExplanation } from "./inspection/explain-page.ts";
import { writeSpaceTime } from "./inspection/space-time-page.ts";
import { writeCapacity } from "./studies/capacity-page.ts";
import { writeComparison } from "./studies/comparison-page.ts";

/** A result that `report` can write: that of any experiment in this package, except process states. */
export type Reported =
  ScenarioResult | ComparisonResult | SweepResult | CapacityResult | Explanation | SpaceTime;

/** Options of `report`. */
export interface ReportOptions {
  /** Also writes the charts as PNG. */
  readonly png?: boolean | undefined;
  /** For a sweep, the metric that its charts show, such as `append.p99`. */
  readonly metric?: string | undefined;
}

/**
 * Writes the data, a self-contained HTML page and the charts to a directory. Returns the path of the page.
 * Throws, and changes nothing, if that would overwrite a file that bokisim did not write.
 */
export async function report(
  result: Reported,
  directory: string,
  options: ReportOptions = {},
): Promise<string> {
  warnOfUnknownOptions("report", options, { png: true, metric: true }, SHARED_EXPERIMENT_OPTIONS);
  const { metric, ...pictures } = options;
  return write(withFormatFirst(result), directory, pictures, metric);
}

/** A JSON file is recognised by its first field, and a program may have reordered the fields of its result. */
const withFormatFirst = (result: Reported): Reported => Object.assign({ format: result?.format }, result);

async function write(
  result: Reported,
  directory: string,
  pictures: PictureOptions,
  metric: string | undefined,
): Promise<string> {
  switch (result.format) {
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
        "report: unsupported value. Expected the result of simulate, compare, sweep or another experiment.",
      );
  }
}
