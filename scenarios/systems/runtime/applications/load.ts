/** Loads an application file, and reports every error with its position. */

import type { Application } from "../../../../models/applications/application.ts";
import { ownOf } from "../../../../sim/structures/own-property.ts";
import { isDeprecatedName, type Standardized, standardize } from "../../../format/deprecated-names.ts";
import { problemAt, readSource, type Source, spanAt } from "../../../format/files/source.ts";
import type { FieldFinding, Path } from "../../../format/findings.ts";
import type { Problem } from "../../../format/input-error.ts";
import { ScenarioError } from "../../../format/problems.ts";
import { unquoteNumbers } from "../../../format/schemas/quoted-numbers.ts";
import { findingsOf, unknownAmong } from "../../../format/schemas/schema-findings.ts";
import type { ServiceOverrides } from "../services/schema.ts";
import { compileApplication } from "./compile.ts";
import { type ApplicationFields, applicationFields, applicationFormat } from "./schema.ts";

export interface ApplicationOptions extends ServiceOverrides {
  /** See `compileApplication`. */
  readonly mix?: string | undefined;
  /** Fixed values that replace the distributions of the application's variables. */
  readonly variables?: Readonly<Record<string, number>>;
}

/** An application that matches the schema. Its names have not been resolved yet. */
export interface ReadApplication {
  readonly fields: ApplicationFields;
  readonly source: Source;
  readonly asWritten: Standardized<unknown>["asWritten"];
}

/** Parses an application. Throws a `ScenarioError` that lists every schema error. */
export function readApplication(text: string, file: string): ReadApplication {
  const { source, problems } = readSource(text, file);
  if (problems.length > 0) throw new ScenarioError(problems);
  const { content, duplicates, asWritten } = standardize(applicationFormat, source.value);
  const empty = source.empty.filter((path) => !isDeprecatedName(applicationFormat, path));
  const findings = [...duplicates, ...unknownAmong(empty, applicationFormat)];
  const parsed = applicationFields.safeParse(unquoteNumbers(applicationFormat, content));
  if (parsed.success && findings.length === 0) return { fields: parsed.data, source, asWritten };
  findings.push(...findingsOf(parsed.error?.issues ?? [], content, applicationFormat).map(asWritten));
  throw new ScenarioError(findings.map((finding) => place(source, finding)));
}

/** Compiles a parsed application. Throws a `ScenarioError` that lists every remaining error. */
export function compileRead(
  { fields, source, asWritten }: ReadApplication,
  { mix, variables = {}, ...overrides }: ApplicationOptions,
): Application {
  const compiled = compileApplication(
    withOverrides(withSet(withFittedCores(fields), variables), overrides),
    mix,
    overrides,
  );
  if (!compiled.ok)
    throw new ScenarioError(compiled.findings.map((finding) => place(source, asWritten(finding))));
  return compiled.application;
}

/** Parses and compiles an application. Throws a `ScenarioError` that lists every error found. */
export function loadApplication(text: string, file: string, options: ApplicationOptions = {}): Application {
  return compileRead(readApplication(text, file), options);
}

/**
 * Validates an application independently of any system. Throws a `ScenarioError` that lists every error
 * found.
 */
export function checkApplication(text: string, file: string): void {
  const read = readApplication(text, file);
  // Any mix will do, because the scenario chooses it.
  const [mix] = Object.keys(read.fields.mixes);
  compileRead(read, { mix });
}

/** Releases before 0.23 fitted the `cores` of Go and Java as pinned ones, and had no field to say so. */
function withFittedCores(fields: ApplicationFields): ApplicationFields {
  if (fields.recorded?.resources !== "fitted") return fields;
  const functions = Object.entries(fields.functions).map(([name, each]) => {
    const isFitted = typeof each.cores === "number" && (each.language === "go" || each.language === "java");
    return [name, isFitted ? { ...each, pinned: each.pinned ?? true } : each];
  });
  return { ...fields, functions: Object.fromEntries(functions) };
}

/** Returns the application with some variables replaced by constants. */
function withSet(fields: ApplicationFields, variables: Readonly<Record<string, number>>): ApplicationFields {
  const set = Object.entries(variables).map(([name, value]) => [name, { kind: "constant", value }]);
  return { ...fields, variables: { ...fields.variables, ...Object.fromEntries(set) } };
}

/** Applies a scenario's `services` and `stores`. A field that they reset to its default is removed. */
export function withOverrides(
  fields: ApplicationFields,
  { services = {}, stores = {} }: ServiceOverrides,
): ApplicationFields {
  const merged = <T extends object>(
    own: Record<string, T>,
    given: Readonly<Record<string, object>>,
  ): Record<string, T> =>
    Object.fromEntries(
      Object.entries(own).map(([name, each]) => {
        const entries = Object.entries({ ...each, ...ownOf(given, name) });
        return [name, Object.fromEntries(entries.filter(([, value]) => value !== null)) as T];
      }),
    );
  return { ...fields, functions: merged(fields.functions, services), stores: merged(fields.stores, stores) };
}

function place(source: Source, { path, at, message }: FieldFinding): Problem {
  return problemAt(source, spanAt(source, path, at), shownPath(path), message);
}

const shownPath = (path: Path): string => path.join(".");
