/** Writes the data, page and charts of a run. */

import { open, rm } from "node:fs/promises";
import { join } from "node:path";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { comparisonCharts, variantCharts } from "../charts/all.ts";
import { operationColumns } from "../documents/run/operations.ts";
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
 * Writes `result.json`, `operations.csv`, `operations.parquet`, `report.html` and `charts/`. With several
 * variants, the charts are those of the comparison. Explanations, diagrams and traces of other runs are
 * removed.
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

/** The base names of the files that `explain`, `spacetime` and `--trace` write next to a report. */
const COMPANION_FILES = ["explanation", "space-time", "trace.perfetto", "trace.otlp"];
/** The run's digest and the name "bokisim" appear within this many bytes from the start of those files. */
const BEGINNING_BYTES = 16_384;
/**
 * An OTLP trace without spans has neither the digest nor the name. It holds no data, so it is safe to remove.
 */
const EMPTY_OTLP = '{"resourceSpans":[]}\n';

async function removeOthers(directory: string, digests: readonly string[]): Promise<void> {
  for (const name of COMPANION_FILES) {
    const path = join(directory, name);
    const beginning = await beginningOf(`${path}.json`);
    const isOurs = beginning.includes("bokisim") || (name === "trace.otlp" && beginning === EMPTY_OTLP);
    if (!isOurs || digests.some((each) => beginning.includes(each))) continue;
    for (const file of [`${path}.json`, `${path}.html`]) await rm(file, { force: true });
    await removePicture(path);
  }
}

/** Returns the start of a file, or an empty string if it cannot be read. */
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
