/** Reads a history from JSON, JSON Lines, EDN or a log (docs/reference/history-formats.md, "Formats"). */

import type { Format, History } from "../history.ts";
import { type Ignored, totalIgnored } from "../ignored.ts";
import { HistoryError } from "../problems.ts";
import { hasColumns, isEtcdLog, isLog, parseColumns } from "./columns.ts";
import { parseEdn } from "./edn.ts";
import { EventReader, type PackerFor } from "./events.ts";
import { DEPTH_MAX, type Item, isTooDeep, shown, ValidationErrors, type Vocabulary } from "./items.ts";
import { parseJson } from "./json.ts";
import { Keywords } from "./keywords.ts";
import { interpret, type Meaning, normalized } from "./meaning.ts";
import { OperationReader } from "./operations.ts";
import { isPorcupineLog, parsePorcupineLog } from "./porcupine.ts";
import type { SourceLocations } from "./source-locations.ts";

/**
 * Reads a history in any format that `bokisim check` accepts. `text` is the whole file, or its parts in
 * order, each starting with a record. If `model` is given, the operations must be that model's. Throws a
 * `HistoryError` that lists all problems.
 */
export function parseHistory(
  text: string | Iterable<string>,
  model?: Vocabulary,
  meaning: Meaning = {},
): History {
  return forModel(readText(text), model, meaning);
}

/**
 * Builds a history from objects with the fields of operations or events, such as
 * `simulation.recorder.history`. Throws a `HistoryError` that lists all problems.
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

/** A history before normalisation, with the source locations of its operations. */
export interface Recording {
  readonly history: History;
  readonly places: SourceLocations;
  readonly ignored: Ignored;
}

function forModel({ history, places }: Recording, model: Vocabulary | undefined, meaning: Meaning): History {
  const whole = normalized(history, meaning);
  if (model === undefined) return whole;
  checkOperations({ history: whole, places }, model);
  return interpret(whole, model.name, meaning).history;
}

/** Throws a `HistoryError` if the model does not know an operation, or rejects its input or output. */
export function checkOperations({ history, places }: Omit<Recording, "ignored">, model: Vocabulary): void {
  const complaints = new ValidationErrors();
  places.check(history.operations, model, complaints);
  complaints.throwIfAny();
}

/** Reads either events or operations. The first record determines which. */
class RecordReader {
  format: Format | undefined;
  isEtcdLog = false;
  /** Whether the file is text in columns. A later part of a long log may begin with any kind of line. */
  hasColumns = false;
  readonly skipped = { lines: 0, isCut: false };
  readonly keywords = new Keywords();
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
      history: {
        ...reader.finish(),
        format: this.format,
        ...(this.skipped.isCut && { isCut: true }),
        ...(this.isEtcdLog && { isEtcdLog: true }),
      },
      places: reader.places,
      ignored: totalIgnored(
        { "truncated last line": Number(this.skipped.isCut), "non-event line(s)": this.skipped.lines },
        reader.ignored(),
      ),
    };
  }
}

/**
 * Parses a history. `packerFor` is called at most once, to choose a packer for the values of a long event
 * history.
 */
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

