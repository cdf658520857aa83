/** The shapes of lists, of tables by name, and of objects with fixed fields. */

import { inheritedNames } from "../../system/user-code/members.ts";
import { warnOfMisspeltFields } from "../../system/user-code/option-names.ts";
import { suggestion } from "../../system/user-code/suggestion.ts";
import {
  conform,
  DefinitionError,
  type Fields,
  mismatch,
  type Place,
  type Shape,
  subjectOf,
  tagOf,
  warn,
} from "./shape.ts";

type Values = Readonly<Record<string, unknown>>;

/** Excludes lists, maps and promises, whose contents `Object.entries` would miss or misread. */
export const isObject = (value: unknown): value is Values => ["Object", "Module"].includes(tagOf(value));

const fieldOf = (at: Place, holder: object, name: string): Place => ({
  ...at,
  path: at.path === "" ? name : `${at.path}.${name}`,
  holder,
});

export const listOf = (expected: string, element: Shape): Shape => ({
  expected,
  matches: Array.isArray,
  read: (list: readonly unknown[], at) =>
    Array.from(list, (each, index) => conform(element, each, { ...at, path: `${at.path}[${index}]` })),
});

/** An object with keys of the user's choice. An empty list is also an empty table. */
export const tableOf = (expected: string, entry: Shape): Shape => ({
  expected,
  matches: (value) => isObject(value) || (Array.isArray(value) && value.length === 0),
  read: (table: Values, at) =>
    Object.fromEntries(
      [...Object.keys(table), ...inheritedEntries(table, entry, at)].map((name) => [
        name,
        conform(entry, table[name], fieldOf(at, table, name)),
      ]),
    ),
});

/**
 * Returns the names of the entries that a table inherits, such as the getters of a class. A class can also have
 * helpers, so a member that is not certain to be an entry is left out, with a warning.
 */
function inheritedEntries(table: Values, entry: Shape, at: Place): string[] {
  if (Array.isArray(table)) return [];
  const hasFields = Object.keys(table).length > 0;
  return inheritedNames(table).filter((name) => {
    const [value, place] = [table[name], fieldOf(at, table, name)];
    const problem = !entry.matches(value)
      ? mismatch(entry, value, place)
      : !NAME.test(name)
        ? `${subjectOf(place)} has an invalid name`
        : typeof value === "function" && hasFields
          ? `${subjectOf(place)} is a method, whereas other entries are fields`
          : undefined;
    if (problem !== undefined)
      warn(place, () => `${problem}, so it is ignored. Make a helper private, with #.`);
    return problem === undefined;
  });
}

/** These names appear in paths and expectations. */
export const NAME: RegExp = /^[A-Za-z][\w-]*$/;

/** A table whose keys a scenario or a command line can name. */
export function namedTableOf(expected: string, entry: Shape): Shape {
  const table = tableOf(expected, entry);
  return {
    ...table,
    read(value: Values, at) {
      const odd = Object.keys(value).find((name) => !NAME.test(name));
      if (odd !== undefined)
        throw new DefinitionError(
          `${subjectOf(at)} has the invalid name ${JSON.stringify(odd)}; use letters, digits, dashes and underscores`,
        );
      return conform(table, value, at);
    },
  };
}

/**
 * An object with the fields of `Type`. A program may add fields of its own, so only probable typos cause a
 * warning. Absent fields are left out of the copy that replaces the object.
 */
export function objectOf<Type>(expected: string, fields: Fields<Type>): Shape {
  const shapes = Object.entries<Shape>(fields);
  const names = Object.keys(fields);
  return {
    expected,
    matches: isObject,
    read(object: Values, at) {
      if (at.isQuiet !== true) warnOfMisspeltFields(subjectOf(at), object, names);
      const copy: Record<string, unknown> = { ...object };
      for (const [name, shape] of shapes) {
        const value = conform(shape, object[name], fieldOf(at, object, name));
        if (value !== undefined) copy[name] = value;
        else if (name in copy) delete copy[name];
      }
      return copy;
    },
  };
}

/** Like `objectOf`, but an unknown field is an error. */
export function closedObjectOf<Type>(expected: string, fields: Fields<Type>): Shape {
  const open = objectOf(expected, fields);
  const names = Object.keys(fields);
  return {
    ...open,
    read(object: Values, at) {
      const unknown = Object.keys(object).find((name) => !names.includes(name));
      if (unknown !== undefined)
        throw new DefinitionError(
          `${subjectOf(at)} has no field "${unknown}"${suggestion(unknown, names, "its fields are")}`,
        );
      return conform(open, object, at);
    },
  };
}

/** Adds a rule about a value as a whole, which is applied after the parts have been checked. */
export const withRule = <Value>(shape: Shape, problemOf: (value: Value) => string | undefined): Shape => ({
  ...shape,
  read(given: Value, at) {
    const value = conform(shape, given, at);
    const problem = problemOf(value);
    if (problem !== undefined) throw new DefinitionError(`${subjectOf(at)} ${problem}`);
    return value;
  },
});
