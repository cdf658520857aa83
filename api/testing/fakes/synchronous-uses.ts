/** Tells `CallOrder` about the uses of a stand-in that act on its fake immediately. */

import { isProxy } from "../../../sim/structures/plain-data.ts";
import type { CallOrder } from "./call-order.ts";
import { type Part, parts } from "./parts.ts";
import { currentServices } from "./services.ts";
import { isFunction, isObject, isStreamReader, offers, storedIn } from "./shapes.ts";

/** Returns undefined if a use overtakes nothing. The checks below are then skipped, because looking a part up can run a getter. */
function orderFor({ service }: Part): CallOrder | undefined {
  const order = currentServices()?.order;
  return order?.hasPending(service) ? order : undefined;
}

/** Reading a method or a group of methods overtakes nothing, because only its later use acts on the fake. */
export function beforeReading(part: Part, key: string | symbol): void {
  const order = orderFor(part);
  if (order === undefined || typeof key === "symbol" || key === "then") return;
  const owner = part.current() as object;
  // The members of a proxy exist only when code reads them.
  if (!isProxy(owner) && !offers(storedIn(owner, key), isFunction))
    order.beforeUse(part.service, `a read of ${part.name}.${key}`);
}

export function beforeListing(part: Part): void {
  orderFor(part)?.beforeUse(part.service, `a read of the keys of ${part.name}`);
}

export function beforeWriting(part: Part, key: string | symbol, value: unknown): void {
  const order = orderFor(part);
  if (order === undefined) return;
  const use = `a change of ${part.name}.${String(key)}`;
  order.beforeUse(part.service, use);
  if (!isFunction(value)) order.noteCommand(part.service, use, [part.current()]);
}

export function callingSynchronously<Call extends { readonly result: unknown }>(
  part: Part,
  given: readonly unknown[],
  makeCall: () => Call,
): Call {
  const order = orderFor(part);
  if (order === undefined) return makeCall();
  const use = `${part.name}(...)`;
  if (part.name.endsWith(".releaseLock") && isStreamReader(part.owner()))
    order.beforeRelease(part.service, part.owner());
  order.beforeUse(part.service, use);
  const call = makeCall();
  const owner = part.owner();
  // A listener that is added early misses nothing.
  if ((call.result === undefined || call.result === owner) && !given.some(isFunction)) {
    const handles = given.map((each) => parts.get(each as object)?.current());
    order.noteCommand(part.service, use, [owner, ...handles].filter(isObject));
  }
  return call;
}
