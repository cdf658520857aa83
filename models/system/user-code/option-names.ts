/**
 * Warns of unknown options of library functions, because JavaScript callers have no type checks to catch a
 * typo. An unknown option is not an error: a program may keep its own fields in the same object.
 */

import { inheritedNames } from "./members.ts";
import { guess, suggestion } from "./suggestion.ts";
import { warnOnce } from "./warn-once.ts";

/** Every key of an options type. The compiler reports a table that has fallen behind its type. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>;

/**
 * Emits a warning that suggests the intended option. Options that are undefined count as absent. `shared`
 * lists options of sibling functions, which are accepted so that one object can configure all of them.
 * For a nested object, `functionName` shows the call, as in `cases({ fixed })`.
 */
export function warnOfUnknownOptions<Options extends object>(
  functionName: string,
  options: Options | undefined,
  known: OptionNames<NoInfer<Options>>,
  shared: readonly string[] = [],
): void {
  for (const [name, value] of Object.entries(options ?? {})) {
    if (value === undefined || Object.hasOwn(known, name) || shared.includes(name)) continue;
    warnOnce(`${functionName} ${name}`, () => {
      const hint = suggestion(name, Object.keys(known), "its options are");
      const owner = functionName.endsWith(")") ? functionName : `${functionName}()`;
      return `${owner} has no option "${name}"${hint}`;
    });
  }
}

/** Warns only of probable typos of the known names, for objects to which users may add their own fields. */
export function warnOfMisspeltFields(
  owner: string,
  fields: object | undefined,
  known: readonly string[],
): void {
  const own = Object.entries(fields ?? {}).flatMap(([name, value]) => (value === undefined ? [] : name));
  const inherited =
    typeof fields === "object" && fields !== null && !Array.isArray(fields) ? inheritedNames(fields) : [];
  for (const name of [...own, ...inherited]) {
    const hint = known.includes(name) ? "" : guess(name, known);
    if (hint !== "") warnOnce(`${owner} ${name}`, () => `${owner} has no field "${name}"${hint}`);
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
  "cache",
  "onProgress",
  "onRun",
  "metric",
  "precision",
  "seeds",
  "variant",
  "replication",
];
