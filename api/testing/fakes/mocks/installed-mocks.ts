/** Warns about a fake that installs itself in place of a real client, as fetch-mock and aws-sdk-client-mock do. Its calls bypass the stand-in. */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { isFunction, storedIn } from "../shapes.ts";

/** For the function that creates a fake, what that fake has replaced and how to wrap it instead. */
const installed = new WeakMap<object, readonly [replaced: string, remedy: string]>();

/** Runs code that creates a fake or calls one of its methods, and notes whether that code replaces the global `fetch`. */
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

export function noteAwsMock(create: object, fake: object): void {
  if (!isProxy(fake) && isFunction(storedIn(fake, "commandCalls")))
    installed.set(create, [
      "the method send of an AWS client",
      "Wrap that client, and not the result of mockClient.",
    ]);
}

/** Returns the warning for a service that a run has used, although no function has called its stand-in. */
export function installedMockWarning(service: string, create: object): string[] {
  const [replaced, remedy] = installed.get(create) ?? [];
  if (replaced === undefined) return [];
  return [
    `The fake of external("${service}", ...) has replaced ${replaced}, and no function has called the stand-in that external returns. Calls that reach the fake directly get no faults. ${remedy}`,
  ];
}
