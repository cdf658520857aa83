/** Reads the references that JavaScript hides: a closure's variables, private fields and the target of a proxy or a bound function. */

import type { Runtime } from "node:inspector";
import { box, connect, inBox, post, withIdOf } from "./inspector.ts";

export interface Internals {
  /** Copies of a function's scopes, innermost first. */
  readonly scopes: readonly { readonly description: string; readonly object: object }[];
  /** The private fields and the internal slots, each with its name. */
  readonly others: readonly (readonly [string, unknown])[];
}

const NONE: Internals = { scopes: [], others: [] };
const FOLLOWED = /^(#|\[\[(Target|TargetFunction|BoundThis|BoundArgs)\]\])/;

export function internalsOf(value: object): Internals {
  if (!connect()) return NONE;
  return withIdOf(value, (objectId) => {
    const { internalProperties = [], privateProperties = [] } =
      post<Partial<Record<string, Runtime.InternalPropertyDescriptor[]>> | undefined>(
        "Runtime.getProperties",
        { objectId, ownProperties: true },
      ) ?? {};
    const scopes = internalProperties.find(({ name }) => name === "[[Scopes]]");
    const others = [...internalProperties, ...privateProperties].filter(({ name }) => FOLLOWED.test(name));
    inBox(
      "function (scopes = [], ...others) { this.value = { scopes: Array.from(scopes), others }; }",
      [scopes, ...others].map((each) => (each?.value?.objectId ? { objectId: each.value.objectId } : {})),
    );
    const read = box.value as Pick<Internals, "scopes"> & { readonly others: unknown[] };
    return { scopes: read.scopes, others: others.map(({ name }, i) => [name, read.others[i]]) };
  });
}
