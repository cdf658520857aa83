/** Lets simulated code await cryptography, which Node.js runs in its thread pool. The results are real, and take no simulated time. */

import { types } from "node:util";
import type { Scope } from "../../../models/async/scope.ts";
import { captureSite, placesOfUser } from "../../../models/system/user-code/source-line.ts";
import type { AnyFunction, Patches } from "../patches.ts";
import { callInWorker } from "./crypto-worker.ts";
import { hookPromisify } from "./saved-promisify.ts";

/** Unlike an import, this gives Node's own module even if a test runner has mocked it. */
const nodeCrypto = process.getBuiltinModule("node:crypto");

/** These functions use the thread pool if they get a callback. Each also has a synchronous form. */
export const THREAD_POOL_NAMES: readonly string[] = [
  "pbkdf2",
  "scrypt",
  "hkdf",
  "argon2",
  "sign",
  "verify",
  "encapsulate",
  "decapsulate",
  "diffieHellman",
  "generateKey",
  "generateKeyPair",
  "generatePrime",
  "checkPrime",
];

/** These members of `crypto.subtle` do not use the thread pool. */
const IMMEDIATE = ["constructor", "importKey", "exportKey", "getPublicKey"];

const subtle: object = Object.getPrototypeOf(nodeCrypto.webcrypto.subtle);

/** Returns Node's own functions, so that a test's later mock of one can stay in place. */
const originalsOf = (owner: object, names: readonly string[]): ReadonlyMap<string, unknown> =>
  new Map(names.flatMap((name) => (name in owner ? [[name, Reflect.get(owner, name)]] : [])));

const FUNCTIONS = originalsOf(nodeCrypto, THREAD_POOL_NAMES);
const METHODS = originalsOf(
  subtle,
  Object.getOwnPropertyNames(subtle).filter((name) => !IMMEDIATE.includes(name)),
);

for (const name of [...FUNCTIONS.keys(), "randomBytes", "randomInt", "randomFill"])
  hookPromisify(nodeCrypto, name);

/** The algorithms whose signatures or ciphertexts differ from one call to the next. */
const RANDOMISED = /^(ECDSA|RSA-PSS|RSA-OAEP|ML-DSA)/;

/** The depth of a stack trace that reaches the test's own lines through a library's frames. */
const FRAMES = 50;

/**
 * OpenSSL cannot be seeded. A call with a random result therefore gets a token from the run's stream, and a repeated run gets the same
 * result for it. A test may still hold a key of an earlier run, so the token of a new key also names the lines that have requested it.
 */
function tokenOf({ random }: Scope, method: string, given: readonly unknown[]): string | undefined {
  if (/^(generate|encapsulate)/.test(method))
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
  const token = tokenOf(scope, method, given);
  const outcome = callInWorker({ owner: "subtle", method, given: given.map(withOwnFields), token });
  // Node.js rejects most arguments that cannot be copied before it uses the thread pool.
  if (outcome === undefined) return real(...given);
  return "value" in outcome ? Promise.resolve(outcome.value) : Promise.reject(outcome.error);
}

/** A `Buffer` crosses threads as a `Uint8Array`, also in a field of a result such as a pair of keys. */
function withBuffers(value: unknown): unknown {
  if (types.isUint8Array(value)) return Buffer.from(value);
  if (Object.prototype.toString.call(value) !== "[object Object]") return value;
  return Object.fromEntries(Object.entries(value as object).map(([name, each]) => [name, withBuffers(each)]));
}

/** Calls the synchronous form of a function of `node:crypto`. A random result comes from the worker thread, whose cache gives a repeated run the same bytes. */
function resultOf(scope: Scope, name: string, given: unknown[]): unknown {
  const method = `${name}Sync` in nodeCrypto ? `${name}Sync` : name;
  const token = name === "sign" ? String(scope.random.uniform()) : tokenOf(scope, name, given);
  const outcome =
    token === undefined
      ? undefined
      : callInWorker({ owner: "module", method, given: given.map(withOwnFields), token });
  if (outcome === undefined) return Reflect.get(nodeCrypto, method)(...given);
  if ("error" in outcome) throw outcome.error;
  return withBuffers(outcome.value);
}

function callWithCallback(scope: Scope, name: string, given: unknown[], real: AnyFunction): unknown {
  const callback = given.at(-1);
  if (typeof callback !== "function") return real(...given);
  const result = resultOf(scope, name, given.slice(0, -1));
  return process.nextTick(() => {
    scope.hasThreadPoolResult = true;
    callback(null, ...(name === "generateKeyPair" ? Object.values(result as object) : [result]));
  });
}

export function simulateCrypto(patches: Patches): void {
  for (const [name, original] of METHODS)
    patches.simulateUnlessMocked(subtle, name, original, (scope, given, real) =>
      callSubtle(scope, name, given, real),
    );
  for (const [name, original] of FUNCTIONS)
    patches.simulateUnlessMocked(nodeCrypto, name, original, (scope, given, real) =>
      callWithCallback(scope, name, given, real),
    );
}
