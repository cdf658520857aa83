/** `external(name, create)`: a stand-in that passes each use on to the fake of the current run. */

import { type Activation, activationOf } from "../../models/async/activation.ts";
import { runningScope } from "../../models/async/scope.ts";
import { outputOf } from "../../models/boki/client/log-api.ts";
import type { FunctionSteps } from "../../models/functions/requests.ts";
import { askTest } from "../../models/functions/test-requests.ts";
import { detachedCopy } from "../../models/system/isolation/detached-copy.ts";
import { showValue } from "../../models/system/operations/show-value.ts";
import { type Outcome, tracedCall } from "../../models/system/operations/trace.ts";
import { captureSite } from "../../models/system/user-code/source-line.ts";
import { userCodeError } from "../../models/system/user-code/user-code-error.ts";
import type { Services } from "./services.ts";

/** Undefined between runs. */
let services: Services | undefined;
/** The fakes of the latest run, which the test may still read when the run has ended. */
let fakes = new WeakMap<object, object>();

/** Runs code with new fakes. */
export function withServices<Value>(given: Services, code: () => Value): Value {
  services = given;
  fakes = new WeakMap();
  try {
    return code();
  } finally {
    services = undefined;
  }
}

/**
 * Turns a fake into a simulated service. When a function calls one of the fake's async methods, the call is an operation
 * that gets faults. `create` makes a new fake for each run. The fake survives crashes, and the test reads its state
 * through the returned object.
 */
export function external<Fake extends object>(name: string, create: () => Fake): Fake {
  if (typeof name !== "string" || name === "" || typeof create !== "function")
    throw new TypeError(
      'external() needs a name and a function, as in external("payments", () => new FakePayments())',
    );
  function current(): object {
    const fake = fakes.get(current) ?? create();
    if (Object(fake) !== fake || isThenable(fake))
      throw new TypeError(
        `the function of external("${name}", ...) must return the fake, but it returned ${isThenable(fake) ? "a promise" : showValue(fake)}`,
      );
    fakes.set(current, fake);
    return fake;
  }
  let isCallable = false;
  try {
    isCallable = isFunction(current());
  } catch {
    // `create` may use a variable that has no value until the test runs. A real mistake is thrown again then.
  }
  return standIn({ service: name, name, current, owner: () => undefined }, isCallable) as Fake;
}

/** A fake, or one of its methods or groups of methods. Code may keep its stand-in from one run to the next. */
interface Part {
  /** The name that was given to `external`. */
  readonly service: string;
  /** For example `stripe.charges.create`. */
  readonly name: string;
  current(): object;
  owner(): unknown;
}

const tagOf = (value: unknown): string => Object.prototype.toString.call(value);
const isThenable = (value: unknown): boolean =>
  typeof (value as PromiseLike<unknown> | undefined)?.then === "function";
const isFunction = (value: unknown): boolean => typeof value === "function";
const isAsync = (value: unknown): boolean =>
  tagOf((value as { getMockImplementation?(): unknown } | undefined)?.getMockImplementation?.() ?? value) ===
  "[object AsyncFunction]";
/** A callback or a signal cannot be copied, and is shared. */
const copyOf = <Value>(value: Value): Value => detachedCopy(value, () => {});

/** Whether a value is such a method, or has one within `depth` levels. Lists, maps and dates are data. */
function offers(value: unknown, isMethod: (each: unknown) => boolean, depth = 3): boolean {
  if (depth === 0 || tagOf(value) !== "[object Object]") return isMethod(value);
  for (
    let each = value;
    each !== null && !Object.hasOwn(each as object, "isPrototypeOf");
    each = Object.getPrototypeOf(each)
  )
    for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(each)))
      if (name !== "constructor" && offers(member.value, isMethod, depth - 1)) return true;
  return false;
}

function standIn(part: Part, isCallable = isFunction(part.current())): object {
  const { name, current } = part;
  return new Proxy(isCallable ? () => {} : {}, {
    apply: (_, __, given) => callMethod(part, given),
    get(_, key) {
      const member = (): object => Reflect.get(current(), key);
      const value = member();
      // `bind` and `call` must act on the stand-in, and the members of a mock belong to its library.
      if (typeof key === "symbol" || key in Object.prototype || isCallable || !offers(value, isFunction))
        return value;
      return standIn({ ...part, name: `${name}.${key}`, current: member, owner: current });
    },
    set(_, key, value) {
      if (services !== undefined) return Reflect.set(current(), key, value);
      throw new TypeError(`each run gets a new fake, so set ${name}.${String(key)} in the test's body`);
    },
    has: (_, key) => key in current(),
    deleteProperty: (_, key) => Reflect.deleteProperty(current(), key),
    defineProperty: (_, key, member) => Reflect.defineProperty(current(), key, member),
    ownKeys: () => Reflect.ownKeys(current()),
    getPrototypeOf: () => Reflect.getPrototypeOf(current()),
    getOwnPropertyDescriptor(_, key) {
      const member = Reflect.getOwnPropertyDescriptor(current(), key);
      return member && { ...member, configurable: true };
    },
  });
}

function callMethod(part: Part, given: unknown[]): unknown {
  const { name, current, owner } = part;
  const call = (inputs: unknown[]): unknown => Reflect.apply(current() as () => unknown, owner(), inputs);
  const handleOf = (handle: () => unknown): object =>
    standIn({ ...part, name: `${name}()`, current: handle as () => object });
  const scope = runningScope();
  const activation = scope && activationOf(scope);
  if (activation !== undefined && services === undefined)
    throw userCodeError(
      `${name}(...) belongs to external(...), which works only in runOnce and checkEveryFault`,
    );
  if (activation !== undefined && (isAsync(current()) || services!.asyncNames.has(name))) {
    services!.hasOperations.set(part.service, true);
    const inputs = copyOf(given);
    return operate(activation, name, given, async () => {
      const value = await call(inputs);
      return offers(value, isAsync) ? handleOf(() => value) : copyOf(value);
    });
  }
  if (activation !== undefined && !services!.hasOperations.has(part.service))
    services!.hasOperations.set(part.service, false);
  const result = call(given);
  if (isThenable(result)) {
    if (activation !== undefined) services!.asyncNames.add(name);
    return result;
  }
  if (!offers(result, isFunction)) return result;
  // A module may keep a handle such as `db.collection("users")`, so each run repeats the call.
  const results = new WeakMap<object, unknown>([[fakes, result]]);
  return handleOf(() => results.get(fakes) ?? results.set(fakes, call(given)).get(fakes));
}

function operate(
  activation: Activation,
  name: string,
  given: unknown[],
  method: () => Promise<unknown>,
): Promise<unknown> {
  const { scope } = activation;
  if (!scope.admits(name)) return new Promise(() => {});
  function* steps(): FunctionSteps<unknown> {
    const reply = yield* askTest({ op: "external", name, send: (nanos) => services!.send(method, nanos) });
    const outcome = outputOf(reply, name) as Outcome;
    if ("error" in outcome) throw outcome.error;
    return outcome.value;
  }
  const operation = tracedCall()?.operation(name, given);
  const traced = operation === undefined ? steps() : tracedCall()!.follow(operation, steps() as never);
  return scope.promise(name, operation?.site ?? captureSite(), (settle) =>
    activation.drive(traced as FunctionSteps<unknown>, settle),
  );
}
