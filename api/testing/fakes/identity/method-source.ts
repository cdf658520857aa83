/**
 * Predicts from a method's source what it does with a callback. A wrapper is the only way to see a callback being called, and
 * only the original can be compared, so the choice between them must be made before the method runs.
 */

import { isFunction, type Method } from "../shapes.ts";

export const sourceOf = (code: Method): string => Function.prototype.toString.call(code);

export function implementationOf(method: Method): Method {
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

export const namesIn = (source: string): Set<string> => new Set(source.match(/[\w$]+/g));

/** Returns the variables that some source text uses in another way than by calling them. */
export const operandsIn = (source: string): Set<string> =>
  new Set(source.match(/(?<![\w$]|[^.]\.)[\w$]+(?![\w$(]|\?\.\()/g));

/** Returns the names that occur in the `let` and `var` statements of some source text. */
export const declaredIn = (source: string): Set<string> =>
  namesIn(String(source.match(/\b(let|var)\s[^;]*/g) ?? ""));

function piecesOf(method: Method): { readonly parameters: string[]; readonly body: string } {
  const [, parameters = "", body = ""] =
    /^(?:[^(]*\(|async )?([^)]*?)(?:\)|=>)(.*)/s.exec(sourceOf(implementationOf(method))) ?? [];
  return { parameters: [...namesIn(parameters)], body };
}

/** Returns, for each parameter that a method visibly calls, whether the method also uses it in another way. */
function calledParameters(method: Method): boolean[] {
  const { parameters, body } = piecesOf(method);
  const called = new Set(body.match(/(?<![\w$.])[\w$]+(?=(\?\.)?\()/g));
  const operands = operandsIn(body);
  return parameters.filter((name) => called.has(name)).map((name) => operands.has(name));
}

/** Returns the variables to which a method assigns its parameter at `index`, if that is a plain name. */
export function variablesAssigned(method: Method, index: number): string[] {
  const source = sourceOf(implementationOf(method));
  const parameter = /^(?:[^(]*\(|async )?([\w$,\s]*?)\s*(?:\)|=>)/
    .exec(source)?.[1]
    ?.split(/\s*,\s*/)
    [index]?.trim();
  return [
    ...source.matchAll(
      /(?<![\w$.#]|\b(?:const|let|var) )([\w$]+) ?(?:\?\?|\|\|)?= ?([\w$]+)\s*(?=[;,)}]|$)/g,
    ),
  ]
    .filter(([, , value]) => value === parameter)
    .map(([, variable]) => variable!);
}

/** Whether a method visibly calls one of its parameters, or a field that it takes out of one. */
export const callsParameter = (method: Method): boolean => calledParameters(method).length > 0;

/** Whether a method visibly calls a parameter, and also stores it or passes it on. */
export const callsAndKeeps = (method: Method): boolean => calledParameters(method).includes(true);
