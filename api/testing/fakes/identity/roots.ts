/** The starting points of a scan, besides a fake and its method. */

import { types } from "node:util";
import { isFunction, isObject, methodsOf, partsIn } from "../shapes.ts";
import { internalsOf } from "./internals.ts";
import { memberOf } from "./reach.ts";

/** A result with more functions or objects with methods is a list of rows, and not a subscription. */
const RESULT_PARTS_MAX = 8;

/** A returned `unsubscribe` has captured a wrapper, and the fake itself has no reference to that function. */
export const rootsInResult = (result: unknown): unknown[] =>
  partsIn(result)
    .slice(0, RESULT_PARTS_MAX)
    .flatMap((part) =>
      isFunction(part) || types.isProxy(part)
        ? part
        : [part, ...methodsOf(part).map(({ value, get }) => value ?? get)],
    );

/** A method may give an abort signal a listener that unsubscribes. */
export const signalsIn = (inputs: readonly unknown[]): unknown[] =>
  inputs
    .flatMap((each) => [each, isObject(each) && memberOf(each, "signal")?.value])
    .filter((each) => each instanceof AbortSignal);

/** Returns copies of the functions' scopes. They are frozen, which tells a scan that changing them has no effect. */
export const scopesOf = (functions: readonly unknown[]): object[] =>
  [...new Set(functions)]
    .filter(isFunction)
    .flatMap((code) => internalsOf(code).scopes)
    .filter(({ description }) => description !== "Global")
    .map(({ object }) =>
      Object.freeze(
        Object.fromEntries(Reflect.ownKeys(object).map((name) => [name, memberOf(object, name)?.value])),
      ),
    );
