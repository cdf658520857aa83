/** `bokisim compare`: compares variants or scenarios, with confidence intervals for their differences. */

import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import type {
  ComparisonProgress,
  ComparisonResult,
  ScenarioText,
} from "../../experiments/compare/comparison.ts";
import type { ResultFile } from "../../experiments/compare/saved-results.ts";
import { PRECISION, REPLICATIONS } from "../../scenarios/format/defaults.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import { EXPERIMENT_EXIT_CODES_HELP } from "../exit-codes.ts";
import { type Experiment, type ExperimentOptions, runExperiment } from "../experiment.ts";
import { invariantStatus } from "../invariants.ts";
import { hasAllRuns, isResult, reportKeptText, warnOfOverwrite } from "../load-run.ts";
import { checkPictures, defaultDirectory, prepareReport, print } from "../output.ts";
import { preload } from "../preload.ts";
import { CACHE_HELP, NO_CACHE_HELP } from "../result-cache.ts";
import { type Pace, runLines } from "../run-lines.ts";
import { isFile, scenarioFile } from "../scenario-file.ts";
import type { Services } from "../services.ts";
import { readInput } from "../text.ts";
import { collectSetting, parseDirectory, parseFraction, parseInteger } from "../values.ts";
import { JOBS_HELP, ON_HELP } from "../workers.ts";

interface Options extends ExperimentOptions {
  readonly metric?: string | undefined;
  readonly variant?: string | undefined;
  readonly precision: number;
  readonly minReplications: number;
  readonly maxReplications: number;
}

/** The options that apply to saved results. All others control how scenarios run. */
const SAVED_OPTIONS: readonly string[] = [
  "--metric",
  "--precision",
  "--variant",
  "--out",
  "--png",
  "--json",
  "--quiet",
];

const HELP = `
All variants run with the same seeds, so they see the same arrivals, sizes and delays, and their runs
are compared in pairs. Replications are added until the confidence interval of each difference is
narrow enough or --max-replications is reached.

Given folders that "bokisim run" wrote, compare runs nothing and pairs their saved replications. Use
this to measure a change to the code.

Writes comparison.json, comparison.html (a self-contained page) and charts/*.svg.

Examples:
  bokisim compare cut-interval --metric append.p99
  bokisim compare quickstart my-scenario.yaml --metric append.p50 --precision 1%
  bokisim compare nightcore-ideas --max-replications 10
  bokisim compare out/before out/after --metric append.p50
${EXPERIMENT_EXIT_CODES_HELP}`;

export function addCompare(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("compare")
    .summary("compare variants or scenarios, with confidence intervals")
    .description(
      "Compare the variants of a scenario, several scenarios or saved results, with a confidence interval for each difference.",
    )
    .argument(
      "<files...>",
      "one scenario with variants, several scenarios (files or built-in names), or result folders",
    )
    .option(
      "--metric <metric>",
      "primary metric, such as append.p99 (default: the cost of the faults, or else p99 of the main operation)",
    )
    .option(
      "--precision <fraction>",
      "target half-width of the confidence interval, such as 2%",
      parseFraction(0.001, 0.5),
      PRECISION,
    )
    .option(
      "--min-replications <number>",
      "minimum number of replications per variant",
      parseInteger(2),
      REPLICATIONS.replicationsMin,
    )
    .option(
      "--max-replications <number>",
      "maximum number of replications per variant",
      parseInteger(2),
      REPLICATIONS.replicationsMax,
    )
    .option("--variant <name>", "the variant to take from each saved result")
    .option("--seed <number>", "first seed (default: the scenario's)", parseInteger(0))
    .option("--set <path=value>", "override a field in every scenario; can be repeated", collectSetting)
    .option("--jobs <number>", JOBS_HELP, parseInteger(1))
    .option("--on [address]", ON_HELP)
    .option("--cache", CACHE_HELP)
    .option("--no-cache", NO_CACHE_HELP)
    .option("--out <directory>", "output directory (default: out/compare-<scenario name>)", parseDirectory)
    .option("--png", "also write the charts as PNG")
    .option("--json", "print only the result, as JSON; write files only with --out")
    .option("--quiet", "hide progress")
    .addHelpText("after", HELP)
    .action(async (files, options, command) => {
      const given = command.options.filter((each) => {
        const name = each.attributeName();
        // --cache and --no-cache share one value.
        return (
          command.getOptionValueSource(name) === "cli" &&
          each.negate === (command.getOptionValue(name) === false)
        );
      });
      const flags = given.map(({ long }) => long!);
      finish(await compare(services, files, options, flags));
    });
}

/** `given` lists the flags on the command line, because `options` also has the defaults. */
async function compare(
  services: Services,
  names: readonly string[],
  options: Options,
  given: readonly string[],
): Promise<number> {
  checkPictures(options);
  const texts = await Promise.all(names.map((name) => readArgument(services, name, options)));
  const saved = texts.map(({ file, text }) => isResult(text) || basename(file) === "result.json");
  if (!saved.includes(true)) return runAndCompare(texts, options);
  if (saved.includes(false)) {
    const [result, scenario] = [names[saved.indexOf(true)], names[saved.indexOf(false)]];
    throw new InputError(
      `${result} is a saved result, but ${scenario} is a scenario. Run the scenario with \`bokisim run --out\` and pass its folder, or pass only scenarios.`,
    );
  }
  const unusable = given.filter((flag) => !SAVED_OPTIONS.includes(flag));
  if (unusable.length > 0) {
    throw new InputError(
      `${unusable.join(", ")} cannot be used with saved results, because comparing them runs nothing.`,
    );
  }
  return compareSaved(texts, options);
}

