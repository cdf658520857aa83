/** Parses a YAML file into plain data, and records the position of each value for error messages. */

import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseDocument,
  type Scalar,
  visit,
  type YAMLError,
} from "yaml";
import { showable } from "../characters.ts";
import type { Path } from "../findings.ts";
import { valueAt } from "../findings.ts";
import type { Problem } from "../input-error.ts";
import { shown } from "../problems.ts";
import { offsetOfValue } from "./value-count.ts";

/** Offsets into the text. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** The position of a value and, in a mapping, of its key. */
export interface FieldPosition {
  readonly key: Span | undefined;
  readonly value: Span;
}

export interface Source {
  readonly file: string;
  readonly text: string;
  readonly lines: LineCounter;
  /** The parsed content. Fields without a value are omitted. */
  readonly value: Record<string, unknown>;
  readonly positions: ReadonlyMap<string, FieldPosition>;
  /** The paths of the fields that have no value. */
  readonly empty: readonly Path[];
}

/** Guards against alias expansion ("billion laughs"), where a few lines stand for billions of values. */
export const VALUES_MAX = 100_000;
const TOO_MANY = `the file has more than ${VALUES_MAX} values with aliases expanded, which is too large for a scenario`;
const DEPTH_MAX = 50;

export function keyOf(path: Path): string {
  return JSON.stringify(path);
}

/**
 * Unicode spaces from web pages and word processors. Replacing each with an ASCII space preserves offsets.
 */
const OTHER_SPACES = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g;

interface ReadSource {
  readonly source: Source;
  readonly problems: readonly Problem[];
}

/**
 * An LRU cache of parsed files. Sweeps load the same scenario and applications for thousands of runs, and
 * parsing can take longer than a run.
 */
const cache = new Map<string, ReadSource>();
const CACHE_MAX = 8;

/**
 * Parses YAML 1.2. If there are problems, the value is unreliable. The result is cached and shared, so
 * callers must not modify it.
 */
export function readSource(text: string, file: string): ReadSource {
  const key = `${file}\0${text}`;
  const read = cache.get(key) ?? parseSource(text, file);
  cache.delete(key);
  cache.set(key, read);
  if (cache.size > CACHE_MAX) cache.delete(cache.keys().next().value!);
  return read;
}

/**
 * Maps each alias to the last preceding anchor of its name. The library would search the whole document for
 * every alias.
 */
function targetsOf(document: Document): ReadonlyMap<Alias, Node> {
  const named = new Map<string, Node>();
  const targets = new Map<Alias, Node>();
  visit(document, {
    Node(_, node) {
      if (!isAlias(node)) {
        if (node.anchor !== undefined) named.set(node.anchor, node);
      } else if (named.has(node.source)) targets.set(node, named.get(node.source)!);
    },
  });
  return targets;
}

