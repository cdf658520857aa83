/**
 * Settings of a system: each is declared once, and fields of scenario files, their checks, `--set`, sweeps, the JSON Schema and what campaigns
 * try follow from that.
 */

import type { Distribution } from "../../sim/random/distribution.ts";
import type { Bytes, Nanos } from "../../sim/units.ts";
import type { Provenance } from "./provenance.ts";

/** What may be said of a setting beside its default and its meaning. */
export interface SettingDetails<Value> {
  /** Where the default comes from, such as a flag of a released program. */
  readonly source?: string;
  /** For a constant of the performance model: whether it was measured, read from source, assumed or fitted. */
  readonly provenance?: Provenance;
  /** What a campaign (`bokisim fuzz`) tries; default: only the setting's own. */
  readonly fuzzValues?: readonly Value[];
}

/** What a number may be, both ends included. */
export interface Range {
  readonly min?: number;
  readonly max?: number;
}

/** A setting; made by `count`, `time`, `size`, `share`, `onOff`, `word` and their like. */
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
  /** What it is, in a sentence. */
  readonly description: string;
  readonly words?: readonly Value[];
}

/** Settings by the names that scenarios have for them. */
// biome-ignore lint/suspicious/noExplicitAny: settings of every kind side by side.
export type Settings = Readonly<Record<string, Setting<any>>>;

/** What settings are in a run: numbers, truth values, words and distributions, as plain data. */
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

/** A whole number, from 0 on unless `least` says otherwise. */
export const count = settingOf<number, Ranged<number>>("count");

/** Whole numbers by names that a file gives. */
export const counts = settingOf<Readonly<Record<string, number>>, Ranged<Readonly<Record<string, number>>>>(
  "counts",
);

/** Any number, without a unit. */
export const number = settingOf<number, Ranged<number>>("number");

/** How many times as much something is. */
export const factor = settingOf<number, Ranged<number>>("factor");

/** A factor that is drawn anew each time. */
export const factors = settingOf<Distribution>("factors");

/** A length of time in nanoseconds, written with its unit in a file: `10 * MILLISECOND`, and `10ms` there. */
export const time = settingOf<Nanos, Ranged<Nanos>>("time");

/** A length of time that is drawn anew each time. */
export const times = settingOf<Distribution>("times");

/** What a step costs, in nanoseconds and parts of them. */
export const cost = settingOf<Nanos>("cost");

/** A size in bytes, written with its unit in a file. */
export const size = settingOf<Bytes, Ranged<Bytes>>("size");

/** The line rate of a network interface in bits a second; 0: `unlimited`. */
export const bitRate = settingOf<number>("bitRate");

/** What a disk reads or writes, in bytes a second. */
export const byteRate = settingOf<number, Ranged<number>>("byteRate");

/** A share from 0 to 1, in a file also as a percentage. */
export const fraction = settingOf<number>("share");

/** Something that is on or off. */
export const onOff = settingOf<boolean>("onOff");

/** One of several words, the first of which is the default. */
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

/** All settings at their defaults. */
export function defaultsOf<S extends Settings>(settings: S): ValuesOf<S> {
  return Object.fromEntries(
    Object.entries(settings).map(([name, { byDefault }]) => [name, byDefault]),
  ) as ValuesOf<S>;
}
