/**
 * The listeners through which functions wait for the events of fakes. A fake calls a listener on its own event loop, where the
 * waiting function cannot continue. So the fake gets a relay, which passes the call to the function's loop.
 */

import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { promiseHooks } from "node:v8";
import { type Activation, runningActivation } from "../../../../models/async/activation.ts";
import { runningScope } from "../../../../models/async/scope.ts";
import { sleep } from "../../../../models/boki/client/log-api.ts";
import type { FunctionSteps } from "../../../../models/functions/requests.ts";
import { type TracedCall, tracedCall } from "../../../../models/system/operations/trace.ts";
import { isBug, lostListeners } from "../../../../models/system/user-code/error-details.ts";
import type { InContext } from "../../../../scenarios/sandbox/async-context.ts";
import { type Nanos, SECOND } from "../../../../sim/units.ts";
import { disconnection, type Operation, outcomeOf } from "../operation.ts";
import { ONE_WAY_NANOS, type Services } from "../services.ts";
import { has, isAsync, type Method, OBSERVER_METHODS } from "../shapes.ts";
import { objectView } from "../views.ts";
import { signatureOf } from "./callback-results.ts";
import type { ObjectRemedy } from "./object-remedies.ts";
import { RelayedObjects } from "./relayed-objects.ts";
import type { WakingListener } from "./remedies.ts";

/** A function is stuck if it gets no event for this time, which outlasts every long fault. */
const PATIENCE_NANOS: Nanos = 3 * 3600 * SECOND;

/** A relay does not know the method that has stored it. */
const ANY_FAKE = { name: "a fake", roots: [] };

/** Converts the values that pass between a function and one of its services. */
export interface Link {
  /** Returns the form in which the function gets a fake's value. */
  receive(value: unknown): unknown;
  /** Returns the form in which the fake gets a function's value. */
  give(value: unknown): unknown;
}

const subscribers = new WeakMap<Activation, Subscriber>();

export function subscriberOf(activation: Activation, services: Services): Subscriber {
  if (!subscribers.has(activation)) subscribers.set(activation, new Subscriber(activation, services));
  return subscribers.get(activation)!;
}

/** The entry of `learnt` with which a listener always runs in its function. */
const wakingEntryOf = (listener: Method): WakingListener => `${signatureOf(listener)} wakes its function`;

/** Makes a call, and notices whether it settles a promise or starts asynchronous work, which a predicate does not. */
function noticingWakeUps(call: () => unknown, notice: () => void): unknown {
  const hook = createHook({ init: notice, promiseResolve: notice }).enable();
  try {
    return call();
  } finally {
    hook.disable();
  }
}

/** Makes a call, and notices whether it settles a promise that it has not created. */
function noticingSettling<Value>(call: () => Value, notice: () => void): Value {
  const created = new Set<Promise<unknown>>();
  const stop = promiseHooks.createHook({
    init: (promise) => created.add(promise),
    settled: (promise) => created.has(promise) || notice(),
  });
  try {
    return call();
  } finally {
    stop();
  }
}

export class Subscriber {
  private readonly relays = new Map<object, object>();
  private readonly objects = new Map<ObjectRemedy, RelayedObjects>();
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
  relayOf(listener: Method, link: Link): Method {
    if (this.relays.has(listener)) return this.relays.get(listener) as Method;
    const inCaller = AsyncLocalStorage.snapshot();
    const relay = new Proxy(listener, {
      apply: (_, self, given) => this.invoke(listener, self, given, link, inCaller),
    });
    this.relays.set(listener, relay);
    this.expectEvent();
    return relay;
  }

  observerOf(observer: object, link: Link): object {
    if (this.relays.has(observer)) return this.relays.get(observer)!;
    const methods = new Map(
      OBSERVER_METHODS.filter((key) => has(observer, key)).map((key) => [
        key,
        this.relayOf((Reflect.get(observer, key) as Method).bind(observer), link),
      ]),
    );
    const relay = objectView(observer, { get: (_, key) => methods.get(key) ?? Reflect.get(observer, key) });
    this.relays.set(observer, relay);
    return relay;
  }

