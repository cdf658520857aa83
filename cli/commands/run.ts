/** `bokisim run`: simulates a scenario, prints a summary and writes the report. */

import type { Command } from "@commander-js/extra-typings";
import type { ScenarioResult } from "../../experiments/result/result.ts";
import { resultJson } from "../../reports/export/result-json.ts";
import { formatDuration } from "../../reports/render/format.ts";
import { commandOfCase, isCaseText, isExploredCaseText } from "../../scenarios/cases/case-text.ts";
import { expectNoUsersFiles } from "../../scenarios/format/files/own-files.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import type { Trace, TraceRequest } from "../../scenarios/tracing/trace.ts";
import { EXIT_CODES_HELP, EXIT_FAILED, EXIT_OK } from "../exit-codes.ts";
import { type ExperimentOptions, runExperiment } from "../experiment.ts";
import { programFiles } from "../load-programs.ts";
import { hasAllRuns, reportKeptText, warnOfOverwrite } from "../load-run.ts";
import { checkPictures, defaultDirectory, prepareReport, print, printToStderr } from "../output.ts";
import { preload } from "../preload.ts";
import { progressDisplay, progressStyle, withStallWarning } from "../progress.ts";
import { releaseMemory } from "../release-memory.ts";
import { CACHE_HELP, NO_CACHE_HELP } from "../result-cache.ts";
import { scenarioFile } from "../scenario-file.ts";
import type { Services } from "../services.ts";
import { readInput } from "../text.ts";
import { collectSetting, parseDirectory, parseInteger } from "../values.ts";
import { JOBS_HELP, ON_HELP } from "../workers.ts";
import { openHistory } from "./check/history-file.ts";
import {
  loadTraceWriters,
  type TraceFormat,
  type TraceWindow,
  traceFormat,
  traceName,
  traceRequest,
  traceSample,
  traceWindow,
  writeTrace,
} from "./trace-options.ts";

interface Options extends ExperimentOptions {
  readonly variant?: string | undefined;
  readonly history?: string | undefined;
  readonly checked?: true | undefined;
  readonly details?: true | undefined;
  readonly trace?: TraceFormat | undefined;
  readonly traceSample?: TraceRequest["sample"] | undefined;
  readonly traceWindow?: TraceWindow | undefined;
}

const HELP = `
Prints a summary and the main measurements. --details prints all measurements.

Writes to the output directory:
  report.html                        a self-contained page with all tables and charts
  result.json                        the complete result
  operations.csv, operations.parquet one row per operation
  charts/*.svg                       the charts

--trace also writes trace.perfetto.json (every step after the warm-up, or within --trace-window, up to
65,535 messages and timers) or trace.otlp.json (a sample of operations). Both cover the first
replication of the first variant, or of the one given by --variant.

Examples:
  bokisim run quickstart
  bokisim run scenarios/quickstart.yaml --seed 7 --out out/seed-7
  bokisim run my-scenario.yaml --watch           run again after every edit; unchanged runs come from the cache
  bokisim run quickstart --set boki.globalCut=100us --set cluster.storages=5
  bokisim run cut-interval --variant "cuts=1ms" --set cluster.storages=5
  bokisim run out/fuzz/R1-seed1-run17.yaml       replay a case saved by "bokisim fuzz"; --out and --trace work too
  bokisim run append-clients --history seen.jsonl && bokisim check seen.jsonl --model logbook
  bokisim run quickstart --trace perfetto --trace-window 1s..1.02s
  bokisim run quickstart --json --quiet | jq '.variants[0].operations[0].pooled.p99Nanos.value'
${EXIT_CODES_HELP}`;

