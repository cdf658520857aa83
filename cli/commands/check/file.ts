/** What `bokisim check` does with one history: reads it, finds out what it is, and decides it. */

import { type CheckResult, check, objectsOf } from "../../../histories/check.ts";
import type { Checker, Judgement, Packer, Settings } from "../../../histories/checker.ts";
import { type Explanation, explain } from "../../../histories/explain.ts";
import { keyed, type Meaning, meant } from "../../../histories/format/meaning.ts";
import { checkOperations, type Recording, readText } from "../../../histories/format/read.ts";
import type { History, Operation } from "../../../histories/history.ts";
import { judge } from "../../../histories/judge.ts";
import type { Model } from "../../../histories/model.ts";
import { formatProblems, HistoryError } from "../../../histories/problems.ts";
import { isChecker, type Judge, recognise } from "../../../histories/recognise.ts";
import { hasOnly, sampleOf } from "../../../histories/sample.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";
import { readHistory } from "./history-parts.ts";
import { historyIn } from "./history-place.ts";
import { unwrittenNote } from "./initial-value-hint.ts";

export interface CheckSettings {
  /** Undefined: as the history looks. */
  readonly judge: Judge | undefined;
  /** Models of the user, for which a history may be taken as well. */
  readonly own: readonly Judge[];
  readonly meaning: Meaning;
  readonly initial?: unknown;
  readonly limit?: number | undefined;
  readonly settings: Settings;
}

/** What was found, for the ways of showing it. */
export interface Checked {
  readonly file: string;
  readonly model: string;
  /** The model was not named but recognised. */
  readonly isRecognised: boolean;
  readonly history: History;
  /** Some operation succeeded; without one nothing can be wrong. */
  readonly isTested: boolean;
  /** What was assumed, and what the user may want to know. */
  readonly notes: readonly string[];
  readonly found: Decided | Judged;
}

/** Held against a model. */
export interface Decided {
  readonly result: CheckResult;
  /** The first object that is not linearizable, and why. */
  readonly violation: { readonly key: string | undefined; readonly explanation: Explanation } | undefined;
}

/** Judged by a checker. */
export interface Judged {
  readonly judgement: Judgement;
}

export const isJudged = (found: Decided | Judged): found is Judged => "judgement" in found;

/** `isExplained`: say why, which takes longer. */
export async function checkFile(
  given: string,
  settings: CheckSettings,
  isExplained: boolean,
): Promise<Checked> {
  const file = await historyIn(given);
  const content = await contentOf(file);
  try {
    const packing = packingFor(settings);
    const recording = readText(content, packing.packerFor);
    const { packed } = packing;
    return packed === undefined
      ? checkRecording(file, recording, settings, isExplained)
      : checkPacked(file, recording.history, packed, settings);
  } catch (error) {
    if (error instanceof HistoryError) throw new InputError(formatProblems(file, error.problems));
    throw error;
  }
}

interface Packed {
  readonly checker: Checker;
  readonly packer: Packer;
}

/** Finds out from the first operations who judges a history, while it is read; `packed` is undefined where it must be kept whole. */
function packingFor({ judge: chosen, own, meaning }: CheckSettings) {
  const packing = {
    packed: undefined as Packed | undefined,
    packerFor(operations: readonly Operation[]): Packer | undefined {
      const first: History = { operations, clock: "events", format: "jepsen" };
      if (keyed(first, meaning) !== first) return undefined;
      const checker = chosen ?? recognise(first, own);
      if (checker === undefined || !isChecker(checker)) return undefined;
      const packer = checker.packer?.();
      if (packer !== undefined) packing.packed = { checker, packer };
      return packer;
    },
  };
  return packing;
}

function checkPacked(
  file: string,
  history: History,
  { checker, packer }: Packed,
  { judge: chosen, settings }: CheckSettings,
): Checked {
  const judgement = packer.check(history, settings);
  return {
    file,
    model: checker.name,
    isRecognised: chosen === undefined,
    history,
    isTested: isTested(history),
    notes: [...cutNote(history), ...(judgement.notes ?? [])],
    found: { judgement },
  };
}

const isTested = ({ operations }: History): boolean => operations.some(({ outcome }) => outcome === "ok");

