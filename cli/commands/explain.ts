/** `bokisim explain`: where the time of slow operations went, against that of ordinary ones. */

import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import { InputError } from "../../scenarios/format/input-error.ts";
import { EXIT_HELD, EXIT_INTERRUPTED, SHOWING_EXIT_CODES_HELP } from "../exit-codes.ts";
import { withInterrupt } from "../interrupt.ts";
import { openRun, tellOfReportBeside, tellOfVersion } from "../load-run.ts";
import { checkPictures, prepareDirectory, print, printJson, printReport } from "../output.ts";
import { preload } from "../preload.ts";
import { progressDisplay, progressStyle } from "../progress.ts";
import type { Services } from "../services.ts";
import { collectSetting, parseDirectory, parseWhole } from "../values.ts";

interface Options {
  readonly op: string;
  readonly percentile: number;
  readonly against: number;
  readonly variant?: string | undefined;
  readonly replication: number;
  readonly seed?: number | undefined;
  readonly set?: readonly string[] | undefined;
  readonly out?: string | undefined;
  readonly details?: true | undefined;
  readonly png?: true | undefined;
  readonly json?: true | undefined;
  readonly quiet?: true | undefined;
}

const HELP = `
Runs the scenario again, traces each operation along its critical path, and compares operations around the percentile with those
around the median: at least 30 of each. The phases of an operation add up to its latency. Given a result, it repeats the run that
the result came from and checks that the digest is the same.

Writes explanation.json, explanation.html (one page that opens offline) and explanation.svg.

Examples:
  bokisim explain quickstart --op append --percentile 99
  bokisim explain out/quickstart/result.json --op append --percentile 99.9
  bokisim explain nightcore-quickstart --op request --against 10
  bokisim explain quickstart --op append --json --quiet | jq '.pieces[0]'
${SHOWING_EXIT_CODES_HELP}`;

export function addExplain(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("explain")
    .summary("show where slow operations spend their time")
    .description(
      "Show where the operations around a percentile spend their time, compared with typical ones.",
    )
    .argument(
      "<file>",
      "result.json of a run or its directory; or a scenario file, or a name of the catalogue",
    )
    .requiredOption("--op <operation>", "the operation, such as append")
    .option("--percentile <percent>", "which operations to explain", percent, 99)
    .option("--against <percent>", "which to compare them with", percent, 50)
    .option("--variant <name>", "which variant, where the scenario has several")
    .option("--replication <number>", "which replication, from 0", parseWhole(0), 0)
    .option("--seed <number>", "seed of the first replication instead of the scenario's", parseWhole(0))
    .option("--set <path=value>", "change a field of the scenario; may be repeated", collectSetting)
    .option(
      "--out <directory>",
      "where to write (default: beside the result, or out/<scenario name>)",
      parseDirectory,
    )
    .option("--details", "show every phase, and the time by resource and by place")
    .option("--png", "write the charts as PNG as well")
    .option("--json", "print explanation.json to standard output and nothing else; files only with --out")
    .option("--quiet", "show no progress")
    .addHelpText("after", HELP)
    .action(async (file, options) => finish(await explain(services, file, options)));
}

async function explain(services: Services, name: string, options: Options): Promise<number> {
  checkPictures(options);
  const opened = await openRun(services, name, options);
  const { scenario, result, directory } = opened;
  const [{ runExplain }, { ExplanationError }] = await Promise.all([
    import("../../experiments/explain/run-explain.ts"),
    import("../../scenarios/tracing/explanation.ts"),
  ]);
  if (!options.json || options.out !== undefined)
    await prepareDirectory(
      options.out ?? directory,
      ["explanation.json", "explanation.html", "explanation.svg"],
      [opened.file],
    );
  const display = progressDisplay(progressStyle(options.quiet === true, process.stderr), process.stderr);
  const { op: operation, percentile, against: usualPercentile, variant, replication } = options;
  const request = { operation, percentile, usualPercentile, variant, replication };
  const explanation = await withInterrupt((signal) =>
    runExplain(scenario, request, result, {
      onProgress: (progress) => {
        display.update(progress);
        void loadReports();
      },
      signal,
    }).finally(() => display.stop()),
  ).catch((error: unknown) => {
    if (error instanceof ExplanationError) throw new InputError(`${name}: ${error.message}`);
    throw error;
  });
  if (explanation === "interrupted") return EXIT_INTERRUPTED;
  tellOfVersion(name, opened, explanation);
  const { renderExplanation, explanationJson, writeExplanation } = await loadReports();
  if (!options.json) {
    await printReport((colour) =>
      renderExplanation(explanation, {
        colour,
        details: options.details === true,
      }),
    );
  }
  if (options.json) await printJson(explanationJson(explanation));
  if (options.json && options.out === undefined) return EXIT_HELD;
  const { html } = await writeExplanation(explanation, options.out ?? directory, { png: options.png });
  if (!options.json) await print(`\nPage: ${html}\n`);
  await tellOfReportBeside(options.out ?? directory, explanation.digest, result);
  return EXIT_HELD;
}

/** The drawing libraries take a third of a second to load. */
const loadReports = preload(async () => {
  const [{ renderExplanation }, { explanationJson, writeExplanation }] = await Promise.all([
    import("../../reports/documents/explain.ts"),
    import("../../reports/documents/explain-page.ts"),
  ]);
  return { renderExplanation, explanationJson, writeExplanation };
});

/** `99` or `p99`. */
export function percent(text: string): number {
  const value = Number(text.replace(/^p/, "").replace(/\s*%$/, ""));
  if (!(value > 0 && value < 100)) {
    throw new InvalidArgumentError("A percentile above 0 and below 100 is wanted, such as 99.");
  }
  return value;
}
