/** `bokisim replay`: prints the steps of a case or a run, or the state of one process at a given time. */

import { basename, parse } from "node:path";
import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import type { TracedRunOptions } from "../../experiments/explain/run-explain.ts";
import { commandOfCase, isCaseText, isExploredCaseText } from "../../scenarios/cases/case-text.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { parseQuantity, TIME } from "../../scenarios/format/quantity.ts";
import { type StepLog, stepsTitle } from "../../scenarios/tracing/step-log.ts";
import { debuggerPageName, writeDebuggerPage } from "../debugger-page.ts";
import { EXIT_INTERRUPTED, EXIT_OK, INSPECTION_EXIT_CODES_HELP } from "../exit-codes.ts";
import { type OpenedRun, openRun, readRun, warnOfChangedModules, warnOfVersion } from "../load-run.ts";
import { defaultDirectory, prepareOutput, print, printJson, printReport, printToStderr } from "../output.ts";
import type { Services } from "../services.ts";
import { canStepThrough, stepThrough } from "../step-through.ts";
import { tracedRun } from "../traced-run.ts";
import { collectSetting, parseDirectory, parseInteger } from "../values.ts";

interface Options {
  readonly at?: number | undefined;
  readonly until?: number | undefined;
  readonly node?: string | undefined;
  readonly changesOnly?: true | undefined;
  readonly out?: string | undefined;
  readonly step?: true | undefined;
  readonly variant?: string | undefined;
  readonly replication: number;
  readonly seed?: number | undefined;
  readonly set?: readonly string[] | undefined;
  readonly json?: true | undefined;
  readonly quiet?: true | undefined;
}

const HELP = `
Prints numbered steps: the message or timer that a process handled, what it sent, wrote and synced, and
what changed in its state. Crashes, faults and violations appear in their place. A long log is cut to the
steps that lead up to the first violation. --out writes the steps as an interactive page instead.

For a run, --at together with --node prints the state of that process, and --until adds its later changes.

Times count from the end of start-up, which for a run is the start of the warm-up. Long values are
truncated. --json prints them in full, with changes as patches (add, remove or replace at a path).

A case saved by "bokisim explore" has numbered steps but no times, so --at and --until do not apply to it.

--step shows one step at a time in a terminal: n or → for the next, p or ← for the previous, q to quit.

Examples:
  bokisim replay out/fuzz/R1-seed1-run17.yaml --changes-only
  bokisim replay out/fuzz/R1-seed1-run17.yaml --out out/debug
  bokisim replay quickstart --at 1s --until 1.002s --out out/debug
  bokisim replay out/quickstart --at 1.2503s --node storage-1
  bokisim replay out/quickstart --at 1s --until 1.0005s --node sequencer-1 --changes-only
  bokisim replay quickstart --at 1s --until 1.002s --node engine-3 --step
  bokisim replay quickstart --at 1s --node storage-1 --json --quiet | jq '.state | keys'
${INSPECTION_EXIT_CODES_HELP}`;

export function addReplay(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("replay")
    .summary("debug a case or a run step by step")
    .description("Show the steps of a case or a run, or the state of a process at a given time.")
    .argument(
      "<file>",
      'case saved by "bokisim fuzz" or "bokisim explore", result.json or its directory, scenario file or name',
    )
    .option("--at <time>", "begin at this simulated time, such as 1.2503s", time)
    .option("--until <time>", "show the steps up to this time", time)
    .option("--node <name>", "show only this process, such as storage-1")
    .option("--changes-only", "show only the steps that change something")
    .option("--out <directory>", "write the steps as an offline HTML page", parseDirectory)
    .option("--step", "show one step at a time")
    .option("--variant <name>", "variant to run, if the scenario has several")
    .option("--replication <number>", "replication to run, counted from 0", parseInteger(0), 0)
    .option("--seed <number>", "seed of the first replication (default: the scenario's)", parseInteger(0))
    .option("--set <path=value>", "override a scenario field; can be repeated", collectSetting)
    .option("--json", "print the complete states and steps as JSON")
    .option("--quiet", "hide progress")
    .addHelpText("after", HELP)
    .action(async (file, options) => finish(await replay(services, file, options)));
}

