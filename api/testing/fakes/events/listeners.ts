/** Decides which parts of a value get relays when a function gives that value to a fake. See `Subscriber`. */

import type { Activation } from "../../../../models/async/activation.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import type { Services } from "../services.ts";
import {
  isClass,
  isFunction,
  isHolder,
  isObject,
  isOptions,
  isSmall,
  type Method,
  mayHideListeners,
  methodsOf,
  OBSERVER_METHODS,
  OPTIONS_DEPTH,
} from "../shapes.ts";
import { changedCopy, changedOnce } from "./changed-copies.ts";
import { listenersIn } from "./listener-lists.ts";
import type { ObjectRemedy } from "./object-remedies.ts";
import { classNameOf } from "./relayed-objects.ts";
import { LISTENERS, listRemedy } from "./remedies.ts";
import { type Link, type Subscriber, subscriberOf } from "./subscriber.ts";

/** Whether the run has relays. Call it only where a function may subscribe to the service. */
export function usesRelays(service: string, { strays, remedies }: Services): boolean {
  strays.noteListener(service);
  return remedies.uses(LISTENERS);
}

/** A function that gives values to a service. */
export interface Giver extends Link {
  readonly service: string;
  readonly activation: Activation;
  readonly services: Services;
}

/** Returns a value that a function gives to a fake. If the run needs relays, its callbacks, observers and other objects have them. */
export function withRelays(value: unknown, giver: Giver, depth: number = OPTIONS_DEPTH): unknown {
  const { service, activation, services } = giver;
  const given = services.callbacks.unwatched(value);
  function subscriber(...listeners: Method[]): Subscriber | undefined {
    for (const listener of listeners) services.strays.noteCallback(listener);
    return usesRelays(service, services) ? subscriberOf(activation, services) : undefined;
  }
  if (!isObject(given) || isProxy(given)) return given;
  if (isFunction(given) && !isClass(given)) return subscriber(given)?.relayOf(given, giver) ?? given;
  const isList = isHolder(given) && !isOptions(given) && listenersIn(given, depth).length > 0;
  if (isList && services.remedies.uses(listRemedy(`an argument of ${service}`)))
    return (
      relayedObject(given, giver) ?? changedCopy(given, (member) => withRelays(member, giver, depth - 1))
    );
  if (!isOptions(given)) {
    const observer = !isFunction(given) && isObserver(given) && subscriber(...observerMethodsOf(given));
    return observer ? observer.observerOf(given, giver) : withObjectRelays(given, giver, depth);
  }
  const relayed = relayedObject(given, giver);
  if (relayed !== undefined || depth === 0) return relayed ?? given;
  return changedCopy(given, (member) => withRelays(member, giver, depth - 1));
}

/** Returns a value in which only the objects have relays. */
export function withObjectRelays(
  given: unknown,
  giver: Giver,
  depth: number = OPTIONS_DEPTH,
  known: Map<object, object> = new Map(),
): unknown {
  if (!isObject(given) || isProxy(given)) return given;
  const relayed = relayedObject(given, giver);
  if (relayed !== undefined || depth === 0 || !isHolder(given) || !isSmall(given)) return relayed ?? given;
  return changedOnce(given, known, (member) => withObjectRelays(member, giver, depth - 1, known));
}

/** Returns the proxy for an object, if the run has the remedy for its class. */
function relayedObject(value: object, giver: Giver): unknown {
  const { objects } = giver.services.remedies;
  const remedy =
    mayHideListeners(value) && objects.remedyFor(`${classNameOf(value)} in ${giver.service}`, value);
  return remedy ? withRemedy(value, giver, remedy) : undefined;
}

/** Returns a value in which all objects and callbacks have the relays of one remedy. */
export const withRemedy = (value: unknown, giver: Giver, remedy: ObjectRemedy): unknown =>
  isObject(value) ? subscriberOf(giver.activation, giver.services).relayed(value, giver, remedy) : value;

/** Whether an object has the methods of an observer, and is not an iterator, which has `next` too. */
const isObserver = (value: object): boolean =>
  !(Symbol.iterator in value || Symbol.asyncIterator in value) &&
  ["next", "handleEvent"].some((key) => key in value && methodsOf(value).some((each) => each.key === key));

const observerMethodsOf = (observer: object): Method[] =>
  methodsOf(observer).flatMap(({ key, value }) => (value && OBSERVER_METHODS.includes(key) ? [value] : []));
