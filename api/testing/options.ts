/** Checks the options of a test, because JavaScript callers have no types. */

import { nanosIn } from "../../models/async/timers.ts";
import { showValue } from "../../models/system/operations/show-value.ts";
import type { OptionNames } from "../../models/system/user-code/option-names.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import type { ExternalOptions, SearchOptions } from "./types.ts";

export const isRecord = (value: unknown): value is object =>
  typeof value === "object" &&
  value !== null &&
  [Object.prototype, null].includes(Object.getPrototypeOf(value));

type Rule = readonly [expected: string, isValid: (value: unknown) => boolean];

const oneOf = (...words: string[]): Rule => [
  `one of ${words.join(", ")}`,
  (value) => words.includes(value as string),
];
const listOf = ([expected, isValid]: Rule): Rule => [
  `a list, each item ${expected}`,
  (value) => Array.isArray(value) && value.every(isValid),
];
const integerFrom = (min: number): Rule => [
  `an integer of at least ${min}`,
  (value) => Number.isSafeInteger(value) && (value as number) >= min,
];
const TEXT: Rule = ["a string", (value) => typeof value === "string"];
const BOOLEAN: Rule = ["true or false", (value) => typeof value === "boolean"];
const KINDS = listOf(
  oneOf(
    "crash",
    "timeout",
    "stall",
    "duplicate",
    "node",
    "late",
    "lag",
    "overlap",
    "long",
    "outage",
    "pause",
  ),
);
const NESTED: Rule = [
  "an object of objects",
  (value) => isRecord(value) && Object.values(value).every(isRecord),
];

const RULES: Readonly<Record<keyof OptionNames<SearchOptions>, Rule>> = {
  library: oneOf("bokiflow", "beldi", "unsafe"),
  profile: oneOf("intended", "published"),
  tables: NESTED,
  stores: NESTED,
  set: listOf(TEXT),
  seed: integerFrom(0),
  stall: ['a time such as "5s"', (value) => nanosIn(value as never, "the option stall") >= 0],
  replay: TEXT,
  faults: [`"all" or ${KINDS[0]}`, (value) => value === "all" || KINDS[1](value)],
  strict: BOOLEAN,
  collect: BOOLEAN,
  keepsTimers: BOOLEAN,
  allowsBackgroundWork: BOOLEAN,
  runs: integerFrom(1),
};

function expectValue(name: string, value: unknown, [expected, isValid]: Rule): void {
  if (value !== undefined && !isValid(value))
    throw new TypeError(`the option ${name} must be ${expected}, but it is ${showValue(value)}`);
}

/** A misspelt option is an error, because the test would silently check something else. */
export function expectOptions(who: string, body: unknown, options: SearchOptions): void {
  if (typeof body !== "function")
    throw new TypeError(
      `the second argument of ${who}() must be the test's body, such as async (cluster) => { ... }`,
    );
  if (!isRecord(options)) throw new TypeError(`the third argument of ${who}() must be an object of options`);
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(RULES, name))
      throw new TypeError(
        `${who}() has no option "${name}"${suggestion(name, Object.keys(RULES), "its options are")}`,
      );
    expectValue(name, value, RULES[name as keyof SearchOptions]);
  }
}

const SERVICE_RULES: Readonly<Record<keyof ExternalOptions, Rule>> = {
  changesArguments: BOOLEAN,
  singleConnection: BOOLEAN,
  sharesAsyncContext: BOOLEAN,
  addsRemoteMethods: BOOLEAN,
  obeysSignals: BOOLEAN,
  streamsBodies: BOOLEAN,
  onTimeout: ["a function", (value) => typeof value === "function"],
};

/** An unknown option is only a warning, because released tests may pass any third argument to `external`. */
export function expectServiceOptions(service: string, options: ExternalOptions): void {
  for (const [name, rule] of Object.entries(SERVICE_RULES))
    expectValue(name, options?.[name as keyof ExternalOptions], rule);
  const ignored = isRecord(options)
    ? Object.keys(options).flatMap((name) =>
        Object.hasOwn(SERVICE_RULES, name) ? [] : `the option "${name}"`,
      )
    : ["its third argument"];
  for (const each of ignored)
    console.warn(
      `external("${service}", ...) ignores ${each}. Its options are ${Object.keys(SERVICE_RULES).join(", ")}.`,
    );
}