function parseSource(given: string, file: string): ReadSource {
  const text = given.replaceAll(OTHER_SPACES, " ");
  const lines = new LineCounter();
  const positions = new Map<string, FieldPosition>();
  const problems: Problem[] = [];
  const empty: Path[] = [];
  const source = { file, text, lines, value: {} as Record<string, unknown>, positions, empty };
  const excess = offsetOfValue(text, VALUES_MAX);
  if (excess !== undefined) {
    lines.addNewLine(0);
    for (let end = text.indexOf("\n"); end >= 0 && end < excess; end = text.indexOf("\n", end + 1))
      lines.addNewLine(end + 1);
    return { source, problems: [problemAt(source, { start: excess, end: excess + 1 }, "", TOO_MANY)] };
  }
  // The library's duplicate-key check is quadratic and takes minutes for 100,000 keys. `isDuplicate` replaces
  // it.
  const options = { lineCounter: lines, prettyErrors: false, strict: true, uniqueKeys: false };
  const document = parseDocument(text, options);
  const isOurs = ({ code }: YAMLError): boolean => Object.hasOwn(SYNTAX_MESSAGES, code);
  const errors = [...document.errors, ...document.warnings].sort((a, b) => a.pos[0] - b.pos[0]);
  // Report only the first syntax error, because later ones usually follow from it.
  const firstSyntaxError = errors.find((error) => !isOurs(error));
  for (const error of errors) {
    if (!isOurs(error) && error !== firstSyntaxError) continue;
    const [start, end] = error.pos;
    problems.push(problemAt(source, { start, end }, "", syntaxMessage(error)));
  }
  if (problems.length > 0) return { source, problems };

  const whole: Span = { start: 0, end: 0 };
  let values = 0;
  const open = new Set<Node>();
  /** The offsets of the duplicate keys that have been reported. */
  const twice = new Set<number>();
  let targets: ReadonlyMap<Alias, Node> | undefined;
  const resolved = (alias: Alias): Node | undefined => {
    targets ??= targetsOf(document);
    return targets.get(alias);
  };

  function convert(node: unknown, path: Path, key: Span | undefined): unknown {
    const value = spanOf(node) ?? key ?? whole;
    const complain = (message: string): undefined => {
      problems.push(problemAt(source, value, path.join("."), message));
    };
    if (isOverLimit(value)) return undefined;
    if (path.length > DEPTH_MAX) return complain(`values are nested more than ${DEPTH_MAX} levels deep`);
    // Errors inside an aliased value point to the anchor, while errors about the field itself point to the
    // alias.
    positions.set(keyOf(path), { key, value });
    const target = isAlias(node) ? resolved(node) : (node as Node | null);
    if (target === undefined) return complain("unknown alias");
    if (target === null) return null;
    if (isScalar(target)) return scalarValue(target, TEXTS.has(path.at(-1)));
    if (open.has(target)) return complain("an alias must not be used inside the value that it refers to");
    open.add(target);
    try {
      if (isSeq(target)) return target.items.map((item, i) => convert(item, [...path, i], undefined));
      if (isMap(target)) return convertMap(target, path);
      return complain("must be a mapping, a list or a scalar");
    } finally {
      open.delete(target);
    }
  }

  /**
   * Counts one value or merged mapping. Returns true once the limit is reached, after which conversion stops.
   */
  function isOverLimit(at: Span): boolean {
    if (++values === VALUES_MAX) problems.push(problemAt(source, at, "", TOO_MANY));
    return values >= VALUES_MAX;
  }

  function convertMap(
    map: { items: { key: unknown; value: unknown }[] },
    path: Path,
  ): Record<string, unknown> {
    const result: Record<string, unknown> = {};
    const merged: { node: unknown; key: Span }[] = [];
    const names = new Set<string>();
    for (const pair of map.items) {
      if (values >= VALUES_MAX) return result;
      const keySpan = spanOf(pair.key) ?? whole;
      const name = isScalar(pair.key) ? keyText(pair.key.value, keySpan) : undefined;
      if (name === undefined || name === "__proto__") {
        problems.push(problemAt(source, keySpan, path.join("."), "a field's name must be a plain word"));
        continue;
      }
      if (isDuplicate(name, names, keySpan)) continue;
      if (name === "<<") {
        merged.push({ node: pair.value, key: keySpan });
        continue;
      }
      const value = convert(pair.value, [...path, name], keySpan);
      // A field without a value counts as absent. In a variant's `set`, null is kept because it resets the
      // field to its default.
      if (value !== null || isSettings(path)) result[name] = value;
      else empty.push([...path, name]);
    }
    for (const { node, key } of merged) merge(node, key, path, result);
    return result;
  }

  /** Reports a duplicate key once, however many aliases refer to its mapping. */
  function isDuplicate(name: string, before: Set<string>, at: Span): boolean {
    if (!before.has(name)) {
      before.add(name);
      return false;
    }
    if (!twice.has(at.start)) problems.push(problemAt(source, at, "", "this field is given twice"));
    twice.add(at.start);
    return true;
  }

  /** Whether the path is a variant's overrides, such as `variants.0.set`. */
  function isSettings(path: Path): boolean {
    return path.length === 3 && path[0] === "variants" && path[2] === "set";
  }

  /** Implements the YAML merge key: `<<: *other` copies the fields that this mapping does not set. */
  function merge(node: unknown, key: Span, path: Path, into: Record<string, unknown>): void {
    const target = isAlias(node) ? resolved(node) : node;
    const parts = isSeq(target) ? target.items : [node];
    for (const part of parts) {
      if (isOverLimit(key)) return;
      const map = isAlias(part) ? resolved(part) : part;
      if (!isMap(map) || open.has(map)) {
        problems.push(
          problemAt(source, key, path.join("."), '"<<" takes an alias of another mapping, such as *base'),
        );
        continue;
      }
      open.add(map);
      for (const [name, value] of Object.entries(convertMap(withoutKnown(map, into), path)))
        into[name] ??= value;
      open.delete(map);
    }
  }

  /** Drops the overridden fields, so that they do not overwrite the recorded positions. */
  function withoutKnown(map: { items: { key: unknown; value: unknown }[] }, known: object) {
    return {
      items: map.items.filter(({ key }) => !(isScalar(key) && Object.hasOwn(known, String(key.value)))),
    };
  }

  function keyText(key: unknown, span: Span): string | undefined {
    if (typeof key === "string") return showable(key);
    return key === null || typeof key === "object" ? undefined : text.slice(span.start, span.end);
  }

  const value = convert(document.contents, [], undefined);
  if (problems.length === 0 && (typeof value !== "object" || value === null || Array.isArray(value))) {
    const span = spanOf(document.contents) ?? whole;
    const found = value === null ? "the file is empty" : `found ${shown(value)}`;
    problems.push(
      problemAt(source, span, "", `${found}; a scenario is a mapping that begins with "name: ..."`),
    );
  } else {
    source.value = value as Record<string, unknown>;
  }
  return { source, problems };
}

