/** The options of `bokisim check` that checkers declare (histories/checker.ts). */

import { InvalidArgumentError, Option } from "@commander-js/extra-typings";
import type { CheckerOption, Settings } from "../../../histories/checker.ts";
import { CHECKERS } from "../../../histories/checkers.ts";
import type { ModelOrChecker } from "../../../histories/recognise.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";

/** Several checkers may declare the same option. */
const byName = (): Map<string, CheckerOption> =>
  new Map(CHECKERS.flatMap(({ options = [] }) => options.map((option) => [option.name, option])));

export const flagOf = (name: string): string =>
  `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

export const checkerOptions = (): Option[] =>
  [...byName().values()].map(({ name, value, about, parse }) => {
    const owners = CHECKERS.filter(({ options = [] }) => options.some((each) => each.name === name));
    const of = owners.map((checker) => checker.name).join(", ");
    const flag = value === undefined ? flagOf(name) : `${flagOf(name)} <${value}>`;
    const option = new Option(flag, `${about} (${of})`);
    return parse === undefined ? option : option.argParser((text) => parsed(parse, text));
  });

function parsed(parse: (text: string) => unknown, text: string): unknown {
  try {
    return parse(text);
  } catch (error) {
    throw new InvalidArgumentError(error instanceof Error ? error.message : String(error));
  }
}

/** Returns the checker options that were given. Rejects one that the chosen model does not have. */
export function settingsOf(options: object, model: ModelOrChecker | undefined): Settings {
  const given = Object.entries(options).filter(([name, value]) => value !== undefined && byName().has(name));
  const [stray] =
    model === undefined
      ? []
      : given.filter(([name]) => !("options" in model && model.options?.some((each) => each.name === name)));
  if (stray !== undefined) throw new InputError(`${flagOf(stray[0])}: ${model!.name} has no such option`);
  return Object.fromEntries(given);
}
