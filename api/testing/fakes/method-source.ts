/**
 * Predicts from a method's source what it does with a callback. A wrapper is the only way to see a callback being called, and
 * only the original can be compared, so the choice between them must be made before the method runs.
 */

import { isFunction, type Method } from "./shapes.ts";

export const sourceOf = (code: Method): string => Function.prototype.toString.call(code);

function implementationOf(method: Method): Method {
  const mocked = (method as { getMockImplementation?(): unknown }).getMockImplementation?.();
  return isFunction(mocked) ? mocked : method;
}

/** The expression of a `return` or of an arrow function, and sometimes the code that follows it. */
const RETURNED = /(?:\breturn\b|=>(?!\s*\{))(?!\s*void\b)([^;]*)/g;
/**
 * Calls that never wait for a callback: lookups, removals, listeners and `Promise.resolve`. `add`, `push`, `set` and a `get`
 * with two arguments are left out, because a task queue or a cache waits in those.
 */
const STORING_CALL =
  /\.(splice|includes|indexOf|filter|has|delete|on|once|off|addListener|removeListener|resolve)\(|\.get\((?=[^,()]*\))/g;
const CALL = /[\w$)\]][(`]|\?\.\(/;

/** Whether a method may wait for something, such as its callback. The caller must verify a "no". */
export function mayWait(method: Method): boolean {
  const source = sourceOf(implementationOf(method));
  return (
    /\b(await|yield|native code)\b/.test(source) ||
    [...source.matchAll(RETURNED)].some(([, returned]) => CALL.test(returned!.replace(STORING_CALL, " ")))
  );
}

/** Returns, for each parameter that a method visibly calls, whether the method also uses it in another way. */
function calledParameters(method: Method): boolean[] {
  const [, parameters = "", body = ""] =
    /^(?:[^(]*\(|async )?([^)]*?)(?:\)|=>)(.*)/s.exec(sourceOf(implementationOf(method))) ?? [];
  const called = new Set(body.match(/(?<![\w$.])[\w$]+(?=(\?\.)?\()/g));
  const mentioned = new Set(body.match(/(?<![\w$.])[\w$]+(?![\w$(]|\?\.\()/g));
  return parameters
    .split(/[^\w$]+/)
    .filter((name) => called.has(name))
    .map((name) => mentioned.has(name));
}

/** Whether a method visibly calls one of its parameters, or a field that it takes out of one. */
export const callsParameter = (method: Method): boolean => calledParameters(method).length > 0;

/** Whether a method visibly calls a parameter, and also stores it or passes it on. */
export const callsAndKeeps = (method: Method): boolean => calledParameters(method).includes(true);
