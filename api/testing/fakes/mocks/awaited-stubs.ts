/** Warns if a function awaits a fake's method that returns no promise, such as a bare `vi.fn()`. The real method is probably remote. */

import { isMock } from "../../../../models/system/user-code/members.ts";
import { type Site, sourceLineOf } from "../../../../models/system/user-code/source-line.ts";
import { isAwaited } from "../../../../scenarios/programs/awaited-calls.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { sourceOf } from "../identity/method-source.ts";
import { isBuiltIn, isObject, type Method, methodsOf } from "../shapes.ts";

/** A function's first call of a method that has returned plain data immediately. */
export interface SynchronousCall {
  readonly name: string;
  readonly service: string;
  readonly site: Site;
  /** Whether the method is a mock and has returned nothing, as one does that the test has not configured. */
  readonly isBareMock: boolean;
}

/** Code often awaits a handle without need, and also a method of a handle, such as a connection's `release`. */
export function mayBeRemote(name: string, method: Method, result: unknown): boolean {
  if (name.includes("()") && (!isMock(method) || name.endsWith(".release"))) return false;
  if (isObject(result) && (isProxy(result) || (!isBuiltIn(result) && methodsOf(result).length > 0)))
    return false;
  // A cache may return a promise only if it lacks the value.
  return isMock(method) || !/\bPromise\b/.test(sourceOf(method));
}

export function awaitedStubWarning({ name, site, isBareMock }: SynchronousCall): string | undefined {
  // Code such as `return logger.warn(...)` only leaves its function early.
  const isLogger = Object.hasOwn(console, name.split(".").at(-1)!);
  if (!isAwaited(site, isBareMock && !isLogger)) return undefined;
  const remedy = isBareMock
    ? "give the mock an async implementation, as in vi.fn(async () => {})"
    : "make the fake's method async";
  return `${name}(...) gets no faults, because it returns no promise, although the code in ${sourceLineOf(site)} waits for it. If the real method is asynchronous, ${remedy}. Otherwise, do not await or return its result.`;
}