export function addRun(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("run")
    .summary("simulate a scenario and report the results")
    .description("Simulate a scenario and report the results.")
    .argument(
      "<file>",
      'scenario file, built-in scenario name, or case saved by "bokisim fuzz" or "bokisim explore"',
    )
    .option("--seed <number>", "seed of the first replication (default: the scenario's)", parseInteger(0))
    .option("--set <path=value>", "override a scenario field; can be repeated", collectSetting)
    .option("--variant <name>", "run only this variant of the scenario")
    .option("--out <directory>", "output directory (default: out/<scenario name>)", parseDirectory)
    .option(
      "--history <file>",
      'record the clients\' operations in the first run as JSON Lines, for "bokisim check"',
    )
    .option("--trace <format>", "write a trace: perfetto (for ui.perfetto.dev) or otlp", traceFormat)
    .option(
      "--trace-sample <number|percent>",
      "how many operations to trace, such as 50 or 1% (default: 100)",
      traceSample,
    )
    .option(
      "--trace-window <from..to>",
      "interval to trace, measured from the start of the warm-up, such as 1s..1.2s",
      traceWindow,
    )
    .option("--png", "also write the charts as PNG")
    .option("--json", "print only result.json; write files only with --out")
    .option("--quiet", "hide progress")
    .option("--checked", "freeze states to detect accidental mutation; same result, much slower")
    .option("--details", "print all measurements of each variant")
    .option(
      "--watch",
      "run again whenever the scenario, its application, its recordings or its programs change",
    )
    .option("--jobs <number>", JOBS_HELP, parseInteger(1))
    .option("--on [address]", ON_HELP)
    .option("--cache", CACHE_HELP)
    .option("--no-cache", NO_CACHE_HELP)
    .addHelpText("after", HELP)
    .action(async (file, options) =>
      finish(
        await (options.watch
          ? runWatched(services, file, program.args, options)
          : run(services, file, options)),
      ),
    );
}

/** `args` is the command line, starting with the name of the command. */
async function runWatched(
  services: Services,
  name: string,
  [command, ...args]: readonly string[],
  { cache }: Options,
): Promise<number> {
  const { watch } = await import("../watch/watch.ts");
  // With programs, a cancelled run must not even be resumed: the user may have changed a file that they read.
  const choice = cache === undefined ? [programFiles().length > 0 ? "--no-cache" : "--cache"] : [];
  const argv = [command!, ...choice, ...args.filter((each) => each !== "--watch")];
  return watch(argv, await scenarioFile(services, name), programFiles());
}