function checkRecording(
  file: string,
  recording: Recording,
  settings: CheckSettings,
  isExplained: boolean,
): Checked {
  const history = keyed(recording.history, settings.meaning);
  const chosen = settings.judge ?? recognise(history, settings.own);
  if (chosen === undefined) throw new InputError(`${file}: ${unknownKind(history)}`);
  const common = {
    file,
    model: chosen.name,
    isRecognised: settings.judge === undefined,
    isTested: isTested(history),
  };
  if (isChecker(chosen)) {
    refuseForeign(file, history, chosen);
    const judgement = judge(history, chosen, settings.settings);
    const notes = [...cutNote(history), ...(judgement.notes ?? [])];
    return { ...common, history, notes, found: { judgement } };
  }
  checkOperations({ ...recording, history }, chosen);
  if (settings.judge !== undefined) refuseOther(file, history, settings);
  const { history: read, excused, mismatched } = meant(history, chosen.name, settings.meaning);
  const found = decide(read, chosen, settings, isExplained);
  const notes = [
    ...cutNote(history),
    ...(excused === 0 ? [] : [excusedNote(excused)]),
    ...(mismatched === 0 || found.result.verdict !== "violated" ? [] : [MISMATCH_NOTE]),
    ...(settings.initial === undefined && found.violation !== undefined
      ? unwrittenNote(read, found.violation.explanation.operation)
      : []),
  ];
  return { ...common, history: read, notes, found };
}

function decide(
  history: History,
  model: Model<unknown>,
  { initial, limit }: CheckSettings,
  isExplained: boolean,
): Decided {
  const start = initial ?? (history.format === "porcupine-kv" ? "" : undefined);
  const settings = { initial: start, visitedMax: limit ?? defaultLimit(history) };
  const result = check(history, model, settings);
  const violated = result.objects.find(({ verdict }) => verdict === "violated");
  if (violated === undefined || !isExplained) return { result, violation: undefined };
  const operations = objectsOf(history.operations, model).get(violated.key)!;
  return { result, violation: { key: violated.key, explanation: explain(operations, model, settings) } };
}

/** Far above what a history takes that can be decided at all, and within memory. */
const defaultLimit = ({ operations }: History): number => 1_000_000 + 10 * operations.length;

const cutNote = ({ isCut }: History): string[] =>
  isCut ? ["The file ends in the middle of its last line, which was left out."] : [];

const excusedNote = (count: number): string =>
  `${count === 1 ? "A read that returned nil was" : `${count} reads that returned nil were`} taken as reads whose result is not known, as Jepsen means them. With --nil-reads value, nil is "no value".`;

const MISMATCH_NOTE =
  "A compare-and-set that failed was taken as one that found another value, as the tests of etcd mean it. With --failed-cas nothing it proves nothing.";

/** Reads alone fit any model, and a verdict on the wrong one would mislead. */
function refuseOther(file: string, history: History, { own, initial }: CheckSettings): void {
  if (initial !== undefined || !hasOnly(sampleOf(history), ["read"])) return;
  const other = recognise(history, own);
  if (other === undefined || !isChecker(other)) return;
  throw new InputError(
    `${file}: there are only reads, and what they returned looks like a history for --model ${other.name}; with --initial it is checked as you say`,
  );
}

/** Without what changed an object, what was read of it would look wrong. */
function refuseForeign(file: string, history: History, { name, operations }: Checker): void {
  const { names } = sampleOf(history);
  if (operations === undefined || [...names].every((each) => operations.includes(each))) return;
  if (operations.some((each) => each !== "read" && names.has(each))) return;
  throw new InputError(
    `${file}: --model ${name} judges ${operations.join(", ")}, and the operations here are ${namesText(names)}`,
  );
}

function unknownKind(history: History): string {
  const { names } = sampleOf(history);
  if (names.size === 0) return "there is no operation in it";
  return `no model is known by these operations alone: ${namesText(names)}. Choose one with --model, or bring your own with --load`;
}

function namesText(names: ReadonlySet<string>): string {
  const shown = [...names].slice(0, NAMES_MAX).map((name) => (name === "" ? "(no name)" : name));
  return `${shown.join(", ")}${names.size > NAMES_MAX ? ", ..." : ""}`;
}
const NAMES_MAX = 10;

async function contentOf(file: string): Promise<string | Iterable<string>> {
  try {
    return await readHistory(file);
  } catch (error) {
    if (error instanceof InputError) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    throw new InputError(`${file}: ${code === "ENOENT" ? "no such file" : message}`);
  }
}
