/** Describes file formats as JSON Schema, which editors, loaders and the reference generator all use. */

import { stateEquals } from "../../sim/structures/compare.ts";
import type { Path } from "./findings.ts";

/** The subset of JSON Schema that the formats use, plus custom keywords. */
export interface FieldSchema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, FieldSchema>>;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly properties?: Readonly<Record<string, FieldSchema>>;
  readonly required?: readonly string[];
  /** False for a tuple that `prefixItems` describes completely. */
  readonly items?: FieldSchema | false;
  readonly additionalProperties?: boolean | FieldSchema;
  readonly anyOf?: readonly FieldSchema[];
  /** Shown in the reference's "type" column. */
  readonly kind?: string;
  readonly example?: unknown;
  readonly source?: string;
  readonly otherwise?: string;
  readonly hidden?: boolean;
  /** Marks a choice in which an override of one alternative removes the alternative that was set before. */
  readonly switchable?: boolean;
  readonly formerName?: string;
  readonly formerValues?: Readonly<Record<string, string>>;
}

/** Answers queries about the fields of a file format. */
export interface Format {
  /** Returns the full schema, including the custom keywords. */
  described(): FieldSchema;
  /** Resolves a `$ref`. */
  resolved(schema: FieldSchema): FieldSchema;
  /** Returns the alternative schemas for the value at a path. Empty if the format has no such field. */
  schemasAt(path: Path): readonly FieldSchema[];
  /** Returns the alternative schemas for one field or list entry of a value that has `schemas`. */
  schemasIn(schemas: readonly FieldSchema[], step: string | number): readonly FieldSchema[];
  /**
   * Returns a valid placeholder for an invalid field, or undefined if the field has a default or no simple
   * value.
   */
  substituteAt(path: Path): unknown;
  /** Returns the field names of the mapping at `path`. Empty if any name is allowed. */
  fieldNamesAt(path: Path): string[];
  /** Returns a file's content with all defaults filled in. */
  withDefaults(value: unknown): unknown;
}

/** `describe` builds the JSON Schema. It is called lazily and at most once. */
export function createFormat(describe: () => unknown): Format {
  let known: FieldSchema | undefined;

  function described(): FieldSchema {
    known ??= describe() as FieldSchema;
    return known;
  }

  function resolved(schema: FieldSchema): FieldSchema {
    if (schema.$ref === undefined) return schema;
    const target = described().$defs?.[schema.$ref.replace("#/$defs/", "")];
    if (target === undefined) throw new Error(`the format has no ${schema.$ref}`);
    const { $ref: _, ...rest } = schema;
    return { ...resolved(target), ...rest };
  }

  function alternatives(schema: FieldSchema): FieldSchema[] {
    const target = resolved(schema);
    return target.anyOf === undefined ? [target] : target.anyOf.flatMap(alternatives);
  }

  function stepInto(schema: FieldSchema, step: string | number): FieldSchema[] {
    return alternatives(schema).flatMap(({ properties, items, additionalProperties }) => {
      if (typeof step === "number") return typeof items === "object" ? [items] : [];
      if (properties !== undefined && Object.hasOwn(properties, step)) return [properties[step]!];
      return typeof additionalProperties === "object" ? [additionalProperties] : [];
    });
  }

  function schemasIn(schemas: readonly FieldSchema[], step: string | number): FieldSchema[] {
    return schemas.flatMap((schema) => stepInto(schema, step)).flatMap(alternatives);
  }

  function schemasAt(path: Path): FieldSchema[] {
    return path.reduce(schemasIn, alternatives(described()));
  }

  function withDefaults(value: unknown, schema: FieldSchema): unknown {
    const { properties, items } = resolved(schema);
    if (Array.isArray(value))
      return typeof items === "object" ? value.map((item) => withDefaults(item, items)) : value;
    if (typeof value !== "object" || value === null || properties === undefined) return value;
    const result: Record<string, unknown> = {};
    for (const [name, field] of Object.entries(properties)) {
      const given = (value as Record<string, unknown>)[name] ?? field.default;
      if (given !== undefined && field.hidden !== true) result[name] = withDefaults(given, field);
    }
    return result;
  }

  return {
    described,
    resolved,
    schemasAt,
    schemasIn,
    substituteAt(path) {
      const schemas = schemasAt(path);
      if (schemas.some((schema) => schema.default !== undefined)) return undefined;
      return schemas.flatMap(({ example, enum: words = [] }) =>
        example === undefined ? words : [example],
      )[0];
    },
    fieldNamesAt: (path) =>
      schemasAt(path).flatMap(({ properties = {} }) =>
        Object.entries(properties).flatMap(([name, { hidden }]) => (hidden === true ? [] : [name])),
      ),
    withDefaults: (value) => withDefaults(value, described()),
  };
}

export type JsonSchema = Readonly<Record<string, unknown>>;

/**
 * Returns the schema for editors: standard keywords only, no hidden fields, and deprecated names marked as
 * such.
 */
export const editorSchema = (format: Format): JsonSchema => forEditors(format.described()) as JsonSchema;

const OWN_KEYWORDS = new Set([
  "kind",
  "example",
  "source",
  "otherwise",
  "hidden",
  "formerName",
  "switchable",
]);

function forEditors(schema: unknown): unknown {
  if (Array.isArray(schema)) return schema.map(forEditors);
  if (typeof schema !== "object" || schema === null) return schema;
  const { source, otherwise, example, properties = {}, formerValues } = schema as FieldSchema;
  const result: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(schema)) {
    if (OWN_KEYWORDS.has(name) && typeof value !== "object") continue;
    if (name === "formerValues") continue;
    if ((value as FieldSchema | null)?.hidden === true) continue;
    // Zod emits this for every record. yaml-language-server would reject numeric YAML keys because of it.
    if (name === "propertyNames" && stateEquals(value, { type: "string" })) continue;
    // A default is a value, not a schema.
    result[name] = name === "default" ? value : forEditors(value);
  }
  if (example !== undefined && typeof example !== "object") result.examples = [example];
  if (typeof result.description === "string") {
    if (otherwise !== undefined) result.description += ` Default: ${otherwise}.`;
    if (source !== undefined) result.description += ` (${source})`;
  }
  for (const [name, { formerName }] of Object.entries(properties)) {
    if (typeof formerName !== "string" || Object.hasOwn(properties, formerName)) continue;
    const fields = result.properties as Record<string, JsonSchema>;
    fields[formerName] = { ...fields[name], ...deprecatedFor(name) };
  }
  if (formerValues !== undefined) {
    const old = Object.entries(formerValues).map(([value, now]) => ({ const: value, ...deprecatedFor(now) }));
    result.anyOf = [{ enum: result.enum }, ...old];
    delete result.enum;
  }
  return result;
}

const deprecatedFor = (standard: string): JsonSchema => ({
  deprecated: true,
  description: `Deprecated. Use \`${standard}\`.`,
});
