/** Reads the references that JavaScript hides: a closure's variables, private fields and the target of a proxy or a bound function. */

import type { Debugger, Runtime } from "node:inspector";
import type { Method } from "../shapes.ts";
import { box, connect, inBox, post, withIdOf } from "./inspector.ts";

export interface Internals {
  /** Copies of a function's scopes, innermost first. */
  readonly scopes: readonly { readonly description: string; readonly object: object }[];
  /** The private fields and the internal slots, each with its name. */
  readonly others: readonly (readonly [string, unknown])[];
  /** The handler of a proxy. */
  readonly handler?: object | undefined;
  /** The object or the function with which a promise is fulfilled. */
  readonly result?: object | undefined;
}

const NONE: Internals = { scopes: [], others: [] };
const FOLLOWED = /^(#|\[\[(Target|TargetFunction|BoundThis|BoundArgs)\]\])/;

/** Only a private field keeps a primitive value, because callers expect an object or nothing in an internal slot. */
function argumentFor(member: Runtime.InternalPropertyDescriptor | undefined): Runtime.CallArgument {
  const { objectId, value } = member?.value ?? {};
  return objectId ? { objectId } : member?.name.startsWith("#") ? { value } : {};
}

export function internalsOf(value: object): Internals {
  if (!connect()) return NONE;
  return withIdOf(value, (objectId) => {
    const { internalProperties = [], privateProperties = [] } =
      post<Partial<Record<string, Runtime.InternalPropertyDescriptor[]>> | undefined>(
        "Runtime.getProperties",
        { objectId, ownProperties: true },
      ) ?? {};
    const [scopes, handler, state, result] = ["Scopes", "Handler", "PromiseState", "PromiseResult"].map(
      (slot) => internalProperties.find(({ name }) => name === `[[${slot}]]`),
    );
    const slots = [scopes, handler, state?.value?.value === "fulfilled" ? result : undefined];
    const others = [...internalProperties, ...privateProperties].filter(({ name }) => FOLLOWED.test(name));
    inBox(
      "function (scopes = [], handler, result, ...others) { this.value = { scopes: Array.from(scopes), handler, result, others }; }",
      [...slots, ...others].map(argumentFor),
    );
    const read = box.value as Omit<Internals, "others"> & { readonly others: unknown[] };
    // The list of bound arguments is a copy. Freezing it tells a scan that it cannot replace an element.
    const slotOf = (name: string, i: number): unknown =>
      name === "[[BoundArgs]]" ? Object.freeze(read.others[i]) : read.others[i];
    return { ...read, others: others.map(({ name }, i) => [name, slotOf(name, i)]) };
  });
}

/** The start of a function in its script. The first line and the first column are 1, as in a stack trace. */
interface Start {
  /** The function itself, or the target of a bound function. */
  readonly code: Method;
  readonly line: number;
  readonly column: number;
}

export function startOf(code: Method): Start | undefined {
  if (!connect()) return undefined;
  const location: Debugger.Location | undefined = withIdOf(code, (objectId) =>
    post<Runtime.GetPropertiesReturnType | undefined>("Runtime.getProperties", {
      objectId,
      ownProperties: true,
    })?.internalProperties?.find(({ name }) => name === "[[FunctionLocation]]"),
  )?.value?.value;
  if (location !== undefined)
    return { code, line: location.lineNumber + 1, column: location.columnNumber! + 1 };
  const target = internalsOf(code).others.find(([name]) => name === "[[TargetFunction]]");
  return target && startOf(target[1] as Method);
}