async function run(services: Services, name: string, options: Options): Promise<number> {
  const file = await scenarioFile(services, name, options);
  const text = await readInput(file);
  const trace = traceRequest(options);
  if (trace !== undefined && options.json && options.out === undefined) {
    throw new InputError("--trace needs an output directory when used with --json. Add --out <directory>.");
  }
  if (isCaseText(text)) {
    const replay = isExploredCaseText(text)
      ? (await import("./run-explored-case.ts")).runExplored
      : (await import("./run-case.ts")).replay;
    rejectCaseOptions(name, commandOfCase(text), options);
    return replay(text, name, {
      json: options.json === true,
      out: options.out,
      trace: trace && { request: trace, format: options.trace!, directory: options.out },
    });
  }
  checkPictures(options);
  if (options.on === undefined) await services.prepareRun();
  const residentBytesBefore = process.memoryUsage.rss();
  const scenario = await services.load(text, file, {
    set: options.set ?? [],
    ...(options.seed !== undefined && { seed: options.seed }),
    ...(options.variant !== undefined && { variant: options.variant }),
  });
  const { lengthNanos = Infinity } = scenario;
  if ((options.traceWindow?.fromNanos ?? 0) >= lengthNanos) {
    throw new InputError(
      `--trace-window starts after the end of the run, which lasts ${formatDuration(lengthNanos)} including the warm-up`,
    );
  }
  const reads = [...(scenario.reads ?? []), ...programFiles()];
  const report = options.json ? options.out : (options.out ?? defaultDirectory(scenario.name));
  if (report !== undefined) {
    const traces = options.trace === undefined ? [] : [traceName(options.trace)];
    await prepareReport(report, {
      kind: scenario.hasVariants ? "variants" : "run",
      data: ["result.json", "report.html", "operations.csv", "operations.parquet", ...traces],
      reads: [file, ...reads],
      png: options.png,
      operations: scenario.operations,
    });
    if (options.out === undefined) await warnOfOverwrite(report, "result.json", [file]);
  }
  for (const line of scenario.recordings ?? []) {
    if (!options.json) await print(`${line}\n`);
    else if (!options.quiet) printToStderr(`${line}\n`);
  }
  let traced: Trace | undefined;
  const history =
    options.history === undefined
      ? undefined
      : await openHistory(options.history, { scenario: file, reads, report });
  const callsFile = scenario.hasSeparateCallHistory ? history?.callsFile : undefined;
  if (callsFile !== undefined) await expectNoUsersFiles([callsFile], "choose another name with --history");
  const calls =
    callsFile === undefined ? undefined : await openHistory(callsFile, { scenario: file, reads, report });
  return runExperiment<ScenarioResult>(options, {
    resumesIn: () => (scenario.runs > 1 ? report : undefined),
    simulate({ jobs, workers }, signal) {
      const style = progressStyle(options.quiet === true, process.stderr);
      const display = withStallWarning(
        progressDisplay(style, process.stderr),
        programFiles(),
        process.stderr,
      );
      releaseMemory(residentBytesBefore);
      const running = scenario.run({
        jobs,
        workers,
        checked: options.checked === true,
        onProgress: (progress) => {
          display.update(progress);
          // The simulation runs on worker threads, so the main thread is free to load the report code.
          if (!options.json || options.out !== undefined) void loadReports();
          if (trace !== undefined) void loadTraceWriters();
        },
        onHistory: history?.take,
        onCallHistory: calls?.take,
        trace,
        onTrace: (its) => {
          traced = its;
        },
        signal,
      });
      return running.finally(() => display.stop());
    },
    json: resultJson,
    async loadRenderer() {
      const { renderTable } = await loadReports();
      return (result, colour) => renderTable(result, { colour, details: options.details === true });
    },
    write: (result) => writeFiles(result, traced, options),
    async close() {
      await history?.close();
      await calls?.close();
      if (calls !== undefined && !options.quiet)
        printToStderr(
          `History: ${options.history} has the log's operations, and ${callsFile} has the function calls.\n`,
        );
      // Without this note, users would assume that checking the history covers all runs.
      if (history !== undefined && scenario.runs > 1)
        printToStderr(
          `The history covers only the first of ${scenario.runs} runs. Use --variant and --seed to select another.\n`,
        );
    },
    status: ({ held }) => (held ? EXIT_OK : EXIT_FAILED),
  });
}

/** Rejects options that would alter a saved case, which is always replayed exactly as written. */
function rejectCaseOptions(
  file: string,
  savedBy: string,
  { seed, set, variant, history, checked, details, png }: Options,
): void {
  const settings = {
    seed,
    set,
    variant,
    history,
    checked,
    details,
    png,
  };
  const given = Object.entries(settings).find(([, value]) => value !== undefined);
  if (given === undefined) return;
  throw new InputError(
    `--${given[0]} does not apply to ${file}, which is a case saved by "${savedBy}". Edit the file instead.`,
  );
}

/** Writes the report and the trace. The trace is written even if writing the report fails. */
async function writeFiles(result: ScenarioResult, traced: Trace | undefined, options: Options) {
  const directory = options.out ?? defaultDirectory(result.scenario);
  const digests = result.variants.flatMap((variant) => variant.digests);
  try {
    if (result.stopped !== undefined && (await hasAllRuns(directory, "result.json", digests))) {
      if (!options.json) await print(reportKeptText(directory));
    } else {
      const { writeReport } = await loadReports();
      const { reportHtml } = await writeReport(result, directory, { png: options.png });
      if (!options.json) await print(`\nReport: ${reportHtml}\n`);
    }
  } finally {
    if (traced !== undefined) {
      const run = { digest: digests[0]!, bokisimVersion: result.bokisimVersion };
      const { file, note } = await writeTrace(options.trace!, traced, run, directory);
      if (!options.json) await print(`Trace: ${file} (${note})\n`);
    }
  }
}

/** Loaded lazily, because the report code takes about 0.1 s to load and most commands do not need it. */
const loadReports = preload(async () => {
  const [{ renderTable }, { writeReport }] = await Promise.all([
    import("../../reports/render/table.ts"),
    import("../../reports/render/write.ts"),
  ]);
  return { renderTable, writeReport };
});
