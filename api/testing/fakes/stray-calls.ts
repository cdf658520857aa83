/**
 * The body's calls of a fake need no faults and no warning. But a function's code also runs on the body's loop, if the body
 * calls or triggers its listener, or settles a promise that it awaits. The async context and the stack tell these calls apart.
 */

import { createHook, executionAsyncResource } from "node:async_hooks";
import { isOfUser } from "../../../models/system/user-code/source-line.ts";
import { OwnStorage } from "../../../scenarios/sandbox/async-context.ts";
import { sourceOf } from "./identity/method-source.ts";
import { type FrameTest, fileOf, framesOf, runningFrames } from "./running-code.ts";
import { implementationOf, type Method } from "./shapes.ts";

/** Whether an emitter or an `EventTarget` is calling its listeners. Every run starts in the listener of a message port. */
const isEmitting: FrameTest = (frame) =>
  /^(emit|dispatchEvent)$|kHybridDispatch/.test(frame.getFunctionName() ?? "") &&
  frame.getTypeName() !== "MessagePort";

/** For each test, the frames of its callbacks. The inspector is too slow to be asked again in each run. */
const knownFrames = new WeakMap<object, Map<string, FrameTest>>();

/** A method named `emit` in the test's own code may be an ordinary helper of the body. */
const isUserFrame: FrameTest = (frame) => isOfUser(fileOf(frame));

/** The code that has started the running code. Only a fake to which a function may have subscribed can start a listener. */
type Origin = "body" | "observed fake" | "other fake";

export class StrayCalls {
  private readonly origin = new OwnStorage<Origin>();
  /** The promises and timers that a listener has created. Their code runs when that listener may have left the stack. */
  private readonly ofListeners = new WeakSet<object>();
  private readonly hook = createHook({ init: (_id, _type, _cause, resource) => this.noteResource(resource) });
  /** Set while the hook runs, because the inspector creates resources too. */
  private isInHook = false;
  /** The services to which a function may have subscribed. */
  private readonly observed = new Set<string>();
  /** The callbacks that functions have given to fakes, by their name and source text. */
  private readonly callbacks = new Map<string, Method>();
  /** The callbacks that a fake may still hold. Without one, the hook need not inspect any stack. */
  private readonly stored = new Set<Method>();
  private readonly wasOnlyCalled: (callback: Method) => boolean;
  private readonly frames: Map<string, FrameTest>;
  private readonly hasFunctionRun: () => boolean;
  private hasBegun = false;

  /** All runs of a test give the same object as `test`. */
  constructor(test: object, hasFunctionRun: () => boolean, wasOnlyCalled: StrayCalls["wasOnlyCalled"]) {
    this.wasOnlyCalled = wasOnlyCalled;
    this.frames = knownFrames.get(test) ?? new Map();
    knownFrames.set(test, this.frames);
    this.hasFunctionRun = hasFunctionRun;
  }

  inBody<Value>(code: () => Value): Value {
    this.hasBegun = true;
    return this.origin.run("body", code);
  }

  noteListener(service: string): void {
    this.observed.add(service);
  }

  mayHaveListeners(service: string): boolean {
    return this.observed.has(service);
  }

  noteCallback(callback: Method): void {
    const code = implementationOf(callback);
    this.callbacks.set(`${Reflect.getOwnPropertyDescriptor(code, "name")?.value} ${sourceOf(code)}`, code);
    this.stored.add(callback);
    if (this.hasBegun) this.hook.enable();
  }

  /** Makes a call on the body's loop. Code that the fake then runs may be a listener, unless the body passes its own. */
  inFake<Value>(service: string, hasCallbacks: boolean, call: () => Value): Value {
    if (!this.hasBegun || hasCallbacks) return call();
    if (this.observed.has(service)) return this.origin.run("observed fake", call);
    // A database creates too many promises to inspect the stack of each.
    return this.origin.getStore() === "body" ? this.origin.run("other fake", call) : call();
  }

  /** Whether the running code may belong to a function, although it is on the body's loop. */
  get isStray(): boolean {
    if (!this.hasBegun) return false;
    if ((this.origin.getStore() ?? "observed fake") === "observed fake") return true;
    return this.hasFunctionRun() && this.isInListener;
  }

  private noteResource(resource: object): void {
    if (this.isInHook || this.origin.getStore() !== "body") return;
    for (const each of this.stored)
      if (this.wasOnlyCalled(each)) this.stored.delete(each);
      else break;
    if (this.stored.size === 0) return;
    this.isInHook = true;
    try {
      if (this.isInListener) this.ofListeners.add(resource);
    } finally {
      this.isInHook = false;
    }
  }

  private get isInListener(): boolean {
    if (this.ofListeners.has(executionAsyncResource())) return true;
    const running = runningFrames();
    const mayBeEmitter: FrameTest = (frame) =>
      !isUserFrame(frame) || (this.observed.size > 0 && !frame.isToplevel());
    if (running.filter(isEmitting).some(mayBeEmitter)) return true;
    return [...this.callbacks].some(([key, callback]) => {
      if (!this.frames.has(key)) this.frames.set(key, framesOf(callback));
      return running.some(this.frames.get(key)!);
    });
  }

  end(): void {
    this.hasBegun = false;
    this.hook.disable();
    this.origin.disable();
  }
}
