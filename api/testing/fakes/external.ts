/** `external(name, create)`: a stand-in that passes each use on to the fake of the current run. */

import { runningActivation } from "../../../models/async/activation.ts";
import { showValue } from "../../../models/system/operations/show-value.ts";
import { expectServiceOptions } from "../options.ts";
import type { ExternalOptions } from "../types.ts";
import { declaredConnection } from "./connections.ts";
import { noteAwsMock, watchingGlobalFetch } from "./mocks/installed-mocks.ts";
import { currentServices, oncePerRun } from "./services.ts";
import { isFunction, isObject, isPromise } from "./shapes.ts";
import { standIn } from "./stand-in.ts";
import { createdOutsideRun } from "./timers/unused-timers.ts";

/** The names that `external` has been given. @internal */
export const serviceNames: Set<string> = new Set();

/**
 * Turns a fake into a simulated service. When a function calls one of the fake's async methods, the call is an operation
 * that gets faults. `create` makes a new fake for each run. The fake survives crashes, and the test reads its state
 * through the returned object.
 */
export function external<Fake extends object>(
  name: string,
  create: () => Fake,
  options: ExternalOptions = {},
): Fake {
  if (typeof name !== "string" || name === "" || typeof create !== "function")
    throw new TypeError(
      'external() needs a name and a function, as in external("payments", () => new FakePayments())',
    );
  expectServiceOptions(name, options);
  const changesArguments = options?.changesArguments;
  serviceNames.add(name);
  let hasRun = false;
  const current = oncePerRun(() => {
    const services = currentServices();
    hasRun ||= services !== undefined;
    services?.stored.watchPromises(services.scope);
    const inRun = (): unknown => (runningActivation() ? services!.inherited.inheritFrom(create) : create());
    const fake = watchingGlobalFetch(create, () =>
      services ? services.stored.inFake(inRun, undefined) : createdOutsideRun(create),
    );
    if (!isObject(fake) || isPromise(fake))
      throw new TypeError(
        `the function of external("${name}", ...) must return the fake, but it returned ${isPromise(fake) ? "a promise" : showValue(fake)}`,
      );
    noteAwsMock(create, fake);
    services?.created.set(name, create);
    return fake;
  });
  let isCallable = false;
  try {
    isCallable = isFunction(current());
  } catch {
    // `create` may use a variable that has no value until the test runs. A real mistake is thrown again then.
  }
  const part = {
    service: name,
    name,
    create,
    changesArguments,
    sharesAsyncContext: options?.sharesAsyncContext,
    addsRemoteMethods: options?.addsRemoteMethods,
    obeysSignals: options?.obeysSignals,
    streamsBodies: options?.streamsBodies,
    onTimeout: options?.onTimeout,
    current,
    fake: current,
    isIndirect: false,
    isOrdered: false,
    connection: options?.singleConnection ? declaredConnection() : undefined,
  };
  return standIn({ ...part, owner: () => undefined, holders: [], hasRun: () => hasRun }, isCallable) as Fake;
}
