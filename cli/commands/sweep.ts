/** `bokisim sweep`: a scenario at every combination of some fields' values. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import { codeVersion } from "../../experiments/run/code-version.ts";
import { parseOver, type Swept } from "../../experiments/sweep/over.ts";
import type { SweepResult } from "../../experiments/sweep/sweep.ts";
import type { SweepProgress } from "../../experiments/sweep/sweep-types.ts";
import { resultJson } from "../../reports/export/result-json.ts";
import { SEEDS, SENSITIVITY } from "../../scenarios/format/defaults.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { EXIT_INTERRUPTED, NUMBERS_EXIT_CODES_HELP } from "../exit-codes.ts";
import { interruptSignal } from "../interrupt.ts";
import { invariantStatus } from "../invariants.ts";
import { prepareReport, print, printAside, printJson, printReport } from "../output.ts";
import { preload } from "../preload.ts";
import { runLines } from "../run-lines.ts";
import { scenarioFile } from "../scenario-file.ts";
import type { Services } from "../services.ts";
import { readInput } from "../text.ts";
import { collectSetting, parseDirectory, parseShare, parseWhole } from "../values.ts";
import { JOBS_HELP, ON_HELP, withWorkers } from "../workers.ts";

interface Options {
  readonly over?: readonly Swept[] | undefined;
  readonly sensitivity?: number | true | undefined;
  readonly seeds?: number | undefined;
  readonly metric?: string | undefined;
  readonly seed?: number | undefined;
  readonly set?: readonly string[] | undefined;
  readonly variant?: string | undefined;
  readonly jobs?: number | undefined;
  readonly on?: string | true | undefined;
  readonly out?: string | undefined;
  readonly renew?: true | undefined;
  readonly png?: true | undefined;
  readonly json?: true | undefined;
  readonly quiet?: true | undefined;
}

const HELP = `
Without --over it varies the load, from a tenth of the highest in the scenario, and shows latencies beside those that were measured of the
real system (\`measured\` in the scenario). Where variants have different loads, each load has the settings of the nearest variant.

--sensitivity shows which constants of the machines a result hangs on: settings of costs, network and cluster that were measured or
estimated. Constants that the scenario does not use are left out.

Values for --over are a list (cluster.storages=3,5,9) or a range with a number of steps (boki.globalCut=50us..2ms:log:8, or :lin:8). All points
use the same seeds. Finished runs are saved at once: give the same command again to resume a sweep that was stopped, or to add seeds
or values.

Runs of another version of bokisim are kept. Before adding to them, this version repeats one: if the digest is the same, it goes on. If
it differs, or the scenario has changed, nothing is added and the exit status is 2. Then --out starts a separate sweep, and --renew
repeats all runs.

Writes sweep.parquet and sweep.csv (a row for each operation of each run), sweep.json, sweep.html and charts/*.svg.

Examples:
  bokisim sweep published-hotelreservation
  bokisim sweep published-hotelreservation --sensitivity
  bokisim sweep quickstart --over boki.globalCut=100us..2ms:log:5 --seeds 5
  bokisim sweep quickstart --over boki.localCut=100us,1ms --over boki.globalCut=100us,1ms --metric append.p50
  duckdb -c "select * from 'out/sweep-quickstart/sweep.parquet'"
${NUMBERS_EXIT_CODES_HELP}`;

export function addSweep(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("sweep")
    .summary("run a scenario over its load, or with every combination of some values")
    .description(
      "Run a scenario over its load, with every combination of some settings, or with other constants, several seeds each.",
    )
    .argument("<file>", "scenario file, or a name of the catalogue")
    .option(
      "--over <path=values>",
      "a field and its values; may be repeated (default: the load)",
      collectOver,
    )
    .option(
      "--sensitivity [share]",
      "change each machine constant instead, one at a time, by this share less and more (default: 20%)",
      parseSensitivity,
    )
    .option(
      "--seeds <number>",
      `runs of each point, each with its own seed (default: ${SEEDS}; ${SENSITIVITY.seeds} with --sensitivity)`,
      parseWhole(1),
    )
    .option(
      "--metric <metric>",
      "the metric in tables and charts, such as append.p99 (default: p99 of requests or appends)",
    )
    .option("--seed <number>", "the first seed instead of the scenario's", parseWhole(0))
    .option("--set <path=value>", "change a field for all runs; may be repeated", collectSetting)
    .option("--variant <name>", "which variant, where the scenario has several")
    .option("--jobs <number>", JOBS_HELP, parseWhole(1))
    .option("--on [address]", ON_HELP)
    .option(
      "--out <directory>",
      "where to write, and where finished runs are (default: out/sweep-<file>, with -load or -sensitivity behind it)",
      parseDirectory,
    )
    .option(
      "--renew",
      "repeat runs of other versions or scenarios, with --load all; their journal is kept as journal-<version>.jsonl",
    )
    .option("--png", "write the charts as PNG as well")
    .option("--json", "print the result as JSON to standard output and nothing else")
    .option("--quiet", "show no progress")
    .addHelpText("after", HELP)
    .action(async (file, options) => finish(await sweep(services, file, options)));
}

async function sweep(services: Services, name: string, options: Options): Promise<number> {
  const file = await scenarioFile(services, name);
  const text = await readInput(file);
  const { over, sensitivity } = options;
  const { runSweep, questionOf } = await import("../../experiments/sweep/sweep.ts");
  const { journalIn, sweepDirectory } = await import("./sweep-directory.ts");
  const plain = name.replace(/^.*[\\/]/, "").replace(/\.ya?ml$/, "");
  // Each variant has a journal of its own.
  const what = options.variant === undefined ? plain : `${plain}-${options.variant}`;
  const kind = sensitivity !== undefined ? "-sensitivity" : over === undefined ? "-load" : "";
  const asked = { over, set: options.set ?? [], variant: options.variant };
  const directory = options.out ?? (await sweepDirectory(`sweep-${what}${kind}`, text, file, asked));
  const journal = journalIn(directory);
  await prepareReport(directory, ["sweep.json", "sweep.html", "sweep.csv", "sweep.parquet"], [file]);
  const result = await withWorkers(options, ({ jobs, workers, atATime }) => {
    const sweeping = runSweep(text, file, codeVersion(), {
      ...asked,
      ...(sensitivity === undefined
        ? { seeds: options.seeds ?? SEEDS }
        : {
            constantsBy: sensitivity === true ? SENSITIVITY.share : sensitivity,
            seeds: options.seeds ?? SENSITIVITY.seeds,
          }),
      seed: options.seed,
      metric: options.metric,
      jobs,
      workers,
      journal,
      renew: options.renew,
      signal: interruptSignal(),
      onDamaged: (lines) =>
        printAside(
          `${journal}: ${lines.length === 1 ? "line" : "lines"} ${lines.join(", ")} cannot be read; what was there counts as not run\n`,
        ),
      onStale: () =>
        printAside(`${journal}: a loaded program gives other results now, so all runs are repeated\n`),
      onChecked: options.quiet === true ? undefined : tellChecks(),
      onRun: options.quiet === true ? undefined : tellRuns(atATime),
    });
    void loadReports();
    return sweeping;
  });
  const question = questionOf(result, options.metric);
  // Printed first: a full disk costs the files, and not what was found.
  if (options.json) {
    for (const part of resultJson(result)) await printJson(part);
  } else {
    const { renderSweep } = await loadReports();
    await printReport((colour) => renderSweep(result, question, colour));
  }
  // The report of another sweep of the journal is worth more than one without a run.
  const isEmpty = result.points.every(({ runs }) => runs.every((run) => run === undefined));
  if (isEmpty && result.notContinued === undefined && existsSync(join(directory, "sweep.json"))) {
    if (!options.json) await print(`\nNo run was finished: the report in ${directory} stays.\n`);
    return EXIT_INTERRUPTED;
  }
  const { writeSweep } = await loadReports();
  const page = await writeSweep(result, question, directory, { png: options.png });
  if (!options.json) await print(`Report: ${page}\n`);
  if (result.notContinued !== undefined) {
    throw new InputError(
      `${journal} is of another version of bokisim, and ${WHY_NOT[result.notContinued]}: name another directory with --out, or run everything anew with --renew`,
    );
  }
  return result.stopped ? EXIT_INTERRUPTED : invariantStatus(result.points.flatMap(({ runs }) => runs));
}

const loadReports = preload(async () => {
  const [{ renderSweep }, { writeSweep }] = await Promise.all([
    import("../../reports/documents/sweep.ts"),
    import("../../reports/export/sweep-files.ts"),
  ]);
  return { renderSweep, writeSweep };
});

const WHY_NOT = {
  model: "this version simulates differently",
  scenario: "the scenario has changed since",
} as const satisfies Record<NonNullable<SweepResult["notContinued"]>, string>;

const CHECKS_FIRST_MILLIS = 1_000;
const CHECKS_INTERVAL_MILLIS = 3_000;

/** Thousands of combinations take seconds, in which nothing else is said. */
function tellChecks(): (checked: number, combinations: number) => void {
  let nextMillis = performance.now() + CHECKS_FIRST_MILLIS;
  return (checked, combinations) => {
    if (performance.now() < nextMillis) return;
    nextMillis = performance.now() + CHECKS_INTERVAL_MILLIS;
    printAside(`${checked} of ${combinations} combinations checked\n`);
  };
}

function tellRuns(jobs: () => number): (run: SweepProgress) => void {
  let tell = runLines(jobs);
  return ({ point, seed, runsDone, runs, repeats, isProbe }) => {
    // They take a moment each, and say nothing of how long the others will take.
    if (isProbe) {
      if (runsDone === 1) printAside(`Finding out which of ${runs - 1} constants matter at all.\n`);
      tell = runLines(jobs);
      return;
    }
    const same = repeats === undefined ? "" : `, the same as with bokisim ${repeats}`;
    tell(`${point}, seed ${seed}${same}`, { runsDone, runs });
  };
}

function parseSensitivity(text: string): number {
  try {
    return parseShare(0.01, 0.5)(text);
  } catch {
    throw new InvalidArgumentError(
      "A share from 1% to 50% is wanted, or nothing; the scenario is named before it.",
    );
  }
}

function collectOver(text: string, previous: readonly Swept[] | undefined): readonly Swept[] {
  const over = parseOver(text);
  if (!over.ok) throw new InvalidArgumentError(`${over.reason}.`);
  return [...(previous ?? []), over.swept];
}
