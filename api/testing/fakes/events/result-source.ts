/** Predicts from a synchronous callback's source and result whether its fake needs that result. See `CallbackResults`. */

import { piecesOf } from "../identity/method-source.ts";
import type { Method } from "../shapes.ts";

const COMMENT = /\/\/.*|\/\*[\s\S]*?\*\//;
const STRING = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`(?:\\.|[^`\\])*`/;
/** A slash after an operator or a keyword is not a division. */
const REGULAR_EXPRESSION = /(?<=(?:^|[(,=:!&|?>]|\breturn)\s*)\/(?:\\.|[^/\\\n])+\//;
const TEXT = new RegExp([COMMENT, STRING, REGULAR_EXPRESSION].map(({ source }) => source).join("|"), "g");
const DECLARATION = /\b(const|let|var) ([\w$]+|\{[^}]*\}|\[[^\]]*\]) ?=/g;

/** Matches an assignment, a call that usually stores a value, and the source of a bound function, which may do either. */
const CHANGE =
  /[^=!<>]=[^=>]|\+\+|--|\bdelete |\.(push|unshift|splice|add|set|assign|delete|emit|write)\(|\[native code\]/;

/** Calls and keywords that have no effect besides their result. */
const HARMLESS =
  /(\bnew [\w$.]+|\b(if|for|switch|return|typeof|Number|String|Boolean|parseInt|parseFloat|(JSON|Math|Array)\.\w+|Object\.(keys|values|entries|is))|\.(includes|startsWith|endsWith|has|get|test|match|some|every|find|filter|map|split|slice|trim|at|to[A-Z]\w*))\s*\(/g;

const PREDICATE_NAME = /^(bound )?((filter|predicate|match(es|er)?|where|accepts?)$|(is|should)[A-Z])/;

/** Returns a callback's body without the texts and declarations, whose `=` changes nothing. */
const codeOf = (callback: Method): string =>
  piecesOf(callback)
    .body.replace(TEXT, '""')
    .replace(DECLARATION, "")
    .replace(/^\s*=>/, "")
    .trim();

export const mayChangeState = (callback: Method): boolean => CHANGE.test(codeOf(callback));

/**
 * Whether a callback has returned its result on purpose, unlike `(message) => list.push(message)`. `hasVaried` is true if its previous
 * result was truthy and this one is not, or the reverse.
 */
export function isDeliberate(callback: Method, result: unknown, hasVaried: boolean): boolean {
  if (PREDICATE_NAME.test(String(callback.name))) return true;
  const code = codeOf(callback);
  const isBlock = code.startsWith("{");
  // A promise is truthy, so a fake that tests it would miss a rejection.
  const mayReject = hasVaried || (!result && result !== undefined);
  if (CHANGE.test(code)) return mayReject && isBlock;
  if (/[\w$)\]]\(|\?\.\(/.test(code.replace(HARMLESS, " "))) return mayReject;
  const returnsValue = !isBlock || /\breturn [^;}]/.test(code);
  return (result ?? null) !== null || (returnsValue && callback.length > 0);
}
