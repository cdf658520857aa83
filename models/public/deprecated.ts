/**
 * Aliases for the deprecated member names of the public API, such as `says`, `places` and `broken`
 * (the pages in docs/reference/api/ list them).
 */

import type * as settings from "../system/settings.ts";
import type { Says } from "../system/user-code/says.ts";

export interface Described extends Says {
  /** A description in one sentence. */
  readonly description?: string;
}

export type Redescribed<T> = Omit<T, "description"> & Described;

export interface HasSays {
  /** @deprecated Use `description`. */
  readonly says: string;
}

export interface HasPlaces<Topology> {
  /** @deprecated Use `topology`. */
  readonly places: Topology;
}

/** Applies the values that a program has set under old names. Only those old names are enumerable. */
export function withStandardNames(values: object, declared: settings.Settings): object {
  const copy: Record<string, unknown> = { ...values };
  for (const [name, { formerName }] of Object.entries(declared))
    if (formerName !== undefined && formerName in copy) copy[name] = copy[formerName];
  return copy;
}

/**
 * Returns a copy of a table of settings, or of their values, in which renamed settings can also be read under
 * their old names. Those names are not enumerable, so they never reach a file.
 */
export function withFormerNames<Values extends object>(values: Values, declared: settings.Settings): Values {
  const copy = { ...values } as Record<string, unknown>;
  for (const [name, { formerName }] of Object.entries(declared)) {
    if (formerName !== undefined && !(formerName in copy))
      Object.defineProperty(copy, formerName, { value: copy[name] });
  }
  return copy as Values;
}

/** Lets a program read a setting's deprecated members. Like `says`, they are not enumerable. */
export function readableSetting<T extends settings.Setting>(setting: T): T & HasSays {
  return Object.defineProperties(withSays(setting), {
    least: { value: setting.min },
    most: { value: setting.max },
    drawn: { value: setting.fuzzValues },
  });
}

/** The deprecated name wins, because a program can only have set it on purpose. */
export function described<T extends Described>(value: T): T & { readonly description: string } {
  return { ...value, description: value.says ?? value.description ?? "" };
}

/** Lets a program read `says`. It is not enumerable, so a copy with a new `description` does not keep it. */
export function withSays<T extends { readonly description: string }>(value: T): T & HasSays {
  return Object.defineProperty(value, "says", { value: value.description }) as T & HasSays;
}

/** Holds a callback's original argument, to tell which of a member's two names a program has overridden. */
const ORIGINAL = Symbol("original");

export interface Members {
  readonly topology?: unknown;
  readonly places?: unknown;
  readonly reportViolation?: unknown;
  readonly broken?: unknown;
  readonly [ORIGINAL]?: Members;
}

export function withDeprecatedMembers<Result>(argument: Members): Result {
  const { topology, reportViolation } = argument;
  return { ...argument, places: topology, broken: reportViolation, [ORIGINAL]: argument } as Result;
}

export function withStandardMembers<Result>(argument: Members): Result {
  const { places, broken, [ORIGINAL]: original } = argument;
  return {
    ...argument,
    ...(places !== original?.topology && places !== undefined && { topology: places }),
    ...(broken !== original?.reportViolation && broken !== undefined && { reportViolation: broken }),
  } as Result;
}
