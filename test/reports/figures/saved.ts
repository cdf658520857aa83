/** Writes saved results whose true contents the tests know, and runs `plot` on them. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Papa from "papaparse";
import { expect, onTestFinished } from "vitest";
import { command } from "../../cli/command.ts";

export function scratch() {
  const directory = mkdtempSync(join(tmpdir(), "bokisim-plot-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export function save(directory, name, file, content) {
  mkdirSync(join(directory, name), { recursive: true });
  writeFileSync(join(directory, name, file), JSON.stringify(content));
  return name;
}

const UNITS = { ns: 1, µs: 1e3, ms: 1e6, s: 1e9, min: 60e9, "/s": 1, "k/s": 1e3, "%": 0.01, B: 1, "": 1 };

/** Runs `plot`, and returns the rows of its CSV file with the numbers in base units. */
export async function plotted(directory, args) {
  const { status, out, err } = await command(directory, ["plot", ...args, "--out", "plotted.csv"]);
  expect(status, `${args.join(" ")}\n${err}`).toBe(0);
  const text = readFileSync(join(directory, "plotted.csv"), "utf8");
  const rows = Papa.parse(text, { header: true, skipEmptyLines: true }).data.map((row) => {
    const numbers = (axis) =>
      [axis, `${axis}_low`, `${axis}_high`].map((column) =>
        row[column] ? digits(Number(row[column]) * UNITS[row[`${axis}_unit`]]) : null,
      );
    return { ...row, shown: row, x: numbers("x"), y: numbers("y") };
  });
  return { rows, out };
}

/** Rounds away the error of converting a unit. */
export const digits = (value) => (value === null ? null : Number(value.toPrecision(12)));

export const triple = ({ mean, low, high }) => [mean, low, high].map(digits);

const around = (mean, spread) => ({
  mean,
  low: spread ? Number((mean * (1 - spread)).toPrecision(8)) : null,
  high: spread ? Number((mean * (1 + 2 * spread)).toPrecision(8)) : null,
});

/** The pooled percentiles differ from the means over replications, so that a test can tell which is drawn. */
export function operation(name, { perSecond, p50, p99, spread = 0, failed = 0 }) {
  const pooled = (value) => {
    const { low, high } = around(value, spread);
    return { value, low, high };
  };
  return {
    operation: name,
    count: 10_000,
    failed,
    unknown: 0,
    throughputPerSecond: around(perSecond, spread),
    meanNanos: around(p50 * 1.1, spread),
    p50Nanos: around(p50 * 0.97, spread),
    p90Nanos: around(p99 * 0.7, spread),
    p99Nanos: around(p99 * 0.9, spread),
    p999Nanos: around(p99 * 1.5, spread),
    maxNanos: around(p99 * 2, spread),
    pooled: {
      p50Nanos: pooled(p50),
      p75Nanos: pooled(p50),
      p90Nanos: pooled(p99),
      p95Nanos: pooled(p99),
      p99Nanos: pooled(p99),
      p999Nanos: null,
      maxNanos: p99 * 3,
    },
    cdf: [
      { latencyNanos: p50 / 2, share: 0.01 },
      { latencyNanos: p50, share: 0.5 },
      { latencyNanos: p99, share: 0.99 },
      { latencyNanos: p99 * 3, share: 1 },
    ],
  };
}

export const variant = (name, settings, operations, more = {}) => ({
  variant: name,
  settings,
  replications: 1,
  digests: ["0"],
  seeds: [1],
  events: 1,
  operations,
  stations: [],
  bottleneck: "",
  messages: [],
  caches: [],
  counters: {},
  series: {
    intervalNanos: 1e8,
    operations: operations.map(({ operation, throughputPerSecond: { mean } }) => ({
      operation,
      completedPerSecond: [mean / 2, mean, 0, mean],
      p50Nanos: [1e6, 2e6, null, 1e6],
      p99Nanos: [3e6, 9e7, null, 3e6],
    })),
    stations: [],
  },
  anatomy: [],
  expectations: [],
  violations: [],
  violationCounts: {},
  warnings: [],
  ...more,
});

export const result = (variants, text = "name: study", set = []) => ({
  format: "bokisim-result-1",
  bokisimVersion: "0.17.0",
  scenario: "study",
  summary: "",
  file: "study.yaml",
  source: { text, set },
  seed: 1,
  warmupNanos: 1e8,
  durationNanos: 3e8,
  checked: false,
  invariantsChecked: false,
  variants,
  held: true,
});
