/**
 * Declarations of a system's settings. Scenario fields, their validation, `--set`, sweeps, the JSON Schema
 * and the values that the fuzzer tries are all derived from them.
 */

import type { Distribution } from "../../sim/random/distribution.ts";
import type { Bytes, Nanos } from "../../sim/units.ts";
import type { Provenance } from "./constants/provenance.ts";

/** The optional properties of a setting. */
export interface SettingDetails<Value> {
  /** The origin of the default, such as a flag of the released code. */
  readonly source?: string;
  /**
   * For a constant of the performance model: whether it was measured, read from source, assumed or fitted.
   */
  readonly provenance?: Provenance;
  /** The setting's name in an earlier release. Scenario and case files may still use it. @internal */
  readonly formerName?: string;
  /** The words that an earlier release used, each with its present word. @internal */
  readonly formerValues?: Readonly<Record<string, string>>;
  /** The value in a case that omits the setting, if stored cases need another than the default. @internal */
  readonly inCases?: Value;
  /** The values that `bokisim fuzz` tries. Without them, it uses the default. */
  readonly fuzzValues?: readonly Value[];
}

/** The inclusive bounds of a numeric setting. */
export interface Range {
  readonly min?: number;
  readonly max?: number;
}

/** A setting. Create one with `count`, `time`, `size` or another function of this file. */
export interface Setting<Value = unknown> extends SettingDetails<Value>, Range {
  readonly kind:
    | "count"
    | "counts"
    | "number"
    | "factor"
    | "factors"
    | "time"
    | "times"
    | "cost"
    | "size"
    | "bitRate"
    | "byteRate"
    | "share"
    | "onOff"
    | "word";
  readonly byDefault: Value;
  /** A description in one sentence. */
  readonly description: string;
  readonly words?: readonly Value[];
}

/** Settings, by the names that scenario files use. */
// biome-ignore lint/suspicious/noExplicitAny: the settings have different value types.
export type Settings = Readonly<Record<string, Setting<any>>>;

/** The values of settings in a run, as plain data. */
export type ValuesOf<S extends Settings> = {
  readonly [Name in keyof S]: S[Name] extends Setting<infer Value> ? Value : never;
};

type Ranged<Value> = SettingDetails<Value> & Range;

const settingOf =
  <Value, Details extends SettingDetails<Value> = SettingDetails<Value>>(kind: Setting["kind"]) =>
  (byDefault: Value, description: string, details?: Details): Setting<Value> => ({
    kind,
    byDefault,
    description,
    ...details,
  });

/** An integer. The default `min` is 0. */
export const count = settingOf<number, Ranged<number>>("count");

/** A table of integers, with keys that the scenario file chooses. */
export const counts = settingOf<Readonly<Record<string, number>>, Ranged<Readonly<Record<string, number>>>>(
  "counts",
);

/** A number without a unit. */
export const number = settingOf<number, Ranged<number>>("number");

/** A multiplier. */
export const factor = settingOf<number, Ranged<number>>("factor");

/** A distribution of multipliers, sampled at each use. */
export const factors = settingOf<Distribution>("factors");

/** A duration. Code uses nanoseconds (`10 * MILLISECOND`), and scenario files use a unit (`10ms`). */
export const time = settingOf<Nanos, Ranged<Nanos>>("time");

/** A distribution of durations, sampled at each use. */
export const times = settingOf<Distribution>("times");

/** A CPU cost in nanoseconds, which may be fractional. */
export const cost = settingOf<Nanos>("cost");

/** A size. Code uses bytes, and scenario files use a unit (`1KiB`). */
export const size = settingOf<Bytes, Ranged<Bytes>>("size");

/** The line rate of a network interface in bits per second. 0 means unlimited. */
export const bitRate = settingOf<number>("bitRate");

/** The throughput of a disk in bytes per second. */
export const byteRate = settingOf<number, Ranged<number>>("byteRate");

/** A number from 0 to 1. Scenario files may write it as a percentage. */
export const fraction = settingOf<number>("share");

/** A boolean. */
export const onOff = settingOf<boolean>("onOff");

/** A choice between words. The first word is the default. */
export const oneOf = <const Word extends string>(
  words: readonly [Word, ...Word[]],
  description: string,
  details: SettingDetails<Word> = {},
): Setting<Word> & { readonly words: readonly Word[] } => ({
  kind: "word",
  byDefault: words[0],
  words,
  description,
  ...details,
});

/** Returns the default value of every setting. */
export function defaultsOf<S extends Settings>(settings: S): ValuesOf<S> {
  return Object.fromEntries(
    Object.entries(settings).map(([name, { byDefault }]) => [name, byDefault]),
  ) as ValuesOf<S>;
}

/** Returns the values of the settings that a case omits. @internal */
export function caseDefaultsOf<S extends Settings>(settings: S): ValuesOf<S> {
  const values = Object.entries(settings).map(([name, { inCases, byDefault }]) => [
    name,
    inCases ?? byDefault,
  ]);
  return Object.fromEntries(values) as ValuesOf<S>;
}
