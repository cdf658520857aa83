/**
 * Decides what the test's code gets when a fake hands one of the test's own callbacks back. Only the original can be compared, and
 * only a call of a stand-in can get a fault.
 */

import { runningActivation } from "../../../../models/async/activation.ts";
import { isClass, isFunction, isObject, type Method, membersOf } from "../shapes.ts";
import { noticeCalls } from "./breakpoints.ts";
import { type Callbacks, newUse, type WrapperUse } from "./callbacks.ts";
import type { Locator } from "./locator.ts";
import { sourceOf } from "./method-source.ts";
import type { References } from "./references.ts";
import type { Reader, TestMemory } from "./verdict.ts";

/** The place in which a function finds a callback. */
interface Position {
  readonly service: string;
  readonly name: string;
  /** Whether the callback is inside a collection or an argument. Otherwise it looks like a method of the fake. */
  readonly isIndirect?: boolean | undefined;
}

/** Whether code can reach a fake through a function without calling it, as through the members of a callable client. */
const mayBeClient = (code: Method): boolean =>
  isClass(code) ||
  (!("mock" in code) &&
    membersOf(code).some(({ key, value, get }) => !(key in Function) && isObject(value ?? get)));

export class ReturnedCallbacks {
  /** Whether the calls of a service can fail in this run. It is undefined in a search and in a replay, in which all can. */
  mayFail: ((service: string) => boolean) | undefined;
  test: TestMemory = {};
  private hasFunctionRun = false;
  private readonly ofBody = new WeakSet<Method>();
  /** The callbacks for which some code has got a stand-in. The verdict on the run is checked with their originals. */
  private readonly hidden = new Map<unknown, WrapperUse>();
  private readonly references = new Map<Reader, References>();
  private readonly callbacks: Callbacks;
  private readonly locator: Locator;
  private readonly isInFake: () => boolean;
  /** The facts that all runs of the test share. A new entry makes the current run repeat. */
  private readonly learnt: Map<string, readonly PropertyKey[]>;

  constructor(
    callbacks: Callbacks,
    locator: Locator,
    learnt: ReturnedCallbacks["learnt"],
    isInFake: () => boolean,
  ) {
    this.isInFake = isInFake;
    this.callbacks = callbacks;
    this.locator = locator;
    this.learnt = learnt;
  }

  get uses(): WrapperUse[] {
    return [...this.hidden.values()];
  }

  /** Whether a function or the body has given this callback to a fake. */
  isGiven(code: unknown): boolean {
    return this.callbacks.has(code) || this.ofBody.has(code as Method);
  }

  isReachedByFunctions(code: Method): boolean {
    return this.referencesOf("functions").reachable.has(code);
  }

  /** Notes that the body has called a fake's method with these arguments. */
  noteArguments(given: readonly unknown[]): void {
    for (const each of given.filter(isFunction)) this.ofBody.add(each);
  }

  /** Notes that a function has called a stand-in for `method`. */
  noteCalled(method: Method): void {
    this.hasFunctionRun = true;
    const use = this.hidden.get(this.callbacks.originalOf(method));
    if (use !== undefined) use.isNeeded = true;
  }

  /** Returns the function to show to a function in place of a value, or undefined if the value needs no special treatment. */
  shown(value: unknown, { service, name, isIndirect }: Position, isElement = false): Method | undefined {
    if (!isFunction(value)) return undefined;
    const { callbacks, mayFail } = this;
    const callback = callbacks.originalOf(value);
    // The body or `create` may have stored either a callback or a part of the fake. The scan that tells them apart can mistake
    // a local variable for an outer one, so its answer must not cost a search any faults.
    const isCallback =
      callbacks.has(value) ||
      ((isElement || this.ofBody.has(value)) && this.referencesOf("functions").reachable.has(value));
    const isLocal = !isCallback && this.isComparedLocal(value);
    if (!isCallback && !isLocal && !this.isNamedBy("functions", value)) return undefined;
    if ((isLocal || (isCallback && (isElement || isIndirect))) && mayFail?.(service) === false)
      return callback;
    if (callbacks.isBypassed(callback)) return this.bypassed(callback);
    const isCompared = isLocal || this.referencesOf("functions").compared.has(callback);
    const mayLend = isCompared || (isCallback && mayFail === undefined);
    if (mayLend && this.mayRiskCall(name) && this.lends(callback, isLocal)) return callback;
    this.hide(callback, name, { isCompared, mayBeMethod: !isCallback });
    return undefined;
  }

  /** Like `shown`, for the body. The body may hand the result to a function, whose calls must then get faults. */
  shownToBody(value: unknown, name: string): Method | undefined {
    if (!isFunction(value) || !(this.ofBody.has(value) || this.isNamedBy("body", value))) return undefined;
    if (this.callbacks.isBypassed(value)) return this.bypassed(value);
    const isCompared = this.referencesOf("body").compared.has(value);
    // A body hands its methods to the functions before it calls them, and compares callbacks afterwards.
    if (isCompared && (this.hasFunctionRun || this.mayRiskCall(name)) && this.lends(value)) return value;
    this.hide(value, name, { isCompared, mayBeMethod: true });
    return undefined;
  }

  /** A call of an original repeats the run. The caller of `runOnce` may count its body's effects, so no call may be visible. */
  private mayRiskCall(name: string): boolean {
    return !this.test.runsOnce || !this.referencesOf("functions").mayCall(name);
  }

  /** Whether the test may have the original. A function's call must be an operation, so the first one repeats the run with a stand-in. */
  private lends(callback: Method, isLocal = false): boolean {
    const isCalled = `a function calls ${sourceOf(callback)}`;
    // A fake's synchronous method runs in the function's turn, but its call of a listener is not the function's.
    const isByFunction = (): boolean => runningActivation() !== undefined && !(isLocal && this.isInFake());
    return (
      !this.learnt.has(isCalled) &&
      !mayBeClient(callback) &&
      noticeCalls(callback, () => void (isByFunction() && this.learnt.set(isCalled, [])))
    );
  }

  private bypassed(callback: Method): Method {
    return this.callbacks.bypass.passes === "originals" ? callback : new Proxy(callback, {});
  }

  private hide(callback: Method, name: string, facts: Pick<WrapperUse, "isCompared" | "mayBeMethod">): void {
    if (!this.hidden.has(callback))
      this.hidden.set(callback, { ...newUse(callback, name), ...facts, isReturned: true });
    this.hidden.get(callback)!.isCompared ||= facts.isCompared;
  }

  /** Nearly every function in a fake is a method that the test does not name, so only the first run of a test scans for that. */
  private isNamedBy(reader: Reader, code: Method): boolean {
    const sources = ((this.test.namedSources ??= {})[reader] ??= new Set(
      [...this.referencesOf(reader).named].map((each) => sourceOf(each as Method)),
    ));
    return sources.size > 0 && sources.has(sourceOf(code)) && this.referencesOf(reader).named.has(code);
  }

  /** A function may have put its local callback directly into a fake's list. Only the source text shows whose callback that is. */
  private isComparedLocal(code: Method): boolean {
    const locals = (this.test.comparedLocals ??= this.referencesOf("functions").comparedLocals);
    const own: unknown = locals.length > 0 && Reflect.getOwnPropertyDescriptor(code, "name")?.value;
    return locals.some(({ name, source }) => name === own && source.includes(sourceOf(code)));
  }

  private referencesOf(reader: Reader): References {
    if (!this.references.has(reader)) this.references.set(reader, this.locator.referencesOf(reader));
    return this.references.get(reader)!;
  }
}
