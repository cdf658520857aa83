/** Validation errors identified by field path. Loaders map them to positions in the file. */

import type { z } from "zod";
import { shown, suggestion } from "./problems.ts";

export type Path = readonly (string | number)[];

/** A validation error or warning that has not been mapped to a file position yet. */
export interface FieldFinding {
  readonly path: Path;
  /** Other fields that contribute to the error. It is reported at whichever field was set last. */
  readonly related?: readonly Path[];
  /** Points to the field's name instead of its value. */
  readonly at?: "key";
  readonly message: string;
}

/** Whether one path is a prefix of the other. */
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
/** Returns the field names that are valid in the mapping at a path. */
type FieldNames = (path: Path) => readonly string[];

/**
 * Reports the unknown names among fields that have no value. The schema never sees those fields, but they
 * matter: YAML reads `{ engines: 1,000 }` as 1 engine and an empty field "000".
 */
export function unknownAmong(empty: readonly Path[], names: FieldNames): FieldFinding[] {
  return empty.flatMap((path) => {
    const name = String(path.at(-1));
    const known = names(path.slice(0, -1));
    return known.length === 0 || known.includes(name) ? [] : [unknownField(path, name, known)];
  });
}

function unknownField(path: Path, name: string, known: readonly string[]): FieldFinding {
  return { path, at: "key", message: `unknown field${suggestion(name, known)}` };
}

/** Translates zod's issues into findings. */
export function findingsOf(issues: readonly Issue[], content: unknown, names: FieldNames): FieldFinding[] {
  const all = issues.flatMap((issue) => findingsOfIssue(issue, [], content, names));
  const meant = all.map((each) => misspeltOf(each, content)).filter((each) => each !== undefined);
  return all.filter(({ path }) => !meant.some((each) => each.length === path.length && overlap(each, path)));
}

/**
 * Returns the absent field that an unknown field is probably a misspelling of, so that it is not also
 * reported as missing.
 */
export function misspeltOf({ path, at, message }: FieldFinding, content: unknown): Path | undefined {
  const name = at === "key" ? /did you mean "(\w+)"\?$/.exec(message)?.[1] : undefined;
  const meant = name === undefined ? undefined : [...path.slice(0, -1), name];
  return meant !== undefined && valueAt(content, meant) === undefined ? meant : undefined;
}

function findingsOfIssue(issue: Issue, base: Path, content: unknown, names: FieldNames): FieldFinding[] {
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
      if (found === undefined) return [{ path, message: `is missing; expected ${wanted}` }];
      const fields = names(path);
      const form = isList
        ? '; each entry of a list begins with "- "'
        : fields.length === 0
          ? ""
          : `; valid fields: ${fields.join(", ")}`;
      return [{ path, message: `found ${shown(found)}, which is not ${wanted}${form}` }];
    }
    default:
      return [{ path, message: issue.message }];
  }
}

/**
 * Reports only the errors of the alternative that the user most likely meant, judging by the value's type.
 */
function findingsOfUnion(
  branches: readonly Issue[][],
  path: Path,
  content: unknown,
  names: FieldNames,
): FieldFinding[] {
  const found = valueAt(content, path);
  // A mapping or a list was not meant as a fixed word either.
  const isMisfit = ({ code, path: within }: Issue): boolean =>
    within.length === 0 &&
    (code === "invalid_type" || (code === "invalid_value" && typeof found === "object"));
  const fitting = branches.filter((issues) => !issues.some(isMisfit));
  const meant = typeof found === "object" ? fitting.at(-1) : fitting[0];
  if (meant === undefined)
    return [{ path, message: `found ${shown(found)}, which is neither a mapping nor a list` }];
  return meant.flatMap((issue) => findingsOfIssue(issue, path, content, names));
}
