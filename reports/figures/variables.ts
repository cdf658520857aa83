/** Resolves the names of `--x` and `--y` to variables: metrics, totals such as `capacity`, and settings. */

import type { Estimate, SeriesResult } from "../../experiments/result/result.ts";
import { isWholeRequest, jointName } from "../../experiments/run/operation-order.ts";
import { ALL_REQUESTS } from "../../models/system/run/operation-names.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { measuredName } from "../../scenarios/format/measured/names.ts";
import {
  COSTS,
  definitionOf,
  isLatencyMetric,
  isMetric,
  METRICS,
  type Metric,
  type OperationMetric,
  parseMetric,
  shownMetric,
  shownWithDeadline,
  withPlainMetric,
} from "../../scenarios/format/metrics.ts";
import { guess } from "../../scenarios/format/problems.ts";
import { type Dimension, readQuantity } from "../charts/common/setting.ts";
import { distinctSettingWords } from "../charts/common/setting-words.ts";
import { type Cell, variedPaths } from "./arrange.ts";
import { CPU, exactly, type Measured } from "./saved/configuration.ts";

/** Something that an axis can show. */
export interface Variable {
  /** The name that users type, such as `append.p99`. */
  readonly name: string;
  readonly dimension: Dimension;
  /** The variable in words, from the specific to the general: `append`, `p99`, `latency`. */
  readonly words: readonly [subject: string, statistic: string, noun: string];
  /** The unit of plain numbers that have one. */
  readonly symbol?: string | undefined;
  /** For a metric. Its operation is that of `operationIn`. */
  readonly metric?: Metric;
  /** For a variable that only a time line can show: returns its value in each interval of a run. */
  samplesIn?(series: SeriesResult): {
    readonly intervalNanos: number;
    readonly values: readonly (number | null)[];
  };
  /** For a setting. */
  readonly path?: string;
  /** Returns the name with the cell's own operation, which differs between systems. */
  nameIn(cell: Cell): string;
  operationIn(cell: Cell): string | undefined;
  valueIn(cell: Cell): Estimate | undefined;
  measuredIn(cell: Cell): Measured | undefined;
}

const DIMENSIONS = { nanos: "nanos", perSecond: "rate", count: "number", fraction: "share" } as const;

export const dimensionOf = (metric: Metric): Dimension => DIMENSIONS[definitionOf(metric).unit];

const NOUNS: Readonly<Partial<Record<Metric, string>>> = {
  count: "completed operations",
  failed: "failed operations",
  unknown: "operations with unknown outcome",
  recovery: "recovery time",
  success: "success rate",
  ...Object.fromEntries(Object.entries(COSTS).map(([metric, { words }]) => [metric, words])),
};

/** The totals, by the last part of their names. */
const TOTALS: Readonly<Record<string, readonly [Dimension, noun: string, symbol?: string]>> = {
  load: ["rate", "offered load"],
  capacity: ["rate", "capacity"],
  internalCalls: ["share", "internal calls"],
  cpuUse: ["share", "CPU use of the worker nodes"],
  coldStarts: ["share", "cold starts"],
  memory: ["number", "memory (GiB·s)", "GiB·s"],
  busyMemory: ["number", "busy memory (GiB·s)", "GiB·s"],
  idleMemory: ["number", "idle memory (GiB·s)", "GiB·s"],
  started: ["number", "instances started"],
  evicted: ["number", "instances evicted"],
  rejected: ["number", "rejected calls"],
};

export const operationsIn = (cells: readonly Cell[]): string[] => [
  ...new Set(
    cells.flatMap(({ configuration }) =>
      configuration.runs.flatMap(({ operations }) => operations.map(({ operation }) => operation)),
    ),
  ),
];

const totalsIn = (cells: readonly Cell[]): string[] => [
  ...new Set(cells.flatMap(({ configuration }) => [...configuration.totals.keys()])),
];

/** Returns a setting as a variable, or undefined if its values are not numbers of one kind. */
export function settingVariable(path: string, cells: readonly Cell[]): Variable | undefined {
  const quantities = cells
    .filter(({ configuration }) => configuration.settings.has(path))
    .map(({ configuration }) => readQuantity(configuration.settings.get(path)));
  // A plain `0` is compatible with any unit.
  const dimensions = new Set(quantities.filter((each) => each?.value !== 0).map((each) => each?.dimension));
  const [dimension] = dimensions;
  if (dimensions.size !== 1 || dimension === undefined) return undefined;
  return {
    name: path,
    dimension,
    words: ["", "", wordsOfSetting(path, cells)],
    path,
    nameIn: () => path,
    operationIn: ({ main }) => main,
    valueIn: ({ configuration }) => exactly(readQuantity(configuration.settings.get(path))?.value),
    measuredIn: () => undefined,
  };
}

