/** Warns about the calls that a function can make through the parts of a value which bokisim otherwise treats as data. */

import { types } from "node:util";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import type { Replacements } from "../replacements.ts";
import {
  isBuiltIn,
  isClass,
  isFunction,
  isHolder,
  isReadOnly,
  type Method,
  methodsOf,
  tagOf,
} from "../shapes.ts";
import { type Contents, namedMembersOf, shownContentsOf } from "./contents.ts";
import type { EscapedObjects } from "./escaped-objects.ts";

export interface Host {
  readonly watcher: { readonly replacements: Replacements };
  /** It is set if the added methods of built-in objects are operations. */
  readonly addedMethods: object | undefined;
  caution(subject: string, reason: string): void;
}

const readOnlyReason = (name: string): string =>
  `it is a read-only method in ${name}; declare that method async, or make it writable`;

export class UnwatchedMembers {
  /** The read-only methods of the objects that are being copied, each with its key. */
  private readonly readOnly = new WeakMap<Method, string>();
  private readonly host: Host;
  private readonly objects: EscapedObjects;

  constructor(host: Host, objects: EscapedObjects) {
    this.host = host;
    this.objects = objects;
  }

  /** Watches the contents of a value that a function gets from a fake. */
  noteShown(contents: Contents, name: string): void {
    const { host, objects } = this;
    const advice = `use an ordinary object${host.addedMethods ? "" : ', or set the option faults to "all"'}`;
    for (const each of contents.objects) {
      const tag = tagOf(each);
      objects.watchExtensions(
        each,
        `it goes through a member that was added to the ${tag} in ${name}; ${advice}`,
      );
      if (tag === "WritableStream" || tag === "TransformStream")
        host.caution(`Any write to ${name}`, "it is a stream");
      for (const key of types.isMap(each) ? Map.prototype.keys.call(each) : [])
        objects.watch(key, `its object is a key of a Map in ${name}; return that object in an array`);
      if (!isBuiltIn(each)) this.watchFrozenPrototypes(each, name);
    }
    for (const each of contents.functions.values().filter(isClass))
      objects.watchClass(each, `its class comes from ${name}; keep that class in a property of the fake`);
  }

  /** The body may pass what it gets from a fake to a function. */
  noteShownToBody(value: unknown, reason: string): void {
    for (const each of shownContentsOf(value).objects) this.objects.watchExtensions(each, reason);
  }

  /** `Watcher` cannot replace a read-only method of a prototype, but the instance can have its own version. */
  private watchFrozenPrototypes(object: object, name: string): void {
    if (isHolder(object)) return;
    for (const { holder, key, get } of methodsOf(object))
      if (holder !== object && get === undefined && isReadOnly(holder, key))
        this.host.watcher.replacements.shadow(
          object,
          key,
          (method) => this.objects.observed(method, String(key), readOnlyReason(name)) as Method,
        );
  }

  /**
   * Call it with each part of a result that is about to be copied, the outer ones first. For a read-only method, which cannot be
   * replaced afterwards, it returns the value to put into the copy.
   */
  forCopy(part: object, name: string): unknown {
    if (isFunction(part)) {
      const key = this.readOnly.get(part);
      return key === undefined ? undefined : this.objects.observed(part, key, readOnlyReason(name));
    }
    for (const { key, value } of isProxy(part) ? [] : namedMembersOf(part))
      if (isFunction(value) && isReadOnly(part, key)) this.readOnly.set(value, String(key));
    return undefined;
  }
}
