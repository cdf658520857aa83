/** What is wrong with the content of a file, by the paths of its fields; loaders tie it to places in the text. */

import type { z } from "zod";
import { shown, suggestion } from "./problems.ts";

export type Path = readonly (string | number)[];

/** A mistake in the content, not yet tied to a place in the file. */
export interface Finding {
  readonly path: Path;
  /** Other fields that the mistake depends on; it is shown at the one that was set last. */
  readonly related?: readonly Path[];
  /** What to point at, where that is the name of the field and not its value. */
  readonly at?: "key";
  readonly message: string;
}

/** Whether one path leads to or into the other. */
export function overlap(a: Path, b: Path): boolean {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) if (a[i] !== b[i]) return false;
  return true;
}

export function valueAt(content: unknown, path: Path): unknown {
  let value = content;
  for (const step of path) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, step)) return undefined;
    value = (value as Record<string | number, unknown>)[step];
  }
  return value;
}

type Issue = z.core.$ZodIssue;
/** Names of the fields that the mapping at a path may have. */
type FieldNames = (path: Path) => readonly string[];

/**
 * Names that are no fields, among those of fields that were left empty: a format sees nothing of these, but `{ engines: 1,000 }`
 * is YAML for 1 engine and an empty field "000".
 */
export function unknownAmong(empty: readonly Path[], names: FieldNames): Finding[] {
  return empty.flatMap((path) => {
    const name = String(path.at(-1));
    const known = names(path.slice(0, -1));
    return known.length === 0 || known.includes(name) ? [] : [unknownField(path, name, known)];
  });
}

function unknownField(path: Path, name: string, known: readonly string[]): Finding {
  return { path, at: "key", message: `unknown field${suggestion(name, known)}` };
}

/** What a format finds wrong with content, in our own words. */
export function findingsOf(issues: readonly Issue[], content: unknown, names: FieldNames): Finding[] {
  const all = issues.flatMap((issue) => findingsOfIssue(issue, [], content, names));
  const meant = all.map((each) => misspeltOf(each, content)).filter((each) => each !== undefined);
  return all.filter(({ path }) => !meant.some((each) => each.length === path.length && overlap(each, path)));
}

/** The absent field that an unknown one is taken for; nothing is said of that one as well. */
export function misspeltOf({ path, at, message }: Finding, content: unknown): Path | undefined {
  const name = at === "key" ? /did you mean "(\w+)"\?$/.exec(message)?.[1] : undefined;
  const meant = name === undefined ? undefined : [...path.slice(0, -1), name];
  return meant !== undefined && valueAt(content, meant) === undefined ? meant : undefined;
}

function findingsOfIssue(issue: Issue, base: Path, content: unknown, names: FieldNames): Finding[] {
  const path = [...base, ...(issue.path as (string | number)[])];
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys.map((key) => unknownField([...path, key], key, names(path)));
    case "invalid_union":
      return findingsOfUnion(issue.errors, path, content, names);
    case "invalid_type": {
      const found = valueAt(content, path);
      const isList = issue.expected === "array";
      const wanted = isList ? "a list" : "a mapping of fields";
      if (found === undefined) return [{ path, message: `is missing; it is ${wanted}` }];
      const fields = names(path);
      const form = isList
        ? '; each entry of a list begins with "- "'
        : fields.length === 0
          ? ""
          : `; allowed in it: ${fields.join(", ")}`;
      return [{ path, message: `found ${shown(found)}, which is not ${wanted}${form}` }];
    }
    default:
      return [{ path, message: issue.message }];
  }
}

/** Speaks of the alternative that was meant: the mapping where a mapping was found. */
function findingsOfUnion(
  branches: readonly Issue[][],
  path: Path,
  content: unknown,
  names: FieldNames,
): Finding[] {
  const fitting = branches.filter((issues) =>
    issues.every(({ code, path: within }) => code !== "invalid_type" || within.length > 0),
  );
  const found = valueAt(content, path);
  const meant = typeof found === "object" ? fitting.at(-1) : fitting[0];
  if (meant === undefined)
    return [{ path, message: `found ${shown(found)}, which is neither a mapping nor a list` }];
  return meant.flatMap((issue) => findingsOfIssue(issue, path, content, names));
}