  relayed(value: object, link: Link, remedy: ObjectRemedy): unknown {
    const { activation, services } = this;
    const inCaller = AsyncLocalStorage.snapshot();
    const invoke = (method: Method, self: unknown, given: unknown[]): unknown => {
      const isWaiting = runningScope() !== activation.scope && !activation.scope.isOver;
      const wakes = wakingEntryOf(method);
      // The fake needs the result of a method such as `accepts`, so only a method that has started work runs in the function.
      if (isWaiting && !services.learnt.has(wakes))
        return noticingWakeUps(
          () => this.callInFake(method, self, given),
          () => services.learnt.set(wakes, []),
        );
      if (!isWaiting) return this.invoke(method, self, given, link, inCaller);
      const delivery = { remedy, scope: activation.scope, isInOwnCall: this.isInOwnCall, hasSettled: false };
      services.remedies.objects.deliveries.push(delivery);
      const around: InContext = (code) =>
        inCaller(() => noticingSettling(code, () => void (delivery.hasSettled = true)));
      return this.invoke(method, self, given, link, around);
    };
    if (!this.objects.has(remedy))
      this.objects.set(remedy, new RelayedObjects({ invoke, receive: link.receive }));
    services.remedies.objects.areInUse = true;
    this.expectEvent();
    return this.objects.get(remedy)!.relayed(value);
  }

  private callInFake(listener: Method, self: unknown, given: unknown[]): unknown {
    const { escapes } = this.services;
    return escapes
      ? escapes.invokeStored(ANY_FAKE, listener, self, given)
      : Reflect.apply(listener, self, given);
  }

  private invoke(
    listener: Method,
    self: unknown,
    given: unknown[],
    link: Link,
    inCaller: InContext,
  ): unknown {
    const { activation, services } = this;
    const [{ scope }, { remedies }] = [activation, services];
    const call = (): unknown => this.callInFake(listener, self, given);
    if (runningScope() === scope) return call();
    // The process of a function that has returned or thrown is still alive, and so is its listener.
    if (scope.isOver && (services.isOver || runningActivation() === undefined)) return call();
    const wakes = wakingEntryOf(listener);
    if ((scope.isOver || this.mayNeedResult(listener)) && !remedies.has(wakes))
      return noticingWakeUps(call, () => remedies.uses(wakes));
    // A fake that all runs share still holds the listeners of earlier runs.
    if (services.isOver) return undefined;
    if (scope.isOver) {
      // The function that has triggered the listener must not get its operations.
      remedies.hasEvents = true;
      return void services.send(0, call);
    }
    const inputs = given.map(link.receive);
    const run = (): unknown => inCaller(() => Reflect.apply(listener, self, inputs));
    if (remedies.has(wakes) || !remedies.results.runsInFake(listener, this.caller.status === "died"))
      return services.watcher.ignoring(() => this.deliver(listener, run));
    remedies.hasEvents = true;
    try {
      // The result of a factory is a further listener.
      const answer = (): unknown => link.give(noticingWakeUps(run, () => services.learnt.set(wakes, [])));
      return services.escapes
        ? services.escapes.returned(answer, { self, given: inputs, to: ANY_FAKE })
        : answer();
    } catch (error) {
      if (isBug(error)) runningScope()?.fail(error);
      throw error;
    }
  }

  /** The fake may need the result of a callback that it calls for this function, such as a predicate. */
  private mayNeedResult(listener: Method): boolean {
    return this.caller.status !== "died" && !isAsync(listener) && this.isInOwnCall;
  }

  private get isInOwnCall(): boolean {
    const operation = this.services.runningCall.getStore() as Operation | undefined;
    return operation?.activation === this.activation && operation.isOpen;
  }

  /** The fake can wait for a listener, and sees it fail if the function ends first. */
  private deliver(listener: Method, run: () => unknown): Promise<unknown> {
    const { activation, services, caller } = this;
    const { results, deliveries } = services.remedies;
    function runAndNote(): unknown {
      let hasWoken = false;
      let value: unknown;
      try {
        value = noticingWakeUps(run, () => void (hasWoken = true));
      } catch (error) {
        if (!hasWoken && !isBug(error)) results.noteThrow(delivery);
        throw error;
      }
      results.noteReturn(delivery, value, hasWoken);
      return value;
    }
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
        const outcome = await outcomeOf(isAsync(listener) ? run : runAndNote);
        // A fake that handles the failures of its listeners would hide the bug.
        if ("error" in outcome && isBug(outcome.error)) activation.scope.fail(outcome.error);
        caller.endListeners.delete(close);
        services.send(0, () => ("error" in outcome ? reject(outcome.error) : resolve(outcome.value)));
      });
      services.wakeUps.after(ONE_WAY_NANOS, activation.scope);
    });
    const delivery = results.promised(listener, result);
    deliveries.add(delivery);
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
