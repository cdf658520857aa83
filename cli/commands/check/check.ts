/** `bokisim check`: whether histories are right, and if not, why. */

import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import { parseJson } from "../../../histories/format/json.ts";
import type { Meaning } from "../../../histories/format/meaning.ts";
import { ALIASES, isChecker, JUDGES, type Judge } from "../../../histories/recognise.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { EXIT_FAILED, EXIT_HELD, EXIT_INPUT_WRONG, EXIT_UNDECIDED, EXIT_UNTESTED } from "../../exit-codes.ts";
import { checkPictures, prepareDirectory, print, printAside, printJson } from "../../output.ts";
import type { Services } from "../../services.ts";
import { parseDirectory } from "../../values.ts";
import { type Checked, type CheckSettings, checkFile, isJudged } from "./file.ts";
import { checkJson } from "./json.ts";
import { loadModels } from "./load-models.ts";
import { checkerOptions, settingsOf } from "./options.ts";
import { checkText, summaryLine } from "./text.ts";

interface Options extends Meaning {
  readonly model?: string | undefined;
  readonly load?: readonly string[] | undefined;
  readonly initial?: unknown;
  readonly limit?: number | undefined;
  readonly out?: string | undefined;
  readonly png?: true | undefined;
  readonly json?: true | undefined;
}

const HELP = `
A file holds what clients asked and were told: Jepsen's history.edn, history.txt or log, Porcupine's key-value logs, or operations or events as
JSON, JSON Lines or EDN. A folder stands for the history of the run in it, "-" for standard input. What the operations are called tells the
model; docs/guides/histories.md describes formats and models.

Models:
${JUDGES.map(modelLine).join("\n")}

If a history is wrong, the answer names what cannot be explained, what would have been right, and a small part of the history that proves it.
Of several histories each gets a line.

Examples:
  bokisim check store/latest
  bokisim check docs/histories/register-stale-read.json
  bokisim check store/*/*/history.edn --model set-full
  bokisim check history.edn --model register --initial 0
  jq -c '.[]' history.json | bokisim check - --json

Exit status, of several histories the first of these that one of them has:
  1    wrong: not linearizable, or invalid
  2    the command line or a history could not be read
  3    undecided: the limit was reached, or the history does not tell
  4    nothing was tested, because no operation succeeded
  0    right
  70   a defect of bokisim`;

const LIMIT_HELP =
  "stop after this many configurations per object (default: a million, plus ten per operation)";

function modelLine(judge: Judge): string {
  const what = isChecker(judge) ? judge.summary : `linearizable: ${judge.operations.join(", ")}`;
  return `  ${judge.name.padEnd(18)}${what}`;
}

export function addCheck(program: Command, _: Services, finish: (status: number) => void): void {
  const command = program
    .command("check")
    .summary("check whether histories of any system are right")
    .description(
      "Check whether histories are linearizable, or right by the rules of their model, and explain why if not.",
    )
    .argument("<file...>", "histories, folders with one, or - for standard input")
    .option("--model <name>", "what the operations are done to (default: as the history looks)")
    .option("--initial <json>", "initial value of every object, as JSON", parseInitial)
    .option("--limit <number>", LIMIT_HELP, parseLimit)
    .option("--independent", "values are pairs of a key and the value (jepsen.independent)")
    .option("--no-independent", "values are what they are, pairs too")
    .addOption(
      new Option(
        "--nil-reads <meaning>",
        "what a register's read of nil says: nothing, or that it had no value",
      ).choices(["unknown", "value"] as const),
    )
    .addOption(
      new Option(
        "--failed-cas <meaning>",
        "what a failed compare-and-set says: nothing, or that the value was another",
      ).choices(["nothing", "mismatch"] as const),
    )
    .option(
      "--out <directory>",
      "write a page with a diagram, the diagram as SVG, and the result as JSON",
      parseDirectory,
    )
    .option("--png", "write the diagram as PNG as well")
    .option("--json", "print the result as JSON; of several histories a line each")
    .addHelpText("after", HELP);
  for (const option of checkerOptions()) command.addOption(option);
  command.action(async (files, options) => finish(await checkFiles(files, options as Options)));
}

