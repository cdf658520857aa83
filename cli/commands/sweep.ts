/** `bokisim sweep`: runs a scenario with every combination of the given field values. */

import { existsSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { basename, join } from "node:path";
import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import { codeVersion } from "../../experiments/runner/code-version.ts";
import { MATRIX_KINDS } from "../../experiments/sweep/fault-kinds.ts";
import { parseOver, type Swept } from "../../experiments/sweep/over.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";
import type { SweepProgress } from "../../experiments/sweep/sweep-types.ts";
import { resultJson } from "../../reports/export/result-json.ts";
import { MATRIX_SEEDS, SEEDS, SENSITIVITY } from "../../scenarios/format/defaults.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { plural } from "../../sim/counts.ts";
import { EXIT_INTERRUPTED, EXPERIMENT_EXIT_CODES_HELP } from "../exit-codes.ts";
import { interruptSignal, withInterrupt } from "../interrupt.ts";
import { invariantStatus } from "../invariants.ts";
import { expectReplaceable, prepareReport, print, printJson, printReport, printToStderr } from "../output.ts";
import { preload } from "../preload.ts";
import { CACHE_HELP, NO_CACHE_HELP, openSharedCache, printReuse, withCache } from "../result-cache.ts";
import { type Pace, runLines } from "../run-lines.ts";
import { operationsLoader, scenarioFile } from "../scenario-file.ts";
import type { Services } from "../services.ts";
import { readInput } from "../text.ts";
import { collectSetting, parseDirectory, parseFraction, parseInteger } from "../values.ts";
import { JOBS_HELP, ON_HELP, withWorkers } from "../workers.ts";

interface Options {
  readonly over?: readonly Swept[] | undefined;
  readonly sensitivity?: number | true | undefined;
  readonly faults?: true | undefined;
  readonly role?: readonly string[] | undefined;
  readonly kind?: readonly string[] | undefined;
  readonly faultDuration?: string | undefined;
  readonly seeds?: number | undefined;
  readonly metric?: string | undefined;
  readonly seed?: number | undefined;
  readonly set?: readonly string[] | undefined;
  readonly variant?: readonly string[] | undefined;
  readonly jobs?: number | undefined;
  readonly on?: string | true | undefined;
  readonly out?: string | undefined;
  readonly cache?: boolean | undefined;
  readonly renew?: true | undefined;
  readonly png?: true | undefined;
  readonly json?: true | undefined;
  readonly quiet?: true | undefined;
}

const HELP = `
Without --over, the sweep varies the load, starting at 10% of the highest load in the scenario. It shows
simulated latencies next to those measured on the real system (\`measured\` in the scenario).

Each variant is one line in the charts. Variants that differ in the swept field, such as "Beldi, 50/s" and
"Beldi, 100/s", share a line. If all variants run one system at different loads, a sweep of the load has
one line, and each load uses the settings of the nearest variant. --over takes precedence over a variant's
own fields.

--sensitivity shows which hardware constants the result depends on. These are the measured or estimated
settings under costs, network and cluster. Constants that the scenario does not use are skipped.

--faults applies one fault at a time to one process of each role, and ranks the faults by their cost. It
leaves out the scenario's own faults, checks invariants, and lengthens the run if recovery needs that.

--over takes a list (cluster.storages=3,5,9) or a range with a number of steps
(boki.globalCut=50us..2ms:log:8, or :lin:8). All points use the same seeds.

Each finished run is saved immediately. Repeat the command to resume a sweep, or to add seeds or values.
If another version of bokisim saved the runs, this version repeats one of them and continues if the
digest is the same. If the digest differs or the scenario has changed, it adds nothing and exits with
status 2. Then use --out to start a separate sweep, or --renew to repeat all runs.

Writes sweep.parquet and sweep.csv (one row per run and operation), sweep.json, sweep.html and
charts/*.svg.

Examples:
  bokisim sweep published-hotelreservation
  bokisim sweep nightcore-against-rpc
  bokisim sweep published-hotelreservation --sensitivity
  bokisim sweep fault-matrix --faults --kind crash,delay
  bokisim sweep quickstart --over boki.globalCut=100us..2ms:log:5 --seeds 5
  bokisim sweep quickstart --over boki.localCut=100us,1ms --over boki.globalCut=100us,1ms --metric append.p50
  duckdb -c "select * from 'out/sweep-quickstart/sweep.parquet'"
${EXPERIMENT_EXIT_CODES_HELP}`;

export function addSweep(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("sweep")
    .summary("run a scenario over a range of loads, settings or faults")
    .description(
      "Run a scenario over a range of loads, settings, hardware constants or faults, with several seeds for each point.",
    )
    .argument("<file>", "scenario file or built-in scenario name")
    .option(
      "--over <path=values>",
      "field to vary, and its values; can be repeated (default: the load)",
      collectOver,
    )
    .option(
      "--sensitivity [fraction]",
      "lower and raise each hardware constant by this fraction, one at a time (default: 20%)",
      parseSensitivity,
    )
    .option("--faults", "apply each kind of fault to each role, and show the costs as a matrix")
    .option("--role <names>", "with --faults: only these roles, such as primary,storage", collectNames)
    .option(
      "--kind <names>",
      `with --faults: only some of ${Object.keys(MATRIX_KINDS).join(", ")}`,
      collectNames,
    )
    .option(
      "--fault-duration <time>",
      "with --faults: length of each fault (default: outlasts failure detection)",
    )
    .option(
      "--seeds <number>",
      `runs per point, one per seed (default: ${SEEDS}; ${SENSITIVITY.seeds} with --sensitivity; ${MATRIX_SEEDS} with --faults)`,
      parseInteger(1),
    )
    .option(
      "--metric <metric>",
      "metric for tables and charts, such as append.p99 (default: the cost of the faults, or else p99 of the main operation)",
    )
    .option("--seed <number>", "first seed (default: the scenario's)", parseInteger(0))
    .option("--set <path=value>", "override a scenario field in all runs; can be repeated", collectSetting)
    .option("--variant <name>", "sweep only this variant; can be repeated (default: all)", collectVariant)
    .option("--jobs <number>", JOBS_HELP, parseInteger(1))
    .option("--on [address]", ON_HELP)
    .option("--cache", CACHE_HELP)
    .option("--no-cache", NO_CACHE_HELP)
    .option(
      "--out <directory>",
      "directory for the report and finished runs (default: out/sweep-<file>[-load|-sensitivity|-faults])",
      parseDirectory,
    )
    .option(
      "--renew",
      "repeat runs saved by another version or scenario (all runs with --load), and archive their journal as journal-<version>.jsonl",
    )
    .option("--png", "also write the charts as PNG")
    .option("--json", "print only the result, as JSON")
    .option("--quiet", "hide progress")
    .addHelpText("after", HELP)
    .action(async (file, options) => finish(await sweep(services, file, options)));
}

async function sweep(services: Services, name: string, options: Options): Promise<number> {
  const file = await scenarioFile(services, name, options);
  const text = await readInput(file);
  const { over, sensitivity, role: roles, kind: kinds, faultDuration: duration } = options;
  const faults = options.faults && { roles, kinds, duration };
  if (!faults && (roles ?? kinds ?? duration) !== undefined)
    throw new InputError("--role, --kind and --fault-duration apply only with --faults.");
  const [{ runSweep, selectionOf }, { questionOf }] = await Promise.all([
    import("../../experiments/sweep/sweep.ts"),
    import("../../experiments/sweep/question.ts"),
  ]);
  const { journalIn, sweepDirectory } = await import("./sweep-directory.ts");
  const plain = name.replace(/^.*[\\/]/, "").replace(/\.ya?ml$/, "");
  // Each variant has a separate journal.
  const what = [plain, ...new Set(options.variant)].join("-");
  const kind = faults
    ? "-faults"
    : sensitivity !== undefined
      ? "-sensitivity"
      : over === undefined
        ? "-load"
        : "";
  const selection = { over, set: options.set ?? [], ...selectionOf({ variants: options.variant }) };
  const directory = options.out ?? (await sweepDirectory(`sweep-${what}${kind}`, text, file, selection));
  const journal = journalIn(directory);
  // The journal need not be writable, because a finished sweep only reads it.
  await expectReplaceable(directory, [basename(journal)]);
  await prepareReport(directory, {
    kind: "sweep",
    data: ["sweep.json", "sweep.html", "sweep.csv", "sweep.parquet"],
    reads: [file],
    png: options.png,
    operations: operationsLoader(services, text, file, options.set),
  });
  const { warnOfUnusedFieldsIn } = await import("../unused-fields.ts");
  warnOfUnusedFieldsIn("sweep", [{ file, text }], options);
  // A sweep writes files even with --json.
  const cache = await openSharedCache({ ...options, json: undefined }, await cacheLimits(directory));
  // A matrix has no result until it knows its rows. Any other sweep reports its saved runs, however long that takes.
  const interruptible: typeof withInterrupt = faults ? withInterrupt : (work) => work(interruptSignal());
  const result = await interruptible((signal) =>
    withWorkers(options, (pool) => {
      const { jobs, workers, ...pace } = withCache(pool, cache);
      const sweeping = runSweep(text, file, codeVersion(), {
        ...selection,
        ...(sensitivity === undefined
          ? { seeds: options.seeds ?? (faults ? MATRIX_SEEDS : SEEDS) }
          : {
              constantsBy: sensitivity === true ? SENSITIVITY.share : sensitivity,
              seeds: options.seeds ?? SENSITIVITY.seeds,
            }),
        faults,
        seed: options.seed,
        metric: options.metric,
        jobs,
        workers,
        journal,
        renew: options.renew,
        signal,
        onDamaged: (lines) =>
          printToStderr(
            `${journal}: cannot read ${plural(lines.length, "line")} ${lines.join(", ")}. The affected runs will be repeated.\n`,
          ),
        onStale: () =>
          printToStderr(
            `${journal}: a module passed to --load now gives different results, so all runs will be repeated.\n`,
          ),
        onChecked: options.quiet === true ? undefined : validationProgress(),
        onRun: options.quiet === true ? undefined : runProgress(pace),
      });
      void loadReports();
      return sweeping;
    }),
  );
  if (result === "interrupted") return EXIT_INTERRUPTED;
  printReuse(cache, options);
  await cache?.close(true);
  const question = questionOf(result, options.metric);
  // Print before writing files, so that the user still gets the result if the disk is full.
  if (options.json) {
    for (const part of resultJson(result)) await printJson(part);
  } else {
    const { renderSweep } = await loadReports();
    await printReport((colour) => renderSweep(result, question, colour));
  }
  // Do not overwrite an earlier report with an empty one.
  const isEmpty = result.points.every(({ runs }) => runs.every((run) => run === undefined));
  if (isEmpty && result.notContinued === undefined && existsSync(join(directory, "sweep.json"))) {
    if (!options.json) await print(`\nNo run finished, so the report in ${directory} was left unchanged.\n`);
    return EXIT_INTERRUPTED;
  }
  const { writeSweep } = await loadReports();
  const page = await writeSweep(result, question, directory, { png: options.png });
  if (!options.json) await print(`Report: ${page}\n`);
  if (result.notContinued !== undefined) {
    throw new InputError(
      `${journal} was written by another version of bokisim, and ${NOT_CONTINUED_REASONS[result.notContinued]}. Choose another directory with --out, or pass --renew to repeat all runs.`,
    );
  }
  return result.stopped ? EXIT_INTERRUPTED : invariantStatus(result.points.flatMap(({ runs }) => runs));
}

/** The journal needs the disk more than the cache does, and a sweep resumes without the cache. */
async function cacheLimits(directory: string): Promise<{ readonly addedBytesMax: number }> {
  const { CACHE_BYTES_MAX } = await import("../../experiments/runner/result-cache.ts");
  const freeBytes = await statfs(directory).then(
    ({ bavail, bsize }) => bavail * bsize,
    () => Infinity,
  );
  return { addedBytesMax: Math.min(CACHE_BYTES_MAX, freeBytes / 10) };
}

const loadReports = preload(async () => {
  const [{ renderSweep }, { writeSweep }] = await Promise.all([
    import("../../reports/documents/studies/sweep.ts"),
    import("../../reports/export/sweep-files.ts"),
  ]);
  return { renderSweep, writeSweep };
});

const NOT_CONTINUED_REASONS = {
  model: "this version gives different results",
  scenario: "the scenario has changed since then",
} as const satisfies Record<NonNullable<SweepResult["notContinued"]>, string>;

const CHECKS_FIRST_MILLIS = 1_000;
const CHECKS_INTERVAL_MILLIS = 3_000;

/** Prints progress while the combinations are validated, which takes seconds if there are thousands. */
function validationProgress(): (checked: number, combinations: number) => void {
  let nextMillis = performance.now() + CHECKS_FIRST_MILLIS;
  return (checked, combinations) => {
    if (performance.now() < nextMillis) return;
    nextMillis = performance.now() + CHECKS_INTERVAL_MILLIS;
    printToStderr(`${checked} of ${combinations} combinations validated\n`);
  };
}

function runProgress(pace: Pace): (run: SweepProgress) => void {
  let printRun = runLines(pace);
  return ({ point, seed, runsDone, runs, repeats, isProbe }) => {
    // Probe runs are very short, so they are excluded from the time estimate.
    if (isProbe) {
      if (runsDone === 1)
        printToStderr(`Checking which of the ${runs - 1} constants affect this scenario.\n`);
      printRun = runLines(pace);
      return;
    }
    const same = repeats === undefined ? "" : `, same digest as with bokisim ${repeats}`;
    printRun(`${point}, seed ${seed}${same}`, { runsDone, runs });
  };
}

function parseSensitivity(text: string): number {
  try {
    return parseFraction(0.01, 0.5)(text);
  } catch {
    throw new InvalidArgumentError(
      "Expected a fraction from 1% to 50%, or no value. Put the scenario name before --sensitivity.",
    );
  }
}

const collectVariant = (name: string, previous: readonly string[] = []): readonly string[] => [
  ...previous,
  name,
];

const collectNames = (text: string, previous: readonly string[] = []): readonly string[] => [
  ...previous,
  ...text.split(",").map((name) => name.trim()),
];

function collectOver(text: string, previous: readonly Swept[] | undefined): readonly Swept[] {
  const over = parseOver(text);
  if (!over.ok) throw new InvalidArgumentError(`${over.reason}.`);
  return [...(previous ?? []), over.swept];
}
