/**
 * `bokisim capacity`: finds the highest load that meets a latency target, and the bottleneck at that load.
 */

import type { Command } from "@commander-js/extra-typings";
import type { CapacityOptions, CapacityResult } from "../../experiments/capacity/capacity.ts";
import type { ProbeProgress } from "../../experiments/capacity/options.ts";
import { formatPerSecond } from "../../reports/render/format.ts";
import { PRECISION, SEEDS } from "../../scenarios/format/defaults.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import { CAPACITY_EXIT_CODES_HELP, EXIT_FAILED } from "../exit-codes.ts";
import { type ExperimentOptions, runExperiment } from "../experiment.ts";
import { invariantStatus } from "../invariants.ts";
import { hasAllRuns, reportKeptText } from "../load-run.ts";
import { prepareReport, print } from "../output.ts";
import { preload } from "../preload.ts";
import { CACHE_HELP, NO_CACHE_HELP } from "../result-cache.ts";
import { type Pace, runLines } from "../run-lines.ts";
import { operationsLoader, scenarioFile } from "../scenario-file.ts";
import type { Services } from "../services.ts";
import { readInput } from "../text.ts";
import { collectSetting, parseDirectory, parseFraction, parseInteger } from "../values.ts";
import { JOBS_HELP, ON_HELP } from "../workers.ts";

interface Options extends ExperimentOptions {
  readonly slo: readonly string[];
  readonly precision: number;
  readonly seeds: number;
  readonly variant?: string | undefined;
}

const HELP = `
Scales the rates of all workloads together and searches for the highest load that meets every
condition. A condition without an operation, such as p99<20ms, applies to requests and to the main
operation, or to every operation if there are no requests. In addition, at least 95% of the calls
must complete, and no backlog may keep growing, such as one of messages, asynchronous calls or
unsynced writes. Faults may lose at most 1% of the operations.

The search extends the warm-up until the system is in steady state. If you set the warm-up and it is
too short, or if the system never settles, the report says so and shows no ratio between variants.

Each seed is a separate search, and the confidence interval comes from the spread of their results.
The interval of a ratio between variants also includes --precision.
The command also names the bottleneck, and tests whether doubling a related setting removes it.

Examples:
  bokisim capacity nightcore-quickstart --slo "p99<20ms"
  bokisim capacity nightcore-against-rpc --slo "p99<20ms" --out out/against-rpc
  bokisim capacity my-scenario.yaml --slo "append.p99 < 3ms" --slo "append.p50 < 1.5ms" --seeds 10
  bokisim capacity nightcore-quickstart --slo "success(20ms) >= 99%"
${CAPACITY_EXIT_CODES_HELP}`;

export function addCapacity(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("capacity")
    .summary("find the highest load that meets a latency target, and the bottleneck")
    .description(
      "Find the highest load at which each variant of a scenario meets a latency target, and name the bottleneck.",
    )
    .argument("<file>", "scenario file or built-in scenario name")
    .requiredOption("--slo <condition>", 'latency target, such as "p99<20ms"; can be repeated', collect)
    .option(
      "--precision <fraction>",
      "relative precision of the search, such as 2%",
      parseFraction(0.001, 0.5),
      PRECISION,
    )
    .option(
      "--seeds <number>",
      "number of searches, one per seed; confidence intervals need at least two",
      parseInteger(1),
      SEEDS,
    )
    .option("--seed <number>", "first seed (default: the scenario's)", parseInteger(0))
    .option("--set <path=value>", "override a scenario field; can be repeated", collectSetting)
    .option("--variant <name>", "search only this variant of the scenario")
    .option("--jobs <number>", JOBS_HELP, parseInteger(1))
    .option("--on [address]", ON_HELP)
    .option("--cache", CACHE_HELP)
    .option("--no-cache", NO_CACHE_HELP)
    .option(
      "--out <directory>",
      "also measure the latency-throughput curve, and write a report with charts",
      parseDirectory,
    )
    .option("--png", "also write the charts as PNG")
    .option("--json", "print only the result, as JSON")
    .option("--quiet", "hide progress")
    .addHelpText("after", HELP)
    .action(async (file, options) => finish(await capacity(services, file, options)));
}

