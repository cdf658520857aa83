/** Warns about the calls that a function can make through the parts of a value which bokisim otherwise treats as data. */

import { types } from "node:util";
import type { ExternalOptions } from "../../types.ts";
import type { BorrowedMethods } from "../borrowed-methods.ts";
import { namedMembersOf } from "../copies/named-members.ts";
import {
  isBuiltIn,
  isClass,
  isFunction,
  isHolder,
  isReadOnly,
  type Method,
  membersOf,
  tagOf,
} from "../shapes.ts";
import type { Contents } from "./contents.ts";
import type { EscapedObjects } from "./escaped-objects.ts";

export interface Host {
  readonly borrowed: BorrowedMethods;
  /** A class that a function imports or declares itself is its own code, even if a result also refers to that class. */
  readonly returned: { isReachedByFunctions(value: Method): boolean };
  caution(subject: string, reason: string): void;
}

/** The result or the property in which a function has got a value. */
export interface Origin extends Pick<ExternalOptions, "addsRemoteMethods"> {
  readonly name: string;
  /** The name given to `external`. It is undefined if code has got the value from an object without a stand-in. */
  readonly service?: string;
}

function adviceFor({ service, addsRemoteMethods }: Origin): string {
  if (service === undefined || addsRemoteMethods) return "put that member on an ordinary object";
  return `give external("${service}", ...) the option addsRemoteMethods: true, or false if the method is a local helper`;
}

export function watchDataMembers(
  { objects: values, functions }: Contents,
  origin: Origin,
  objects: EscapedObjects,
  host: Host,
): void {
  const { name } = origin;
  for (const each of values) {
    const tag = tagOf(each);
    if (origin.addsRemoteMethods !== false && isBuiltIn(each))
      objects.watchAddedMembers(
        each,
        `the fake has added a member to the ${tag} in ${name}; ${adviceFor(origin)}`,
      );
    if (tag === "WritableStream" || tag === "TransformStream")
      host.caution(`Any write to ${name}`, "it is a stream");
    for (const key of types.isMap(each) ? Map.prototype.keys.call(each) : [])
      objects.watch(key, `its object is a key of a Map in ${name}; return that object in an array`);
    const readOnly = (isHolder(each) || isBuiltIn(each) ? namedMembersOf(each) : membersOf(each)).filter(
      ({ holder, key, value }) => isFunction(value) && isReadOnly(holder, key),
    );
    if (readOnly.length > 0 && !objects.isOwn(each)) host.borrowed.exposeReadOnly(name, readOnly);
  }
  for (const each of functions)
    if (isClass(each) && !host.returned.isReachedByFunctions(each))
      objects.watchClass(each, `its class comes from ${name}; keep that class in a property of the fake`);
}