/** Matches a map whose first key is a keyword, optionally inside a list or after comments. */
const EDN_BEGINNING = /^(?:\s|;[^\n]*\n|[[(]|#_)*(?:#[\w./-]+\s*)?\{\s*:/;

/** The escape sequences that colour a log which was captured from a terminal. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape character is what it looks for.
const COLOUR = /\x1b\[[\d;]*[mK]/g;

/**
 * Detects the format of a text, stores it in `reader` and returns the records. `before` is the number of
 * records in earlier parts.
 */
function itemsOf(given: string, reader: RecordReader, before: number): Iterable<Item> {
  // Node keeps the byte-order mark of a file that a program reads as UTF-8.
  const plain = (given.includes("\x1b") ? given.replaceAll(COLOUR, "") : given).replace(/^\ufeff/, "");
  // A lone carriage return ends a line too. Reading such a file as one line would drop all events but the
  // first.
  const whole = plain.includes("\n") ? plain : plain.replaceAll("\r", "\n");
  const text = whole.slice(0, endOfCompleteRecords(whole));
  if (text.length < whole.length) reader.skipped.isCut = true;
  reader.keywords.enter(text);
  const start = text.trimStart();
  if (reader.hasColumns) return parseColumns(text, reader.keywords, reader.skipped);
  if (reader.format === "porcupine-kv" || isPorcupineLog(start)) {
    reader.format = "porcupine-kv";
    return parsePorcupineLog(text);
  }
  if (EDN_BEGINNING.test(start)) {
    reader.format ??= "jepsen";
    return itemsOfEdn(text, reader.keywords, before);
  }
  // A log line may begin with a date in brackets.
  if (!/^(?:\{|\[\s*[[\]{])/.test(start) && hasColumns(start)) {
    reader.format ??= isLog(start) ? "jepsen-log" : "jepsen";
    reader.isEtcdLog = isEtcdLog(start);
    reader.hasColumns = true;
    return parseColumns(text, reader.keywords, reader.skipped);
  }
  if (!/^[[{]/.test(start)) {
    const found = start === "" ? "is empty" : "is not in a known history format";
    const message = `${found}; expected JSON, JSON Lines, EDN or a Jepsen log`;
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

/**
 * Returns the length of the text without a truncated last record, which a killed test may leave in a file
 * with one record per line.
 */
function endOfCompleteRecords(text: string): number {
  const start = text.lastIndexOf("\n") + 1;
  const last = text.slice(start);
  const isCut = start > 0 && /^[{#]/.test(last) && !/\}[\s,]*(?:;.*)?$/.test(last);
  return isCut && /^[\s\ufeff]*[{#;]/.test(text) ? start : text.length;
}

function* itemsOfEdn(text: string, keywords: Keywords, before: number): Generator<Item> {
  let place = before;
  for (const { value, line } of parseEdn(text, keywords)) yield itemOf(value, line, place++, true);
}

function listIn(document: unknown): readonly unknown[] {
  if (Array.isArray(document)) return document;
  const fields = (typeof document === "object" && document !== null ? document : {}) as Record<
    string,
    unknown
  >;
  const lists = ["operations", "events", "history"].filter((name) => Array.isArray(fields[name]));
  const [list, other] = lists.filter((name) => (fields[name] as unknown[]).length > 0);
  if (other !== undefined) {
    throw new HistoryError([
      { field: "", message: `has both "${list}" and "${other}"; keep only one of the lists` },
    ]);
  }
  if (lists.length > 0) return fields[list ?? lists[0]!] as unknown[];
  if ("process" in fields) return [document];
  throw new HistoryError([
    {
      field: "",
      message: 'is not a history; expected a list, or an object with the list "operations" or "events"',
    },
  ]);
}

function* itemsOfLines(text: string, before: number): Generator<Item> {
  let place = before;
  let line = 0;
  for (let start = 0; start <= text.length;) {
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
/** A shorter line cannot contain enough brackets to exceed `DEPTH_MAX`. */
const SHALLOW_LENGTH = 2 * DEPTH_MAX;

/** Validates a record. `isShallow` skips the depth check if the caller has already ruled out deep nesting. */
function itemOf(value: unknown, line: number | undefined, place: number, isShallow = false): Item {
  const reject = (message: string): never => {
    const problem = { operation: place, field: "", message };
    throw new HistoryError([line === undefined ? problem : { ...problem, line }]);
  };
  if (!isShallow && isTooDeep(value)) return reject(`has values that are nested more than ${DEPTH_MAX} deep`);
  if (typeof value === "object" && value !== null && !Array.isArray(value)) {
    return { fields: value as Record<string, unknown>, line };
  }
  return reject(`is ${shown(value)}; expected an object`);
}

const syntaxMessage = (error: unknown): string =>
  `is not valid JSON: ${error instanceof Error ? error.message : String(error)}`;
