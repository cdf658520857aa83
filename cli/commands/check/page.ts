/** `bokisim check --out`: writes the result as an HTML page with a diagram. */

import {
  anomalyCounterexample,
  type Counterexample,
  violationCounterexample,
  wholeHistory,
} from "../../../reports/histories/counterexample.ts";
import { writeHistoryReport } from "../../../reports/histories/page.ts";
import type { PictureOptions } from "../../../reports/render/pictures.ts";
import { type Checked, isCheckerOutcome } from "./file.ts";
import { checkJson } from "./json.ts";
import { verdictText } from "./text.ts";

export function writeCheck(checked: Checked, directory: string, pictures: PictureOptions): Promise<string> {
  const { file, history, notes } = checked;
  const verdict = verdictText(checked);
  const report = {
    file,
    verdict,
    clock: history.clock,
    counterexamples: counterexamplesOf(checked, verdict),
    notes,
  };
  return writeHistoryReport({ ...report, json: checkJson(checked) }, directory, pictures);
}

function counterexamplesOf({ history, found }: Checked, verdict: string): readonly Counterexample[] {
  const counterexamples = isCheckerOutcome(found)
    ? found.checkerResult.anomalies.flatMap((anomaly) => anomalyCounterexample(history, anomaly) ?? [])
    : found.violation === undefined
      ? []
      : [violationCounterexample(history, found.violation.explanation)];
  return counterexamples.length > 0 ? counterexamples : [wholeHistory(history, verdict) ?? []].flat();
}
