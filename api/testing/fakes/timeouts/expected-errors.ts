/** Collects one run's evidence that code expects a real client's error where a fake without `onTimeout` gives bokisim's own. */

import { placesOfUser, type Site } from "../../../../models/system/user-code/source-line.ts";
import { type AnyFunction, Patches } from "../../../../scenarios/sandbox/patches.ts";
import { isObject, storedIn } from "../shapes.ts";
import { AXIOS, type ErrorClass, type ErrorForm, formsOfResult, isOfLostReply } from "./error-forms.ts";

/** An `instanceof` in the user's code that has rejected a timeout of `method`. */
export interface ClassTest {
  readonly method: string;
  readonly type: ErrorClass;
  /** Identifies the test in every run, even if each call defines the class again. */
  readonly place: string;
}

/** `axios.isAxiosError` and the retry plugins of axios read these fields, which bokisim's error lacks. */
const FIELDS_OF_AXIOS: readonly PropertyKey[] = ["isAxiosError", "config", "request"];

const isInstance = Function.prototype[Symbol.hasInstance];

/** Returns the file and the line that have called a running function, unless they belong to a library or to bokisim. */
function callerInUsersCode(called: AnyFunction): string | undefined {
  const site: Site = {};
  Error.captureStackTrace(site, called);
  return placesOfUser({ stack: String(site.stack).split("\n")[1] })[0];
}

export class ExpectedErrors {
  /** The forms that each method's results suggest. */
  readonly forms: Map<string, readonly ErrorForm[]> = new Map();
  readonly missedTests: ClassTest[] = [];
  /** The places of the class tests that an error has passed. A fake's own error does not count, because it is no lost reply. */
  readonly passedTests: Set<string> = new Set();
  /** The methods on whose timeouts code has looked for a field of axios. */
  readonly readLikeAxios: Set<string> = new Set();
  /** The errors that fakes have thrown. */
  readonly ofFakes: WeakSet<object> = new WeakSet();
  private readonly methods = new WeakMap<object, string>();

  noteResult(method: string, value: unknown): void {
    const forms = formsOfResult(method, value);
    if (forms.length > 0) this.forms.set(method, forms);
  }

  noteTimeout(method: string, error: Error): void {
    this.methods.set(error, method);
    if (this.forms.get(method) !== AXIOS) return;
    // Unlike a getter, a proxy leaves the result of `"config" in error` as it is.
    const watched = new Proxy(Object.create(Object.getPrototypeOf(error)), {
      get: (target, key, receiver) => {
        if (FIELDS_OF_AXIOS.includes(key)) this.readLikeAxios.add(method);
        return Reflect.get(target, key, receiver);
      },
    });
    Object.setPrototypeOf(error, watched);
  }

  /** Every subclass of `Error` inherits its `Symbol.hasInstance`, so one replacement sees them all. It changes no result. */
  watchDuring<Value>(run: () => Value): Value {
    if (Object.hasOwn(Error, Symbol.hasInstance) || !Object.isExtensible(Error)) return run();
    const noteTest = this.noteTest.bind(this);
    const patches = new Patches();
    function hasInstance(this: ErrorClass, value: unknown): boolean {
      const hasPassed = isInstance.call(this, value);
      if (isObject(value)) noteTest(this, value, hasPassed, hasInstance);
      return hasPassed;
    }
    patches.set(Error, Symbol.hasInstance, hasInstance);
    try {
      return run();
    } finally {
      patches.restore();
    }
  }

  private noteTest(type: ErrorClass, value: object, hasPassed: boolean, called: AnyFunction): void {
    const method = this.methods.get(value);
    if (hasPassed ? this.ofFakes.has(value) : method === undefined) return;
    const name = String(storedIn(type, "name"));
    if (name !== "TypeError" && !isOfLostReply(name)) return;
    const line = callerInUsersCode(called);
    // A library tests every error for its own classes, although it creates those itself.
    if (line === undefined) return;
    const place = `${name} ${line}`;
    if (hasPassed) this.passedTests.add(place);
    else this.missedTests.push({ method: method!, type, place });
  }
}
