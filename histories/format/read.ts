/**
 * Reads a history from text: operations or events, as JSON, JSON Lines, EDN or the columns of a log (docs/guides/histories.md, "The format").
 */

import type { Format, History } from "../history.ts";
import { HistoryError } from "../problems.ts";
import { hasColumns, isLog, parseColumns } from "./columns.ts";
import { parseEdn } from "./edn.ts";
import { EventReader, type PackerFor } from "./events.ts";
import { Complaints, DEPTH_MAX, type Item, isTooDeep, shown, type Vocabulary } from "./items.ts";
import { parseJson } from "./json.ts";
import { keyed, type Meaning, meant } from "./meaning.ts";
import { OperationReader } from "./operations.ts";
import type { Places } from "./places.ts";
import { isPorcupineLog, parsePorcupineLog } from "./porcupine.ts";

/**
 * Reads a history from the text of a file, in any format that `bokisim check` takes (docs/guides/histories.md, "The format").
 * `text`: all of it, or, where that is longer than a text can be, its parts in their order, each of which begins with a line that begins a record.
 * `model`: whose operations they are; without one they may be any. Throws a `HistoryError` with everything that is wrong.
 */
export function parseHistory(
  text: string | Iterable<string>,
  model?: Vocabulary,
  meaning: Meaning = {},
): History {
  return forModel(readText(text), model, meaning);
}

/**
 * The same of values that a program has: objects with the fields of a file's operations, or of its events (docs/guides/histories.md, "The format").
 * What a simulation has recorded (`simulation.recorder.history`) is such a list. Throws a `HistoryError` with everything that is wrong.
 *
 *     const history = historyOf(
 *       [
 *         { process: "a", operation: "write", input: 1, invokedNanos: 0, returnedNanos: 10 },
 *         { process: "b", operation: "read", output: null, invokedNanos: 20, returnedNanos: 30 },
 *       ],
 *       MODELS.register,
 *     );
 */
export function historyOf(values: readonly object[], model?: Vocabulary): History {
  const reader = new RecordReader();
  values.forEach((value, place) => {
    reader.read(itemOf(value, undefined, place));
  });
  return forModel(reader.finish(), model, {});
}

/** A history as it was written, and where its operations stand. */
export interface Recording {
  readonly history: History;
  readonly places: Places;
}

function forModel({ history, places }: Recording, model: Vocabulary | undefined, meaning: Meaning): History {
  const whole = keyed(history, meaning);
  if (model === undefined) return whole;
  checkOperations({ history: whole, places }, model);
  return meant(whole, model.name, meaning).history;
}

/** Throws when a model does not have the operations of a history, or others than they are. */
export function checkOperations({ history, places }: Recording, model: Vocabulary): void {
  const complaints = new Complaints();
  places.check(history.operations, model, complaints);
  complaints.throwIfAny();
}

/** Takes records of either kind; the first one says of which. */
class RecordReader {
  format: Format | undefined;
  isCut = false;
  private reader: EventReader | OperationReader | undefined;
  private readonly packerFor: PackerFor | undefined;

  constructor(packerFor?: PackerFor) {
    this.packerFor = packerFor;
  }

  read(item: Item): void {
    if (this.reader === undefined) {
      const isEvent = "type" in item.fields;
      this.format ??= isEvent ? "events" : "operations";
      this.reader = isEvent
        ? new EventReader(item, this.format !== "events", this.packerFor)
        : new OperationReader();
      if (!isEvent) this.format = "operations";
    }
    this.reader.read(item);
  }

  finish(): Recording {
    const reader = this.reader ?? new OperationReader();
    return {
      history: { ...reader.finish(), format: this.format, ...(this.isCut && { isCut: true }) },
      places: reader.places,
    };
  }
}

/** `packerFor`: asked once whether the values of a history of events can be packed while it is read. */
export function readText(text: string | Iterable<string>, packerFor?: PackerFor): Recording {
  const reader = new RecordReader(packerFor);
  let linesBefore = 0;
  let count = 0;
  for (const part of typeof text === "string" ? [text] : text) {
    try {
      for (const { fields, line } of itemsOf(part, reader, count)) {
        reader.read({ fields, line: line === undefined ? undefined : line + linesBefore });
        count++;
      }
    } catch (error) {
      if (!(error instanceof HistoryError) || linesBefore === 0) throw error;
      throw new HistoryError(
        error.problems.map((each) => ({ ...each, line: (each.line ?? 1) + linesBefore })),
      );
    }
    if (typeof text === "string") break;
    for (let at = part.indexOf("\n"); at >= 0; at = part.indexOf("\n", at + 1)) linesBefore++;
  }
  return reader.finish();
}