/** A built-in scenario takes precedence over a folder of the same name, which may hold an outdated run of it. */
async function readArgument(services: Services, name: string, options: Options): Promise<ScenarioText> {
  const file = await scenarioFile(services, name, options).catch(async (error: unknown) => {
    const inside = join(name, "result.json");
    if (await isFile(inside)) return inside;
    if (!existsSync(name)) throw error;
    throw new InputError(
      `${name} is a directory without a result.json. Pass a scenario, or a folder that \`bokisim run\` wrote.`,
    );
  });
  return { file, text: await readInput(file) };
}

async function compareSaved(texts: readonly ScenarioText[], options: Options): Promise<number> {
  const [{ compareResults }, { readResult }, { expectIntact }] = await Promise.all([
    import("../../experiments/compare/saved-results.ts"),
    import("../../experiments/run/stored-result.ts"),
    import("../../reports/figures/saved/read.ts"),
  ]);
  const saved: ResultFile[] = [];
  for (const { file, text } of texts) {
    // This explains what is wrong with a file of another kind, but it checks only a few fields.
    readResult(text, file);
    const result = JSON.parse(text);
    await expectIntact("result", result, file);
    saved.push({ file, result });
  }
  const comparison = compareResults(saved, options);
  await prepare(comparison.scenario, texts, options);
  return runExperiment(
    { ...options, cache: false },
    { ...reporting(options), resumesIn: () => undefined, simulate: async () => comparison },
  );
}

async function runAndCompare(texts: readonly ScenarioText[], options: Options): Promise<number> {
  const { minReplications, maxReplications } = options;
  if (maxReplications < minReplications) {
    throw new InputError(
      `--max-replications ${maxReplications} is less than --min-replications ${minReplications}`,
    );
  }
  if (options.variant !== undefined)
    throw new InputError(
      "--variant applies only to saved results. Omit it to compare a scenario's variants.",
    );
  const { warnOfUnusedFieldsIn } = await import("../unused-fields.ts");
  const { compareScenarios } = await import("../../experiments/compare/comparison.ts");
  let report: string | undefined;
  return runExperiment(options, {
    resumesIn: () => report,
    simulate: ({ jobs, workers, ...pace }, signal) =>
      compareScenarios(texts, BOKISIM_VERSION, {
        metric: options.metric,
        precision: options.precision,
        replicationsMin: minReplications,
        replicationsMax: maxReplications,
        jobs,
        workers,
        set: options.set ?? [],
        seed: options.seed,
        signal,
        onStart: async (scenario) => {
          void loadReports();
          report = await prepare(scenario, texts, options);
          warnOfUnusedFieldsIn("compare", texts, options);
        },
        onRun: options.quiet === true ? undefined : runProgress(pace),
      }),
    ...reporting(options),
  });
}

const directoryOf = (scenario: string, { out }: Options): string =>
  out ?? defaultDirectory(`compare-${scenario}`);

/** Prepares the report's directory and returns it. Returns undefined if no report will be written. */
async function prepare(
  scenario: string,
  texts: readonly ScenarioText[],
  options: Options,
): Promise<string | undefined> {
  if (options.json && options.out === undefined) return undefined;
  const directory = directoryOf(scenario, options);
  const files = texts.map(({ file }) => file);
  await prepareReport(directory, {
    kind: "comparison",
    data: ["comparison.json", "comparison.html"],
    reads: files,
    png: options.png,
  });
  if (options.out === undefined) await warnOfOverwrite(directory, "comparison.json", files);
  return directory;
}

const reporting = (options: Options): Omit<Experiment<ComparisonResult>, "resumesIn" | "simulate"> => ({
  loadRenderer: async () => (await loadReports()).renderComparison,
  async write(result) {
    const message = await writePage(result, directoryOf(result.scenario, options), options);
    if (!options.json) await print(message);
  },
  status: ({ variants }) => invariantStatus(variants),
});

/** Loaded lazily, because the chart libraries take about 0.3 s to load. */
const loadReports = preload(async () => {
  const [{ renderComparison }, { writeComparison }] = await Promise.all([
    import("../../reports/documents/studies/comparison.ts"),
    import("../../reports/documents/studies/comparison-page.ts"),
  ]);
  return { renderComparison, writeComparison };
});

/** Writes the report and returns the message to print. */
async function writePage(result: ComparisonResult, directory: string, { png }: Options): Promise<string> {
  const digests = result.variants.flatMap((variant) => variant.digests);
  if (result.stopped === true && (await hasAllRuns(directory, "comparison.json", digests))) {
    return reportKeptText(directory);
  }
  const { writeComparison } = await loadReports();
  return `Report: ${await writeComparison(result, directory, { png })}\n`;
}

/** Prints progress per round, because the number of rounds depends on the confidence intervals. */
function runProgress(pace: Pace): (run: ComparisonProgress) => void {
  let printRun = runLines(pace);
  let round = 1;
  return ({ variant, seed, runsDone, runs }) => {
    printRun(`${variant}, seed ${seed}${round === 1 ? "" : `, round ${round}`}`, { runsDone, runs });
    if (runsDone < runs) return;
    printRun = runLines(pace);
    round++;
  };
}
