/** Lets a wrapper choose the value of a promise that is resolved with it. For all other code, the wrapper has no `then`. */

import type { Method } from "../shapes.ts";

export type Trap = NonNullable<ProxyHandler<Method>["get"]>;

/**
 * Whether V8 has run a trap to resolve a promise. A resolver's frame has neither a name nor a position, and the result of a handler
 * is resolved directly by the microtask queue.
 */
function isInResolver(trap: Trap): boolean {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const capture: { readonly stack?: NodeJS.CallSite[] } = {};
  try {
    Object.assign(Error, { prepareStackTrace: (_: Error, frames: unknown) => frames, stackTraceLimit: 1 });
    Error.captureStackTrace(capture, trap);
    const [frame] = capture.stack!;
    if (frame === undefined || frame.getFileName() === "node:internal/process/task_queues") return true;
    return !frame.getLineNumber() && (frame.getFunctionName() ?? "runMicrotasks") === "runMicrotasks";
  } catch {
    // `Error` is frozen under `node --frozen-intrinsics`.
    return false;
  } finally {
    Reflect.set(Error, "prepareStackTrace", prepareStackTrace);
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  }
}

/**
 * Returns the `get` trap of a wrapper. `choose` runs in a microtask of the promise, and may return the wrapper again. `read` returns
 * the other members.
 */
export function adoptingTrap(choose: () => Method, read: Trap = Reflect.get): Trap {
  let isResolving = false;
  function then(resolve: Method): void {
    const value = choose();
    isResolving = true;
    resolve(value);
    isResolving = false;
  }
  const trap: Trap = (target, key, self) =>
    key === "then" && !isResolving && !(key in target) && isInResolver(trap) ? then : read(target, key, self);
  return trap;
}
