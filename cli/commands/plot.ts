/** `bokisim plot`: draws saved results as a figure for print. */

import { existsSync, statSync } from "node:fs";
import { basename, dirname, extname, join, resolve } from "node:path";
import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import { FIGURE_TYPES, namesIn } from "../../reports/figures/figure.ts";
import type { FigureFormat } from "../../reports/figures/files.ts";
import type { FigureRequest } from "../../reports/figures/plan.ts";
import { CAVEATS, type SavedResult } from "../../reports/figures/saved/configuration.ts";
import { type Content, writeTogether } from "../../scenarios/format/files/atomic-write.ts";
import { withChecksum } from "../../scenarios/format/files/own-files.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { abridged } from "../../scenarios/format/problems.ts";
import { defaultDirectory, expectReplaceable, prepareDirectory, print } from "../output.ts";
import { readInput } from "../text.ts";

type Scale = "linear" | "log";

interface Options extends FigureRequest {
  readonly title?: string | undefined;
  readonly xLabel?: string | undefined;
  readonly yLabel?: string | undefined;
  readonly xRange?: string | undefined;
  readonly yRange?: string | undefined;
  readonly xScale?: Scale | undefined;
  readonly width?: number | undefined;
  readonly height?: number | undefined;
  readonly out?: readonly string[] | undefined;
}

const HELP = `
--y takes a metric such as append.p99, or p99 alone for the main operation. It also takes capacity, cpu,
internalCalls and the metrics of instances. For a CDF it takes an operation. --x takes a metric, load, or
a setting that the runs vary. For bars, it chooses the groups: variant, metric or a setting.

Without these options, plot draws curves if the runs vary a number, time lines if they have faults, a
CDF for a single run, a matrix for sweep --faults, and bars otherwise. Text is 7.5 pt, except in a matrix.

The extension of --out chooses the format: .pdf, .svg, .png, .json (Vega-Lite) or .csv (the plotted
numbers). A directory gets all five.

Examples:
  bokisim plot out/quickstart
  bokisim plot out/logs --x append.throughput --y append.p99 --width column --out figure.pdf
  bokisim plot out/noop --type cdf --series Lambda --series OpenFaaS --rename "Lambda=AWS Lambda"
  bokisim plot out/before out/after --y p50,p99 --y-label "Latency (ms)" --y-range 0..20`;

const SCALES = ["linear", "log"] as const;
const collect = (text: string, previous: readonly string[] | undefined): readonly string[] => [
  ...(previous ?? []),
  text,
];

export function addPlot(program: Command): void {
  program
    .command("plot")
    .summary("draw saved results as a figure for print")
    .description(
      "Draw the saved results of run, compare, sweep or capacity as a figure for print, without simulating.",
    )
    .argument("<results...>", "output directories of those commands, or their JSON files")
    .addOption(
      new Option("--type <type>", "type of figure (default: chosen from the results)").choices(FIGURE_TYPES),
    )
    .option("--x <name>", "metric or setting on the x axis")
    .option("--y <name>", "metric to draw; can be repeated or a list with commas", collect)
    .option(
      "--series <name>",
      "draw only this series or variant; can be repeated, and sets the order",
      collect,
    )
    .option("--rename <old=new>", "change a label of a series or group; can be repeated", collect)
    .option("--title <text>", "title above the figure (default: none)")
    .option("--x-label <text>", "title of the x axis; a known unit, such as (ms), sets the unit of the ticks")
    .option("--y-label <text>", "title of the y axis, likewise")
    .option("--x-range <low..high>", "range of the x axis, such as 0..20k/s; one end may be missing")
    .option("--y-range <low..high>", "range of the y axis, such as ..50ms")
    .addOption(
      new Option("--x-scale <scale>", "scale of the x axis (default: log for a wide range)").choices(SCALES),
    )
    .addOption(
      new Option("--y-scale <scale>", "scale of the y axis; log stretches the tail of a CDF").choices(SCALES),
    )
    .option(
      "--width <size>",
      "column (3.33in), page (7in), or a length in in, cm, mm or pt (default: column; page for a matrix)",
      parseLength(2),
    )
    .option(
      "--height <size>",
      "height of the whole figure (default: chosen from its content)",
      parseLength(1),
    )
    .option(
      "--out <path>",
      "file or directory to write; can be repeated (default: out/plot-<scenario>)",
      collect,
    )
    .addHelpText("after", HELP)
    .action(plot);
}

const NAMED_INCHES: Readonly<Record<string, number>> = { column: 3.33, page: 7 };
const UNIT_INCHES: Readonly<Record<string, number>> = { in: 1, cm: 1 / 2.54, mm: 1 / 25.4, pt: 1 / 72 };
const INCHES_MAX = 20;

function parseLength(inchesMin: number): (text: string) => number {
  return (text) => {
    const [, amount, unit] = /^(\d*\.?\d+)\s*(in|cm|mm|pt)$/.exec(text.trim()) ?? [];
    const inches = Object.hasOwn(NAMED_INCHES, text)
      ? NAMED_INCHES[text]!
      : Number(amount) * UNIT_INCHES[unit!]!;
    if (inches >= inchesMin && inches <= INCHES_MAX) return Number(inches.toFixed(4));
    throw new InvalidArgumentError(
      `Expected column, page, or a length from ${inchesMin}in to ${INCHES_MAX}in with its unit, such as 85mm.`,
    );
  };
}

