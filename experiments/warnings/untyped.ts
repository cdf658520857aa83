/**
 * Reads warnings that a result stores only as sentences. These patterns describe the wording of released versions,
 * so they do not change when a message does. No other module may look inside a warning's text.
 */

import { type Warning, warning } from "../../models/system/run/warning.ts";

/** A count, a time or a percentage. Digits within a name, such as `node-2` or `p99`, are not figures. */
const FIGURE = /(?<![\w.-])\d[\d,.]*(?: ?(?:[num]?s|min|h)\b)?/g;
/** The words and endings that depend on whether a count is 1. */
const GRAMMATICAL_NUMBER = /\b(?:was|were|its|their)\b|e?s\b/g;
const SOME_RUNS = / \(In \d+ of \d+ (?:runs|replications)\.\)$/;
const FAILURE_COUNT = /^\d[\d,]* [^.:]*(?:\.\S[^.:]*)* (?:failed|ended without a known result)\.$/;
const UNFIRED_FAULT = /^((".*"(?: at \S+)?) never fired(?: in \d+ of \d+ replications)?): /;

/** Returns the same string for sentences that differ only in their figures. */
export const withoutFigures = (text: string): string =>
  text.replace(SOME_RUNS, "").replaceAll(FIGURE, "").replaceAll(GRAMMATICAL_NUMBER, "");

/** Recognises the kinds that reports treat specially. All others are `untyped`. */
export function warningFromText(text: string): Warning {
  if (text.startsWith('The design "')) return warning("design", text, text);
  const [, summary, fault] = UNFIRED_FAULT.exec(text) ?? [];
  if (summary !== undefined) return { ...warning("unfiredFault", fault!, text), summary };
  return warning(FAILURE_COUNT.test(text) ? "failureCount" : "untyped", withoutFigures(text), text);
}
