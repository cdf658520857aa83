/** Clocks and random numbers that depend only on the running scope. */

import nodeCrypto from "node:crypto";
import { runningScope, type Scope } from "../../models/async/scope.ts";
import { isMock } from "../../models/system/user-code/members.ts";
import { captureSite } from "../../models/system/user-code/source-line.ts";
import { warnOnce } from "../../models/system/user-code/warn-once.ts";
import { MILLISECOND, SECOND } from "../../sim/units.ts";
import type { AnyFunction, Patches, Simulated } from "./patches.ts";

/** The date at virtual time 0. */
const EPOCH_MILLIS = Date.UTC(2025, 0, 1);
/** Code that reads the clock this often at one instant is waiting for it to advance, which it never will. */
const READINGS_MAX = 1_000_000;

let readings = 0;
let lastNanos = 0;

function nanosOf(scope: Scope): number {
  readings = scope.nowNanos === lastNanos ? readings + 1 : 0;
  lastNanos = scope.nowNanos;
  if (readings <= READINGS_MAX) return scope.nowNanos;
  readings = 0;
  scope.misuse(
    "waits for the clock in a loop, but simulated time passes only while code awaits an operation or a timer",
    captureSite(),
  );
  throw new Error("simulated time is not advancing");
}

const millisOf = (scope: Scope): number => EPOCH_MILLIS + Math.floor(nanosOf(scope) / MILLISECOND);

export function simulateClocks(patches: Patches): void {
  patches.simulate(Date, "now", millisOf);
  const date = new Proxy(Date, {
    construct(real, given, target) {
      const scope = given.length === 0 ? runningScope() : undefined;
      return Reflect.construct(
        real,
        scope === undefined ? given : [millisOf(scope)],
        target === date ? real : target,
      );
    },
    apply: (): string => String(new date()),
  }) as DateConstructor;
  patches.set(globalThis, "Date", date);
  patches.set(Object.getPrototypeOf(new date(0)), "constructor", date);
  patches.simulate(performance, "now", (scope) => nanosOf(scope) / MILLISECOND);
  const { timeOrigin } = performance;
  patches.define(performance, "timeOrigin", {
    get: () => (runningScope() === undefined ? timeOrigin : EPOCH_MILLIS),
  });
  patches.simulate(process, "uptime", (scope) => nanosOf(scope) / SECOND);
  patches.simulate(process.hrtime, "bigint", (scope) => BigInt(nanosOf(scope)));
  patches.simulate(process, "hrtime", (scope, [[seconds, nanos] = [0, 0]]) => {
    const elapsed = nanosOf(scope) - seconds * SECOND - nanos;
    return [Math.floor(elapsed / SECOND), elapsed % SECOND];
  });
  // A build of Node.js may lack `Temporal` or `Intl`, and a test may have replaced them with stubs.
  if (typeof globalThis.Temporal?.Instant === "function") simulateTemporal(patches);
  if (typeof Intl === "object") simulateDateFormats(patches);
}

function simulateTemporal(patches: Patches): void {
  const instantOf = (scope: Scope): Temporal.Instant =>
    new Temporal.Instant(BigInt(EPOCH_MILLIS) * BigInt(MILLISECOND) + BigInt(nanosOf(scope)));
  const zonedOf = (scope: Scope, [zone = Temporal.Now.timeZoneId()]: string[]): Temporal.ZonedDateTime =>
    instantOf(scope).toZonedDateTimeISO(zone);
  patches.simulate(Temporal.Now, "instant", instantOf);
  patches.simulate(Temporal.Now, "zonedDateTimeISO", zonedOf);
  for (const type of ["DateTime", "Date", "Time"] as const)
    patches.simulate(Temporal.Now, `plain${type}ISO`, (scope, given) =>
      zonedOf(scope, given)[`toPlain${type}`](),
    );
}

