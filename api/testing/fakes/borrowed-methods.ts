/**
 * Notices a function that calls a fake's method without its stand-in, after code has taken the method from a prototype or a
 * descriptor. Mock libraries restore methods from there, so bokisim cannot wrap them. Nor can it wrap a read-only method. It looks for
 * both kinds in the stack of each new promise instead.
 */

import { promiseHooks } from "node:v8";
import { runningActivation } from "../../../models/async/activation.ts";
import { isOutside } from "../../../models/system/user-code/source-line.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { sourceOf } from "./identity/method-source.ts";
import { type AnyFunction, type FrameTest, fileOf, framesOf, runningFrames } from "./running-code.ts";
import { implementationOf, isAsync, isObject, type Member, type Method, methodsOf } from "./shapes.ts";

/** A fake's method may create its promise in a helper, so the captured stack must include a few callers. */
const FRAMES = 8;

/** Each stack takes about 15 µs, so a search through an SDK could otherwise exceed the test runner's timeout. */
const STACKS_MAX = 10_000;

/** `instanceof` and `Object.keys` cause the same traps as these functions, but they do not expose a method. */
const REFLECTION = /^(getPrototypeOf|getOwnPropertyDescriptors?)$/;

/** Assertions and mocks inspect a fake, but call none of its methods for a function. */
const TEST_LIBRARY = /\/node_modules\/(@?(vitest|jest|sinon)[\w-]*|chai|expect|pretty-format|tinyspy)\//;

const isOfProgram = (frame: NodeJS.CallSite): boolean =>
  isOutside(fileOf(frame)) && !TEST_LIBRARY.test(fileOf(frame));

/** Code can reach a fake's prototype through these properties. */
export const CLASS_KEYS: readonly PropertyKey[] = ["__proto__", "constructor"];

/** Whether user or library code has caused this proxy trap by reflection, or from a method whose `this` may be the stand-in. */
export function mayBorrow(trap: AnyFunction, key: PropertyKey | undefined): boolean {
  const [cause, caller] = runningFrames(2, trap);
  if (cause === undefined) return false;
  if (fileOf(cause) !== "")
    return (CLASS_KEYS.includes(key!) || cause.getTypeName() === "Proxy") && isOfProgram(cause);
  return REFLECTION.test(cause.getFunctionName() ?? "") && caller !== undefined && isOfProgram(caller);
}

interface Exposed {
  /** For example `payments.charge`. */
  readonly name: string;
  readonly method: Method;
  readonly frameName: string;
  /** Completes the warning "NAME(...) gets no faults, because ...". */
  readonly reason: string;
  /** The inspector is slow, so it is asked only after a frame has had the method's name. */
  isRunning?: FrameTest;
}

function isFrameOf(exposed: Exposed, frame: NodeJS.CallSite): boolean {
  if (!(frame.getFunctionName() ?? "").endsWith(exposed.frameName)) return false;
  exposed.isRunning ??= framesOf(exposed.method);
  return exposed.isRunning(frame);
}

/** The keys hold the source text, because each run may create new closures with the same frames. */
type ExposedMethods = Map<string, Exposed>;

/** A module may copy a client before any test runs. */
const ofModules: ExposedMethods = new Map();

interface OfTest {
  readonly methods: ExposedMethods;
  stacksLeft: number;
}

const ofTests = new WeakMap<object, OfTest>();

const BORROWED =
  "a function called that method on a clone, on another instance or through reflection; call it on the object that external(...) returns";

function expose(methods: ExposedMethods, name: string, owner: unknown): void {
  add(methods, name, isObject(owner) && !isProxy(owner) ? methodsOf(owner) : [], BORROWED);
}

function add(methods: ExposedMethods, name: string, members: readonly Member[], reason: string): void {
  for (const { key, value } of members) {
    if (value === undefined || typeof key === "symbol") continue;
    const method = implementationOf(value);
    const frameName = String(Reflect.getOwnPropertyDescriptor(method, "name")?.value).replace(/^bound /, "");
    const id = `${name}.${key} ${sourceOf(method)}`;
    if (!methods.has(id)) methods.set(id, { name: `${name}.${key}`, method, frameName, reason });
  }
}

export const exposeBetweenRuns = (name: string, owner: unknown): void => expose(ofModules, name, owner);

export class BorrowedMethods {
  private readonly test: OfTest;
  private readonly isInFake: () => boolean;
  private readonly onCall: (name: string, reason: string) => void;
  private stop: (() => void) | undefined;
  /** Set while a stack is inspected, because the inspector may create promises too. */
  private isInspecting = false;

  /** All runs of a test give the same object as `test`. */
  constructor(test: object, isInFake: () => boolean, onCall: BorrowedMethods["onCall"]) {
    this.test = ofTests.get(test) ?? { methods: new Map(ofModules), stacksLeft: STACKS_MAX };
    ofTests.set(test, this.test);
    this.isInFake = isInFake;
    this.onCall = onCall;
  }

  begin(): void {
    if (this.test.methods.size > 0) this.stop ??= promiseHooks.onInit(this.notePromise) as () => void;
  }

  expose(name: string, owner: unknown): void {
    expose(this.test.methods, name, owner);
    this.begin();
    // The running method may have created its promise before the hook was installed.
    this.inspect(runningFrames(FRAMES), isAsync);
  }

  exposeReadOnly(name: string, members: readonly Member[]): void {
    add(this.test.methods, name, members, "that method is read-only; make it writable");
    this.begin();
  }

  private readonly notePromise = (): void => {
    if (this.isInFunction && this.test.stacksLeft-- > 0)
      this.inspect(runningFrames(FRAMES, this.notePromise), () => true);
  };

  private get isInFunction(): boolean {
    return !this.isInspecting && runningActivation() !== undefined && !this.isInFake();
  }

  private inspect(frames: NodeJS.CallSite[], counts: (method: Method) => boolean): void {
    if (!this.isInFunction) return;
    this.isInspecting = true;
    try {
      // The outermost method is the one that the function has called.
      for (const frame of frames.filter((each) => !each.isAsync() && isOfProgram(each)).reverse())
        for (const each of this.test.methods.values())
          if (counts(each.method) && isFrameOf(each, frame)) return void this.onCall(each.name, each.reason);
    } finally {
      this.isInspecting = false;
    }
  }

  end(): void {
    this.stop?.();
  }
}
