/** Warns if a function awaits a fake's method that returns no promise, such as a bare `vi.fn()`. The real method is probably remote. */

import { isMock } from "../../../../models/system/user-code/members.ts";
import { captureSite, type Site, sourceLineOf } from "../../../../models/system/user-code/source-line.ts";
import { isAwaited } from "../../../../scenarios/programs/awaited-calls.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import { sourceOf } from "../identity/method-source.ts";
import { isBuiltIn, isObject, type Method, methodsOf } from "../shapes.ts";

/** A function's call of a method that has returned plain data immediately. */
export interface SynchronousCall {
  readonly name: string;
  readonly service: string;
  /** The number of the run's earlier calls of this method. */
  readonly index: number;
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

/** A stack trace is too slow for each call of a method in a loop. */
const CALLS_MAX = 8;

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
  readonly all: SynchronousCall[] = [];
  private readonly counts = new Map<string, number>();

  note({ name, service }: Pick<SynchronousCall, "name" | "service">, call: Call): void {
    const index = this.counts.get(name) ?? 0;
    if (index === CALLS_MAX || !mayBeRemote(name, call)) return;
    this.counts.set(name, index + 1);
    const isBareMock = call.result === undefined && isMock(call.method);
    this.all.push({ name, service, index, site: captureSite(FRAMES), isBareMock });
  }
}

function warningFor({ name, site, isBareMock }: SynchronousCall): string | undefined {
  // Code such as `return logger.warn(...)` only leaves its function early.
  const isLogger = /\.(log|trace|debug|info|warn|error|fatal)$/.test(name);
  if (!isAwaited(site, isBareMock && !isLogger)) return undefined;
  const remedy = isBareMock
    ? "give the mock an async implementation, as in vi.fn(async () => {})"
    : "make the fake's method async";
  return `${name}(...) gets no faults, because it returns no promise, although the code in ${sourceLineOf(site)} waits for it. If the real method is asynchronous, ${remedy}. Otherwise, do not await or return its result.`;
}

/** Returns a function that takes the calls of each run of a search, and returns the new warnings. A method gets at most one. */
export function awaitedStubWarnings(): (calls: readonly SynchronousCall[]) => string[] {
  const examinedCounts = new Map<string, number>();
  return (calls) =>
    calls.flatMap((call) => {
      // Most runs repeat the same calls, and reading a stack trace is slow.
      if (call.index < (examinedCounts.get(call.name) ?? 0)) return [];
      const warning = warningFor(call);
      examinedCounts.set(call.name, warning === undefined ? call.index + 1 : CALLS_MAX);
      return warning ?? [];
    });
}
