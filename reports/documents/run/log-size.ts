import type { ScenarioResult } from "../../../experiments/result/result.ts";
import { COLLECT_OPERATION } from "../../../models/system/run/operation-names.ts";
import { formatBytes, listed } from "../../render/format.ts";

/** States the largest size of each variant's live log, if any variant has garbage collection. */
export function logSizeSentences({ variants }: ScenarioResult): string[] {
  const operations = variants.flatMap((each) => each.operations);
  if (!operations.some(({ operation }) => operation === COLLECT_OPERATION)) return [];
  const peaks = variants.flatMap(({ variant, series: { logSize } }) => {
    if (!logSize?.bytes.every((each) => each !== null)) return [];
    return formatBytes(Math.max(0, ...logSize.bytes)) + (variants.length > 1 ? ` in "${variant}"` : "");
  });
  const which = variants.some(({ replications }) => replications > 1) ? " of the first replication" : "";
  return peaks.length === 0 ? [] : [`The live log${which} peaked at ${listed(peaks)}.`];
}
