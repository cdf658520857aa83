/**
 * What bokisim has written and reads again. Disks, editors and scripts change such files, so their shape is checked once, where they are read, and
 * nothing is taken from them that was not.
 */

import type { Path } from "../findings.ts";
import { valueAt } from "../findings.ts";
import { shown } from "../problems.ts";

export type Stored<Content> =
  | { readonly ok: true; readonly content: Content }
  /** The first thing that is wrong with it: `variants.0.seeds is missing`. */
  | { readonly ok: false; readonly mistake: string };

/** A schema of zod, as far as it is needed: the package's types reach this file, and it comes without zod. */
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
  const where = path.length === 0 ? "the whole" : path.join(".");
  if (value === undefined) return { ok: false, mistake: `${where} is missing` };
  const wanted =
    issue.code === "invalid_type" ? (WANTED[String(issue.expected)] ?? issue.expected) : undefined;
  const mistake = `${where} is ${shown(value)}${wanted === undefined ? "" : ` where ${wanted} belongs`}`;
  return { ok: false, mistake };
}

const WANTED: Readonly<Record<string, string>> = {
  string: "a text",
  number: "a number",
  int: "a whole number",
  array: "a list",
  object: "a mapping",
  record: "a mapping",
};
