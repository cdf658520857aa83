/** Validates the bounds, workload and settings of an exploration, given as options or as a system's defaults. */

import type { AnyDefinition } from "../../models/system/definition.ts";
import type { Workload } from "../../models/system/explore/declaration.ts";
import type { Settings } from "../../models/system/settings.ts";
import type { OptionNames } from "../../models/system/user-code/option-names.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { settingValue } from "../../scenarios/systems/open-explored-case.ts";
import type { Bounds } from "../../sim/explore/model.ts";

type Values = Readonly<Record<string, unknown>>;

/** The options for which a system can declare defaults. */
export type Choices = {
  readonly [Name in keyof (Bounds & Workload)]?: (Bounds & Workload)[Name] | undefined;
} & {
  readonly settings?: Values | undefined;
};

export const CHOICE_NAMES: OptionNames<Choices> = {
  settings: true,
  clients: true,
  operations: true,
  mix: true,
  script: true,
  crashes: true,
  losses: true,
  duplicates: true,
  resets: true,
  lateMessages: true,
  timeouts: true,
  depth: true,
  choices: true,
};

/** Returns an option's name as the user wrote it: `--crash-roles` or `crashRoles`. */
export type Spelling = (option: string) => string;

/** The user's options, or a system's `explore` field, are invalid. */
export class ExploreOptionError extends InputError {}

/** Far more than can be exhausted. The limit keeps a typo from filling the memory before the search starts. */
const CLIENTS_MAX = 100;

const MINIMA = {
  clients: 0,
  operations: 0,
  crashes: 0,
  losses: 0,
  duplicates: 0,
  resets: 0,
  lateMessages: 0,
  timeouts: 0,
  depth: 1,
  choices: 2,
} as const;

export function checkChoices(definition: AnyDefinition, given: Choices, spell: Spelling): void {
  for (const [name, min] of Object.entries(MINIMA)) {
    const value = given[name as keyof typeof MINIMA];
    if (value === undefined || (name === "depth" && value === Number.POSITIVE_INFINITY)) continue;
    if (!Number.isSafeInteger(value) || value < min)
      throw new ExploreOptionError(
        `${spell(name)} must be an integer of at least ${min}, not ${shown(value)}`,
      );
  }
  if ((given.clients ?? 0) > CLIENTS_MAX)
    throw new ExploreOptionError(`${spell("clients")} must be at most ${CLIENTS_MAX}, not ${given.clients}`);
  for (const name of ["mix", "script"] as const) {
    if (given[name] !== undefined)
      checkNames(spell(name), given[name], "operation", Object.keys(definition.operations));
  }
  checkSettings(definition, settingsIn(definition, given), spell("settings"));
}

/** Throws unless `list` is a non-empty list of `known` names. */
export function checkNames(where: string, list: unknown, noun: string, known: readonly string[]): void {
  if (!Array.isArray(list) || list.length === 0)
    throw new ExploreOptionError(`${where} must be a list of at least one ${noun}, not ${shown(list)}`);
  for (const name of list) {
    if (!known.includes(name))
      throw new ExploreOptionError(
        `${where}: unknown ${noun} ${shown(name)}${suggestion(String(name), known, `${noun}s`)}`,
      );
  }
}

/** Returns the given settings under their present names, without undefined ones. */
export const settingsIn = (definition: AnyDefinition, { settings = {} }: Choices): Values =>
  Object.fromEntries(
    Object.entries(settings ?? {})
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [presentName(definition.settings, name), value]),
  );

export const presentName = (settings: Settings, name: string): string =>
  Object.keys(settings).find((each) => settings[each]!.formerName === name) ?? name;

function checkSettings(definition: AnyDefinition, values: Values, where: string): void {
  for (const [name, value] of Object.entries(values)) {
    checkNames(where, [name], "setting", Object.keys(definition.settings));
    const [issue] = settingValue(definition.settings[name]).safeParse(value).error?.issues ?? [];
    if (issue !== undefined)
      throw new ExploreOptionError(`${where}: ${name} is ${shown(value)}, ${issue.message}`);
  }
}

export const shown = (value: unknown): string =>
  typeof value === "number" ? String(value) : (JSON.stringify(value) ?? typeof value);