async function capacity(services: Services, name: string, options: Options): Promise<number> {
  if (options.png && options.out === undefined) {
    throw new InputError("--png needs an output directory. Add --out <directory>.");
  }
  const file = await scenarioFile(services, name, options);
  const text = await readInput(file);
  const { findCapacity } = await import("../../experiments/capacity/capacity.ts");
  if (options.out !== undefined) {
    await prepareReport(options.out, {
      kind: "capacity",
      data: ["capacity.json", "capacity.html"],
      reads: [file],
      png: options.png,
      operations: operationsLoader(services, text, file, options.set),
    });
  }
  const { warnOfUnusedFieldsIn } = await import("../unused-fields.ts");
  warnOfUnusedFieldsIn("capacity", [{ file, text }], options);
  return runExperiment(options, {
    resumesIn: () => options.out,
    simulate({ jobs, workers, ...pace }, signal) {
      const searching = findCapacity(text, file, BOKISIM_VERSION, {
        slo: options.slo,
        precision: options.precision,
        seeds: options.seeds,
        seed: options.seed,
        set: options.set ?? [],
        variant: options.variant,
        jobs,
        workers,
        curve: options.out !== undefined,
        signal,
        ...(options.quiet === true ? {} : progressCallbacks(pace)),
      });
      void loadReports();
      return searching;
    },
    loadRenderer: async () => (await loadReports()).renderCapacity,
    async write(result) {
      if (options.out === undefined) return;
      const message = await writePage(result, options.out, options);
      if (!options.json) await print(message);
    },
    status({ variants }) {
      const status = invariantStatus(variants);
      return variants.every(({ perSecond }) => perSecond !== null) ? status : EXIT_FAILED;
    },
  });
}

/** Loaded lazily, because the chart libraries take about 0.3 s to load. */
const loadReports = preload(async () => {
  const [{ renderCapacity }, { writeCapacity }] = await Promise.all([
    import("../../reports/documents/studies/capacity.ts"),
    import("../../reports/documents/studies/capacity-page.ts"),
  ]);
  return { renderCapacity, writeCapacity };
});

/** Writes the report and returns the message to print. */
async function writePage(result: CapacityResult, directory: string, { png }: Options): Promise<string> {
  // A curve also reuses runs of the searches, and which of them depends on the capacity.
  const runs = result.variants.flatMap(({ searches, curve }) => [
    ...searches,
    ...curve.filter(({ seed, offeredPerSecond }) =>
      searches.every(
        (each) => each.seed !== seed || each.probes.every(({ perSecond }) => perSecond !== offeredPerSecond),
      ),
    ),
  ]);
  if (result.stopped === true && (await hasAllRuns(directory, "capacity.json", runs))) {
    return reportKeptText(directory);
  }
  const { writeCapacity } = await loadReports();
  return `\nReport: ${await writeCapacity(result, directory, { png })}\n`;
}

function progressCallbacks(pace: Pace): Pick<CapacityOptions, "onProbe" | "onCurve"> {
  const printProbe = runLines(pace);
  // The curve's runs start after the last search, so their time estimate restarts with every probe.
  let printCurveRun = printProbe;
  return {
    onProbe: ({ variant, seed, perSecond, held, bracket, runsDone, runsExpected }) => {
      printProbe(
        `${variant}, seed ${seed}: ${formatPerSecond(perSecond)} ${held ? "meets" : "misses"} the target (${bracketText(bracket)})`,
        {
          runsDone,
          runs: runsExpected,
          about: true,
        },
      );
      printCurveRun = runLines(pace);
    },
    onCurve: ({ variant, seed, perSecond, runsDone, runs }) =>
      printCurveRun(`${variant}, seed ${seed}: ${formatPerSecond(perSecond)} for the curve`, {
        runsDone,
        runs,
      }),
  };
}

function bracketText(bracket: ProbeProgress["bracket"]): string {
  if (bracket === undefined) return "steady-state check";
  const { lowPerSecond, highPerSecond } = bracket;
  if (lowPerSecond === null) return `capacity below ${formatPerSecond(highPerSecond!)}`;
  if (highPerSecond === null) return `capacity above ${formatPerSecond(lowPerSecond)}`;
  return `capacity ${formatPerSecond(lowPerSecond)} to ${formatPerSecond(highPerSecond)}`;
}

function collect(text: string, previous: readonly string[] | undefined): readonly string[] {
  return [...(previous ?? []), text];
}
