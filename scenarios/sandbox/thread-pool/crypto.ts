/** Lets simulated code await cryptography, which Node.js runs in its thread pool. The results are real, and take no simulated time. */

import nodeCrypto from "node:crypto";
import { types } from "node:util";
import type { Scope } from "../../../models/async/scope.ts";
import type { AnyFunction, Patches } from "../patches.ts";
import { callInWorker } from "./crypto-worker.ts";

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

/** The algorithms whose signatures or ciphertexts differ from one call to the next. */
const RANDOMISED = /^(ECDSA|RSA-PSS|RSA-OAEP|ML-DSA)/;

const isRandom = (method: string, given: readonly unknown[]): boolean =>
  /^(generateKey|encapsulate)/.test(method) ||
  (/^(sign|encrypt|wrapKey)$/.test(method) &&
    given.some((each) => types.isCryptoKey(each) && RANDOMISED.test(each.algorithm.name)));

function callSubtle(scope: Scope, method: string, given: unknown[], real: AnyFunction): unknown {
  // OpenSSL cannot be seeded. A token from the run's stream lets a repeated run get the same random result again.
  const token = isRandom(method, given) ? scope.random.uniform() : undefined;
  const reply = callInWorker({ method, given, token });
  // Node.js rejects most arguments that cannot be copied before it uses the thread pool.
  if (reply === undefined) return real(...given);
  if ("value" in reply) return Promise.resolve(reply.value);
  const { error, code } = reply;
  if (typeof code === "string") Object.assign(error, { code });
  Error.captureStackTrace(error);
  return Promise.reject(error);
}

function derive(name: string, given: unknown[], real: AnyFunction): unknown {
  const callback = given.at(-1);
  if (typeof callback !== "function") return real(...given);
  const key: unknown = Reflect.get(nodeCrypto, `${name}Sync`)(...given.slice(0, -1));
  return process.nextTick(callback, null, key);
}

export function simulateCrypto(patches: Patches): void {
  for (const [name, original] of METHODS)
    if (Reflect.get(subtle, name) === original)
      patches.simulate(subtle, name, (scope, given, real) => callSubtle(scope, name, given, real));
  for (const [name, original] of DERIVATIONS)
    if (Reflect.get(nodeCrypto, name) === original)
      patches.simulate(nodeCrypto, name, (_, given, real) => derive(name, given, real));
}
