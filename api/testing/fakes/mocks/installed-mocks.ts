/** Warns about a fake that installs itself in place of a real client, as fetch-mock and aws-sdk-client-mock do. Its calls bypass the stand-in. */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { fieldsOf, isFunction, storedIn } from "../shapes.ts";

/** For the function that creates a fake, what that fake has replaced and how to wrap it instead. */
const installed = new WeakMap<object, readonly [replaced: string, remedy: string]>();

/** Runs code that creates a fake or calls one of its methods. */
export function watchingGlobalFetch<Value>(create: object, code: () => Value): Value {
  const before = storedIn(globalThis, "fetch");
  const value = code();
  if (storedIn(globalThis, "fetch") !== before)
    installed.set(create, [
      "the global fetch",
      "Set the global fetch to a function that calls the stand-in.",
    ]);
  return value;
}

/** Sinon keeps the object in which it has replaced a method in the stub's field `rootObj`. */
export function noteSinonStubs(create: object, fake: object): void {
  const isOfOther = (field: unknown): boolean =>
    isFunction(field) && !isProxy(field) && (storedIn(field, "rootObj") ?? fake) !== fake;
  if (!isProxy(fake) && fieldsOf(fake).some(isOfOther))
    installed.set(create, ["a method of another object", "Wrap the client itself, and mock it as before."]);
}

/** Returns the warning for a service that a run has used, although no function has called its stand-in. */
export function installedMockWarning(service: string, create: object): string[] {
  const [replaced, remedy] = installed.get(create) ?? [];
  if (replaced === undefined) return [];
  return [
    `The fake of external("${service}", ...) has replaced ${replaced}, and no function has called the stand-in that external returns. Calls that reach the fake directly get no faults. ${remedy}`,
  ];
}
