/**
 * The listeners through which functions wait for the events of fakes. A fake calls a listener on its own event loop, where the
 * waiting function cannot continue. So the fake gets a relay, which passes the call to the function's loop.
 */

import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { type Activation, runningActivation } from "../../../../models/async/activation.ts";
import { runningScope } from "../../../../models/async/scope.ts";
import { sleep } from "../../../../models/boki/client/log-api.ts";
import type { FunctionSteps } from "../../../../models/functions/requests.ts";
import { type TracedCall, tracedCall } from "../../../../models/system/operations/trace.ts";
import { isBug, lostListeners } from "../../../../models/system/user-code/error-details.ts";
import type { InContext } from "../../../../scenarios/sandbox/async-context.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { type Nanos, SECOND } from "../../../../sim/units.ts";
import { sourceOf } from "../identity/method-source.ts";
import { disconnection, type Operation, outcomeOf } from "../operation.ts";
import { ONE_WAY_NANOS, type Services } from "../services.ts";
import {
  has,
  implementationOf,
  isAsync,
  isClass,
  isCollection,
  isFunction,
  isHolder,
  isObject,
  isOptions,
  type Method,
  methodsOf,
  OBSERVER_METHODS,
  OPTIONS_DEPTH,
} from "../shapes.ts";
import { listenersIn } from "./listener-lists.ts";
import { LISTENERS, listRemedy, type WakingListener } from "./remedies.ts";

/** A function is stuck if it gets no event for this time, which outlasts every long fault. */
const PATIENCE_NANOS: Nanos = 3 * 3600 * SECOND;

type Receive = (value: unknown) => unknown;

const subscribers = new WeakMap<Activation, Subscriber>();

/** Whether the run has relays. Call it only where a function may subscribe to the service. */
export function usesRelays(service: string, { strays, remedies }: Services): boolean {
  strays.noteListener(service);
  return remedies.uses(LISTENERS);
}

/** Returns a value that a function gives to a fake. If the run needs relays, its callbacks or observer methods have them. */
export function withRelays(
  given: unknown,
  service: string,
  activation: Activation,
  services: Services,
  receive: Receive,
): unknown {
  function subscriber(...listeners: Method[]): Subscriber | undefined {
    for (const listener of listeners) services.strays.noteCallback(listener);
    if (!usesRelays(service, services)) return undefined;
    if (!subscribers.has(activation)) subscribers.set(activation, new Subscriber(activation, services));
    return subscribers.get(activation);
  }
  function relayed(value: unknown, depth: number): unknown {
    if (!isObject(value) || isProxy(value)) return value;
    if (isFunction(value)) return (!isClass(value) && subscriber(value)?.relayOf(value, receive)) || value;
    const isList = isHolder(value) && !isOptions(value) && listenersIn(value, depth).length > 0;
    if (isList && services.remedies.uses(listRemedy(`an argument of ${service}`)))
      return changedCopy(value, (member) => relayed(member, depth - 1));
    if (!isOptions(value))
      return (
        (isObserver(value) && subscriber(...observerMethodsOf(value))?.observerOf(value, receive)) || value
      );
    if (depth === 0) return value;
    const changed = Object.entries(Object.getOwnPropertyDescriptors(value)).flatMap(([key, member]) => {
      const relay = relayed(member.value, depth - 1);
      return Object.is(relay, member.value) ? [] : [[key, relay]];
    });
    if (changed.length === 0) return value;
    return Object.assign(Array.isArray(value) ? [...value] : { ...value }, Object.fromEntries(changed));
  }
  return relayed(given, OPTIONS_DEPTH);
}

/** Returns a copy of a map, a set or a dictionary with changed members, or the value itself if no member changes. */
function changedCopy(holder: object, change: (member: unknown) => unknown): object {
  const entries = isCollection(holder) ? [...holder.entries()] : Object.entries(holder);
  const changed = entries.map(([key, member]) => [key, change(member)] as const);
  if (changed.every(([, member], i) => Object.is(member, entries[i]![1]))) return holder;
  if (!isCollection(holder)) return Object.setPrototypeOf(Object.fromEntries(changed), null);
  return holder instanceof Map ? new Map(changed) : new Set(changed.map(([, member]) => member));
}

/** Whether an object has the methods of an observer, and is not an iterator, which has `next` too. */
const isObserver = (value: object): boolean =>
  !(Symbol.iterator in value || Symbol.asyncIterator in value) &&
  ["next", "handleEvent"].some((key) => key in value && methodsOf(value).some((each) => each.key === key));

const observerMethodsOf = (observer: object): Method[] =>
  methodsOf(observer).flatMap(({ key, value }) => (value && OBSERVER_METHODS.includes(key) ? [value] : []));

/** Makes a call, and notices whether it settles a promise or starts asynchronous work, which a predicate does not. */
function noticingWakeUps(call: () => unknown, notice: () => void): unknown {
  const hook = createHook({ init: notice, promiseResolve: notice }).enable();
  try {
    return call();
  } finally {
    hook.disable();
  }
}

