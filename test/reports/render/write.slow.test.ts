import fs, {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parquetReadObjects } from "hyparquet";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { writeExplanation } from "../../../reports/documents/inspection/explain-page.ts";
import { otlpJson } from "../../../reports/export/trace-otlp.ts";
import { perfettoJson } from "../../../reports/export/trace-perfetto.ts";
import { writeWithPictures } from "../../../reports/render/pictures.ts";
import { writeReport } from "../../../reports/render/write.ts";
import { EXPLANATION } from "../explanation-fixture.ts";
import { namedVariantsResult, quickstartResult } from "../fixture.ts";
import { traced } from "../trace-fixture.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-report-"));
afterAll(() => rmSync(directory, { recursive: true }));

describe("a written report", () => {
  test("has a result that reads back equal, a page and charts", async () => {
    const result = quickstartResult();
    const written = await writeReport(result, join(directory, "new", "place"));
    expect(JSON.parse(readFileSync(written.resultJson, "utf8"))).toEqual(result);
    expect(readFileSync(written.reportHtml, "utf8")).toMatch(/^<!doctype html>/);
    expect(written.chartSvgs).toContain(join(directory, "new", "place", "charts", "latency-cdf.svg"));
    for (const path of written.chartSvgs) expect(readFileSync(path, "utf8")).toMatch(/^<svg/);
  });

  test("reads no package file, because the package may have been updated during the run", async () => {
    const { readFileSync: read } = fs;
    const replace = (by: typeof read): void => {
      fs.readFileSync = by;
      syncBuiltinESMExports();
    };
    onTestFinished(() => replace(read));
    replace((() => {
      throw new Error("it is gone");
    }) as never);
    const { reportHtml } = await writeReport(quickstartResult(), join(directory, "updated"));
    expect(existsSync(reportHtml)).toBe(true);
  });

  test("has its operations as CSV and as Parquet, with the same numbers", async () => {
    const result = namedVariantsResult();
    const place = join(directory, "tables");
    await writeReport(result, place);
    const operations = result.variants.flatMap((variant) =>
      variant.operations.map((operation) => ({ variant: variant.variant, ...operation })),
    );
    const [titles, ...lines] = readFileSync(join(place, "operations.csv"), "utf8").trim().split("\r\n");
    expect(titles).toMatch(
      /^scenario,variant,settings,replications,operation,count,.*p99Nanos,p99NanosLow,p99NanosHigh/,
    );
    expect(lines).toHaveLength(operations.length);
    const bytes = readFileSync(join(place, "operations.parquet"));
    const file = bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.byteLength) as ArrayBuffer;
    const rows = await parquetReadObjects({ file });
    expect(
      rows.map(({ variant, operation, count, p99Nanos, p99NanosLow }) => [
        variant,
        operation,
        Number(count),
        p99Nanos,
        p99NanosLow,
      ]),
    ).toEqual(
      operations.map(({ variant, operation, count, p99Nanos }) => [
        variant,
        operation,
        count,
        p99Nanos.mean,
        p99Nanos.low,
      ]),
    );
  });

  test("has empty cells for unknown intervals", async () => {
    const result = quickstartResult();
    const variants = result.variants.map((variant) => ({
      ...variant,
      operations: variant.operations.map((each) => ({
        ...each,
        p50Nanos: { mean: 1, low: null, high: null },
      })),
    }));
    const place = join(directory, "bare");
    await writeReport({ ...result, variants }, place);
    const bytes = readFileSync(join(place, "operations.parquet"));
    const file = bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.byteLength) as ArrayBuffer;
    for (const row of await parquetReadObjects({ file })) expect(row.p50NanosLow).toBe(null);
  });

  test("removes the charts of an earlier result", async () => {
    const place = join(directory, "again");
    const first = await writeReport(quickstartResult(), place);
    const second = await writeReport(namedVariantsResult(), place);
    expect(first.chartSvgs.some(existsSync)).toBe(false);
    expect(second.chartSvgs.every(existsSync)).toBe(true);
  });

  test("is consistent if two results are written concurrently", async () => {
    const place = join(directory, "both");
    const named = (scenario: string) => ({ ...quickstartResult(), scenario });
    await Promise.all(["one", "two", "three"].map((name) => writeReport(named(name), place)));
    const { scenario } = JSON.parse(readFileSync(join(place, "result.json"), "utf8"));
    expect(readFileSync(join(place, "report.html"), "utf8")).toContain(`<h1>${scenario}</h1>`);
    expect(readFileSync(join(place, "operations.csv"), "utf8")).toContain(`\n${scenario},`);
    expect(readdirSync(place)).toHaveLength(5);
  });

  test("keeps the files that could be written if another one fails", async () => {
    const place = join(directory, "undrawn");
    const fail = () => {
      throw new Error("no memory");
    };
    const files = { "result.json": () => "{}", "report.html": () => "<p>" };
    await expect(writeWithPictures(place, files, fail, {})).rejects.toThrow("no memory");
    expect(readdirSync(place).sort()).toEqual(["charts", "report.html", "result.json"]);
  });

  test("keeps no file of an earlier result if the remaining writes fail", async () => {
    const place = join(directory, "cut-off");
    await writeReport(quickstartResult(), place, { png: true });
    writeFileSync(
      join(place, "trace.perfetto.json"),
      perfettoJson(traced("steps").trace, "earlier", "0.2.0"),
    );
    const [variant] = quickstartResult().variants;
    // Simulates a full disk or a killed process.
    const undrawable = { ...variant!, digests: ["later"], operations: undefined as never };
    await expect(writeReport({ ...quickstartResult(), variants: [undrawable] }, place)).rejects.toThrow();
    expect(readdirSync(place).sort()).toEqual(["charts", "result.json"]);
    expect(readdirSync(join(place, "charts"))).toEqual([]);
  });

  test("keeps the user's own images", async () => {
    const place = join(directory, "paper");
    const { chartSvgs } = await writeReport(quickstartResult(), place);
    const kept = ["sketch.svg", "latency.png", "latency-before.svg"].map((name) =>
      join(place, "charts", name),
    );
    for (const file of kept) writeFileSync(file, "<svg>");
    copyFileSync(chartSvgs[0]!, kept[2]!);
    await writeReport(namedVariantsResult(), place);
    expect(kept.filter(existsSync)).toEqual(kept);
  });

  test("keeps its charts if another command writes to the same directory", async () => {
    const place = join(directory, "shared");
    const { chartSvgs } = await writeReport(quickstartResult(), place);
    await writeWithPictures(place, { "sweep.json": () => "{}" }, () => [], {});
    expect(chartSvgs.filter(existsSync)).toEqual(chartSvgs);
  });

  test("removes the PNGs of an earlier result if none are requested", async () => {
    const place = join(directory, "pixels");
    await writeExplanation(EXPLANATION, place, { png: true });
    expect(existsSync(join(place, "explanation.png"))).toBe(true);
    await writeExplanation(EXPLANATION, place);
    expect(existsSync(join(place, "explanation.png"))).toBe(false);
  });

  test("removes explanations of another run", async () => {
    const place = join(directory, "explained");
    const result = quickstartResult();
    const digest = result.variants[0]!.digests[0]!;
    const writeBeside = async (of: string): Promise<string[]> => {
      await writeExplanation({ ...EXPLANATION, digest: of }, place);
      writeFileSync(join(place, "trace.perfetto.json"), perfettoJson(traced("steps").trace, of, "0.2.0"));
      writeFileSync(join(place, "space-time.json"), "{}");
      await writeReport(result, place);
      return readdirSync(place).filter((file) => /^(explanation|trace|space)/.test(file));
    };
    expect(await writeBeside(digest)).toEqual([
      "explanation.html",
      "explanation.json",
      "explanation.svg",
      "space-time.json",
      "trace.perfetto.json",
    ]);
    // The user's own files are kept.
    expect(await writeBeside("of another run")).toEqual(["space-time.json"]);
  });

  test("removes an empty trace, which identifies no run", async () => {
    const place = join(directory, "empty-trace");
    const file = join(place, "trace.otlp.json");
    const stays = async (text: string): Promise<boolean> => {
      mkdirSync(place, { recursive: true });
      writeFileSync(file, text);
      await writeReport(quickstartResult(), place);
      return existsSync(file);
    };
    expect(await stays(otlpJson({ ...traced("steps").trace, operations: [] }, "other", "0.2.0"))).toBe(false);
    expect(await stays('{"resourceSpans":[{"scopeSpans":[]}]}\n')).toBe(true);
  });
});