/** Fields that are always text, even if they look like numbers: the variants 1.10 and 1.1 are different. */
const TEXTS: ReadonlySet<unknown> = new Set(["name", "summary"]);

function scalarValue({ value, source }: Scalar, isText: boolean): unknown {
  const found = isText && (typeof value === "number" || typeof value === "boolean") ? source : value;
  return typeof found === "string" ? showable(found) : found;
}

/** Builds a problem that points to a span of the file. */
export function problemAt(
  { file, text, lines }: Pick<Source, "file" | "text" | "lines">,
  span: Span,
  path: string,
  message: string,
): Problem {
  // A position after the final line break is shown at the end of the last line.
  const start = Math.min(span.start, text.trimEnd().length);
  const { line, col } = lines.lineStarts.length === 0 ? { line: 1, col: 1 } : lines.linePos(start);
  const lineStart = start - (col - 1);
  const lineEnd = text.indexOf("\n", lineStart);
  const source = text.slice(lineStart, lineEnd < 0 ? text.length : lineEnd).replace(/\r$/, "");
  const length = Math.max(1, Math.min(span.end - span.start, source.length - (col - 1)));
  return { where: file, line, column: col, source, length, path, message };
}

function spanOf(node: unknown): Span | undefined {
  const range = (node as { range?: [number, number, number] | null } | null | undefined)?.range;
  return range == null ? undefined : { start: range[0], end: range[1] };
}

/** Clearer messages for the most common YAML errors. */
const SYNTAX_MESSAGES: Readonly<Partial<Record<YAMLError["code"], string>>> = {
  TAB_AS_INDENT: "YAML does not allow a tab here; indent with spaces",
  // The parser reports this only for excessive nesting.
  RESOURCE_EXHAUSTION: `values are nested more than ${DEPTH_MAX} levels deep`,
  MULTIPLE_DOCS: 'a file holds one scenario; remove the "---" and what follows',
};

/** Clearer messages for syntax errors that share one error code, matched by the library's message. */
const MESSAGE_REWRITES: readonly (readonly [theirs: RegExp, ours: string])[] = [
  [/^Implicit (map )?keys need/, 'a field is written as "name: value", with a space after the colon'],
  [
    /^Nested mappings are not allowed/,
    'check the indentation: sibling fields must line up; quote a value that contains ": "',
  ],
  [/^All mapping items must start/, "check the indentation: sibling fields must line up"],
  [
    /^Plain value cannot start with reserved character `/,
    'quote values that start with "`"; remove lines of "```", which are Markdown code fences',
  ],
  [/^Plain value cannot start/, "quote values that start with this character"],
];

function syntaxMessage({ code, message }: YAMLError): string {
  const ours = SYNTAX_MESSAGES[code] ?? MESSAGE_REWRITES.find(([theirs]) => theirs.test(message))?.[1];
  return ours ?? `not valid YAML: ${message.charAt(0).toLowerCase()}${message.slice(1)}`;
}

/** Returns the span of a field, or of the nearest enclosing mapping if the field is absent. */
export function spanAt({ positions, value: content }: Source, path: Path, at?: "key"): Span {
  for (let length = path.length; length >= 0; length--) {
    const place = positions.get(keyOf(path.slice(0, length)));
    if (place === undefined) continue;
    const value = valueAt(content, path.slice(0, length));
    const isWhole = length === path.length;
    // A mapping or list starts on a later line, so its key identifies it better.
    const byKey = at === "key" || !isWhole || typeof value === "object" || value === undefined;
    if (byKey && place.key !== undefined) return place.key;
    return isWhole && typeof value !== "object"
      ? place.value
      : { start: place.value.start, end: place.value.start + 1 };
  }
  return { start: 0, end: 1 };
}
