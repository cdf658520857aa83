/** The shape of the argument of `defineStateMachine`. */

import { warnOnce } from "../../system/user-code/warn-once.ts";
import type { Query, StateMachine, StateMachineInvariant } from "../state-machine.ts";
import { callback, method } from "./callbacks.ts";
import { isObject, namedTableOf, objectOf } from "./containers.ts";
import { conform, either, type Fields, omissible, optional, type Shape, tagOf, whenUsed } from "./shape.ts";
import { INPUT, SYSTEM_FIELDS } from "./system.ts";
import { anything, remark, verdict } from "./values.ts";

/** The replicas check that states and results are plain data, when they copy them. */
const code = (purpose: string): Shape => ({
  ...method(`an ordinary function that ${purpose}`),
  matches: (value) => tagOf(value) === "Function",
});

/** An operation without code matters only to the workloads that use it. */
function operationCode(purpose: string): Shape {
  const [strict, lenient] = [code(purpose), whenUsed(code(purpose))];
  return {
    ...lenient,
    read: (value, at) => conform(typeof value === "function" ? strict : lenient, value, at),
  };
}

const COMMAND = objectOf<StateMachine<object>["commands"][string]>("an object with a description and apply", {
  description: remark,
  says: remark,
  input: INPUT,
  apply: operationCode("changes the state"),
});

const evaluate = operationCode("returns the result");
const queryWith = (own: Pick<Fields<Query<object>>, "evaluate" | "answer">): Shape =>
  objectOf<Query<object>>("an object with a description and evaluate", {
    description: remark,
    says: remark,
    input: INPUT,
    ...own,
  });
const CURRENT_QUERY = queryWith({ evaluate, answer: anything });
const DEPRECATED_QUERY = queryWith({ evaluate: optional(anything), answer: evaluate });

const QUERY: Shape = {
  ...CURRENT_QUERY,
  read: (query: Query<object>, at) =>
    conform(query.evaluate == null && query.answer != null ? DEPRECATED_QUERY : CURRENT_QUERY, query, at),
};

const predicate = callback("a predicate of the state", verdict);

const INVARIANT = either("a predicate of the state, or { description, holds }", predicate, {
  ...objectOf<Exclude<StateMachineInvariant<object>, (state: object) => unknown>>("", {
    description: remark,
    holds: predicate,
  }),
  // The predicates of `always` and its siblings take processes or a history, and would misread a state.
  matches: (value) => isObject(value) && value.form === undefined,
});

const FIELDS: Fields<StateMachine<object>> = {
  // These two are checked when the resulting system is used. A program may still replace them.
  name: anything,
  summary: anything,
  initial: code("returns the initial state"),
  commands: namedTableOf("an object of commands by name", COMMAND),
  queries: omissible(namedTableOf("an object of queries by name", QUERY)),
  invariants: omissible(namedTableOf("an object of predicates by name", INVARIANT)),
};

const OWN_FIELDS = objectOf<StateMachine<object>>("an object", FIELDS);

export const STATE_MACHINE: Shape = {
  ...OWN_FIELDS,
  read(machine: Readonly<Record<string, unknown>>, at) {
    for (const name of Object.keys(SYSTEM_FIELDS)) {
      if (name in FIELDS || machine[name] === undefined) continue;
      const fact = `${at.owner} has the field "${name}" of defineSystem, which defineStateMachine ignores`;
      warnOnce(fact, () => fact);
    }
    return conform(OWN_FIELDS, machine, at);
  },
};
