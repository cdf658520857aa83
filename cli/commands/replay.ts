/** `bokisim replay`: prints the state of a process at a given time of a run, and its later changes. */

import { emitKeypressEvents } from "node:readline";
import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import type { States } from "../../experiments/explain/states.ts";
import type { Progress } from "../../experiments/run/replications.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { parseQuantity, TIME } from "../../scenarios/format/quantity.ts";
import { EXIT_INTERRUPTED, EXIT_OK, INSPECTION_EXIT_CODES_HELP } from "../exit-codes.ts";
import { withInterrupt } from "../interrupt.ts";
import { openRun, warnOfChangedModules, warnOfVersion } from "../load-run.ts";
import { print, printJson, printReport } from "../output.ts";
import { progressDisplay, progressStyle } from "../progress.ts";
import type { Services } from "../services.ts";
import { collectSetting, parseInteger } from "../values.ts";

interface Options {
  readonly at: number;
  readonly until?: number | undefined;
  readonly node: string;
  readonly step?: true | undefined;
  readonly variant?: string | undefined;
  readonly replication: number;
  readonly seed?: number | undefined;
  readonly set?: readonly string[] | undefined;
  readonly json?: true | undefined;
  readonly quiet?: true | undefined;
}

const HELP = `
Reruns the scenario up to --at and prints the state of the process. With --until, it also prints each
later step: the message or timer that the process handled, and the resulting changes. Times are
measured from the start of the warm-up. Long lists are truncated. --json prints everything, with
changes as patches (add, remove or replace at a path).

--step shows one step at a time in a terminal: n or → for the next, p or ← for the previous, q to quit.

Examples:
  bokisim replay out/quickstart --at 1.2503s --node storage-1
  bokisim replay out/quickstart --at 1s --until 1.0005s --node sequencer-1
  bokisim replay quickstart --at 1s --until 1.002s --node engine-3 --step
  bokisim replay quickstart --at 1s --node storage-1 --json --quiet | jq '.state | keys'
${INSPECTION_EXIT_CODES_HELP}`;

export function addReplay(program: Command, services: Services, finish: (status: number) => void): void {
  program
    .command("replay")
    .summary("show the state of a process at a given time of a run")
    .description("Show the state of a process at a given time of a run, and how it changes afterwards.")
    .argument("<file>", "result.json or its directory, scenario file, or built-in scenario name")
    .requiredOption("--at <time>", "simulated time, such as 1.2503s", time)
    .requiredOption("--node <name>", "process to inspect, such as storage-1")
    .option("--until <time>", "also show every step up to this time", time)
    .option("--step", "step through the changes interactively")
    .option("--variant <name>", "variant to run, if the scenario has several")
    .option("--replication <number>", "replication to run, counted from 0", parseInteger(0), 0)
    .option("--seed <number>", "seed of the first replication (default: the scenario's)", parseInteger(0))
    .option("--set <path=value>", "override a scenario field; can be repeated", collectSetting)
    .option("--json", "print the complete state and changes as JSON")
    .option("--quiet", "hide progress")
    .addHelpText("after", HELP)
    .action(async (file, options) => finish(await replayStates(services, file, options)));
}

async function replayStates(services: Services, name: string, options: Options): Promise<number> {
  const { at: atNanos, until: untilNanos, node, variant, replication } = options;
  if (untilNanos !== undefined && untilNanos <= atNanos) throw new InputError("--until must be after --at");
  if (options.step && untilNanos === undefined) {
    throw new InputError("--step needs --until, which sets the time of the last step");
  }
  const opened = await openRun(services, name, options);
  const [{ reproducesDigest, runStates }, { ExplanationError }] = await Promise.all([
    import("../../experiments/explain/run-explain.ts"),
    import("../../scenarios/tracing/explanation.ts"),
  ]);
  const display = progressDisplay(progressStyle(options.quiet === true, process.stderr), process.stderr);
  const states = await withInterrupt(async (signal) => {
    const { scenario } = opened;
    const runOptions = { onProgress: (progress: Progress) => display.update(progress), signal };
    try {
      const found = await runStates(
        scenario,
        { node, atNanos, untilNanos, variant, replication },
        runOptions,
      );
      await warnOfChangedModules(name, opened, (result) =>
        reproducesDigest(scenario, { variant, replication }, result, { signal }),
      );
      return found;
    } finally {
      display.stop();
    }
  }).catch((error: unknown) => {
    if (error instanceof ExplanationError) throw new InputError(`${name}: ${error.message}`);
    throw error;
  });
  if (states === "interrupted") return EXIT_INTERRUPTED;
  warnOfVersion(name, opened, states);
  if (options.json) {
    await printJson(`${JSON.stringify(states, undefined, 2)}\n`);
    return EXIT_OK;
  }
  if (options.step && process.stdin.isTTY && process.stdout.isTTY) {
    await stepInteractively(states);
    return EXIT_OK;
  }
  const { renderStates } = await import("../../reports/documents/states.ts");
  await printReport((colour) => renderStates(states, colour));
  return EXIT_OK;
}

/** Shows one step at a time, until the user presses `q` or the terminal closes. */
async function stepInteractively(states: States): Promise<void> {
  const { changeLines, renderStates } = await import("../../reports/documents/states.ts");
  const { changes } = states;
  const { stdin } = process;
  await printReport((colour) => renderStates({ ...states, untilNanos: null }, colour));
  let at = -1;
  const show = (): void => {
    const lines = at < 0 ? ["before the first step"] : changeLines(changes[at]!);
    void print(`\n[${at + 1} of ${changes.length}] ${lines.join("\n")}\n`);
  };
  await print("n or → next step, p or ← previous step, q quit\n");
  show();
  emitKeypressEvents(stdin);
  stdin.setRawMode(true);
  stdin.resume();
  await new Promise<void>((resolve) => {
    for (const end of ["end", "error"]) stdin.once(end, () => resolve());
    stdin.on("keypress", (_, key: { readonly name?: string; readonly ctrl?: boolean }) => {
      if (key.name === "q" || (key.ctrl === true && (key.name === "c" || key.name === "d"))) {
        resolve();
        return;
      }
      const by =
        key.name === "n" || key.name === "right" ? 1 : key.name === "p" || key.name === "left" ? -1 : 0;
      const next = Math.min(changes.length - 1, Math.max(-1, at + by));
      if (next === at) return;
      at = next;
      show();
    });
  });
  stdin.setRawMode(false);
  stdin.pause();
}

function time(text: string): number {
  const parsed = parseQuantity(TIME, text.trim() === "0" ? "0s" : text);
  if (!parsed.ok)
    throw new InvalidArgumentError("Expected a time since the start of the warm-up, such as 1.2503s.");
  return parsed.value;
}
