/** Describes file formats as JSON Schema, which editors, loaders and the reference generator all use. */

import type { Path } from "../findings.ts";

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
  readonly pattern?: string;
  readonly properties?: Readonly<Record<string, FieldSchema>>;
  readonly required?: readonly string[];
  readonly minProperties?: number;
  /** False for a tuple that `prefixItems` describes completely. */
  readonly items?: FieldSchema | false;
  readonly prefixItems?: readonly FieldSchema[];
  readonly additionalProperties?: boolean | FieldSchema;
  readonly anyOf?: readonly FieldSchema[];
  readonly oneOf?: readonly FieldSchema[];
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
    return (target.anyOf ?? target.oneOf)?.flatMap(alternatives) ?? [target];
  }

  function stepInto(schema: FieldSchema, step: string | number): FieldSchema[] {
    return alternatives(schema).flatMap(({ properties, items, prefixItems, additionalProperties }) => {
      if (typeof step === "number") {
        const item = prefixItems?.[step] ?? items;
        return typeof item === "object" ? [item] : [];
      }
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
