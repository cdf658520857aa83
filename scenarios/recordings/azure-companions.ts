/** Joins Azure 2019's tables of durations and memory to the functions of an invocation table. */

import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { keyOf } from "./columns.ts";
import { columnOf } from "./datasets.ts";
import { numberReader } from "./numbers.ts";
import type { RecordedFunction, RecordingOptions } from "./recording.ts";
import { isMissing, nameAt, reject, type Table, textAt, warn } from "./table.ts";

const INVOCATIONS = "invocations_per_function_md";
const PUBLISHED_NAMES = { durations: "function_durations_percentiles", memory: "app_memory_percentiles" };

/** Returns the path in the options, or else the file that has the published name and the same day. */
export function companionPath(
  file: string,
  kind: "durations" | "memory",
  options: RecordingOptions,
): string | undefined {
  if (options[kind] !== undefined || !basename(file).includes(INVOCATIONS)) return options[kind];
  const name = basename(file).replace(INVOCATIONS, PUBLISHED_NAMES[kind]).replace(/\.gz$/, "");
  return [name, `${name}.gz`]
    .map((candidate) => join(dirname(file), candidate))
    .find((path) => existsSync(path));
}

function requireColumn(table: Table, name: string): number {
  const column = columnOf(table.header, keyOf(name));
  return column >= 0
    ? column
    : reject(
        table.file,
        undefined,
        `the column ${name} is missing. Expected a companion file of Azure Functions 2019.`,
      );
}

export function withDurations(
  functions: readonly RecordedFunction[],
  names: readonly string[],
  table: Table,
  options: RecordingOptions,
): RecordedFunction[] {
  const app = requireColumn(table, "HashApp");
  const func = requireColumn(table, "HashFunction");
  const average = requireColumn(table, "Average");
  const percentiles = table.header
    .map((cell, column) => ({
      column,
      quantile: Number(/^percentileaverage(\d+)$/.exec(keyOf(cell))?.[1]) / 100,
    }))
    .filter(({ quantile }) => quantile <= 1)
    .sort((a, b) => a.quantile - b.quantile);
  const numeric = [average, ...percentiles.map(({ column }) => column)];
  const numbers = numberReader(table, numeric, options);
  const indexes = new Map(names.map((name, index) => [name, index]));
  const result = [...functions];
  table.scan([app, func, ...numeric], (cells, line) => {
    const index = indexes.get(`${nameAt(cells, app)}/${nameAt(cells, func)}`);
    // One unusable row among thousands should not make the file unreadable. The warning below counts it.
    const usable = (column: number): boolean =>
      !isMissing(textAt(cells, column)) && !textAt(cells, column).startsWith("-");
    if (index === undefined || !usable(average)) return;
    const nanosAt = (column: number): number =>
      Math.round(numbers.read(textAt(cells, column), line, column) * 1e6);
    const quantiles = percentiles
      .filter(({ column }) => usable(column))
      .map(({ column, quantile }) => ({ quantile, nanos: nanosAt(column) }));
    const ascending = quantiles.every(({ nanos }, at) => at === 0 || nanos >= quantiles[at - 1]!.nanos);
    const complete = ascending && quantiles[0]?.quantile === 0 && quantiles.at(-1)?.quantile === 1;
    result[index] = {
      ...functions[index]!,
      meanDurationNanos: nanosAt(average),
      ...(complete ? { durationQuantiles: quantiles } : {}),
    };
  });
  const missing = result.filter(({ meanDurationNanos }) => meanDurationNanos === undefined).length;
  if (missing > 0) warn(table, `${missing} of ${result.length} functions have no duration in this file.`);
  return result;
}

export function withMemory(
  functions: readonly RecordedFunction[],
  table: Table,
  options: RecordingOptions,
): RecordedFunction[] {
  const app = requireColumn(table, "HashApp");
  const average = requireColumn(table, "AverageAllocatedMb");
  const numbers = numberReader(table, [average], options);
  const bytes = new Map<string, number>();
  table.scan([app, average], (cells, line) => {
    const text = textAt(cells, average);
    if (!isMissing(text))
      bytes.set(nameAt(cells, app), Math.round(numbers.read(text, line, average) * 2 ** 20));
  });
  const missing = functions.filter(({ application }) => !bytes.has(application)).length;
  if (missing > 0)
    warn(table, `${missing} of ${functions.length} functions have no memory size in this file.`);
  return functions.map((entry) => {
    const memoryBytes = bytes.get(entry.application);
    return memoryBytes === undefined ? entry : { ...entry, memoryBytes };
  });
}
