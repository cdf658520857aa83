/** Describes the violations of a case file's schema, for fuzz cases and explored schedules alike. */

import type { z } from "zod";
import { type Path, valueAt } from "../format/findings.ts";
import { guess, shown, suggestion } from "../format/problems.ts";

type RawIssue = z.core.$ZodRawIssue;
type Issue = z.core.$ZodIssue;

/** Pass this to each `safeParse`. Only while zod parses does an issue know its schema, and so the valid names. */
export const CASE_MESSAGES: z.core.ParseContext<Issue> = { error: expectationOf };

const TYPES: Readonly<Record<string, string>> = {
  array: "a list",
  tuple: "a list",
  object: "a mapping of fields",
  record: "a mapping",
  int: "an integer",
  number: "a number",
  string: "a string",
  boolean: "true or false",
};

/** Returns the fields of the mapping that has an unknown one. */
export const fieldsOf = ({ inst }: RawIssue): string[] => Object.keys((inst as z.ZodObject).shape);

function expectationOf(issue: RawIssue): string | undefined {
  switch (issue.code) {
    case "unrecognized_keys":
      return issue.keys
        .map((key) => `unknown field "${key}"${suggestion(key, fieldsOf(issue))}`)
        .join(", and ");
    case "invalid_type":
      return `expected ${TYPES[issue.expected] ?? issue.expected}`;
    case "invalid_value":
      return choiceAmong(issue.values, issue.input);
    case "invalid_union": {
      const { discriminator, inst, input } = issue;
      if (discriminator === undefined) return "this field takes no such value";
      const values = (inst as z.ZodDiscriminatedUnion)._zod.propValues[discriminator]!;
      return choiceAmong([...values], Object(input)[discriminator]);
    }
    case "too_small":
      return limit(issue.origin, issue.inclusive === false ? "more than" : "at least", issue.minimum);
    case "too_big":
      return limit(issue.origin, issue.inclusive === false ? "less than" : "at most", issue.maximum);
    default:
      return undefined;
  }
}

function choiceAmong(values: readonly unknown[], found: unknown): string {
  const words = values.map(String);
  const hint = typeof found === "string" ? guess(found, words) : "";
  return hint === "" ? `allowed: ${words.join(", ")}` : `not an allowed value${hint}`;
}

const limit = (origin: string, relation: string, bound: number | bigint): string =>
  `expected ${relation} ${bound}${origin === "array" ? (bound === 1 ? " entry" : " entries") : ""}`;

export interface CaseFinding {
  readonly path: Path;
  readonly message: string;
  /** The unknown field of the mapping at `path`, to which the error points. */
  readonly key?: string;
}

/** Omits a missing field that is only misspelt. The issues must come from a parse with `CASE_MESSAGES`. */
export function caseFindings(issues: readonly Issue[], content: unknown): CaseFinding[] {
  const isMisspelt = (path: Path): boolean =>
    issues.some(
      (issue) =>
        issue.code === "unrecognized_keys" &&
        issue.path.join() === path.slice(0, -1).join() &&
        issue.keys.some((key) => guess(key, [String(path.at(-1))]) !== ""),
    );
  return issues.flatMap((issue): CaseFinding[] => {
    const { message } = issue;
    const path = issue.path as Path;
    if (issue.code === "unrecognized_keys") return [{ path, message, key: issue.keys[0]! }];
    const found = valueAt(content, path);
    if (issue.code === "custom") return [{ path, message: `found ${shown(found)}, ${message}` }];
    if (found === undefined) return isMisspelt(path) ? [] : [{ path, message: `is missing; ${message}` }];
    if (Array.isArray(found) && issue.code === "too_small") return [{ path, message }];
    const hasUnit = typeof found === "string" && /^\d.*s$/.test(found) && issue.code === "invalid_type";
    return [
      {
        path,
        message: `found ${shown(found)}; ${message}${hasUnit ? ", because a case has times in nanoseconds" : ""}`,
      },
    ];
  });
}
