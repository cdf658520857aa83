/**
 * A function gets a copy of an emitter or a socket that has no asynchronous method. But the fake emits on the original, so a
 * subscription to the copy applies to both, or is noted as lost. The class has the forwarding methods, because the copy must stay
 * equal to its original.
 */

import { readableValuesOf } from "../../../../models/system/user-code/readable-fields.ts";
import type { Destination } from "../identity/callbacks.ts";
import { has, isFunction, isSlotOfSocket, type Method, partsIn, subscribingMethodsOf } from "../shapes.ts";
import type { Watcher } from "../watcher.ts";

const SUBSCRIBING: readonly string[] = [
  "on",
  "once",
  "addListener",
  "prependListener",
  "prependOnceListener",
];
const UNSUBSCRIBING: readonly string[] = ["off", "removeListener"];

const call = (emitter: object, key: string, given: unknown[]): unknown =>
  Reflect.apply(Reflect.get(emitter, key) as Method, emitter, given);

type Slots = ReadonlyMap<string, unknown>;

const slotsOf = (holder: object): Slots =>
  new Map(
    Object.keys(holder).flatMap((key) => {
      const listener: unknown = key.startsWith("on") && Reflect.getOwnPropertyDescriptor(holder, key)!.value;
      return isFunction(listener) ? [[key, listener]] : [];
    }),
  );

export class CopiedEmitters {
  /** The calls and assignments that have stored a listener only in a copy. */
  readonly lostSubscriptions: Set<string> = new Set();
  private readonly watcher: Watcher;
  private readonly onListener: (listener: Method, to: Destination) => unknown;
  private readonly names = new WeakMap<object, string>();
  private readonly links = new WeakMap<object, { readonly original: object; readonly standIn: object }>();
  /** For each original, the events and listeners that it has got from its copies. */
  private readonly forwarded = new WeakMap<object, unknown[][]>();
  private readonly forwarders = new WeakSet<Method>();
  /** The copies of emitters, each with the listeners that its slots had when they were last forwarded. */
  private readonly holders: { readonly copy: object; forward(key: string): void; slots: Slots }[] = [];
  /** Set during a forwarded subscription, because an emitter's `once` calls its `on`, which must not be forwarded too. */
  private isForwarding = false;

  /** `onListener` gets each listener that moves from a copy's property, such as `onmessage`, and returns the value for the fake's object. */
  constructor(watcher: Watcher, onListener: CopiedEmitters["onListener"]) {
    this.watcher = watcher;
    this.onListener = onListener;
  }

  link(copy: object, original: object, standIn: object): void {
    if (!this.forwarded.has(original)) this.forwarded.set(original, []);
    // The listeners of an earlier copy are not part of the data.
    for (const given of this.forwarded.get(original)!) call(copy, "removeListener", given);
    this.links.set(copy, { original, standIn });
    for (const key of [...SUBSCRIBING, ...UNSUBSCRIBING].filter((each) => has(copy, each)))
      this.intercept(copy, key);
  }

  /** Notices subscriptions to the copy of a hand-written emitter. Its storage is unknown, so they cannot be forwarded. */
  watch(copy: object, name: string): void {
    this.names.set(copy, name);
    // The watcher leaves a stored callback as it is, because that must keep its identity.
    for (const key of subscribingMethodsOf(copy))
      if (this.watcher.hasReplaced(Reflect.get(copy, key))) this.intercept(copy, key);
  }

  /** Passes listener properties such as `onmessage` to the original, unless that might change a row of the fake's data. */
  linkSlots(copy: object, original: object, name: string): void {
    const forward = (key: string): void => {
      if (!isSlotOfSocket(original, key)) return void this.lostSubscriptions.add(`Setting ${name}.${key}`);
      const listener: unknown = Reflect.get(copy, key);
      const to = { name: `${name}.${key}`, roots: [original] };
      Reflect.set(original, key, isFunction(listener) ? this.onListener(listener, to) : listener);
    };
    this.holders.push({ copy, forward, slots: slotsOf(copy) });
  }

  /** Forwards changed listener properties before a fake's code runs. A setter would do this sooner, but the copy would no longer be plain data. */
  forwardSlots(): void {
    for (const holder of this.holders) {
      const { copy, forward, slots } = holder;
      holder.slots = slotsOf(copy);
      for (const key of new Set([...slots.keys(), ...holder.slots.keys()]))
        if (slots.get(key) !== holder.slots.get(key)) forward(key);
    }
  }

  private intercept(copy: object, key: string): void {
    const method = Reflect.get(copy, key) as Method;
    if (this.forwarders.has(method)) return;
    let holder = copy;
    while (!Object.hasOwn(holder, key)) holder = Object.getPrototypeOf(holder);
    this.watcher.replace(holder, key, "value", this.forwarderOf(method, key));
  }

  /** A method that keeps its listeners in a closure shares them with the original, and needs no help. */
  private noticingLoss(copy: object, key: string, subscribe: () => unknown): unknown {
    const count = (): number => partsIn(readableValuesOf(copy)).length;
    const [before, result] = [count(), subscribe()];
    if (count() > before) this.lostSubscriptions.add(`${this.names.get(copy)}.${key}(...)`);
    return result;
  }

  private forwarderOf(method: Method, key: string): Method {
    const apply = (_: Method, self: object, given: unknown[]): unknown => {
      if (this.names.has(self)) return this.noticingLoss(self, key, () => Reflect.apply(method, self, given));
      const link = this.isForwarding ? undefined : this.links.get(self);
      if (link === undefined) return Reflect.apply(method, self, given);
      this.isForwarding = true;
      try {
        call(link.standIn, key, given);
        if (SUBSCRIBING.includes(key)) this.forwarded.get(link.original)!.push(given);
        return Reflect.apply(method, self, given);
      } finally {
        this.isForwarding = false;
      }
    };
    const forwarder = new Proxy(method, { apply });
    this.forwarders.add(forwarder);
    return forwarder;
  }
}
