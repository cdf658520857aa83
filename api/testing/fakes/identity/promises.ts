/** Predicts whether a method gives its callback to code that waits for a promise. No scan can find or change that code. */

import { types } from "node:util";
import { implementationOf, isFunction, type Method } from "../shapes.ts";
import { internalsOf } from "./internals.ts";
import { type Handling, operandsIn, sourceOf } from "./method-source.ts";
import { memberOf } from "./reach.ts";

/** A call whose arguments contain no further call. */
const SIMPLE_CALL = /([\w$.]+)\(([^()]*)\)/g;
/** The handler of a promise, up to the end of its first statement. */
const HANDLER = /\.(?:then|catch|finally)\(\s*(?:async\s*)?\(?[\w$]*\)?\s*=>([^;]*)/g;
const REMOVAL = /[=!]==|\.(delete|indexOf|off|removeListener|removeEventListener)\(/;
/** A declaration of a constant as another name for a value, or for some of its fields. */
const ALIAS = /\bconst\s*([^=;]+)=\s*([\w$]+)[\w$.]*\s*;/g;

/** The functions that settle a promise are native and have no name. */
function isResolver(method: Method, callee: string): boolean {
  if (/(?<!Promise\.)\bresolve$/.test(callee)) return true;
  if (callee.includes(".")) return false;
  const scope = internalsOf(method).scopes.find(({ object }) => callee in object);
  const value = scope && memberOf(scope.object, callee)?.value;
  return (
    isFunction(value) &&
    !types.isProxy(value) &&
    value.name === "" &&
    sourceOf(value).includes("[native code]")
  );
}

/** Whether a method visibly resolves a promise with its callback, or gives a promise a handler that compares it as a constant. */
export function entersPromise(method: Method, { parameter, calls, keeps }: Handling): boolean {
  if (calls && !keeps) return false;
  const code = implementationOf(method);
  const source = sourceOf(code);
  // If the callback has no parameter of its own, the method takes it out of an argument and probably calls it.
  const constants = [...source.matchAll(ALIAS)].flatMap(([, declared, value]) =>
    [...operandsIn(declared!)].filter((name) => value === parameter || source.includes(`await ${name}(`)),
  );
  const uses = (text: string, names: readonly (string | undefined)[]): boolean =>
    [...operandsIn(text)].some((name) => names.includes(name));
  return (
    [...source.matchAll(HANDLER)].some(([, text]) => REMOVAL.test(text!) && uses(text!, constants)) ||
    [...source.matchAll(SIMPLE_CALL)].some(
      ([, callee, given]) => uses(given!, [parameter, ...constants]) && isResolver(code, callee!),
    )
  );
}
