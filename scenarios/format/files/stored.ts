/**
 * Validates files that bokisim wrote and reads back. They may have been edited or corrupted, so their shape
 * is checked once, on reading.
 */

import type { Path } from "../findings.ts";
import { valueAt } from "../findings.ts";
import { shown } from "../problems.ts";

export type Stored<Content> =
  | { readonly ok: true; readonly content: Content }
  /** `problem` is the first error, such as `variants.0.seeds is missing`. */
  | { readonly ok: false; readonly problem: string };

/**
 * The subset of a zod schema that is needed here. The published types include this file and cannot depend on
 * zod.
 */
interface Schema<Content> {
  safeParse(
    found: unknown,
  ): { readonly success: true; readonly data: Content } | { readonly success: false; readonly error: Issues };
}

interface Issues {
  readonly issues: readonly {
    readonly path: readonly PropertyKey[];
    readonly code?: string;
    readonly expected?: unknown;
  }[];
}

export function storedAs<Content>(schema: Schema<Content>, found: unknown): Stored<Content> {
  const parsed = schema.safeParse(found);
  if (parsed.success) return { ok: true, content: parsed.data };
  const issue = parsed.error.issues[0]!;
  const path = issue.path as Path;
  const value = valueAt(found, path);
  const where = path.length === 0 ? "the content" : path.join(".");
  if (value === undefined) return { ok: false, problem: `${where} is missing` };
  const wanted =
    issue.code === "invalid_type" ? (WANTED[String(issue.expected)] ?? issue.expected) : undefined;
  const error = `${where} is ${shown(value)}${wanted === undefined ? "" : ` but should be ${wanted}`}`;
  return { ok: false, problem: error };
}

const WANTED: Readonly<Record<string, string>> = {
  string: "a string",
  number: "a number",
  int: "an integer",
  array: "a list",
  object: "a mapping",
  record: "a mapping",
};