export function wordsOfSetting(path: string, cells: readonly Cell[]): string {
  const others = variedPaths(cells.map(({ configuration }) => configuration)).filter((each) => each !== path);
  return distinctSettingWords([path, ...others])[0]!;
}

/** Whether the main operation covers all of the clients' requests, so that an axis need not name it. */
function isAboutRequests(cell: Cell): boolean {
  const requests = operationsIn([cell]).filter(isWholeRequest);
  return requests.length === 0 ? operationsIn([cell]).length <= 1 : requests.join() === cell.main;
}

/** Returns a metric of one operation or, without `operation`, of each cell's main operation. */
export function metricVariable(
  wanted: Omit<OperationMetric, "operation"> & { readonly operation?: string },
  cells: readonly Cell[],
): Variable {
  const { operation, metric } = wanted;
  const operationIn = ({ main }: Cell): string | undefined => operation ?? main;
  const subject = jointName(cells.map(operationIn));
  const statistic =
    isLatencyMetric(metric) || wanted.deadlineNanos !== undefined ? shownWithDeadline(wanted) : "";
  return {
    name: `${subject}.${shownWithDeadline(wanted)}`,
    dimension: dimensionOf(metric),
    words: [
      operation === undefined && cells.every(isAboutRequests)
        ? ALL_REQUESTS
        : subject.replace(`${ALL_REQUESTS} `, ""),
      statistic.replace(/^success\((.*)\)$/, "within $1"),
      isLatencyMetric(metric) ? "latency" : (NOUNS[metric] ?? metric),
    ],
    metric,
    nameIn: (cell) => `${operationIn(cell) ?? subject}.${shownWithDeadline(wanted)}`,
    operationIn,
    valueIn(cell) {
      const own = operationIn(cell);
      return own === undefined ? undefined : cell.configuration.metric({ ...wanted, operation: own });
    },
    measuredIn: (cell) => measuredAs(`${operationIn(cell)}.${shownWithDeadline(wanted)}`, cell),
  };
}

const measuredAs = (name: string, { configuration }: Cell): Measured | undefined =>
  configuration.measured.find((each) => each.period === undefined && measuredName(each) === name);

const sampledVariable = (
  own: Required<Pick<Variable, "name" | "dimension" | "words" | "samplesIn">>,
): Variable => ({
  ...own,
  nameIn: () => own.name,
  operationIn: ({ main }) => main,
  valueIn: () => undefined,
  measuredIn: () => undefined,
});

/** Returns a function's concurrency target. Each sample holds until the next one. */
const targetVariable = (fn: string): Variable =>
  sampledVariable({
    name: `${fn}.concurrencyTarget`,
    dimension: "number",
    words: [fn, "", "concurrency target"],
    samplesIn: ({ pools }) => ({
      intervalNanos: pools?.intervalNanos ?? 0,
      values: pools?.functions.find(({ name }) => name === fn)?.target?.slice(0, -1) ?? [],
    }),
  });

const LOG_SIZE: Variable = sampledVariable({
  name: "logSize",
  dimension: "bytes",
  words: ["", "", "live log"],
  samplesIn: ({ logSize }) => ({ intervalNanos: logSize?.intervalNanos ?? 0, values: logSize?.bytes ?? [] }),
});

const poolsIn = (cells: readonly Cell[]): string[] => [
  ...new Set(
    cells.flatMap(({ configuration }) =>
      (configuration.run?.variant.series.pools?.functions ?? []).flatMap(({ name, target }) =>
        target ? name : [],
      ),
    ),
  ),
];

export function totalVariable(name: string): Variable {
  const isCpu = name.startsWith(`${CPU}.`);
  const [dimension, noun, symbol] = isCpu
    ? (["nanos", "CPU time per request", undefined] as const)
    : TOTALS[name.split(".").at(-1)!]!;
  return {
    name,
    dimension,
    symbol,
    words: [isCpu ? name.slice(CPU.length + 1) : name.split(".").slice(1, -1).join("."), "", noun],
    nameIn: () => name,
    operationIn: ({ main }) => main,
    valueIn: ({ configuration }) => configuration.totals.get(name),
    measuredIn: (cell) => measuredAs(name, cell),
  };
}

/**
 * Returns the variables that an option names. That is one variable, except for `cpu` and for a list with commas.
 * `others` are the further names that the option accepts, for the error message.
 */
