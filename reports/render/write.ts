/** Writes a result to a directory: the data, the page and the pictures. */

import { open, rm } from "node:fs/promises";
import { join } from "node:path";
import type { ScenarioResult } from "../../experiments/run/result.ts";
import { comparisonCharts, variantCharts } from "../charts/all.ts";
import { operationColumns } from "../documents/operations.ts";
import { resultJson } from "../export/result-json.ts";
import { csvOf, parquetOf } from "./columns.ts";
import { renderHtml } from "./html.ts";
import { type PictureOptions, removePicture, writeWithPictures } from "./pictures.ts";

export interface WrittenReport {
  readonly directory: string;
  readonly resultJson: string;
  readonly reportHtml: string;
  readonly chartSvgs: readonly string[];
}

/**
 * Writes `result.json`, `operations.csv` and `.parquet`, `report.html` and `charts/*.svg` (and `.png`). With several variants the
 * pictures are those of the comparison. What other commands wrote there of another run is removed.
 */
export async function writeReport(
  result: ScenarioResult,
  directory: string,
  pictures: PictureOptions = {},
): Promise<WrittenReport> {
  const charts = () =>
    result.variants.length === 1 ? variantCharts(result, result.variants[0]!) : comparisonCharts(result);
  const files = {
    "result.json": () => resultJson(result),
    "report.html": () => renderHtml(result),
    "operations.csv": () => csvOf(operationColumns(result)),
    "operations.parquet": () => parquetOf([() => operationColumns(result)]),
  };
  const digests = result.variants.flatMap((variant) => variant.digests);
  const chartSvgs = await writeWithPictures(directory, files, charts, pictures, () =>
    removeOthers(directory, digests),
  );
  return {
    directory,
    resultJson: join(directory, "result.json"),
    reportHtml: join(directory, "report.html"),
    chartSvgs,
  };
}

/** What is written beside a report to explain its run: data, and mostly a page and a picture. */
const BESIDE = ["explanation", "space-time", "trace.perfetto", "trace.otlp"];
/** The data begins with the digest of the run, and who made it. */
const BEGINNING_BYTES = 16_384;
/** OTLP has no place for either where there is no span. Nothing is lost with it, whichever run it is of. */
const EMPTY_OTLP = '{"resourceSpans":[]}\n';

async function removeOthers(directory: string, digests: readonly string[]): Promise<void> {
  for (const name of BESIDE) {
    const path = join(directory, name);
    const beginning = await beginningOf(`${path}.json`);
    const isOurs = beginning.includes("bokisim") || (name === "trace.otlp" && beginning === EMPTY_OTLP);
    if (!isOurs || digests.some((each) => beginning.includes(each))) continue;
    for (const file of [`${path}.json`, `${path}.html`]) await rm(file, { force: true });
    await removePicture(path);
  }
}

/** Empty where there is no such file. */
async function beginningOf(file: string): Promise<string> {
  try {
    const handle = await open(file);
    try {
      const { buffer, bytesRead } = await handle.read(Buffer.alloc(BEGINNING_BYTES));
      return buffer.toString("utf8", 0, bytesRead);
    } finally {
      await handle.close();
    }
  } catch {
    return "";
  }
}
