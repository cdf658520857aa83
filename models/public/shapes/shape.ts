/**
 * Shapes describe at run time what the types of a definition describe to the compiler, because programs are loaded
 * without a type check (docs/reference/systems.md, "Validation"). This file has the core, and the shapes that
 * decide between an error and a warning. The other files of this folder have one table for each type.
 */

import { ContractError } from "../../../sim/processes/step-errors.ts";
import { typeOf } from "../../../sim/structures/plain-data.ts";
import { classWithoutNew, isClass } from "../../system/user-code/members.ts";
import { guess } from "../../system/user-code/suggestion.ts";
import { oneLine } from "../../system/user-code/user-code-error.ts";
import { warnOnce } from "../../system/user-code/warn-once.ts";

/** Where a value is. */
export interface Place {
  /** The definition, such as `the system "register"`. */
  readonly owner: string;
  /** The path from the definition, such as `operations.read.run`. A callback's result ends in `()`. */
  readonly path: string;
  /** The object that has the value as a field. A method gets it as `this`. */
  readonly holder?: object;
  /** Suppresses warnings, on a thread that loads a definition that another thread has already checked. */
  readonly isQuiet?: boolean;
}

export interface Shape {
  /** Completes the sentence "the field must be ...". */
  readonly expected: string;
  /** The valid values, if they are a few words among which a typo can be found. */
  readonly words?: readonly string[];
  /** Tests the value itself, but not its parts. */
  matches(value: unknown): boolean;
  /** Checks the parts of a value that matches, and returns what bokisim uses in its place. Default: the value. */
  read?(value: never, at: Place): unknown;
}

/** A shape for every key of a type. The compiler rejects a table that has fallen behind its type. */
export type Fields<Type> = { readonly [Name in keyof Type & string]-?: Shape };

/** It is a `ContractError`, so that a campaign stops instead of reporting a failing case. */
export class DefinitionError extends ContractError {
  /** The message without the prefix of errors in user code. */
  readonly problem: string;

  constructor(problem: string) {
    super(problem);
    this.problem = problem;
  }
}

/** Returns the value that bokisim should use. Throws `DefinitionError` if the value does not have the shape. */
export function conform<Value>(shape: Shape, value: Value, at: Place): Value {
  if (!shape.matches(value)) throw new DefinitionError(mismatch(shape, value, at));
  return shape.read === undefined ? value : (shape.read(value as never, at) as Value);
}

export const subjectOf = ({ owner, path }: Place): string => (path === "" ? owner : `${owner}: ${path}`);

export function mismatch({ expected, words = [] }: Shape, value: unknown, at: Place): string {
  const hint = typeof value === "string" ? guess(value, words) : "";
  return at.path.endsWith("()")
    ? `${subjectOf(at)} must return ${expected}, but it returned ${describe(value)}${hint}`
    : `${subjectOf(at)} must be ${expected}, but it is ${describe(value)}${hint}`;
}

const SHOWN_MAX = 4;
const TEXT_MAX = 40;

function describe(value: unknown, isNested = false): string {
  if (typeof value === "string")
    return JSON.stringify(value.length > TEXT_MAX ? `${value.slice(0, TEXT_MAX)}...` : value);
  if (typeof value === "bigint") return `${value}n`;
  if (isClass(value) && !isNested) return classWithoutNew(value);
  if (typeof value === "function") {
    const kind = value.constructor?.name;
    return kind?.startsWith("Async")
      ? "an async function"
      : `a ${kind === "GeneratorFunction" ? "generator " : ""}function`;
  }
  if (typeof value !== "object" || value === null) return oneLine(value);
  const some = (parts: readonly string[]): string =>
    [...parts.slice(0, SHOWN_MAX), ...(parts.length > SHOWN_MAX ? ["..."] : [])].join(", ");
  if (Array.isArray(value))
    return isNested
      ? "[...]"
      : `the list [${some(value.slice(0, SHOWN_MAX + 1).map((each) => describe(each, true)))}]`;
  if (value instanceof Promise) return "a promise";
  if (tagOf(value).endsWith("Generator")) return "a generator";
  if (tagOf(value) !== "Object") return typeOf(value);
  const keys = Object.keys(value);
  if (isNested) return "{...}";
  return keys.length === 0 ? "an empty object" : `the object { ${oneLine(some(keys))} }`;
}

/** Returns the built-in class of a value, such as `Object`, `Map` or `Promise`. */
export const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice(8, -1);

export function warn(at: Place, message: () => string): void {
  if (at.isQuiet !== true) warnOnce(`shape ${subjectOf(at)}`, message);
}

/** Accepts undefined and null, which both mean that the field is absent. */
export const optional = (shape: Shape): Shape => absentIf((value) => value == null, shape);

/** Like `optional`, but any falsy value means absent, so that `field: isWanted && value` works. */
export const omissible = (shape: Shape): Shape => absentIf((value) => !value, shape);

const absentIf = (isAbsent: (value: unknown) => boolean, shape: Shape): Shape => ({
  ...shape,
  matches: (value) => isAbsent(value) || shape.matches(value),
  read: (value, at) => (isAbsent(value) ? undefined : conform(shape, value, at)),
});

/** Uses the first of the shapes that matches. */
export const either = (expected: string, ...shapes: readonly Shape[]): Shape => ({
  expected,
  matches: (value) => shapes.some((shape) => shape.matches(value)),
  read: (value, at) => conform(shapes.find((shape) => shape.matches(value))!, value, at),
});

/**
 * Also accepts some values of a wrong type, with a warning, because existing programs may rely on them
 * (docs/reference/compatibility.md). `convert` returns the value to use instead.
 */
export const tolerating = (
  shape: Shape,
  isTolerated: (value: unknown) => boolean,
  convert: (value: never) => unknown = (value) => value,
): Shape => ({
  ...shape,
  matches: (value) => shape.matches(value) || isTolerated(value),
  read(value, at) {
    if (shape.matches(value)) return conform(shape, value, at);
    warn(at, () => mismatch(shape, value, at));
    const converted = convert(value);
    return shape.matches(converted) ? conform(shape, converted, at) : converted;
  },
});

/**
 * For a field that only some commands or workloads use. An invalid value causes a warning now, and is replaced by
 * one that throws the error when anything reads or calls it. The commands that ignore the field keep working.
 */
export const whenUsed = (shape: Shape): Shape => ({
  expected: shape.expected,
  matches: () => true,
  read(value, at) {
    try {
      return conform(shape, value, at);
    } catch (error) {
      if (!(error instanceof DefinitionError)) throw error;
      warn(at, () => `${error.problem} (a command that needs ${at.path} will stop)`);
      const fail = (): never => {
        throw new DefinitionError(error.problem);
      };
      return new Proxy(fail, { get: fail, has: fail, ownKeys: fail });
    }
  },
});
