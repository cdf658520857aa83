/** Reads a `Response` of Node.js or of the package undici, without running the getters of a subclass or a mock. */

import { inspect } from "node:util";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { tagOf } from "../shapes.ts";

export interface RealResponse {
  /** The prototype of the class `Response` itself. */
  readonly prototype: Response;
  get<Key extends keyof Response>(key: Key): Response[Key];
}

const isOfUndici = (prototype: object): boolean =>
  [inspect.custom, "body"].every((key) => Object.hasOwn(prototype, key));

/** Returns undefined for any other value, including an imitation of a response. */
export function realResponseOf(value: object): RealResponse | undefined {
  if (isProxy(value) || tagOf(value) !== "Response") return undefined;
  let prototype = Object.getPrototypeOf(value);
  while (prototype !== null && !isOfUndici(prototype)) prototype = Object.getPrototypeOf(prototype);
  if (prototype === null) return undefined;
  const response: RealResponse = { prototype, get: (key) => Reflect.get(prototype, key, value) };
  try {
    response.get("body");
    return response;
  } catch {
    // A mock can have the real prototype without its private fields.
    return undefined;
  }
}
