/**
 * Reads EDN, the notation of Jepsen's histories, and Clojure's notation for objects that it cannot print as
 * EDN. Maps become objects. Vectors, lists and sets become arrays. Keywords become strings (keywords.ts).
 * Tags are ignored.
 *
 * Hot code, guarded by bench/histories.ts: files have millions of lines.
 */

import { canonical } from "../canonical.ts";
import { HistoryError } from "../problems.ts";
import { DEPTH_MAX } from "./items.ts";
import { Keywords } from "./keywords.ts";

export interface EdnValue {
  readonly value: unknown;
  /** The line on which the value starts, counted from 1. */
  readonly line: number;
}

/** Yields the top-level values of a text or, if the text is a single list or vector, its elements. */
export function* parseEdn(text: string, keywords: Keywords): Generator<EdnValue> {
  const reader = new EdnReader(text, 0, keywords);
  const opening = reader.peek();
  const start = reader.line;
  const isList = opening === BRACKET || opening === PARENTHESIS;
  const closing = opening === BRACKET ? BRACKET_END : isList ? PARENTHESIS_END : END;
  if (isList) reader.at++;
  for (let next = reader.peek(); next !== closing; next = reader.peek()) {
    if (next === END) reader.fail(`ends without ${String.fromCharCode(closing)}`);
    const { line } = reader;
    yield { value: reader.value(), line };
  }
  if (!isList) return;
  reader.at++;
  if (reader.peek() !== END) reader.fail("has more text after the end of its list", start);
}

const END = -1;
const codeOf = (character: string): number => character.charCodeAt(0);
const LINE_END = codeOf("\n");
const QUOTE = codeOf('"');
const BACKSLASH = codeOf("\\");
const HASH = codeOf("#");
const UNDERSCORE = codeOf("_");
const COLON = codeOf(":");
const SEMICOLON = codeOf(";");
const MINUS = codeOf("-");
const PLUS = codeOf("+");
const ZERO = codeOf("0");
const BRACE = codeOf("{");
const BRACE_END = codeOf("}");
const BRACKET = codeOf("[");
const BRACKET_END = codeOf("]");
const PARENTHESIS = codeOf("(");
const PARENTHESIS_END = codeOf(")");

const SPACE = 1;
const DELIMITER = 2;
/** Character classes by character code: whitespace, delimiter, or 0 for a character of a token. */
const KINDS = new Uint8Array(65_536);
for (const character of " \t\r\n\f\v,\u00a0\ufeff\u2028\u2029") KINDS[codeOf(character)] = SPACE;
for (const character of '()[]{}";') KINDS[codeOf(character)] = DELIMITER;

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", b: "\b", f: "\f" };
/** Longer integers may not fit a double. */
const SAFE_DIGITS = 15;

const TOKENS_MASK = 255;

/** The fields of an event that hold the data of the system under test. */
const isDataField = (name: string): boolean =>
  name === "value" || name === "input" || name === "output" || name === "key";

/** A recursive-descent parser that reads one EDN value at a time, starting at an offset in a text. */
export class EdnReader {
  at: number;
  line = 1;
  private depth = 0;
  /**
   * A shared stack for the elements of all open lists. V8 would reserve 17 slots for each growing array, and
   * most lists have two or three elements.
   */
  private readonly elements: unknown[] = [];
  private elementCount = 0;
  /** A cache of the last token per hash, which avoids allocating the same few strings millions of times. */
  private readonly tokens: string[] = new Array(TOKENS_MASK + 1).fill("");
  private readonly text: string;
  private readonly keywords: Keywords;
  /**
   * Whether the reader is inside a value of the system under test, where keywords and strings must differ.
   */
  private isInData = false;

  constructor(text: string, at = 0, keywords = new Keywords()) {
    this.keywords = keywords;
    this.text = text;
    this.at = at;
  }

  fail(message: string, line = this.line): never {
    throw new HistoryError([{ line, field: "", message: `is not valid EDN: it ${message}` }]);
  }

