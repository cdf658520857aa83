/** Predicts from a callback's source which arguments it may use. Only those are watched, because a test can notice watching. */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { namesIn, piecesOf } from "../identity/method-source.ts";
import { withoutCompared } from "../identity/references.ts";
import type { Method } from "../shapes.ts";

/** The index of a callback's argument, or its receiver. */
export type Position = number | "this";

/** Returns a test of whether a callback may call something on the object at a position. It may instead ignore or compare that. */
export function usesOf(callback: Method): (position: Position) => boolean {
  const { parameters, body } = piecesOf(callback);
  const isOpaque = /[^\w$\s,:.{}[\]]/.test(parameters) || /\barguments\b|\[native code\]/.test(body);
  if (isOpaque || isProxy(callback) || Object.keys(callback).length > 0) return () => true;
  const used = namesIn(withoutCompared(body));
  // A comma inside a pattern does not end its parameter.
  const list = parameters.match(/(?:[{[].*[}\]]|[^,])+/gs) ?? [];
  // A default value or a rest parameter makes these lengths differ.
  const isExact = list.length === callback.length;
  return (position) =>
    position === "this"
      ? used.has("this")
      : !isExact || [...namesIn(list[position] ?? "")].some((name) => used.has(name));
}

export const mayUseObjects = (callback: Method): boolean =>
  (["this", 0, ...Array(callback.length).keys()] as const).some(usesOf(callback));

/** Matches a returned variable, field, literal, function, instance, or call of a helper such as `createHandler`. */
const RETURNED_CODE =
  /(^\s*(=>)?|\breturn)\s*(\(\{|new |async\b|function\b|(\([^)]*\)|[\w$]+)\s*=>|(create|make|build)[A-Z]|(?!(true|false|null|undefined)\b)[a-zA-Z_$][\w$.#]*(\[[^\]]*\])?\s*(;|\}|$))|\breturn (\{|this\.)/;

/** Whether a callback may be a factory, whose result is a further listener. */
export const mayReturnListener = (callback: Method): boolean => RETURNED_CODE.test(piecesOf(callback).body);

/** Whether a callback passes an argument on to a collection's `forEach` or `map`. */
export function isVisitor(callback: Method, index: number): boolean {
  const { parameters, body } = piecesOf(callback);
  const name = parameters.split(",")[index]?.trim();
  return [...body.matchAll(/\.(?:forEach|map)\(([\w$]+)[,)]/g)].some(([, visitor]) => visitor === name);
}

/** Whether a parameter continues the fake's own work, as `next` does in a middleware. */
export const isContinuation = (callback: Method, index: number): boolean =>
  piecesOf(callback)
    .parameters.replace(/[{[].*[}\]]/s, "")
    .split(",")
    [index]?.trim() === "next";

/** Returns the fields that a callback names on an argument, or undefined if the callback may use that argument in another way. */
export function fieldsUsedBy(callback: Method, index: number): string[] | undefined {
  const { parameters, body } = piecesOf(callback);
  const name = /^[\w\s,]+$/.test(parameters) && parameters.split(",")[index]?.trim();
  if (!name || /\barguments\b/.test(body)) return undefined;
  const fields = [...body.matchAll(new RegExp(`\\b${name}\\b(?:\\.([\\w$]+))?`, "g"))].map(
    ([, field]) => field,
  );
  return fields.every((field) => field !== undefined) ? fields : undefined;
}
