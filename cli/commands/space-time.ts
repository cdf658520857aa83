/** `bokisim spacetime`: draws a space-time diagram of the messages between processes. */

import type { Command } from "@commander-js/extra-typings";
import { InputError } from "../../scenarios/format/input-error.ts";
import { EXIT_INTERRUPTED, EXIT_OK, INSPECTION_EXIT_CODES_HELP } from "../exit-codes.ts";
import { openRun, warnOfUnrelatedReport, warnOfVersion } from "../load-run.ts";
import { checkPictures, pictureNames, prepareOutput, print, printJson, printToStderr } from "../output.ts";
import { preload } from "../preload.ts";
import type { Services } from "../services.ts";
import { tracedRun } from "../traced-run.ts";
import { collectSetting, parseDirectory, parseInteger } from "../values.ts";
import { percent } from "./explain.ts";
import { type TraceWindow, traceWindow } from "./trace-options.ts";

interface Options {
  readonly op?: string | undefined;
  readonly percentile: number;
  readonly window?: TraceWindow | undefined;
  readonly nodes?: string | undefined;
  readonly variant?: string | undefined;
  readonly replication: number;
  readonly seed?: number | undefined;
  readonly set?: readonly string[] | undefined;
  readonly out?: string | undefined;
  readonly png?: true | undefined;
  readonly json?: true | undefined;
  readonly quiet?: true | undefined;
}

const HELP = `
Reruns the scenario and draws either one operation with all messages that it caused (--op), or all
messages in an interval (--window). Processes are lines, messages are arrows, and faults are shaded.
At most 400 messages are drawn. Use --nodes to select fewer processes.

Writes space-time.json, space-time.html (self-contained; drag to pan, scroll to zoom) and space-time.svg.

Examples:
  bokisim spacetime quickstart --op append
  bokisim spacetime out/quickstart/result.json --op readPrev --percentile 99.9
  bokisim spacetime quickstart --window 1s..1.0005s --nodes "sequencer-*,storage-*"
  bokisim spacetime primary-crash --window 5.782s..5.805s --nodes "sequencer-*,controller,zookeeper"
${INSPECTION_EXIT_CODES_HELP}`;

export function addSpaceTime(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("spacetime")
    .summary("draw the messages of one operation or an interval")
    .description(
      "Draw a space-time diagram of one operation or an interval, with processes as lines and messages as arrows.",
    )
    .argument("<file>", "result.json or its directory, scenario file, or built-in scenario name")
    .option("--op <operation>", "draw one operation, such as append")
    .option("--percentile <percent>", "draw the operation whose latency is at this percentile", percent, 50)
    .option("--window <from..to>", "draw all messages in an interval, such as 1s..1.0005s", traceWindow)
    .option("--nodes <names>", "comma-separated processes to draw; * is a wildcard")
    .option("--variant <name>", "variant to run, if the scenario has several")
    .option("--replication <number>", "replication to run, counted from 0", parseInteger(0), 0)
    .option("--seed <number>", "seed of the first replication (default: the scenario's)", parseInteger(0))
    .option("--set <path=value>", "override a scenario field; can be repeated", collectSetting)
    .option(
      "--out <directory>",
      "output directory (default: the result's directory, or out/<scenario name>)",
      parseDirectory,
    )
    .option("--png", "also write the diagram as PNG")
    .option("--json", "print only space-time.json; write files only with --out")
    .option("--quiet", "hide progress")
    .addHelpText("after", HELP)
    .action(async (file, options, command) => {
      if (options.op === undefined && command.getOptionValueSource("percentile") === "cli")
        printToStderr("warning: spacetime does not use --percentile without --op.\n");
      finish(await spaceTime(services, file, options));
    });
}

async function spaceTime(services: Services, name: string, options: Options): Promise<number> {
  const { op, window, percentile, variant, replication, nodes = "" } = options;
  if ((op === undefined) === (window === undefined)) {
    throw new InputError("Specify either an operation (--op append) or an interval (--window 1s..1.0005s).");
  }
  checkPictures(options);
  const opened = await openRun("spacetime", services, name, options);
  const { scenario, result, directory } = opened;
  const { runSpaceTime } = await import("../../experiments/explain/run-space-time.ts");
  if (!options.json || options.out !== undefined)
    await prepareOutput(
      options.out ?? directory,
      ["space-time.json", "space-time.html", ...pictureNames("space-time", options)],
      [opened.file],
    );
  const request = {
    of: op === undefined ? window! : { operation: op, percentile },
    nodes: nodes
      .split(",")
      .map((each) => each.trim())
      .filter((each) => each !== ""),
    variant,
    replication,
  };
  const diagram = await tracedRun(
    name,
    options.quiet,
    (traced) => runSpaceTime(scenario, request, result, traced),
    loadReports,
  );
  if (diagram === "interrupted") return EXIT_INTERRUPTED;
  warnOfVersion(name, opened, diagram);
  const { spaceTimeJson, spaceTimeSentence, writeSpaceTime } = await loadReports();
  if (options.json) await printJson(spaceTimeJson(diagram));
  if (options.json && options.out === undefined) return EXIT_OK;
  const page = await writeSpaceTime(diagram, options.out ?? directory, { png: options.png });
  if (!options.json) await print(`${spaceTimeSentence(diagram)}\n\nPage: ${page}\n`);
  await warnOfUnrelatedReport(options.out ?? directory, diagram.digest, result);
  return EXIT_OK;
}

/** Loaded lazily, because the chart libraries take about 0.3 s to load. */
const loadReports = preload(() => import("../../reports/documents/inspection/space-time-page.ts"));
