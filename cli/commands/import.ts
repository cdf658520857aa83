/** `bokisim import`: writes an application and a scenario from distributed traces, and checks them in a run. */

import { existsSync } from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import { writeAtomically } from "../../scenarios/format/files/atomic-write.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { parseQuantity, RATE } from "../../scenarios/format/quantity.ts";
import { shellWord } from "../../scenarios/format/shell-word.ts";
import {
  APPLICATION_FILE,
  IMPORT_SYSTEMS,
  type ImportOptions,
  RATE_MAX,
  RATE_MIN,
  SCENARIO_FILE,
  SELF_TIMES,
} from "../../scenarios/import/options.ts";
import { counted } from "../../sim/counts.ts";
import { EXIT_INTERRUPTED, EXIT_OK } from "../exit-codes.ts";
import { withInterrupt } from "../interrupt.ts";
import { prepareDirectory, print, printJson, printReport, printToStderr } from "../output.ts";
import type { Services } from "../services.ts";
import { parseDirectory, parseFraction } from "../values.ts";

interface Options extends Pick<ImportOptions, "system" | "selfTime"> {
  readonly out: string;
  readonly fit?: true | undefined;
  readonly rate?: readonly number[] | undefined;
  readonly sampled?: readonly number[] | undefined;
  readonly force?: true | undefined;
  readonly json?: true | undefined;
  readonly quiet?: true | undefined;
}

const SAMPLED_MIN = 0.00001;

const HELP = `
Reads OTLP, Jaeger, Zipkin and X-Ray traces as JSON or JSON Lines, plain or compressed with gzip or zstd. Writes
app.yaml and scenario.yaml, simulates the recorded load, and prints the recorded latencies next to the simulated
ones. All paths form one recording, and resources are assumed. With --fit, each path is a recording at a different
load, and resources are fitted to them. docs/guides/import.md explains the steps and their limits.

Examples:
  bokisim import traces/ --out shop
  bokisim import quiet/ busy/ --fit --out shop
  bokisim import night.json noon.json --fit --rate 40/s,300/s --out shop
  bokisim import jaeger-*.json --out shop --system lambda --self-time sleep --force
  bokisim import traces/ --out shop --json | jq '.requests[] | {request, medianError}'

Exit status:
  0    the files were written, even if some traces were skipped or a recording is not reproduced
  2    no trace is usable, the recordings cannot be fitted together, a limit is exceeded, or an output file exists
  130  interrupted`;

export function addImport(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("import")
    .summary("write an application and a scenario from distributed traces")
    .description("Write an application and a scenario from the distributed traces of a real service.")
    .argument("<traces...>", "trace files, or folders to search for them")
    .requiredOption("--out <directory>", "directory for app.yaml and scenario.yaml", parseDirectory)
    .option("--fit", "treat each path as a recording at a different load, and fit the resources")
    .option("--rate <rates>", "real request rate of each recording, such as 40/s,300/s", listOf(parseRate))
    .addOption(
      new Option(
        "--sampled <shares>",
        "share of the requests that were traced, for all recordings or for each",
      )
        .argParser(listOf(parseFraction(SAMPLED_MIN, 1)))
        .conflicts("rate"),
    )
    .addOption(
      new Option("--system <name>", "system of the scenario").choices(IMPORT_SYSTEMS).default("rpc" as const),
    )
    .addOption(
      new Option("--self-time <step>", "whether the time outside calls is computing or waiting")
        .choices(SELF_TIMES)
        .default("cpu" as const),
    )
    .option("--force", "overwrite existing files")
    .option("--json", "print the summary as JSON")
    .option("--quiet", "hide progress")
    .addHelpText("after", HELP)
    .action(async (paths, options) => finish(await runImport(services, paths, options)));
}

/** Parses a comma-separated list. The option can be repeated. */
const listOf =
  (parse: (text: string) => number) =>
  (text: string, previous: readonly number[] | undefined): readonly number[] => [
    ...(previous ?? []),
    ...text.split(",").map((each) => parse(each.trim())),
  ];