async function replay(services: Services, name: string, options: Options): Promise<number> {
  const { at, until, node, out, variant, replication } = options;
  if (at !== undefined && until !== undefined && until <= at)
    throw new InputError("--until must be after --at");
  if (out !== undefined) {
    const filters = { "--node": node, "--changes-only": options.changesOnly, "--step": options.step };
    const filter = firstGiven(filters);
    if (filter !== undefined) {
      throw new InputError(`${filter} applies only to the terminal. The page of --out shows all steps.`);
    }
  }
  const input = await readRun(services, name, options);
  const preparePage = async (page: string): Promise<void> => {
    if (out !== undefined) await prepareOutput(out, [debuggerPageName(page)], []);
  };
  if (isCaseText(input.text)) {
    await preparePage(parse(name).name);
    return showSteps(await stepsOfCase(name, input.text, options), parse(name).name, options);
  }
  const showsState = at !== undefined && node !== undefined;
  if (showsState && options.step && until === undefined) {
    throw new InputError("--step needs --until, which sets the time of the last step");
  }
  const opened = await openRun("replay", services, name, options, input);
  if (showsState) return showStates(name, opened, { ...options, at, node });
  const { chooseVariant, runStepLog } = await import("../../experiments/explain/run-explain.ts");
  const request = { fromNanos: at, untilNanos: until, variant, replication, withPictures: out !== undefined };
  const found = await rerun(name, opened, options, async (run) => {
    const chosen = chooseVariant(opened.scenario, variant);
    for (const caveat of chosen.scenario.designCaveats ?? []) printToStderr(`${caveat}\n`);
    await preparePage(pageNameOf(stepsTitle(chosen.scenario.name, chosen.name)));
    return runStepLog(opened.scenario, request, run);
  });
  if (found === "interrupted") return EXIT_INTERRUPTED;
  warnOfVersion(name, opened, found);
  return showSteps(found.log, pageNameOf(found.log.title), options);
}

const pageNameOf = (title: string): string => basename(defaultDirectory(title));

/** Returns the name of the first option that has a value. */
const firstGiven = (options: Readonly<Record<string, unknown>>): string | undefined =>
  Object.keys(options).find((name) => options[name] !== undefined);

async function stepsOfCase(file: string, text: string, options: Options): Promise<StepLog> {
  const { at, until, seed, set, variant, replication } = options;
  const option = firstGiven({
    "--seed": seed,
    "--set": set,
    "--variant": variant,
    "--replication": replication === 0 ? undefined : replication,
  });
  if (option !== undefined) {
    throw new InputError(
      `${option} does not apply to ${file}, which is a case saved by "${commandOfCase(text)}". Edit the file instead.`,
    );
  }
  const timeOption = firstGiven({ "--at": at, "--until": until });
  if (timeOption !== undefined && isExploredCaseText(text)) {
    throw new InputError(
      `${timeOption} does not apply to ${file}. A case saved by "bokisim explore" has steps but no times.`,
    );
  }
  const { system, subject, expected, record } = await openForSteps(file, text, options);
  const { printCaseCaveats } = await import("./run-case.ts");
  printCaseCaveats(system, subject, expected, file);
  const log = record();
  for (const name of expected?.failures ?? []) {
    if (log.violations.some(({ invariant }) => invariant === name)) continue;
    printToStderr(
      name === "determinism"
        ? `${file} is nondeterministic, and these are the steps of one run. "bokisim run" shows where two runs differ.\n`
        : `${file} records a violation of ${name}, which this replay does not reproduce.\n`,
    );
  }
  return log;
}

