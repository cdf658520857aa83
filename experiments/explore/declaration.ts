/** Validates the `explore` field of a system. A misspelt hint would otherwise be ignored silently. */

import { rolesOf } from "../../models/system/defined/invariant-errors.ts";
import type { AnyDefinition } from "../../models/system/definition.ts";
import type { ExploreDeclaration } from "../../models/system/explore/declaration.ts";
import type { OptionNames } from "../../models/system/user-code/option-names.ts";
import { CHOICE_NAMES, checkChoices, checkNames, ExploreOptionError, shown } from "./choices.ts";

const FIELDS: OptionNames<ExploreDeclaration> = {
  defaults: true,
  timers: true,
  symmetric: true,
  obsolete: true,
  finishAnytime: true,
  keepsIgnoredMessages: true,
  unorderedCollections: true,
  orderedLinks: true,
  assumptions: true,
};

const TIMER_CLASSES = ["prompt", "timeout", "never"];

export function checkDeclaration(definition: AnyDefinition): void {
  if (definition.explore === undefined) return;
  const at = (path: string): string => `${definition.name}: explore${path}`;
  const expect = (isValid: boolean, path: string, wanted: string, found: unknown): void => {
    if (!isValid) throw new ExploreOptionError(`${at(path)} must be ${wanted}, not ${shown(found)}`);
  };
  const keysOf = (path: string, value: unknown): string[] => {
    expect(typeof value === "object" && value !== null && !Array.isArray(value), path, "an object", value);
    return Object.keys(value as object);
  };
  const expectRole = (path: string, role: string, allowsClient: boolean): void => {
    if (role === "client" && allowsClient) return;
    const roles = rolesOf(definition, [role]);
    if (roles !== undefined)
      checkNames(at(path), [role], "role", allowsClient ? [...roles, "client"] : roles);
  };

  for (const field of keysOf("", definition.explore))
    checkNames(at(""), [field], "field", Object.keys(FIELDS));
  const {
    defaults = {},
    timers = {},
    symmetric = [],
    obsolete = {},
    finishAnytime = false,
    keepsIgnoredMessages = false,
    unorderedCollections = false,
    assumptions = [],
  } = definition.explore;

  for (const field of keysOf(".defaults", defaults))
    checkNames(at(".defaults"), [field], "field", Object.keys(CHOICE_NAMES));
  checkChoices(definition, defaults, (name) => at(`.defaults.${name}`));

  for (const timer of keysOf(".timers", timers)) {
    checkNames(at(`.timers.${timer}`), [timers[timer]], "timer type", TIMER_CLASSES);
    if (timer.includes(".")) expectRole(".timers", timer.split(".")[0]!, true);
  }

  expect(isListOfStrings(symmetric), ".symmetric", "a list of roles", symmetric);
  for (const role of symmetric) expectRole(".symmetric", role, true);

  for (const role of keysOf(".obsolete", obsolete)) {
    expectRole(".obsolete", role, false);
    expect(typeof obsolete[role] === "function", `.obsolete.${role}`, "a function", obsolete[role]);
  }

  for (const [field, value] of Object.entries({ finishAnytime, keepsIgnoredMessages, unorderedCollections }))
    expect(typeof value === "boolean", `.${field}`, "true or false", value);
  expect(isListOfStrings(assumptions), ".assumptions", "a list of sentences", assumptions);
}

const isListOfStrings = (value: unknown): boolean =>
  Array.isArray(value) && value.every((each) => typeof each === "string");
