/** Rejects unknown options of library functions. JavaScript callers have no type checks to catch a typo. */

import { guess, suggestion } from "./suggestion.ts";

/** Every key of an options type. The compiler reports a table that has fallen behind its type. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>;

/**
 * Throws a `TypeError` that suggests the intended option. Options that are undefined count as absent. `shared`
 * lists options of sibling functions, which are accepted so that one object can configure all of them.
 * For a nested object, `functionName` shows the call, as in `cases({ fixed })`.
 */
export function rejectUnknownOptions<Options extends object>(
  functionName: string,
  options: Options | undefined,
  known: OptionNames<NoInfer<Options>>,
  shared: readonly string[] = [],
): void {
  for (const [name, value] of Object.entries(options ?? {})) {
    if (value === undefined || Object.hasOwn(known, name) || shared.includes(name)) continue;
    const hint = suggestion(name, Object.keys(known), "its options are");
    const owner = functionName.endsWith(")") ? functionName : `${functionName}()`;
    throw new TypeError(`${owner} has no option "${name}"${hint}`);
  }
}

/** Rejects only probable typos of the known names, for objects to which users may add their own fields. */
export function rejectMisspeltFields(
  owner: string,
  fields: object | undefined,
  known: readonly string[],
): void {
  for (const [name, value] of Object.entries(fields ?? {})) {
    const hint = value === undefined || known.includes(name) ? "" : guess(name, known);
    if (hint !== "") throw new TypeError(`${owner} has no field "${name}"${hint}`);
  }
}

/** The options that more than one of the experiment functions (`simulate`, `compare` and so on) takes. */
export const SHARED_EXPERIMENT_OPTIONS: readonly string[] = [
  "set",
  "seed",
  "on",
  "signal",
  "jobs",
  "workers",
  "onProgress",
  "onRun",
  "metric",
  "precision",
  "seeds",
  "variant",
  "replication",
];
