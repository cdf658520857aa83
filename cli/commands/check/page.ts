/** `bokisim check --out`: writes the result as an HTML page with a diagram. */

import { writeHistoryReport } from "../../../reports/histories/page.ts";
import { anomalyStory, type Story, violationStory, wholeStory } from "../../../reports/histories/counterexample.ts";
import type { PictureOptions } from "../../../reports/render/pictures.ts";
import { type Checked, isJudged } from "./file.ts";
import { checkJson } from "./json.ts";
import { verdictText } from "./text.ts";

export function writeCheck(checked: Checked, directory: string, pictures: PictureOptions): Promise<string> {
  const { file, history, notes } = checked;
  const verdict = verdictText(checked);
  const report = { file, verdict, clock: history.clock, stories: storiesOf(checked, verdict), notes };
  return writeHistoryReport({ ...report, json: checkJson(checked) }, directory, pictures);
}

function storiesOf({ history, found }: Checked, verdict: string): readonly Story[] {
  const stories = isJudged(found)
    ? found.judgement.anomalies.flatMap((anomaly) => anomalyStory(history, anomaly) ?? [])
    : found.violation === undefined
      ? []
      : [violationStory(history, found.violation.explanation)];
  return stories.length > 0 ? stories : [wholeStory(history, verdict) ?? []].flat();
}
