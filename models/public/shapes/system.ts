/** The shape of the argument of `defineSystem`. */

import type { ChecksWithMemory, RecoveryDeclaration } from "../../system/definition.ts";
import type { HistoryInvariant, Situation, StateInvariant } from "../../system/invariant-forms.ts";
import { suggestion } from "../../system/user-code/suggestion.ts";
import type { Bug, Operation, System } from "../define-system.ts";
import type { Conflict } from "../settings.ts";
import { type Callback, callback, finished, forEffect, isUnfinished, method } from "./callbacks.ts";
import { isObject, listOf, namedTableOf, objectOf, tableOf, withRule } from "./containers.ts";
import { EXPLORE, FAULTS, PHASES, PRESENTATION } from "./hints.ts";
import { SETTING } from "./setting.ts";
import {
  conform,
  either,
  type Fields,
  omissible,
  optional,
  type Shape,
  tolerating,
  whenUsed,
} from "./shape.ts";
import { anything, boolean, describedAs, nanos, number, numeric, remark, text, verdict } from "./values.ts";

/** The `input` of an operation, a command or a query. */
export const INPUT: Shape = whenUsed(
  omissible(callback("a function that returns the input", finished("the input itself"))),
);

const OPERATION = objectOf<Operation<unknown>>("an object with a description and a generator method *run()", {
  description: remark,
  says: remark,
  input: INPUT,
  run: whenUsed(method("a generator method *run()")),
});

const roles = tableOf("an object of machines by role, such as { replica }", anything);
const predicate = (result: Shape): Shape => callback("a predicate", result);
const ofStates = (result: Shape): Shape =>
  objectOf<StateInvariant | Situation>("", {
    form: anything,
    description: text,
    roles,
    holds: predicate(result),
  });

const FORMS = new Map<unknown, Shape>([
  ["always", ofStates(verdict)],
  ["eventually", ofStates(verdict)],
  ["sometimes", ofStates(boolean)],
  [
    "history",
    objectOf<HistoryInvariant>("", { form: anything, description: text, holds: predicate(verdict) }),
  ],
]);

const INVARIANTS = omissible(
  namedTableOf("an object of invariants by name", {
    expected: "a description, or the result of always, eventually, sometimes or history",
    matches: (value) => typeof value === "string" || (isObject(value) && FORMS.has(value.form)),
    read: (value: string | StateInvariant, at) =>
      typeof value === "string" ? value : conform(FORMS.get(value.form)!, value, at),
  }),
);

const NOTHING: Shape = {
  expected: "nothing, and call reportViolation before it returns",
  matches: (value) => typeof value !== "string" && !isUnfinished(value),
};
const reporter = optional(callback("a function", (given) => forEffect(given, NOTHING)));

const CHECKS = objectOf<ChecksWithMemory>("an object with the method observe or finish", {
  observe: reporter,
  finish: reporter,
  memory: optional(whenUsed(callback("a function that returns plain data", finished("plain data")))),
});

const BUG = objectOf<Bug>("an object with a description and breaks", {
  description: remark,
  says: remark,
  breaks: optional(
    listOf(
      "a list of invariants",
      tolerating(text, () => true, String),
    ),
  ),
  shownBy: anything,
});

/** A mutation matters only by its name. */
export const MUTATIONS: Shape = omissible(
  namedTableOf(
    "an object of bugs by name",
    tolerating(
      either(`a description, or ${BUG.expected}`, text, BUG),
      () => true,
      () => "",
    ),
  ),
);

/** Any element makes the settings invalid, so a wrong type can only spoil the message. */
const wording = tolerating(
  text,
  () => true,
  (value) => (value === undefined ? "" : String(value)),
);
const CONFLICT = tolerating(
  objectOf<Conflict>("an object with a field and a message", {
    field: wording,
    related: omissible(listOf("a list of settings", wording)),
    message: wording,
  }),
  (value) => typeof value === "string",
  (message) => ({ field: "", message }),
);

const COUNTS = tableOf(
  "an object of counts by role, such as { replica: 1 }",
  tolerating(
    numeric(describedAs("a number of processes", number)),
    (value) => typeof value === "boolean" || value === null,
    (value) => value || 0,
  ),
);

/** JavaScript reads the braces of `() => { replica: 1 }` as a block with a label, which returns nothing. */
const FORGOTTEN_PARENTHESES = /^[^>]*=>\s*\{\s*[\w$]+\s*:/;

const crashLimit = callback(
  "a function of the settings, such as () => ({ replica: 1 })",
  (given: Callback) =>
    FORGOTTEN_PARENTHESES.test(String(given))
      ? describedAs("an object in parentheses, as in () => ({ replica: 1 })", COUNTS)
      : tolerating(
          COUNTS,
          (value) => !value,
          () => ({}),
        ),
);

export const SYSTEM_FIELDS: Fields<System> = {
  name: {
    expected: "a string of lower-case letters, digits and hyphens",
    matches: (value) => typeof value === "string" && /^[a-z][a-z0-9-]*$/.test(value),
  },
  summary: describedAs("a description in one line", text),
  settings: namedTableOf("an object of settings by name, or {} if there are none", SETTING),
  conflicts: optional(
    callback("a function of the settings", optional(listOf("a list of { field, message }", CONFLICT))),
  ),
  build: callback("a function that adds the processes", finished("the topology itself")),
  startUpNanos: optional(
    callback(
      "a function of the settings",
      optional(tolerating(numeric(nanos), (value) => value === false, Number)),
    ),
  ),
  operations: withRule<object>(namedTableOf("an object of operations by name", OPERATION), (operations) =>
    Object.keys(operations).length === 0 ? "must have at least one client operation" : undefined,
  ),
  invariants: INVARIANTS,
  promises: INVARIANTS,
  check: whenUsed(
    optional(
      callback(
        "a function that returns { observe, finish }",
        optional(
          tolerating(
            CHECKS,
            (value) => !value,
            () => ({}),
          ),
        ),
      ),
    ),
  ),
  hasSettled: whenUsed(
    optional(
      callback(
        "a function that returns true or false",
        tolerating(boolean, (value) => !isUnfinished(value) && typeof value !== "function"),
      ),
    ),
  ),
  mutations: MUTATIONS,
  mayCrash: whenUsed(optional(crashLimit)),
  mayBeDown: optional(crashLimit),
  faults: whenUsed(optional(FAULTS)),
  mustRecover: optional(
    objectOf<RecoveryDeclaration>("an object such as { withinNanos: SECOND }", {
      withinNanos: optional(
        withRule<number>(nanos, (limit) =>
          limit > 0 && Number.isFinite(limit) ? undefined : "must be positive and finite",
        ),
      ),
      operations: optional(listOf("a list of the names of operations", text)),
    }),
  ),
  phases: whenUsed(omissible(PHASES)),
  explore: whenUsed(optional(EXPLORE)),
  presentation: whenUsed(omissible(PRESENTATION)),
};

export const SYSTEM: Shape = withRule<System>(
  objectOf<System>("an object", SYSTEM_FIELDS),
  ({ mustRecover, operations }) => {
    const names = Object.keys(operations);
    const listed = mustRecover?.operations ?? names;
    if (listed.length === 0) return "has an empty mustRecover.operations; omit it to check every operation";
    const unknown = listed.find((name) => !names.includes(name));
    return unknown === undefined
      ? undefined
      : `has no operation "${unknown}" for mustRecover${suggestion(unknown, names, "its operations are")}`;
  },
);