/** Reads a case of either kind. `record` replays it. */
async function openForSteps(file: string, text: string, { at, until, out }: Options) {
  const withPictures = out !== undefined;
  if (isExploredCaseText(text)) {
    const [{ openExploredCase }, { exploredCaseSteps }] = await Promise.all([
      import("../../scenarios/systems/open-explored-case.ts"),
      import("../../scenarios/cases/explored-case.ts"),
    ]);
    const { system, case: explored, expected } = openExploredCase(text, file);
    return {
      system,
      subject: explored.subject,
      expected,
      record: () => exploredCaseSteps(system, explored, { file, withPictures }),
    };
  }
  const [{ openCaseAndWarn }, { caseSteps }] = await Promise.all([
    import("../open-case.ts"),
    import("../../scenarios/cases/steps.ts"),
  ]);
  const { system, case: subject, expected } = openCaseAndWarn(text, file);
  return {
    system,
    subject,
    expected,
    record: () => caseSteps(system, subject, { file, fromNanos: at, untilNanos: until, withPictures }),
  };
}

/** Repeats a run, and warns if its modules have changed since it was saved. */
async function rerun<Found>(
  name: string,
  opened: OpenedRun,
  { quiet, variant, replication }: Options,
  run: (options: TracedRunOptions) => Promise<Found>,
): Promise<Found | "interrupted"> {
  const { reproducesDigest } = await import("../../experiments/explain/run-explain.ts");
  return tracedRun(name, quiet, async (traced) => {
    const found = await run(traced);
    await warnOfChangedModules(name, opened, (result) =>
      reproducesDigest(opened.scenario, { variant, replication }, result, { signal: traced.signal }),
    );
    return found;
  });
}

/** `pageName` is the name of the page's file, without an extension. */
async function showSteps(log: StepLog, pageName: string, options: Options): Promise<number> {
  const { node, changesOnly, out, json } = options;
  const [{ renderSteps, renderStepSummary, selectSteps, stepsText }, { suggestion }] = await Promise.all([
    import("../../reports/documents/inspection/steps.ts"),
    import("../../scenarios/format/problems.ts"),
  ]);
  const names = log.processes.map(({ name }) => name);
  if (node !== undefined && !names.includes(node))
    throw new InputError(`no process is named ${node}${suggestion(node, names, "processes")}`);
  const filter = { process: node === undefined ? undefined : names.indexOf(node), changesOnly };
  const page = out === undefined ? undefined : await writeDebuggerPage(log, out, pageName);
  if (json) {
    await printJson(
      `${JSON.stringify({ ...log, steps: selectSteps(log, filter), pictures: undefined }, undefined, 2)}\n`,
    );
  } else if (page !== undefined) {
    await printReport((colour) => `${renderStepSummary(log, colour)}Debugger: ${page}\n`);
  } else if (options.step && canStepThrough()) {
    const { heading, entries } = stepsText(log, filter, false);
    await print(`${heading}\n`);
    await stepThrough(entries);
  } else {
    await printReport((colour) => renderSteps(log, filter, colour));
  }
  return EXIT_OK;
}

async function showStates(
  name: string,
  opened: OpenedRun,
  options: Options & { readonly at: number; readonly node: string },
): Promise<number> {
  const { at: atNanos, until: untilNanos, node, changesOnly, variant, replication } = options;
  if (changesOnly && untilNanos === undefined) {
    throw new InputError("--changes-only needs --until, which sets the time of the last step");
  }
  const { runStates } = await import("../../experiments/explain/run-explain.ts");
  const request = { node, atNanos, untilNanos, changesOnly, variant, replication };
  const states = await rerun(name, opened, options, (run) => runStates(opened.scenario, request, run));
  if (states === "interrupted") return EXIT_INTERRUPTED;
  warnOfVersion(name, opened, states);
  if (options.json) {
    await printJson(`${JSON.stringify(states, undefined, 2)}\n`);
    return EXIT_OK;
  }
  const { changeLines, renderStates } = await import("../../reports/documents/inspection/states.ts");
  if (options.step && canStepThrough()) {
    await printReport((colour) => renderStates({ ...states, untilNanos: null }, colour, changesOnly));
    await stepThrough(states.changes.map((change) => changeLines(change).join("\n")));
  } else {
    await printReport((colour) => renderStates(states, colour, changesOnly));
  }
  return EXIT_OK;
}

function time(text: string): number {
  const parsed = parseQuantity(TIME, text.trim() === "0" ? "0s" : text);
  if (!parsed.ok)
    throw new InvalidArgumentError("Expected a time since the start of the warm-up, such as 1.2503s.");
  return parsed.value;
}
