/** Finds the functions to which some code of a test has its own references, and which it could therefore compare. */

import { types } from "node:util";
import { isCollection, isFunction, isObject, type Method } from "../shapes.ts";
import { operandsIn, sourceOf } from "./method-source.ts";
import type { Reach } from "./reach.ts";

export interface References {
  /** All objects that the code can reach. */
  readonly reachable: ReadonlySet<unknown>;
  /** The functions that the code names without calling them. */
  readonly named: ReadonlySet<unknown>;
  /** The functions that the code names in a comparison, a lookup or a matcher. */
  readonly compared: ReadonlySet<unknown>;
  /** The local variables that the code compares, each with the source text of its function. */
  readonly comparedLocals: readonly { readonly name: string; readonly source: string }[];
  /** Predicts whether the code may call a function that it has found under this name in a fake. */
  mayCall(name: string): boolean;
}

/** A variable with its fields and indexes, unless the code calls the result. */
const PATH = String.raw`(?<![\w$]|[^.]\.)[\w$]+(?:\??\.[\w$]+|\[[\w$"']+\])*(?![\w$([]|\??\.)`;
const PATHS = new RegExp(PATH, "g");
/** The start of a lookup or a matcher, up to the argument that it compares. */
const LOOKUP = String.raw`\.(?:includes|indexOf|lastIndexOf|has|get|is|toBe|toContain|to(?:Strict)?Equal|(?:strictE|e)qual)\((?:[^(),]*,)?[\s[]*`;
/** A path in a comparison or a lookup. A comparison with a literal only tests whether a function exists, and is left out. */
const COMPARED = new RegExp(
  String.raw`(?<=[=!]==?\s*|\bcase |${LOOKUP})${PATH}|${PATH}(?=\s*[=!]==?\s*(?!undefined|null|void)[a-zA-Z_$(]|\)\.(?:not\.)?toBe\()`,
  "g",
);

/** A path that is certainly only compared. Other lookups are left out, because `orders.get(tx, id)` may use its argument in any way. */
const EQUATED = new RegExp(
  String.raw`(?<=[=!]==?\s*|\.(?:includes|indexOf)\()${PATH}|${PATH}(?=\s*[=!]=)`,
  "g",
);

/** Removes the operands of the comparisons in some source text. */
export const withoutCompared = (source: string): string => source.replace(EQUATED, "");

/** The part of a function's source that precedes its parameters. */
const HEADER = /^[\w$ *]*(?=\()/;
const PLAIN_CALL =
  /(?<![\w$]|[^.]\.)(?!(?:if|for|while|switch|catch|function|async|await|return|typeof|void)\b)[a-z_$][\w$]*(?=\()/g;
/** A call of an expression, or a function that goes to a method which calls it. */
const INDIRECT_CALL =
  /[)\]]\(|\?\.\(|\.(call|apply|bind)\(|\.(then|catch|finally|step|map|forEach)\([^()=]*\)/;

/** Whether a function calls a value other than an outer function that the scan has read. A local variable also appears as an operand. */
function callsUnknown(source: string, isScanned: (name: string) => boolean): boolean {
  const operands = operandsIn(source);
  const called = source.replace(HEADER, "").match(PLAIN_CALL) ?? [];
  return INDIRECT_CALL.test(source) || called.some((name) => !isScanned(name) || operands.has(name));
}

/** Reads a field without running the user's code. Vitest turns each import into a getter of a module object. */
function fieldOf(value: unknown, key: string): unknown {
  if (!isObject(value) || types.isProxy(value)) return undefined;
  const isModule = Reflect.getOwnPropertyDescriptor(value, Symbol.toStringTag)?.value === "Module";
  return isModule ? Reflect.get(value, key) : Reflect.getOwnPropertyDescriptor(value, key)?.value;
}

/** Returns the functions for which a path may stand. An index may select any element. */
function functionsAt(path: string, variables: ReadonlyMap<string, unknown>): unknown[] {
  const [name, ...keys] = path.split("[")[0]!.split(/\??\./);
  try {
    const value = keys.reduce(fieldOf, variables.get(name!));
    const isList = path.includes("[") && !types.isProxy(value) && isCollection(value);
    return (isList ? [...value.values()] : [value]).filter(isFunction);
  } catch {
    // An import may have no value yet.
    return [];
  }
}

export function referencesIn({ visited, functions, variables, isComplete }: Reach): References {
  const code = [...functions].map((each) => ({
    source: sourceOf(each),
    outer: new Map(
      variables.filter(({ closure }) => closure === each).map(({ name, value }) => [name, value]),
    ),
  }));
  const matching = (pattern: RegExp): Set<unknown> =>
    new Set(
      code.flatMap(({ source, outer }) =>
        [...new Set(source.match(pattern))].flatMap((path) => functionsAt(path, outer)),
      ),
    );
  return {
    reachable: visited,
    named: matching(PATHS),
    compared: matching(COMPARED),
    comparedLocals: code.flatMap(({ source, outer }) =>
      [...new Set(source.match(COMPARED))].flatMap((name) => (outer.has(name) ? [] : { name, source })),
    ),
    mayCall(name) {
      const member = /\.[\w$]+$/.exec(name)?.[0];
      return (
        !isComplete ||
        code.some(
          ({ source, outer }) =>
            callsUnknown(source, (called) => functions.has(outer.get(called) as Method)) ||
            (member !== undefined && source.includes(`${member}(`)),
        )
      );
    },
  };
}