export function variablesNamed(
  option: string,
  text: string,
  cells: readonly Cell[],
  others: readonly string[] = [],
): Variable[] {
  const totals = totalsIn(cells);
  const operations = operationsIn(cells);
  const targets = poolsIn(cells).map(targetVariable);
  const sizes = cells.some(({ configuration }) => configuration.run?.variant.series.logSize)
    ? [LOG_SIZE]
    : [];
  const isUsedCpu = (name: string): boolean =>
    name.startsWith(`${CPU}.`) && cells.some(({ configuration }) => configuration.totals.get(name)?.mean);
  const named = (name: string): Variable[] | undefined => {
    const own = totals.filter((each) => each === name || (name === CPU && isUsedCpu(each)));
    if (own.length > 0) return own.map(totalVariable);
    const sampled = [...targets, ...sizes].find((each) => each.name === name);
    if (sampled !== undefined) return [sampled];
    const full = parseMetric(name);
    if (full.ok && operations.includes(full.value.operation)) return [metricVariable(full.value, cells)];
    const bare = parseMetric(`${ALL_REQUESTS}.${name}`);
    if (!bare.ok || bare.value.operation !== ALL_REQUESTS || operations.length === 0) return undefined;
    const { operation: _, ...ofMain } = bare.value;
    return [metricVariable(ofMain, cells)];
  };
  // An operation's name may contain a comma, so the whole text is tried first.
  const names = named(text) === undefined ? text.split(",").map((each) => each.trim()) : [text];
  return names.flatMap((name) => {
    const variables = named(name);
    if (variables === undefined)
      throw unknownName(option, name, operations, [
        ...totalNames(totals),
        ...(/concurrency|target/i.test(name) ? targets.map((each) => each.name) : []),
        ...sizes.map((each) => each.name),
        ...others,
      ]);
    return variables;
  });
}

const totalNames = (totals: readonly string[]): string[] => [
  ...new Set(totals.map((name) => (name.startsWith(`${CPU}.`) ? CPU : name))),
];

/** Lists names for an error message. A name with a comma is quoted, because it would look like two. */
export const listed = (names: readonly string[]): string =>
  names.map((name) => (name.includes(",") ? JSON.stringify(name) : name)).join(", ");

function unknownName(
  option: string,
  name: string,
  operations: readonly string[],
  others: readonly string[],
): InputError {
  const parsed = parseMetric(name);
  const metrics = METRICS.map(shownMetric);
  const all = [...metrics, ...operations.flatMap((each) => metrics.map((metric) => `${each}.${metric}`))];
  const hasBadDeadline = !parsed.ok && isMetric(/(\w+)\s*\(/.exec(withPlainMetric(name))?.[1] ?? "");
  const reason = parsed.ok
    ? `the results have no operation "${parsed.value.operation}"`
    : hasBadDeadline && name.includes(".")
      ? parsed.reason
      : operations.includes(name)
        ? `this figure needs a metric too, as in "${name}.p99"`
        : "the results have no value with this name";
  const lines = [
    ...(operations.length === 0
      ? []
      : [
          "Write OPERATION.METRIC, or a metric alone for the main operation.",
          `  operations: ${listed(operations)}`,
          `  metrics: ${listed(metrics)}`,
        ]),
    ...(others.length === 0
      ? []
      : [`  ${operations.length === 0 ? "valid" : "other"} names: ${listed(others)}`]),
  ];
  const hint = operations.includes(name)
    ? ""
    : guess(name, [...(operations.length === 0 ? [] : all), ...others]);
  return new InputError([`${option} ${JSON.stringify(name)}: ${reason}${hint}`, ...lines].join("\n"));
}

/** Throws if no cell has a value of the variable. */
export function expectValues(option: string, variable: Variable, cells: readonly Cell[]): void {
  if (cells.some((cell) => variable.valueIn(cell) !== undefined)) return;
  if (variable.samplesIn !== undefined)
    throw new InputError(
      `${option} ${JSON.stringify(variable.name)} changes over time. Use it as --y with --type timeline`,
    );
  const saved = METRICS.filter((metric) =>
    cells.some((cell) => {
      const operation = variable.operationIn(cell);
      return operation !== undefined && cell.configuration.metric({ operation, metric }) !== undefined;
    }),
  );
  throw new InputError(
    `${option} ${JSON.stringify(variable.name)}: no run has this value, because it had too few samples or the command did not save it. The results have: ${listed(saved.map(shownMetric)) || "no metric of that operation"}`,
  );
}

/** Returns the title of an axis that the variables share, and a label for each that distinguishes it. */
export function wordsOf(variables: readonly Variable[]): {
  readonly title: string;
  readonly labels: string[];
} {
  const [first] = variables;
  const isShared = first!.words.map((word, i) => variables.every(({ words }) => words[i] === word));
  const joined = (words: readonly string[]): string => words.filter((word) => word !== "").join(" ");
  // Every operation of an application is a request unless it has another name.
  const title = joined(first!.words.filter((word, i) => isShared[i] && !(i === 0 && word === ALL_REQUESTS)));
  return {
    title: isShared[2] ? title : "",
    labels: variables.map(({ words }) => joined(words.filter((_, i) => !isShared[i]))),
  };
}
