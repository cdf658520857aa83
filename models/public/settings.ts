/** The public types and constructors of a system's settings. */

import type * as standard from "../system/definition.ts";
import * as settings from "../system/settings.ts";
import { type HasSays, type Redescribed, withSays } from "./deprecated.ts";
import type { Table } from "./table.ts";

/** The inclusive bounds of a numeric setting. */
export interface Range extends settings.Range {
  /** @deprecated Use `min`. */
  readonly least?: number;
  /** @deprecated Use `max`. */
  readonly most?: number;
}

/** The optional properties of a setting. */
export interface SettingDetails<Value> extends settings.SettingDetails<Value> {
  /** @deprecated Use `fuzzValues`. */
  readonly drawn?: readonly Value[];
}

/** A setting of a system. Create one with `count`, `time`, `size`, `fraction`, `onOff` or `oneOf`. */
export interface Setting<Value = unknown>
  extends Redescribed<settings.Setting<Value>>,
    SettingDetails<Value>,
    Range {}

/** A system's settings, by the names that scenario files use. */
// biome-ignore lint/suspicious/noExplicitAny: the settings have different value types.
export type Settings = Table<Setting<any>>;

/** The values of settings in a run, as plain data. */
export type ValuesOf<S extends Settings> = {
  readonly [Name in keyof S]: S[Name] extends Setting<infer Value> ? Value : never;
};

/** A violated constraint between settings. */
export interface Conflict<S extends Settings = Settings>
  extends standard.Conflict<Record<keyof S, settings.Setting>> {}

type Factory<Value, Details = unknown> = (
  byDefault: Value,
  description: string,
  details?: SettingDetails<Value> & Details,
) => Setting<Value> & HasSays;

/** Declares an integer setting. The default `min` is 0. */
export const count: Factory<number, Range> = (...args) => withSays(settings.count(...args));
/**
 * Declares a duration. Code uses nanoseconds (`10 * MILLISECOND`), and scenario files use a unit (`10ms`).
 */
export const time: Factory<number, Range> = (...args) => withSays(settings.time(...args));
/** Declares a size. Code uses bytes, and scenario files use a unit (`1KiB`). */
export const size: Factory<number, Range> = (...args) => withSays(settings.size(...args));
/** Declares a number from 0 to 1. Scenario files may write it as a percentage. */
export const fraction: Factory<number> = (...args) => withSays(settings.fraction(...args));
/** Declares a boolean setting. */
export const onOff: Factory<boolean> = (...args) => withSays(settings.onOff(...args));
/** Declares a choice between words. The first word is the default. */
export const oneOf: <const Word extends string>(
  words: readonly [Word, ...Word[]],
  description: string,
  details?: SettingDetails<Word>,
) => Setting<Word> & { readonly words: readonly Word[] } & HasSays = (...args) =>
  withSays(settings.oneOf(...args));
