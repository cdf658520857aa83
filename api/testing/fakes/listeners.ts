/**
 * The listeners through which functions wait for the events of fakes. A fake calls a listener on its own event loop, where the
 * waiting function cannot continue. So the fake gets a relay, which passes the call to the function's loop.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import type { Activation } from "../../../models/async/activation.ts";
import { runningScope } from "../../../models/async/scope.ts";
import { sleep } from "../../../models/boki/client/log-api.ts";
import type { FunctionSteps } from "../../../models/functions/requests.ts";
import { type TracedCall, tracedCall } from "../../../models/system/operations/trace.ts";
import { isBug } from "../../../models/system/user-code/error-details.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { type Nanos, SECOND } from "../../../sim/units.ts";
import { disconnection, type Operation, outcomeOf } from "./operation.ts";
import { LISTENERS } from "./remedies.ts";
import { ONE_WAY_NANOS, type Services } from "./services.ts";
import { isAsync, isClass, isFunction, isObject, type Method, membersOf } from "./shapes.ts";

/** A function is stuck if it gets no event for this time, which outlasts every long fault. */
const PATIENCE_NANOS: Nanos = 3 * 3600 * SECOND;
/** An event is late by at most this fraction of the time for which the function has waited. */
const LATENESS = 1 / 32;

type Receive = (value: unknown) => unknown;

const subscribers = new WeakMap<Activation, Subscriber>();

/** Returns the arguments of a call, with relays for the callbacks among them and in their options if the run needs relays. */
export function withRelays(
  given: unknown[],
  activation: Activation,
  services: Services,
  receive: Receive,
): unknown[] {
  function relayed(each: unknown): unknown {
    if (!isFunction(each) || isClass(each) || isProxy(each) || !services.remedies.uses(LISTENERS))
      return each;
    if (!subscribers.has(activation)) subscribers.set(activation, new Subscriber(activation, services));
    return subscribers.get(activation)!.relayOf(each, receive);
  }
  return given.map((each) => {
    if (!isObject(each) || isProxy(each) || Object.getPrototypeOf(each) !== Object.prototype)
      return relayed(each);
    const changed = membersOf(each).flatMap(({ key, value }) =>
      Object.is(relayed(value), value) ? [] : [[key, relayed(value)]],
    );
    return changed.length === 0 ? each : { ...each, ...Object.fromEntries(changed) };
  });
}

class Subscriber {
  private readonly relays = new Map<Method, Method>();
  private readonly activation: Activation;
  private readonly services: Services;
  private readonly caller: TracedCall = tracedCall()!;
  /** Identifies the latest series of polls, so that the earlier ones end. */
  private series = 0;

  constructor(activation: Activation, services: Services) {
    this.activation = activation;
    this.services = services;
  }

  /** A listener keeps its relay, so that the function can unsubscribe it. */
  relayOf(listener: Method, receive: Receive): Method {
    if (this.relays.has(listener)) return this.relays.get(listener)!;
    const inCaller = AsyncLocalStorage.snapshot();
    const relay = new Proxy(listener, {
      apply: (_, self, given) => {
        if (this.runsDirectly(listener)) return Reflect.apply(listener, self, given);
        const inputs = given.map(receive);
        return this.deliver(() => inCaller(() => Reflect.apply(listener, self, inputs)));
      },
    });
    this.relays.set(listener, relay);
    this.startPolling();
    return relay;
  }

  private runsDirectly(listener: Method): boolean {
    const { activation, services, caller } = this;
    if (runningScope() === activation.scope) return true;
    // The process of a function that has returned or thrown is still alive, and so is its listener.
    if (activation.scope.isOver) return true;
    // The fake may need the result of a callback that it calls for this function, such as a predicate.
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
      const close = (): void => void services.send(0, () => reject(disconnection("a listener")));
      if (caller.status === "died") return close();
      caller.endListeners.add(close);
      activation.scope.post(async () => {
        services.remedies.hasEvents = true;
        // An event can arrive at any time, so the function may return while its listener runs.
        activation.scope.mayAbandon = true;
        this.startPolling();
        const outcome = await outcomeOf(run);
        // An emitter ignores the promise, which would hide the bug.
        if ("error" in outcome && isBug(outcome.error)) activation.scope.fail(outcome.error);
        caller.endListeners.delete(close);
        services.send(0, () => ("error" in outcome ? reject(outcome.error) : resolve(outcome.value)));
      });
    });
    services.remedies.deliveries.add(result);
    return result;
  }

  /** Nothing outside a function can wake it, so it looks for events itself. */
  private startPolling(): void {
    const { activation } = this;
    const [series, sinceNanos] = [++this.series, activation.scope.nowNanos];
    const poll = (): void => {
      const waitedNanos = activation.scope.nowNanos - sinceNanos;
      if (series === this.series && waitedNanos < PATIENCE_NANOS)
        activation.drive(
          sleep(ONE_WAY_NANOS + Math.floor(waitedNanos * LATENESS)) as FunctionSteps<void>,
          poll,
        );
    };
    poll();
  }
}
