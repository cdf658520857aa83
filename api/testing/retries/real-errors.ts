/** Recognises the comparisons that look for a real client's lost reply, and decides whether an error satisfies one. */

import { testsForNoReply } from "../../../scenarios/programs/error-handlers/branches.ts";
import { type Comparison, RPC_STATUS } from "../../../scenarios/programs/error-handlers/comparisons.ts";
import { type Syntax, textOf } from "../../../scenarios/programs/error-handlers/syntax.ts";
import { isObject } from "../fakes/shapes.ts";
import { suggestsLostReply } from "../fakes/timeouts/client-kinds.ts";

/** The codes of Node.js, undici, axios, Nodemailer, Stripe, gRPC, MySQL, PostgreSQL and Prisma for a request that may have taken effect. */
const CODE =
  /\b(E(CONN|NET)(RESET|ABORTED|CLOSED)|ECONNECTION|ESOCKET\w*|EPIPE|ETIMED?OUT|ERR_NETWORK|UND_ERR_(SOCKET|HEADERS_TIMEOUT|BODY_TIMEOUT)|api_connection_error|DEADLINE_EXCEEDED|deadline-exceeded|PROTOCOL_CONNECTION_LOST|08006|57P01|P1008|P1017)\b|^08$/i;
const MESSAGE =
  /socket hang up|fetch failed|failed to fetch|\btimed out\b|\btimeout\b|^network$|\bnetwork ?(error|failure|request failed)|connection (error|reset|terminated|closed|lost)/i;
const DEADLINE = /time(d )?out|deadline/i;

const isClassName = (word: string): boolean => /^[A-Z][A-Za-z]*(Error|Exception)$/.test(word);

/** Returns a comparison's word, or the alternatives of its pattern without their punctuation. */
const termsOf = ({ word, kind }: Comparison): string[] =>
  kind === "pattern"
    ? word
        .replaceAll(/\\b|\/\w*$/g, "")
        .split("|")
        .map((each) => each.replaceAll(/^\W+|\W+$/g, ""))
    : [word];

function suggestsError(term: string, { kind, fields }: Comparison): boolean {
  if (isClassName(term)) return suggestsLostReply(term);
  if (kind === "class") return false;
  const isOfMessage =
    fields.length === 0 ? kind !== "equality" : fields.some((each) => each.endsWith("message"));
  return (
    CODE.test(term) ||
    RPC_STATUS.test(term) ||
    (isOfMessage && MESSAGE.test(term) && !/lock|statement|pool/i.test(term))
  );
}

/** Returns the terms of a comparison that suggest a real client's error for a request that may have taken effect. */
export const lostRepliesOf = (comparison: Comparison): string[] =>
  termsOf(comparison).filter((term) => suggestsError(term, comparison));

/** Whether a comparison looks only for a timeout that the code can cause itself, with a timer or by throwing that text. */
export function isOfOwnDeadline(comparison: Comparison, hasTimer: boolean): boolean {
  const terms = lostRepliesOf(comparison);
  const thrown =
    comparison.at.file.text
      .match(/throw new .*/g)
      ?.join()
      .toLowerCase() ?? "";
  const isOwn = (term: string): boolean =>
    DEADLINE.test(term) &&
    !/^E[A-Z]+$/.test(term) &&
    (hasTimer || (!isClassName(term) && thrown.includes(term.toLowerCase())));
  return terms.length > 0 && terms.every(isOwn);
}

/** Whether a comparison looks for a code of Node's sockets, which any client can pass on. */
export const isOfSocket = (comparison: Comparison): boolean =>
  lostRepliesOf(comparison).some((term) => /^(ECONNRESET|EPIPE|ETIMEDOUT)$/.test(term));

/** Whether a class is the base of an SDK's errors. Many programs have an `APIError` of their own. */
const isBaseClass = ({ word, at }: Comparison): boolean =>
  /^(OpenAI|Anthropic|Stripe|Mongo)Error$/.test(word) ||
  (/^(Rest|Connect)Error$/.test(word) && /@(azure|connectrpc)\//.test(at.file.text)) ||
  (word === "APIError" && /openai|anthropic/i.test(at.file.text));

/** Whether a test for an SDK's base class accepts its errors of connections. They lack the status or the code that `code` may require. */
export function acceptsSubclass(comparison: Comparison, code: readonly Syntax[]): boolean {
  if (comparison.kind !== "class" || !isBaseClass(comparison)) return false;
  const isNarrowed = code.some((each) => /^[\w.?]+\.(status|statusCode|code|type)$/.test(textOf(each)));
  return !isNarrowed || testsForNoReply(code).length > 0;
}

/** Maps an error's fields, such as `code` and `cause.code`, to their strings. The key `class` has the names of its class and superclasses. */
export type ErrorTexts = ReadonlyMap<string, readonly string[]>;

function fieldOf(value: unknown, key: string): unknown {
  try {
    return Reflect.get(Object(value), key);
  } catch {
    // The error from `onTimeout` can have a getter that throws.
    return undefined;
  }
}

export function textsOf(error: unknown): ErrorTexts {
  const classes: string[] = [];
  for (let each = error; isObject(each); each = Object.getPrototypeOf(each))
    classes.push(String(["constructor", "name"].reduce(fieldOf, each)));
  const fields = ["code", "errno", "name", "type", "message"].flatMap((each) => [each, `cause.${each}`]);
  const texts = fields.map((field) => {
    const value = field.split(".").reduce(fieldOf, error);
    return [field, typeof value === "string" ? [value] : []] as const;
  });
  return new Map<string, readonly string[]>([["class", classes], ...texts]);
}

function patternOf(literal: string): RegExp | undefined {
  const end = literal.lastIndexOf("/");
  try {
    return new RegExp(literal.slice(1, end), `i${literal.slice(end + 1).replace("i", "")}`);
  } catch {
    // The parser accepts patterns that the runtime rejects.
    return undefined;
  }
}

/** Whether an error satisfies a comparison. Parts and patterns ignore case, because code often converts a message to lower case first. */
export function isSatisfied({ word, kind, fields }: Comparison, error: ErrorTexts): boolean {
  const compared = kind === "class" ? ["class"] : fields.length > 0 ? fields : [...error.keys()];
  return compared
    .flatMap((each) => error.get(each) ?? [])
    .some((text) => {
      if (kind === "part") return text.toLowerCase().includes(word.toLowerCase());
      return kind === "pattern" ? patternOf(word)?.test(text) : text === word;
    });
}