/** A map whose first key is a keyword, perhaps in a list, after comments. */
const EDN_BEGINNING = /^(?:\s|;[^\n]*\n|[[(])*(?:#[\w./-]+\s*)?\{\s*:/;

/** The records of a text, and what it is written in for the reader to know. `before`: how many there were in earlier parts. */
function itemsOf(given: string, reader: RecordReader, before: number): Iterable<Item> {
  const end = endOfWhole(given);
  if (end < given.length) reader.isCut = true;
  // Node keeps the byte-order mark of a file that a program reads as UTF-8.
  const text = given.slice(0, end).replace(/^\ufeff/, "");
  const start = text.trimStart();
  if (reader.format === "porcupine-kv" || isPorcupineLog(start)) {
    reader.format = "porcupine-kv";
    return parsePorcupineLog(text);
  }
  if (EDN_BEGINNING.test(start)) {
    reader.format ??= "jepsen";
    return itemsOfEdn(text, before);
  }
  if (!/^[[{]/.test(start) && hasColumns(start)) {
    reader.format ??= isLog(start) ? "jepsen-log" : "jepsen";
    return parseColumns(text);
  }
  if (!/^[[{]/.test(start)) {
    const found = start === "" ? "is empty" : "is no history that is known here";
    const message = `${found}; JSON, JSON Lines, EDN or lines of a Jepsen log are wanted`;
    throw new HistoryError([{ field: "", message }]);
  }
  let document: unknown;
  try {
    document = parseJson(text);
  } catch (error) {
    if (start.startsWith("{") && /\}\s*\n\s*\{/.test(start)) return itemsOfLines(text, before);
    throw new HistoryError([{ field: "", message: syntaxMessage(error) }]);
  }
  return listIn(document).map((value, place) => itemOf(value, undefined, place));
}

/** Where the records of a text end that has one in each line. A test that is killed leaves a part of one behind them. */
function endOfWhole(text: string): number {
  const start = text.lastIndexOf("\n") + 1;
  const last = text.slice(start);
  const isCut = start > 0 && /^[{#]/.test(last) && !/\}[\s,]*(?:;.*)?$/.test(last);
  return isCut && /^[\s\ufeff]*[{#;]/.test(text) ? start : text.length;
}

function* itemsOfEdn(text: string, before: number): Generator<Item> {
  let place = before;
  for (const { value, line } of parseEdn(text)) yield itemOf(value, line, place++, true);
}

function listIn(document: unknown): readonly unknown[] {
  if (Array.isArray(document)) return document;
  const fields = (typeof document === "object" && document !== null ? document : {}) as Record<
    string,
    unknown
  >;
  for (const name of ["operations", "events", "history"]) {
    if (Array.isArray(fields[name])) return fields[name];
  }
  if ("process" in fields) return [document];
  throw new HistoryError([
    {
      field: "",
      message: 'is no history: a list is wanted, or an object with the list "operations" or "events"',
    },
  ]);
}

function* itemsOfLines(text: string, before: number): Generator<Item> {
  let place = before;
  let line = 0;
  for (let start = 0; start <= text.length; ) {
    const found = text.indexOf("\n", start);
    const end = found < 0 ? text.length : found;
    const content = text.slice(start, end);
    start = end + 1;
    line++;
    if (!content.startsWith("{") && content.trim() === "") continue;
    let value: unknown;
    try {
      value = parseJson(content);
    } catch (error) {
      throw new HistoryError([{ line, field: "", message: syntaxMessage(error) }]);
    }
    yield itemOf(value, line, place++, content.length < SHALLOW_LENGTH);
  }
}
/** Shorter texts have no room for the brackets of values that are nested too deep. */
const SHALLOW_LENGTH = 2 * DEPTH_MAX;

/** `isShallow`: whoever read the value knows that it is not nested too deep. */
function itemOf(value: unknown, line: number | undefined, place: number, isShallow = false): Item {
  const refuse = (message: string): never => {
    const problem = { operation: place, field: "", message };
    throw new HistoryError([line === undefined ? problem : { ...problem, line }]);
  };
  if (!isShallow && isTooDeep(value)) return refuse(`has values that are nested more than ${DEPTH_MAX} deep`);
  if (typeof value === "object" && value !== null && !Array.isArray(value)) {
    return { fields: value as Record<string, unknown>, line };
  }
  return refuse(`is ${shown(value)}; an object with fields is wanted`);
}

const syntaxMessage = (error: unknown): string =>
  `is no JSON: ${error instanceof Error ? error.message : String(error)}`;