async function checkFiles(files: readonly string[], options: Options): Promise<number> {
  const loaded = await loadModels(options.load ?? []);
  const named = options.model === undefined ? undefined : judgeNamed(options.model, [...loaded, ...JUDGES]);
  // A model that somebody brings is the one that is meant.
  const judge = named ?? (loaded.length === 1 ? loaded[0] : undefined);
  if (options.initial !== undefined && judge !== undefined) checkInitial(judge, options.initial);
  const { initial, limit } = options;
  const settings = {
    judge,
    own: loaded,
    meaning: options,
    initial,
    limit,
    settings: settingsOf(options, judge),
  };
  const [file] = files;
  if (files.length > 1) {
    if (options.out !== undefined) throw new InputError("--out: a page is about one history");
    return checkMany(files, settings, options);
  }
  checkPictures(options);
  if (options.out !== undefined) await prepareDirectory(options.out, ["check.json"], files);
  const checked = await checkFile(file!, settings, true);
  await (options.json ? printJson(checkJson(checked)) : print(checkText(checked)));
  if (options.out !== undefined) {
    const { writeCheck } = await import("./page.ts");
    const page = await writeCheck(checked, options.out, { png: options.png });
    if (!options.json) await print(`\nPage: ${page}\n`);
  }
  return statusOf(checked);
}

/** A line for each, and at the end how many there were of each kind. */
async function checkMany(
  files: readonly string[],
  settings: CheckSettings,
  { json }: Options,
): Promise<number> {
  const counts = new Map<number, number>();
  for (const file of files) {
    let status = EXIT_INPUT_WRONG;
    try {
      const checked = await checkFile(file, settings, false);
      status = statusOf(checked);
      await (json ? printJson(checkJson(checked, true)) : print(`${summaryLine(checked)}\n`));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      printAside(`${error.message}\n`);
    }
    counts.set(status, (counts.get(status) ?? 0) + 1);
  }
  const said = OUTCOMES.filter(([status]) => counts.has(status));
  const each = said.map(([status, words]) => `${counts.get(status)} ${words}`).join(", ");
  if (!json) await print(`\n${files.length} histories: ${each}.\n`);
  return said[0]![0];
}

/** The worst first. */
const OUTCOMES: readonly (readonly [status: number, words: string])[] = [
  [EXIT_FAILED, "wrong"],
  [EXIT_INPUT_WRONG, "not read"],
  [EXIT_UNDECIDED, "undecided"],
  [EXIT_UNTESTED, "without a test"],
  [EXIT_HELD, "right"],
];

const STATUS = {
  linearizable: EXIT_HELD,
  valid: EXIT_HELD,
  violated: EXIT_FAILED,
  invalid: EXIT_FAILED,
  unknown: EXIT_UNDECIDED,
} as const;

function statusOf({ isTested, found }: Checked): number {
  return isTested ? STATUS[isJudged(found) ? found.judgement.verdict : found.result.verdict] : EXIT_UNTESTED;
}

function judgeNamed(name: string, judges: readonly Judge[]): Judge {
  const found = judges.find((judge) => judge.name === (ALIASES[name] ?? name));
  if (found !== undefined) return found;
  const names = judges.map((judge) => judge.name).join(", ");
  throw new InputError(`--model: there is no "${name}". Allowed choices are ${names}.`);
}

function checkInitial(judge: Judge, initial: unknown): void {
  if (isChecker(judge)) throw new InputError(`--initial: ${judge.name} begins with nothing`);
  const problem = judge.initialProblem?.(initial);
  if (problem !== undefined) throw new InputError(`--initial: ${problem}`);
}

function parseInitial(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    throw new InvalidArgumentError("JSON is wanted, such as 0, null or '\"text\"'.");
  }
}

function parseLimit(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value) || value < 1) {
    throw new InvalidArgumentError("A whole number from 1 on is wanted.");
  }
  return value;
}
