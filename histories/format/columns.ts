/**
 * Histories as text in columns: Jepsen's `history.txt` and its logs. An event has a process, a type, the name
 * of the operation, a value and perhaps an error. In a log, these follow a date and a logger. Errors are not
 * quoted and may span lines, and logs hold other messages too, so lines that are not events are skipped and
 * counted.
 */

import { HistoryError } from "../problems.ts";
import { EdnReader } from "./edn.ts";
import type { Item } from "./items.ts";
import type { Keywords } from "./keywords.ts";

/** A log may print whole maps, in which `:type :ok :f` must not be taken for an event of process `:type`. */
const EVENT = /(?:^|\s)(\d+|:(?!type\b)[\w.-]+)\s+:(invoke|ok|fail|info)\s+(:?[^\s:][^\s]*)(?:[ \t]+|\r?$)/;
/** The beginning of a client's event. Skipping such a line could change the verdict. */
const EVENT_BEGINNING = /(?:^|jepsen\.(?:util|print)\s*[-:])\s*\d+\s+(?::\w|(?:invoke|ok|fail|info)\s+:)/;
/** The middle of an event whose process is damaged. */
const EVENT_MIDDLE = /:(?:invoke|ok|fail)\t:\w/;
const LOGGER = /\sjepsen\.[\w.]+\s*[-:]\s/;
/** The layout of the etcd logs that ship with Porcupine. Later versions of Jepsen put a date first. */
const ETCD_LOGGER = /^INFO\s+jepsen\.util\s+-\s/m;
const SAMPLE_LENGTH = 100_000;

/** Whether one of the first lines is an event in columns. */
export function hasColumns(text: string): boolean {
  const lines = text.slice(0, SAMPLE_LENGTH).split("\n");
  return lines.some((line) => EVENT.test(line) && !line.trimStart().startsWith("{"));
}

export const isLog = (text: string): boolean => LOGGER.test(text.slice(0, SAMPLE_LENGTH));

export const isEtcdLog = (text: string): boolean => ETCD_LOGGER.test(text.slice(0, SAMPLE_LENGTH));

/** Receives what the parser leaves out. */
export interface Skipped {
  lines: number;
  isCut: boolean;
}

export function* parseColumns(text: string, keywords: Keywords, skipped: Skipped): Generator<Item> {
  let line = 0;
  for (let start = 0; start < text.length;) {
    const found = text.indexOf("\n", start);
    const end = found < 0 ? text.length : found;
    const content = text.slice(start, end);
    line++;
    if (found < 0 && mayBeCut(content, text.slice(0, start))) skipped.isCut = true;
    else {
      const fields = eventIn(content, line, keywords);
      if (fields !== undefined) yield { fields, line };
      else if (content.trim() !== "") skipped.lines++;
    }
    start = end + 1;
  }
}

/** Whether a last line without a line break may have lost part of its event. */
function mayBeCut(last: string, before: string): boolean {
  const event = EVENT.exec(last);
  if (event === null) return EVENT_BEGINNING.test(last);
  const rest = last.slice(event.index + event[0].length);
  const reader = new EdnReader(rest);
  try {
    reader.value();
  } catch (error) {
    if (error instanceof HistoryError) return true;
    throw error;
  }
  if (reader.at < rest.length || /(?:[\])}"]|nil|true|false)$/.test(rest)) return false;
  // A number or a keyword has no closing character. A register, however, only returns values that were
  // written, so its value is whole unless it is the beginning of a longer one.
  const isLonger = (token: string): boolean => token.length > rest.length && token.startsWith(rest);
  const written = Array.from(before.matchAll(/\s:(?:write|cas)[ \t]+(.*)/g), ([, value]) => value!);
  return written.length === 0 || written.some((value) => value.split(/[\s,[\]]+/).some(isLonger));
}

function eventIn(text: string, line: number, keywords: Keywords): Item["fields"] | undefined {
  const event = EVENT.exec(text);
  if (event === null) {
    if (!EVENT_BEGINNING.test(text) && !EVENT_MIDDLE.test(text)) return undefined;
    const message =
      "is a damaged event; expected a process, one of :invoke, :ok, :fail and :info, an operation and a value";
    throw new HistoryError([{ line, field: "", message }]);
  }
  const [whole, process, type, name] = event as unknown as [string, string, string, string];
  const fields = {
    process: process.startsWith(":") ? process.slice(1) : Number(process),
    type,
    f: name.replace(/^:/, ""),
  };
  const reader = new EdnReader(text, event.index + whole.length, keywords);
  try {
    // A completion without a value is not one that returned nil.
    if (reader.peek() < 0) return type === "ok" ? fields : { ...fields, value: null };
    const value = reader.data();
    const error = text.slice(reader.at).trim();
    if (error === "") return { ...fields, value };
    // Only failures have an error column, so this is the rest of the value, as in "1 000", or a second event.
    if ((type === "invoke" || type === "ok") && (/^[,\s]*\d/.test(error) || EVENT.test(error))) {
      reader.fail(`has ${JSON.stringify(error)} after its value`);
    }
    return { ...fields, value, error };
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    // An unquoted error may stand in place of the value of an operation that did not succeed.
    if (type === "fail" || type === "info")
      return { ...fields, value: null, error: text.slice(event.index + whole.length) };
    throw new HistoryError(error.problems.map((problem) => ({ ...problem, line })));
  }
}