class Subscriber {
  private readonly relays = new Map<object, object>();
  private readonly activation: Activation;
  private readonly services: Services;
  private readonly caller: TracedCall = tracedCall()!;
  private waitsUntilNanos: Nanos = 0;
  private isWaiting = false;

  constructor(activation: Activation, services: Services) {
    this.activation = activation;
    this.services = services;
  }

  /** A listener keeps its relay, so that the function can unsubscribe it. */
  relayOf(listener: Method, receive: Receive): Method {
    if (this.relays.has(listener)) return this.relays.get(listener) as Method;
    const inCaller = AsyncLocalStorage.snapshot();
    const relay = new Proxy(listener, {
      apply: (_, self, given) => this.invoke(listener, self, given, receive, inCaller),
    });
    this.relays.set(listener, relay);
    this.expectEvent();
    return relay;
  }

  observerOf(observer: object, receive: Receive): object {
    if (this.relays.has(observer)) return this.relays.get(observer)!;
    const methods = new Map(
      OBSERVER_METHODS.filter((key) => has(observer, key)).map((key) => [
        key,
        this.relayOf((Reflect.get(observer, key) as Method).bind(observer), receive),
      ]),
    );
    const relay = new Proxy(observer, { get: (_, key) => methods.get(key) ?? Reflect.get(observer, key) });
    this.relays.set(observer, relay);
    return relay;
  }

  private invoke(
    listener: Method,
    self: unknown,
    given: unknown[],
    receive: Receive,
    inCaller: InContext,
  ): unknown {
    const { activation, services } = this;
    const [{ scope }, { remedies }] = [activation, services];
    const call = (): unknown =>
      services.escapes
        ? services.escapes.invokeStored("a fake", listener, self, given)
        : Reflect.apply(listener, self, given);
    if (runningScope() === scope) return call();
    // The process of a function that has returned or thrown is still alive, and so is its listener.
    if (scope.isOver && (services.isOver || runningActivation() === undefined)) return call();
    const wakes: WakingListener = `${listener.name} ${sourceOf(implementationOf(listener))} wakes its function`;
    if ((scope.isOver || this.mayNeedResult(listener)) && !remedies.has(wakes))
      return noticingWakeUps(call, () => remedies.uses(wakes));
    // A fake that all runs share still holds the listeners of earlier runs.
    if (services.isOver) return undefined;
    if (scope.isOver) {
      // The function that has triggered the listener must not get its operations.
      remedies.hasEvents = true;
      return void services.send(0, call);
    }
    const inputs = given.map(receive);
    const run = (): unknown => inCaller(() => Reflect.apply(listener, self, inputs));
    return services.watcher.ignoring(() => this.deliver(run));
  }

  /** The fake may need the result of a callback that it calls for this function, such as a predicate. */
  private mayNeedResult(listener: Method): boolean {
    const { activation, services, caller } = this;
    const operation = services.runningCall.getStore() as Operation | undefined;
    return (
      caller.status !== "died" &&
      !isAsync(listener) &&
      operation?.activation === activation &&
      operation.isOpen
    );
  }

  /** The fake can wait for a listener, and sees it fail if the function ends first. */
  private deliver(run: () => unknown): Promise<unknown> {
    const { activation, services, caller } = this;
    const result = services.callbackResult((resolve, reject) => {
      function close(): void {
        const error = disconnection("a listener");
        lostListeners.add(error);
        services.send(0, () => reject(error));
      }
      if (caller.status === "died") return close();
      caller.endListeners.add(close);
      activation.scope.post(async () => {
        services.remedies.hasEvents = true;
        // An event can arrive at any time, so the function may return while its listener runs.
        activation.scope.mayAbandon = true;
        this.expectEvent();
        const outcome = await outcomeOf(run);
        // A fake that handles the failures of its listeners would hide the bug.
        if ("error" in outcome && isBug(outcome.error)) activation.scope.fail(outcome.error);
        caller.endListeners.delete(close);
        services.send(0, () => ("error" in outcome ? reject(outcome.error) : resolve(outcome.value)));
      });
      services.wakeUps.after(ONE_WAY_NANOS, activation.scope);
    });
    // This promise has no handler, so an error that the fake ignores is reported, as it would end a real process.
    const delivery = result.then((value) => value);
    services.remedies.deliveries.add(delivery);
    return delivery;
  }

  /** An open sleep keeps the function from being reported as stuck. */
  private expectEvent(): void {
    const { activation } = this;
    const wait = (): void => {
      const nanos = this.waitsUntilNanos - activation.scope.nowNanos;
      this.isWaiting = nanos > 0;
      if (this.isWaiting) activation.drive(sleep(nanos) as FunctionSteps<void>, wait);
    };
    this.waitsUntilNanos = activation.scope.nowNanos + PATIENCE_NANOS;
    if (!this.isWaiting) wait();
  }
}
