/** Lets simulated code await cryptography, which Node.js runs in its thread pool. The results are real, and take no simulated time. */

import { promisify, types } from "node:util";
import type { Scope } from "../../../models/async/scope.ts";
import { captureSite, placesOfUser } from "../../../models/system/user-code/source-line.ts";
import type { AnyFunction, Patches } from "../patches.ts";
import { callInWorker } from "./crypto-worker.ts";

/** Unlike an import, this gives Node's own module even if a test runner has mocked it. */
const nodeCrypto = process.getBuiltinModule("node:crypto");

/** Each of these takes a callback, and has a synchronous counterpart. */
export const DERIVATION_NAMES: readonly string[] = ["pbkdf2", "scrypt", "hkdf", "argon2"];

/** These members of `crypto.subtle` do not use the thread pool. */
const IMMEDIATE = ["constructor", "importKey", "exportKey", "getPublicKey"];

const subtle: object = Object.getPrototypeOf(nodeCrypto.webcrypto.subtle);

/** Returns Node's own functions, so that a test's later mock of one can stay in place. */
const originalsOf = (owner: object, names: readonly string[]): ReadonlyMap<string, unknown> =>
  new Map(names.flatMap((name) => (name in owner ? [[name, Reflect.get(owner, name)]] : [])));

const DERIVATIONS = originalsOf(nodeCrypto, DERIVATION_NAMES);
const METHODS = originalsOf(
  subtle,
  Object.getOwnPropertyNames(subtle).filter((name) => !IMMEDIATE.includes(name)),
);

/**
 * A module often saves `promisify(scrypt)` when it loads, which is before a run can replace `scrypt`. This hook makes the saved function
 * use that replacement whenever there is one. A spy that copies the hook gets none, so that `promisify` still calls the spy.
 */
function hookPromisify(name: string, original: AnyFunction): void {
  if (promisify.custom in original || !Object.isExtensible(original)) return;
  function current(...given: unknown[]): unknown {
    const member: AnyFunction = Reflect.get(nodeCrypto, name);
    return (Object.getPrototypeOf(member) === original ? member : original)(...given);
  }
  Object.defineProperties(current, { name: { value: name }, length: { value: original.length } });
  Object.defineProperty(original, promisify.custom, {
    configurable: true,
    get() {
      return this === original ? promisify(current) : undefined;
    },
    set(value) {
      Object.defineProperty(this, promisify.custom, { value, writable: true, configurable: true });
    },
  });
}

for (const [name, original] of DERIVATIONS) hookPromisify(name, original as AnyFunction);

/** The algorithms whose signatures or ciphertexts differ from one call to the next. */
const RANDOMISED = /^(ECDSA|RSA-PSS|RSA-OAEP|ML-DSA)/;

/** The depth of a stack trace that reaches the test's own lines through a library's frames. */
const FRAMES = 50;

/**
 * OpenSSL cannot be seeded. A call with a random result therefore gets a token from the run's stream, and a repeated run gets the same
 * result for it. A test may still hold a key of an earlier run, so the token of a new key also names the lines that have requested it.
 */
function tokenOf({ random }: Scope, method: string, given: readonly unknown[]): string | undefined {
  if (/^(generateKey|encapsulate)/.test(method))
    return [random.uniform(), ...placesOfUser(captureSite(FRAMES))].join();
  const isRandomised = given.some((each) => types.isCryptoKey(each) && RANDOMISED.test(each.algorithm.name));
  return isRandomised && /^(sign|encrypt|wrapKey)$/.test(method) ? String(random.uniform()) : undefined;
}

const namesOf = (value: object | null): string[] =>
  value === null ? [] : [...Object.getOwnPropertyNames(value), ...namesOf(Object.getPrototypeOf(value))];

/** Node.js reads an algorithm's inherited fields and getters, and ignores its methods. A copy to another thread does neither. */
function withOwnFields(value: unknown): unknown {
  if (Object.prototype.toString.call(value) !== "[object Object]") return value;
  const fields = namesOf(value as object).map((name) => [name, Reflect.get(value as object, name)]);
  return Object.fromEntries(
    fields.filter(([name, field]) => name !== "__proto__" && typeof field !== "function"),
  );
}

function callSubtle(scope: Scope, method: string, given: unknown[], real: AnyFunction): unknown {
  queueMicrotask(() => (scope.hasThreadPoolResult = true));
  const reply = callInWorker({
    method,
    given: given.map(withOwnFields),
    token: tokenOf(scope, method, given),
  });
  // Node.js rejects most arguments that cannot be copied before it uses the thread pool.
  if (reply === undefined) return real(...given);
  if ("value" in reply) return Promise.resolve(reply.value);
  const { error, code, cause } = reply;
  if (typeof code === "string") Object.assign(error, { code });
  if (cause !== undefined)
    Object.defineProperty(error, "cause", { value: cause, writable: true, configurable: true });
  Error.captureStackTrace(error);
  return Promise.reject(error);
}

function derive(scope: Scope, name: string, given: unknown[], real: AnyFunction): unknown {
  const callback = given.at(-1);
  if (typeof callback !== "function") return real(...given);
  const key: unknown = Reflect.get(nodeCrypto, `${name}Sync`)(...given.slice(0, -1));
  return process.nextTick(() => {
    scope.hasThreadPoolResult = true;
    callback(null, key);
  });
}

export function simulateCrypto(patches: Patches): void {
  for (const [name, original] of METHODS)
    patches.simulateUnlessMocked(subtle, name, original, (scope, given, real) =>
      callSubtle(scope, name, given, real),
    );
  for (const [name, original] of DERIVATIONS)
    patches.simulateUnlessMocked(nodeCrypto, name, original, (scope, given, real) =>
      derive(scope, name, given, real),
    );
}
