/** Rejects unknown options of library functions. JavaScript callers have no type checks to catch a typo. */

import { suggestion } from "./suggestion.ts";

/** Every key of an options type. The compiler reports a table that has fallen behind its type. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>;

/** Throws a `TypeError` that suggests the intended option. Options that are undefined count as absent. */
export function rejectUnknownOptions<Options extends object>(
  functionName: string,
  options: Options | undefined,
  known: OptionNames<NoInfer<Options>>,
): void {
  for (const [name, value] of Object.entries(options ?? {})) {
    if (value === undefined || Object.hasOwn(known, name)) continue;
    const hint = suggestion(name, Object.keys(known), "its options are");
    throw new TypeError(`${functionName}() has no option "${name}"${hint}`);
  }
}
