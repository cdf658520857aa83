/** Turns the violations of a format's schema into findings. */

import type { z } from "zod";
import { type FieldFinding, overlap, type Path, valueAt } from "../findings.ts";
import { shown } from "../problems.ts";
import { expectedForm, typoHint, unknownFieldHint } from "./field-hints.ts";
import type { Format } from "./json-schema.ts";

type Issue = z.core.$ZodIssue;

/**
 * Reports the unknown names among fields that have no value. The schema never sees those fields, but they
 * matter: YAML reads `{ engines: 1,000 }` as 1 engine and an empty field "000".
 */
export function unknownAmong(empty: readonly Path[], format: Format): FieldFinding[] {
  return empty.flatMap((path, i) => {
    const name = String(path.at(-1));
    const known = format.fieldNamesAt(path.slice(0, -1));
    return known.length === 0 || known.includes(name) ? [] : [unknownField(path, format, undefined, i)];
  });
}

/** A hint searches the whole format, which is too slow for a generated file with thousands of unknown fields. */
const HINTS_MAX = 100;

/** `index` is the field's position among those that are reported together. */
function unknownField(path: Path, format: Format, content: unknown, index: number): FieldFinding {
  const { hint, meant } =
    index < HINTS_MAX ? unknownFieldHint(format, path, valueAt(content, path)) : typoHint(format, path);
  return { path, at: "key", message: `unknown field${hint}`, meant };
}

/** Translates zod's issues into findings. */
export function findingsOf(issues: readonly Issue[], content: unknown, format: Format): FieldFinding[] {
  const all = issues.flatMap((issue) => findingsOfIssue(issue, [], content, format));
  const meant = all.map((each) => misspeltOf(each, content)).filter((each) => each !== undefined);
  return all.filter(({ path }) => !meant.some((each) => each.length === path.length && overlap(each, path)));
}

/**
 * Returns the absent field that an unknown field is probably a misspelling of, so that it is not also
 * reported as missing.
 */
export function misspeltOf({ path, meant: name }: FieldFinding, content: unknown): Path | undefined {
  const meant = name === undefined ? undefined : [...path.slice(0, -1), name];
  return meant !== undefined && valueAt(content, meant) === undefined ? meant : undefined;
}

function findingsOfIssue(issue: Issue, base: Path, content: unknown, format: Format): FieldFinding[] {
  const path = [...base, ...(issue.path as (string | number)[])];
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys.map((key, i) => unknownField([...path, key], format, content, i));
    case "invalid_union":
      return findingsOfUnion(issue.errors, path, content, format);
    case "invalid_type": {
      const found = valueAt(content, path);
      const isList = issue.expected === "array";
      const example = isList ? undefined : expectedForm(format, path, found);
      const wanted = isList ? "a list" : `a mapping of fields${example ? `, such as ${example}` : ""}`;
      if (found === undefined) return [{ path, message: `is missing; expected ${wanted}` }];
      const fields = format.fieldNamesAt(path);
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
  format: Format,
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
  return meant.flatMap((issue) => findingsOfIssue(issue, path, content, format));
}