  /** Skips whitespace and comments, and returns the code of the next character, or -1 at the end. */
  peek(): number {
    const { text } = this;
    const { length } = text;
    let { at } = this;
    for (; at < length; at++) {
      const code = text.charCodeAt(at);
      if (code === LINE_END) this.line++;
      else if (code === SEMICOLON) {
        at = text.indexOf("\n", at) - 1;
        if (at < 0) at = length;
      } else if (code === HASH && text.charCodeAt(at + 1) === UNDERSCORE) {
        // `#_` discards the next value wherever whitespace is allowed.
        this.at = at + 1;
        this.enter();
        this.value();
        this.depth--;
        at = this.at - 1;
      } else if (KINDS[code] !== SPACE) {
        this.at = at;
        return code;
      }
    }
    this.at = length;
    return END;
  }

  /** Reads a value of the system under test. */
  data(): unknown {
    const { isInData } = this;
    this.isInData = true;
    const value = this.value();
    this.isInData = isInData;
    return value;
  }

  /** Reads the next value. `mayBeLabel`: it starts a vector or is the key of a map. */
  value(mayBeLabel = false): unknown {
    const first = this.peek();
    if (first >= ZERO && first <= ZERO + 9) return this.number();
    switch (first) {
      case COLON:
        this.at++;
        return this.name(":", this.token(), mayBeLabel);
      case BRACKET:
        return this.list(BRACKET_END);
      case BRACE:
        return this.map();
      case QUOTE:
        return this.string();
      case PARENTHESIS:
        return this.list(PARENTHESIS_END);
      case HASH:
        return this.dispatch();
      case BACKSLASH: {
        const character = this.text.charAt(++this.at);
        this.at++;
        return this.name("\\", character + this.token(), false);
      }
      case MINUS:
      case PLUS:
        return this.number();
      case END:
        return this.fail("ends where a value is expected");
    }
    const token = this.token();
    if (token === "") this.fail(`has ${String.fromCharCode(first)} where a value is expected`);
    if (token === "nil") return null;
    return token === "true" || token === "false" ? token === "true" : this.name("'", token, mayBeLabel);
  }

  private name(prefix: string, name: string, mayBeLabel: boolean): string {
    return this.isInData ? this.keywords.spell(prefix, name, mayBeLabel) : name;
  }

  private enter(): void {
    this.at++;
    if (++this.depth > DEPTH_MAX) this.fail(`has values that are nested more than ${DEPTH_MAX} deep`);
  }

  private list(closing: number): unknown[] {
    this.enter();
    const { elements } = this;
    const start = this.elementCount;
    for (let next = this.peek(); next !== closing; next = this.peek()) {
      if (next === END) this.fail(`ends without ${String.fromCharCode(closing)}`);
      const value = this.value(this.elementCount === start && closing !== BRACE_END);
      elements[this.elementCount++] = value;
    }
    this.at++;
    this.depth--;
    const values = elements.slice(start, this.elementCount);
    this.elementCount = start;
    return values;
  }

  /** `namespace`: the default namespace of the keys, in a map written as `#:namespace{...}`. */
  private map(namespace?: string): Record<string, unknown> {
    const { line } = this;
    this.enter();
    const map: Record<string, unknown> = {};
    for (let next = this.peek(); next !== BRACE_END; next = this.peek()) {
      if (next === END) this.fail("ends without }");
      const key = namespace !== undefined && next === COLON ? this.qualified(namespace) : this.value(true);
      if (this.peek() === BRACE_END) this.fail("has a map with a key that has no value", line);
      const name = typeof key === "string" ? key : canonical(key);
      const value = isDataField(name) ? this.data() : this.value();
      if (map[name] === undefined) map[name] = value;
      else if (Object.hasOwn(map, name)) this.fail(`has a map with the key ${name} twice`, line);
      // Assigning to an inherited name such as __proto__ would not create a member.
      else Object.defineProperty(map, name, { value, enumerable: true, writable: true, configurable: true });
    }
    this.at++;
    this.depth--;
    return map;
  }

  private qualified(namespace: string): string {
    this.at++;
    const key = this.token();
    const name = key.startsWith("_/") ? key.slice(2) : key.includes("/") ? key : `${namespace}/${key}`;
    return this.name(":", name, true);
  }