function parseRate(text: string): number {
  const parsed = parseQuantity(RATE, text);
  if (!parsed.ok || parsed.value < RATE_MIN || parsed.value > RATE_MAX)
    throw new InvalidArgumentError(`Expected a rate such as 40/s, from ${RATE_MIN}/s to ${RATE_MAX}/s.`);
  return parsed.value;
}

/** Returns the paths of each recording. */
function recordingPaths(paths: readonly string[], { fit, rate, sampled }: Options): (readonly string[])[] {
  if (fit && paths.length < 2) {
    throw new InputError(
      "--fit needs at least two recordings at different loads, but got one path. Give one file or folder for each load, as in: bokisim import quiet/ busy/ --fit --out shop",
    );
  }
  const groups = fit ? paths.map((path) => [path]) : [paths];
  const values = rate ?? (sampled?.length === 1 ? undefined : sampled);
  if (values !== undefined && values.length !== groups.length) {
    const advice = fit
      ? `there are ${groups.length} recordings. Give one for each path, in the same order.`
      : "all paths form one recording. Give one value, or add --fit if each path is a recording.";
    throw new InputError(
      `${rate ? "--rate" : "--sampled"} has ${counted(values.length, "value")}, but ${advice}`,
    );
  }
  return groups;
}

async function runImport(services: Services, paths: readonly string[], given: Options): Promise<number> {
  const { out, system, selfTime, rate, sampled } = given;
  const groups = recordingPaths(paths, given);
  const [applicationFile, scenarioFile] = [join(out, APPLICATION_FILE), join(out, SCENARIO_FILE)];
  const existing = [applicationFile, scenarioFile].filter((file) => existsSync(file));
  if (existing.length > 0 && !given.force) {
    throw new InputError(
      `${existing.join(" and ")} already ${existing.length === 1 ? "exists" : "exist"} and may have been edited. Choose another directory with --out, or overwrite with --force.`,
    );
  }
  const [
    { readRecording },
    { importTraces, filesOf },
    { fitResources },
    { loadImported },
    { summarizeImport },
    { renderImport },
    [builtIn],
  ] = await Promise.all([
    import("../../scenarios/import/recording.ts"),
    import("../../scenarios/import/import-traces.ts"),
    import("../../experiments/import/fit.ts"),
    import("../../experiments/import/simulate.ts"),
    import("../../experiments/import/summary.ts"),
    import("../../reports/documents/import/import.ts"),
    services.catalogue(),
  ]);
  // The package has its schemas in the folder of the built-in scenarios.
  const schemas = relative(out, dirname(builtIn!.file)).split(sep).join("/") || ".";
  const options = { name: basename(resolve(out)), system, selfTime, schemas };
  const recordings = groups.map((group, i) =>
    readRecording(group, { perSecond: rate?.[i], sampled: sampled?.[i] ?? sampled?.[0] }),
  );
  const imported = importTraces(recordings, options);
  await prepareDirectory(
    out,
    [APPLICATION_FILE, SCENARIO_FILE],
    recordings.flatMap(({ files }) => files),
  );
  const onStage = (description: string): void => {
    if (!given.quiet) printToStderr(`${description}\n`);
  };
  const fit = await withInterrupt((signal) => fitResources(imported, { signal, onStage }));
  if (fit === "interrupted") return EXIT_INTERRUPTED;
  const files = filesOf(fit.imported);
  // Loading comes first, so that the command never leaves files that bokisim rejects.
  const { remarks = [] } = loadImported(files);
  const summary = summarizeImport(
    fit,
    remarks.map(({ path, message }) => `${path} ${message}`),
  );
  await writeAtomically(applicationFile, files.applicationText);
  await writeAtomically(scenarioFile, files.scenarioText);
  if (given.json) await printJson(`${JSON.stringify(summary, undefined, 2)}\n`);
  else {
    await printReport((colour) => renderImport(summary, colour));
    await print(
      `\nWrote ${applicationFile} and ${scenarioFile}.\nNext: bokisim run ${shellWord(scenarioFile)}\n`,
    );
  }
  return EXIT_OK;
}
