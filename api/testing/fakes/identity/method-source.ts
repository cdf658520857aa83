/**
 * Predicts from a method's source what it does with a callback. A wrapper is the only way to see a callback being called, and
 * only the original can be compared, so the choice between them must be made before the method runs.
 */

import { implementationOf, isObject, type Method } from "../shapes.ts";

export const sourceOf = (code: Method): string => Function.prototype.toString.call(code);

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

/** Whether a function assigns to a variable or a private field, or creates a closure that may capture its parameters. */
export const mayKeepInVariable = (code: Method): boolean =>
  /(#|(?<![\w$.]|\b(?:const|let|var) ))[\w$]+ ?(\?\?|\|\||&&)?=[^=]|[\]}] ?=[^=]|=>|\) ?\{/.test(
    piecesOf(code).body,
  );

const FIELD_READ = /(?<![\w$.])[\w$]+(\??\.[\w$]+)+(?![\w$.([`<]|\?\.)/g;

export function piecesOf(method: Method): { readonly parameters: string; readonly body: string } {
  const [, parameters = "", body = ""] =
    /^(?:[^(=]*\(|async )?([^)]*?)(?:\)|=>)(.*)/s.exec(sourceOf(implementationOf(method))) ?? [];
  return { parameters, body };
}

/** Returns the name of a function's first parameter, or "" if it has none. */
export const firstParameterOf = (code: Method): string => /^\s*([\w$]*)/.exec(piecesOf(code).parameters)![1]!;

const calledIn = (source: string): Set<string> => new Set(source.match(/(?<![\w$.])[\w$]+(?=(\?\.)?\()/g));

/** Whether a method visibly calls one of its parameters, or a field that it takes out of one. */
export function callsParameter(method: Method): boolean {
  const { parameters, body } = piecesOf(method);
  const called = calledIn(body);
  return [...namesIn(parameters)].some((name) => called.has(name));
}

/** Whether a callback may wait for a call on one of its arguments, such as `tx.insert(...)`. Reading a field does not count. */
export function mayAwaitArgument(callback: Method): boolean {
  // The source of a bound function or of a spy does not show the user's code.
  const code = implementationOf(callback);
  if ("mock" in code || "isSinonProxy" in code || /\[native code\]/.test(sourceOf(code)))
    return code.length > 0;
  const { parameters, body } = piecesOf(callback);
  const used = new Set(body.replace(FIELD_READ, "").match(/(?<![\w$]|[^.]\.)[\w$]+/g));
  return mayWait(callback) && [...namesIn(parameters), "arguments"].some((name) => used.has(name));
}

/** Returns the name under which a method receives a callback: a parameter, or a field that it takes out of one. */
function nameOf(callback: Method, given: readonly unknown[], parameters: string): string | undefined {
  if (given.includes(callback)) {
    const flat = parameters.replace(/\{[^}]*\}|\[[^\]]*\]/g, "");
    return /^\s*([\w$]+)/.exec(flat.split(",")[given.indexOf(callback)] ?? "")?.[1];
  }
  const field = [...parameters.matchAll(/(?<=\{[^}]*)([\w$]+)(?:: ?([\w$]+))?/g)].find(([, key]) =>
    given.some((each) => isObject(each) && Reflect.getOwnPropertyDescriptor(each, key!)?.value === callback),
  );
  return field?.[2] ?? field?.[1];
}

/** The ways in which a method visibly uses one callback. */
export interface Handling {
  /** The name under which the method receives the callback, if its source shows one. */
  readonly parameter: string | undefined;
  readonly calls: boolean;
  /** Whether the method does anything else with the callback, such as storing it or passing it on. */
  readonly keeps: boolean;
  /** Whether the method assigns the callback to a variable. */
  readonly assigns: boolean;
}

const ASSIGNMENT = /(?<![\w$.#]|\b(?:const|let|var) )([\w$]+) ?(?:\?\?|\|\|)?= ?([\w$]+)\s*(?=[;,)}]|$)/g;

export function handlingOf(method: Method, given: readonly unknown[], callback: Method): Handling {
  const { parameters, body } = piecesOf(method);
  const parameter = nameOf(callback, given, parameters);
  const name = parameter ?? "";
  return {
    parameter,
    calls: calledIn(body).has(name),
    keeps: operandsIn(body).has(name),
    assigns: [...body.matchAll(ASSIGNMENT)].some(([, , value]) => value === name),
  };
}
