/**
 * `bokisim explain`: breaks down the latency of slow operations and compares it with that of typical ones.
 */

import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import { EXIT_INTERRUPTED, EXIT_OK, INSPECTION_EXIT_CODES_HELP } from "../exit-codes.ts";
import { openRun, warnOfUnrelatedReport, warnOfVersion } from "../load-run.ts";
import { checkPictures, pictureNames, prepareOutput, print, printJson, printReport } from "../output.ts";
import { preload } from "../preload.ts";
import type { Services } from "../services.ts";
import { tracedRun } from "../traced-run.ts";
import { collectSetting, parseDirectory, parseInteger } from "../values.ts";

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
Reruns the scenario, traces the critical path of each operation, and compares the operations near the
percentile with those near the median (at least 30 of each). The phases of an operation add up to
its latency. Given a result, the command repeats that run and checks that the digest is the same.

Writes explanation.json, explanation.html (a self-contained page) and explanation.svg.

Examples:
  bokisim explain quickstart --op append --percentile 99
  bokisim explain out/quickstart/result.json --op append --percentile 99.9
  bokisim explain nightcore-quickstart --op request --against 10
  bokisim explain quickstart --op append --json --quiet | jq '.pieces[0]'
${INSPECTION_EXIT_CODES_HELP}`;

export function addExplain(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("explain")
    .summary("show where slow operations spend their time")
    .description(
      "Show where the operations near a latency percentile spend their time, compared with typical ones.",
    )
    .argument("<file>", "result.json or its directory, scenario file, or built-in scenario name")
    .requiredOption("--op <operation>", "operation to explain, such as append")
    .option("--percentile <percent>", "latency percentile to explain", percent, 99)
    .option("--against <percent>", "latency percentile to compare with", percent, 50)
    .option("--variant <name>", "variant to run, if the scenario has several")
    .option("--replication <number>", "replication to run, counted from 0", parseInteger(0), 0)
    .option("--seed <number>", "seed of the first replication (default: the scenario's)", parseInteger(0))
    .option("--set <path=value>", "override a scenario field; can be repeated", collectSetting)
    .option(
      "--out <directory>",
      "output directory (default: the result's directory, or out/<scenario name>)",
      parseDirectory,
    )
    .option("--details", "show every phase, and the time by resource and by location")
    .option("--png", "also write the charts as PNG")
    .option("--json", "print only explanation.json; write files only with --out")
    .option("--quiet", "hide progress")
    .addHelpText("after", HELP)
    .action(async (file, options) => finish(await explain(services, file, options)));
}

async function explain(services: Services, name: string, options: Options): Promise<number> {
  checkPictures(options);
  const opened = await openRun("explain", services, name, options);
  const { scenario, result, directory } = opened;
  const { runExplain } = await import("../../experiments/explain/run-explain.ts");
  if (!options.json || options.out !== undefined)
    await prepareOutput(
      options.out ?? directory,
      ["explanation.json", "explanation.html", ...pictureNames("explanation", options)],
      [opened.file],
    );
  const { op: operation, percentile, against: usualPercentile, variant, replication } = options;
  const request = { operation, percentile, usualPercentile, variant, replication };
  const explanation = await tracedRun(
    name,
    options.quiet,
    (traced) => runExplain(scenario, request, result, traced),
    loadReports,
  );
  if (explanation === "interrupted") return EXIT_INTERRUPTED;
  warnOfVersion(name, opened, explanation);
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
  if (options.json && options.out === undefined) return EXIT_OK;
  const { html } = await writeExplanation(explanation, options.out ?? directory, { png: options.png });
  if (!options.json) await print(`\nPage: ${html}\n`);
  await warnOfUnrelatedReport(options.out ?? directory, explanation.digest, result);
  return EXIT_OK;
}

/** Loaded lazily, because the chart libraries take about 0.3 s to load. */
const loadReports = preload(async () => {
  const [{ renderExplanation }, { explanationJson, writeExplanation }] = await Promise.all([
    import("../../reports/documents/inspection/explain.ts"),
    import("../../reports/documents/inspection/explain-page.ts"),
  ]);
  return { renderExplanation, explanationJson, writeExplanation };
});

/** Parses a percentile such as `99` or `p99`. */
export function percent(text: string): number {
  const value = Number(text.replace(/^p/, "").replace(/\s*%$/, ""));
  if (!(value > 0 && value < 100)) {
    throw new InvalidArgumentError("Expected a percentile above 0 and below 100, such as 99.");
  }
  return value;
}
