/** Warns if a function awaits a fake's method that returns no promise, such as a bare `vi.fn()`. The real method is probably remote. */

import { isMock } from "../../../../models/system/user-code/members.ts";
import { captureSite, type Site, sourceLineOf } from "../../../../models/system/user-code/source-line.ts";
import { isAwaited } from "../../../../scenarios/programs/awaited-calls.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { sourceOf } from "../identity/method-source.ts";
import { isBuiltIn, isObject, type Method, methodsOf } from "../shapes.ts";

/** A function's first call of a method that has returned plain data immediately. */
export interface SynchronousCall {
  readonly name: string;
  readonly service: string;
  readonly site: Site;
  /** Whether the method is a mock that has returned nothing, which is what an unconfigured mock does. */
  readonly isBareMock: boolean;
}

interface Call {
  readonly method: Method;
  readonly given: readonly unknown[];
  readonly result: unknown;
}

/** The stack trace must reach the `await` of a helper that calls the method. */
const FRAMES = 30;

/** Real clients often have such a synchronous method, which code awaits without need. */
const CLEAN_UP = /\.(release|close|end|destroy|disconnect)$/;

function mayBeRemote(name: string, { method, given, result }: Call): boolean {
  if (CLEAN_UP.test(name) && given.length === 0) return false;
  // A name with parentheses is that of a handle's method, such as `db.table().where`. Most of those only build a request.
  if (name.includes("()") && !isMock(method)) return false;
  // Code often awaits a synchronous method that returns a handle.
  if (isObject(result) && (isProxy(result) || (!isBuiltIn(result) && methodsOf(result).length > 0)))
    return false;
  // A cache may return a promise only if it lacks the value.
  return isMock(method) || !/\bPromise\b/.test(sourceOf(method));
}

export class SynchronousCalls {
  readonly byName: Map<string, SynchronousCall> = new Map();

  note({ name, service }: Pick<SynchronousCall, "name" | "service">, call: Call): void {
    if (this.byName.has(name) || !mayBeRemote(name, call)) return;
    const isBareMock = call.result === undefined && isMock(call.method);
    this.byName.set(name, { name, service, site: captureSite(FRAMES), isBareMock });
  }
}

export function awaitedStubWarning({ name, site, isBareMock }: SynchronousCall): string | undefined {
  // Code such as `return logger.warn(...)` only leaves its function early.
  const isLogger = /\.(log|trace|debug|info|warn|error|fatal)$/.test(name);
  if (!isAwaited(site, isBareMock && !isLogger)) return undefined;
  const remedy = isBareMock
    ? "give the mock an async implementation, as in vi.fn(async () => {})"
    : "make the fake's method async";
  return `${name}(...) gets no faults, because it returns no promise, although the code in ${sourceLineOf(site)} waits for it. If the real method is asynchronous, ${remedy}. Otherwise, do not await or return its result.`;
}
