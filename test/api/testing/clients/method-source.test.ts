/** Predictions from a function's source must not depend on its style. A compiler adds parentheses, so these are compiled here. */

import { compileFunction } from "node:vm";
import fc from "fast-check";
import { expect, test } from "vitest";
import {
  callsParameter,
  firstParameterOf,
  handlingOf,
  mayAwaitArgument,
} from "../../../../api/testing/fakes/identity/method-source.ts";

/** Each body comes with the ways in which it uses the parameter `$`. */
const BODIES = [
  ["$.insert(1)", { calls: false, keeps: true, awaits: true }],
  ["{ return $.query(sql, [id]); }", { calls: false, keeps: true, awaits: true }],
  ["$(null, row)", { calls: true, keeps: false, awaits: true }],
  ["{ $(); }", { calls: true, keeps: false, awaits: false }],
  ["void list.push($)", { calls: false, keeps: true, awaits: false }],
  ["other(value)", { calls: false, keeps: false, awaits: false }],
  ["$.id", { calls: false, keeps: true, awaits: false }],
];

test("an arrow function is read in the same way with and without parentheses", () =>
  fc.assert(
    fc.property(
      fc.constantFrom("", "async "),
      fc.constantFrom("tx", "err", "_", "asyncJob", "cb2"),
      fc.constantFrom("$ => ", "$=>", "($) => ", "( $ )=>"),
      fc.constantFrom(...BODIES),
      (prefix, name, head, [body, { calls, keeps, awaits }]) => {
        const code = compileFunction(`return ${prefix}${(head + body).replaceAll("$", name)}`)();
        const callback = () => {};
        expect(firstParameterOf(code)).toBe(name);
        expect(callsParameter(code)).toBe(calls);
        expect(mayAwaitArgument(code)).toBe(awaits);
        expect(handlingOf(code, [callback], callback)).toMatchObject({ parameter: name, calls, keeps });
      },
    ),
    { seed: 1, numRuns: 500 },
  ));