/** Without an argument, `format` and `formatToParts` of `Intl.DateTimeFormat` read the clock. */
function simulateDateFormats(patches: Patches): void {
  // Fake timers install a class that reads their clock. Its prototype inherits from the real one.
  const current: object = Intl.DateTimeFormat?.prototype ?? {};
  const prototype: object = "clock" in Intl ? Object.getPrototypeOf(current) : current;
  // A mock or a polyfill of the class may lack this getter, and then stays as it is.
  const get = Object.getOwnPropertyDescriptor(prototype, "format")?.get;
  if (get === undefined) return;
  if (prototype !== current) patches.set(Intl, "DateTimeFormat", prototype.constructor);
  patches.simulate(prototype, "formatToParts", (scope, [date = millisOf(scope)], real) => real(date));
  patches.define(prototype, "format", {
    get(): unknown {
      const format = get.call(this) as Intl.DateTimeFormat["format"];
      // During a run, `Date.now` returns simulated time.
      return (date: Date | number = Date.now()): string => format(date);
    },
  });
}

let onFill: ((bytes: Uint8Array) => void) | undefined;

/** The listener gets each buffer of random bytes before the simulated code does, and may change it. */
export function watchRandomBytes(listener: typeof onFill): void {
  onFill = listener;
}

function fill<View extends ArrayBufferView>({ random }: Scope, view: View): View {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  for (let i = 0; i < bytes.length; i++) bytes[i] = random.below(256);
  onFill?.(bytes);
  return view;
}

/** Returns a version 4 UUID. */
const uuidOf = ({ random }: Scope): string =>
  "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx".replaceAll(/[xy]/g, (digit) =>
    (digit === "x" ? random.below(16) : 8 + random.below(4)).toString(16),
  );

/** Returns a version 7 UUID, which starts with the time. */
function timedUuidOf(scope: Scope): string {
  const time = millisOf(scope).toString(16).padStart(12, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-7${uuidOf(scope).slice(15)}`;
}

const { randomFill, randomFillSync } = process.getBuiltinModule("node:crypto");

function fillWithCallback(scope: Scope, given: Parameters<AnyFunction>, real: AnyFunction): unknown {
  const callback = given.at(-1);
  if (typeof callback !== "function") return real(...given);
  const [buffer, offset = 0, size] = given.slice(0, -1);
  // This call only validates the arguments.
  randomFillSync(buffer, offset, size);
  const view = ArrayBuffer.isView(buffer) ? buffer : new Uint8Array(buffer);
  const unit: number = buffer.BYTES_PER_ELEMENT ?? 1;
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  fill(scope, bytes.subarray(offset * unit, size === undefined ? undefined : (offset + size) * unit));
  return process.nextTick(() => {
    scope.hasThreadPoolResult = true;
    callback(null, buffer);
  });
}

export const CRYPTO_NAMES: readonly string[] = [
  "randomUUID",
  "randomUUIDv7",
  "randomBytes",
  "randomFill",
  "randomInt",
];

const ignoredMock = (name: string): string =>
  `A run replaces ${name}, so simulated code does not call the mock or spy that was installed before the run. Install it in the test's body.`;

export function simulateRandomness(patches: Patches): void {
  function simulate(owner: object, name: string, simulated: Simulated): void {
    const isMocked = isMock(Reflect.get(owner, name));
    patches.simulate(owner, name, (scope, given, real) => {
      if (isMocked) warnOnce(`a mock of ${name}`, () => ignoredMock(owner === Math ? "Math.random" : name));
      return simulated(scope, given, real);
    });
  }
  simulate(Math, "random", ({ random }) => random.uniform());
  simulate(nodeCrypto.webcrypto, "randomUUID", uuidOf);
  simulate(nodeCrypto.webcrypto, "getRandomValues", (scope, [view]) => fill(scope, view));
  simulate(nodeCrypto, "randomUUID", uuidOf);
  // Node.js 26.0 has no `randomUUIDv7`.
  if ("randomUUIDv7" in nodeCrypto) simulate(nodeCrypto, "randomUUIDv7", timedUuidOf);
  simulate(nodeCrypto, "randomBytes", (scope, [size, callback]) => {
    const bytes = fill(scope, Buffer.alloc(size));
    return callback === undefined ? bytes : scope.post(() => callback(null, bytes));
  });
  patches.simulateUnlessMocked(nodeCrypto, "randomFill", randomFill, fillWithCallback);
  simulate(nodeCrypto, "randomInt", (scope, given) => {
    const [max, min = 0] = given.filter((each) => typeof each === "number").reverse() as [number, number?];
    const value = min + Math.floor(scope.random.uniform() * (max - min));
    return typeof given.at(-1) === "function" ? scope.post(() => given.at(-1)(undefined, value)) : value;
  });
}