async function plot(paths: readonly string[], options: Options): Promise<void> {
  const [{ readSaved, RESULT_FILES }, { planFigure }, { describe, printed }, { figureFiles }] =
    await Promise.all([
      import("../../reports/figures/saved/read.ts"),
      import("../../reports/figures/plan.ts"),
      import("../../reports/figures/print.ts"),
      import("../../reports/figures/files.ts"),
    ]);
  const files = paths.map((path) => resultFile(path, RESULT_FILES));
  const twice = files.find((file, i) => files.findIndex((each) => resolve(each) === resolve(file)) !== i);
  if (twice !== undefined) throw new InputError(`${twice} is given twice`);
  const results: SavedResult[] = [];
  for (const file of files) results.push(await readSaved(await readInput(file), file));
  const targets = (options.out ?? [`${defaultDirectory(`plot-${results[0]!.scenario}`)}/`]).flatMap(
    targetsOf,
  );
  const isResult = targets.find(({ path }) => RESULT_FILES.includes(basename(path)));
  if (isResult !== undefined)
    throw new InputError(`--out ${isResult.path}: that name is reserved for saved results`);
  // A file that the user has named is always overwritten.
  for (const directory of new Set(targets.flatMap(({ directory }) => directory ?? [])))
    await expectReplaceable(directory, Object.values(FILE_NAMES));
  const planned = planFigure(results, options);
  const figure = await printed(planned, {
    title: options.title,
    widthInches: options.width ?? NAMED_INCHES[planned.type === "matrix" ? "page" : "column"]!,
    heightInches: options.height,
    x: { label: options.xLabel, range: options.xRange, scale: options.xScale },
    y: { label: options.yLabel, range: options.yRange, scale: options.yScale },
  });
  const { contents, heightInches, missingCharacters } = await figureFiles(
    figure,
    targets.map(({ format }) => format),
  );
  for (const { path } of targets) await prepareDirectory(dirname(path), [basename(path)], files);
  await writeTogether(
    (async function* (): AsyncGenerator<[string, Content]> {
      for (const [i, { path }] of targets.entries()) yield [path, withChecksum(path, contents[i]!)];
    })(),
  );
  const { points } = figure.figure;
  const series = namesIn(figure.figure, "series").filter((name) => name !== "");
  const marked = Object.entries(CAVEATS).flatMap(([caveat, label]) => {
    const names = [...new Set(points.filter((each) => each.caveat === caveat).map(({ variant }) => variant))];
    return names.length === 0
      ? []
      : [
          `Marked as ${label}${names.join("") === "" ? "" : `: ${abridged(names.map((name) => JSON.stringify(name)))}`}.`,
        ];
  });
  const lines = [
    `${describe(figure.figure)}${series.length === 0 ? "" : `: ${series.join("; ")}`}.`,
    ...marked,
    ...figure.notes,
    ...(missingCharacters.length === 0
      ? []
      : [
          `Warning: the font of PDF and PNG files lacks ${missingCharacters.join(" ")}. Use --rename, or write an SVG.`,
        ]),
    `Wrote ${targets.map(({ path }) => path).join(", ")} (${figure.widthInches.toFixed(2)} × ${heightInches.toFixed(2)} in).`,
  ];
  await print(`${lines.join("\n")}\n`);
}

/** Returns the result file that a path stands for: the path itself, or the one result in that directory. */
function resultFile(path: string, names: readonly string[]): string {
  if (path !== "-" && !existsSync(path)) {
    const usual = defaultDirectory(path);
    const hint = existsSync(usual)
      ? `Did you mean ${usual}?`
      : "Pass the output directory of run, compare, sweep or capacity.";
    throw new InputError(`${path} does not exist. ${hint}`);
  }
  if (path === "-" || !statSync(path).isDirectory()) return path;
  const found = names.map((name) => join(path, name)).filter((file) => existsSync(file));
  if (found.length === 1) return found[0]!;
  throw new InputError(
    found.length === 0
      ? `${path} has no saved result. plot reads ${names.join(", ")}.`
      : `${path} has several results. Name one of them: ${found.join(", ")}`,
  );
}

const FILE_NAMES: Readonly<Record<FigureFormat, string>> = {
  pdf: "figure.pdf",
  svg: "figure.svg",
  png: "figure.png",
  json: "figure.vl.json",
  csv: "figure.csv",
};
const FORMATS = Object.keys(FILE_NAMES) as FigureFormat[];

interface Target {
  readonly path: string;
  readonly format: FigureFormat;
  /** Set if the user named only the directory. */
  readonly directory?: string;
}

function targetsOf(path: string): Target[] {
  if (path === "") throw new InputError("--out is empty");
  const extension = extname(path).slice(1).toLowerCase();
  if (extension === "" || /[\\/]$/.test(path) || statSync(path, { throwIfNoEntry: false })?.isDirectory())
    return FORMATS.map((format) => ({ path: join(path, FILE_NAMES[format]), format, directory: path }));
  const format = FORMATS.find((each) => each === extension);
  if (format !== undefined) return [{ path, format }];
  throw new InputError(
    `--out ${path}: there is no format "${extension}". The formats are ${FORMATS.join(", ")}. For a directory, end the path with a slash.`,
  );
}