  /** Sorts the elements, so that equal sets become equal arrays. */
  private set(): unknown[] {
    const elements = this.list(BRACE_END);
    // The reads of a set workload hold thousands of numbers, which a typed array sorts much faster.
    if (elements.every((each) => typeof each === "number")) return [...Float64Array.from(elements).sort()];
    return elements
      .map((element) => ({ element, text: canonical(element) }))
      .sort((a, b) => (a.text < b.text ? -1 : a.text === b.text ? 0 : 1))
      .map(({ element }) => element);
  }

  private dispatch(): unknown {
    const second = this.text.charAt(++this.at);
    if (second === "{") return this.set();
    if (second === '"') return this.string();
    if (second === "<") return this.unreadable();
    if (second === "#") {
      this.at++;
      // ##Inf, ##NaN
      return this.token();
    }
    const tag = this.token();
    if (second === ":" && this.peek() === BRACE) return this.map(tag.slice(1));
    if (++this.depth > DEPTH_MAX) this.fail(`has values that are nested more than ${DEPTH_MAX} deep`);
    const value = this.value();
    this.depth--;
    return value;
  }

  /**
   * Reads `#<ConnectException java.net.ConnectException: refused>`, the notation that old Clojure versions
   * use for objects. The brackets may nest.
   */
  private unreadable(): string {
    const start = this.at;
    let open = 0;
    do {
      const character = this.text.charAt(this.at++);
      if (character === "") this.fail("ends within #<");
      if (character === "\n") this.line++;
      else if (character === "<") open++;
      else if (character === ">") open--;
    } while (open > 0);
    return this.text.slice(start, this.at);
  }

  private string(): string {
    const { text } = this;
    const start = ++this.at;
    for (let { at } = this; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code === QUOTE) {
        this.at = at + 1;
        return text.slice(start, at);
      }
      if (code === LINE_END) this.line++;
      if (code === BACKSLASH) {
        this.at = at;
        return this.escapedString(text.slice(start, at));
      }
    }
    return this.fail("has an unterminated string");
  }

  private escapedString(before: string): string {
    let result = before;
    for (; this.at < this.text.length; this.at++) {
      const character = this.text.charAt(this.at);
      if (character === '"') {
        this.at++;
        return result;
      }
      if (character === "\n") this.line++;
      if (character !== "\\") result += character;
      else if (this.text.charAt(this.at + 1) === "u") {
        result += String.fromCharCode(Number.parseInt(this.text.slice(this.at + 2, this.at + 6), 16));
        this.at += 5;
      } else {
        const escaped = this.text.charAt(++this.at);
        result += ESCAPES[escaped] ?? escaped;
      }
    }
    return this.fail("has an unterminated string");
  }

  private token(): string {
    const { text } = this;
    const start = this.at;
    let at = start;
    let hash = 0;
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (KINDS[code] !== 0) break;
      hash = (hash * 31 + code) & TOKENS_MASK;
    }
    this.at = at;
    const known = this.tokens[hash]!;
    if (known.length === at - start && text.startsWith(known, start)) return known;
    const token = text.slice(start, at);
    this.tokens[hash] = token;
    return token;
  }

  private number(): unknown {
    const { text, at: start } = this;
    const isNegative = text.charCodeAt(start) === MINUS;
    let at = isNegative ? start + 1 : start;
    let value = 0;
    for (; at < text.length; at++) {
      const digit = text.charCodeAt(at) - ZERO;
      if (digit < 0 || digit > 9) break;
      value = 10 * value + digit;
    }
    const digits = at - start - (isNegative ? 1 : 0);
    const isWhole = at === text.length || KINDS[text.charCodeAt(at)] !== 0;
    if (isWhole && digits > 0 && digits <= SAFE_DIGITS) {
      this.at = at;
      return isNegative ? 0 - value : value;
    }
    return numberOf(this.token());
  }
}

/** Converts a token that starts with a digit or a sign. Symbols such as `-`, and ratios, remain strings. */
function numberOf(token: string): unknown {
  if (!/^[+-]?\d/.test(token)) return token;
  const digits = token.replace(/[NM]$/, "");
  const value = Number(digits);
  if (Number.isNaN(value)) return token;
  // An integer beyond double precision remains a string, so that distinct values stay distinct.
  return Number.isInteger(value) && !Number.isSafeInteger(value) ? digits : value;
}
