/** Collects one run's evidence that code expects a real client's error where a fake without `onTimeout` gives bokisim's own. */

import { runningScope, type Scope } from "../../../../models/async/scope.ts";
import { OperationError } from "../../../../models/boki/client/log-api.ts";
import {
  captureSite,
  isOfLibrary,
  isOfUser,
  outsideFilesOf,
  type Site,
  sourceLineOf,
} from "../../../../models/system/user-code/source-line.ts";
import { type AnyFunction, Patches } from "../../../../scenarios/sandbox/patches.ts";
import { isObject, storedIn } from "../shapes.ts";
import { type ClientKind, suggestsLostReply } from "./client-kinds.ts";

export interface ClassTest {
  readonly type: object;
  /** The place of the `instanceof`, such as `pay.ts:12`. It is undefined in a library. */
  readonly line: string | undefined;
}

export interface Timeout {
  readonly method: string;
  readonly service: string;
  /** The stack trace of the method's call. */
  readonly site: Site;
  /** The tests with `instanceof` that have rejected the error, by the name of their class. */
  readonly classes: Map<string, ClassTest>;
  /** The fields that code has looked for, and that the error lacks. */
  readonly missingFields: Set<PropertyKey>;
}

/** A call that has rejected because of a timeout. */
export interface LostCall extends Pick<Timeout, "method" | "service" | "site"> {
  readonly error: unknown;
  /**
   * The error is `own` without the option `onTimeout`. It is `confirmed` if that option has rethrown bokisim's error, and `converted` if
   * the option has thrown another.
   */
  readonly form: "own" | "converted" | "confirmed";
  /** Whether the caller had a timer or had given a signal, with which it may stop waiting. */
  readonly hasDeadline: boolean;
}

/** V8 lists the functions that await a caller after all synchronous frames, and about 50 of those belong to the simulator. */
const FRAMES_WITH_CALLERS = 120;

export const isCalledByLibrary = (site: Site): boolean => !isOfUser(outsideFilesOf(site)[0] ?? "node:");

const isInstance = Function.prototype[Symbol.hasInstance];

/** Returns only the frame that has called a running function. */
function callerOf(called: AnyFunction): Site {
  const site: Site = {};
  Error.captureStackTrace(site, called);
  return { stack: String(site.stack).split("\n")[1] };
}

export class ExpectedErrors {
  /** The kind of each method's client, if the method has returned and its service lacks `onTimeout`. */
  readonly kinds: Map<string, ClientKind> = new Map();
  /** The run's timeouts that have reached code unconverted, by their error. */
  readonly timeouts: Map<unknown, Timeout> = new Map();
  /** The classes for which a function's `instanceof` has been true. */
  readonly matched: Set<object> = new Set();
  /** The errors that fakes have thrown. They do not count for `matched`, because their requests have usually had no effect. */
  readonly ofFakes: WeakSet<object> = new WeakSet();

  /** Whether the option `onTimeout` has converted a timeout. */
  hasConverted = false;

  readonly lostCalls: LostCall[] = [];
  private readonly hasFaults: boolean;

  constructor(hasFaults: boolean) {
    this.hasFaults = hasFaults;
  }

  /** Returns the stack trace of a starting call with all its callers, if a fault can hit that call. */
  captureCallers(): Site | undefined {
    return this.hasFaults ? captureSite(FRAMES_WITH_CALLERS) : undefined;
  }

  /** One response makes a method a `fetch`, whatever its other results are. */
  noteKind(method: string, kind: ClientKind | undefined): void {
    if (kind !== undefined && this.kinds.get(method) !== "fetch") this.kinds.set(method, kind);
  }

  noteTimeout(error: Error, call: Omit<LostCall, "error" | "form">): void {
    this.lostCalls.push({ ...call, error, form: "own" });
    this.timeouts.set(error, { ...call, classes: new Map(), missingFields: new Set() });
  }

  /** Watches how code examines the timeouts. Every `instanceof` and every read of a field keeps its result. `others` are the scopes of the body and of the fakes. */
  watchDuring<Value>(run: () => Value, others: readonly Scope[]): Value {
    const patches = new Patches();
    const parent: object = Object.getPrototypeOf(OperationError.prototype);
    try {
      this.watchClassTests(patches, others);
      // Unlike a getter, a proxy leaves the result of `"config" in error` as it is.
      const watched = new Proxy(Object.create(parent), {
        get: (target, key, error) => {
          if (!(key in target)) this.timeouts.get(error)?.missingFields.add(key);
          return Reflect.get(target, key, error);
        },
      });
      Reflect.setPrototypeOf(OperationError.prototype, watched);
      return run();
    } finally {
      Reflect.setPrototypeOf(OperationError.prototype, parent);
      patches.restore();
    }
  }

  /** Every subclass of `Error` inherits its `Symbol.hasInstance`, so one replacement sees them all. */
  private watchClassTests(patches: Patches, others: readonly Scope[]): void {
    if (Object.hasOwn(Error, Symbol.hasInstance) || !Object.isExtensible(Error)) return;
    const { timeouts, matched, ofFakes } = this;
    function hasInstance(this: object, value: unknown): boolean {
      const isMatch = isInstance.call(this, value);
      const timeout = timeouts.get(value);
      if (isMatch && isObject(value) && !ofFakes.has(value) && !others.includes(runningScope()!))
        matched.add(this);
      else if (!isMatch && timeout !== undefined) noteClassTest(timeout, this, hasInstance);
      return isMatch;
    }
    patches.define(Error, Symbol.hasInstance, { value: hasInstance });
  }
}

function noteClassTest({ classes, site }: Timeout, type: object, hasInstance: AnyFunction): void {
  const name = String(storedIn(type, "name"));
  if (classes.has(name) || !(name === "TypeError" || name === "AxiosError" || suggestsLostReply(name)))
    return;
  const caller = callerOf(hasInstance);
  const [file] = outsideFilesOf(caller);
  // bokisim and Node.js test errors too, and a library such as p-retry tests for `TypeError` to recognise bugs.
  if (file === undefined || (isOfLibrary(file) && name === "TypeError")) return;
  // If a library has called the fake, the fake is an SDK's transport. The SDK then creates the errors of its classes itself.
  if (isOfLibrary(file) && isCalledByLibrary(site)) return;
  classes.set(name, { type, line: sourceLineOf(caller) });
}
