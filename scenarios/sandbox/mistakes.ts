/** Reports the mistakes of async code, with their source lines: real I/O, and errors that nothing handles. */

import { createHook } from "node:async_hooks";
import { runInThisContext } from "node:vm";
import { runningScope, type Scope } from "../../models/async/scope.ts";
import { showValue } from "../../models/system/operations/show-value.ts";
import { lostListeners } from "../../models/system/user-code/error-details.ts";
import {
  captureSite,
  framesOfUser,
  outsideFilesOf,
  type Site,
} from "../../models/system/user-code/source-line.ts";
import type { AnyFunction, Patches } from "./patches.ts";
import { FRAMES, reportIo, withStreamSite } from "./real-io.ts";
import { clearRealTimers, simulateRealTimer } from "./saved-timers.ts";

/** The types of Node's resources. */
const REAL_IO =
  /^(FSREQ|FILEHANDLE|FSEVENT|STATWATCHER|TCP|UDP|TLS|HTTP|PIPECONNECT|GETADDRINFO|GETNAMEINFO|QUERY|PROCESS|WORKER$)/;
/** These also exist during synchronous calls, so they only locate code that later turns out to be stuck. */
const THREAD_POOL = /^(ZLIB|\w+REQUEST)$/;
const REAL_TIMER = /^(Timeout|Immediate)$/;

function onRealTimer(scope: Scope, type: string, timer: object): void {
  // Vitest does not poll with immediates, and a stack trace would slow down a loop of them.
  const site: Site = type === "Timeout" ? captureSite(FRAMES) : {};
  if (site.stack?.includes("node:internal/util/throttle"))
    scope.misuse(
      "waits in util.throttle, which reads a real clock that bokisim cannot replace; use a throttle that reads Date.now, such as p-throttle",
      site,
    );
  else if (/\/node_modules\/@?vitest\//.test(outsideFilesOf(site)[0] ?? ""))
    scope.misuse(
      "polls with a real timer of Vitest, as expect.poll, vi.waitFor and vi.waitUntil do; use cluster.settle(), or a loop with cluster.sleep(...)",
      site,
    );
  else if (!simulateRealTimer(scope, timer))
    scope.misuse(
      "starts a real timer that bokisim cannot simulate; call the global setTimeout",
      captureSite(FRAMES),
    );
}

const hook = createHook({
  init(_id, type, _cause, resource) {
    const scope = type === "PROMISE" ? undefined : runningScope();
    if (scope === undefined) return;
    if (REAL_IO.test(type)) reportIo(scope, type);
    else if (THREAD_POOL.test(type)) scope.latest = captureSite(FRAMES);
    else if (REAL_TIMER.test(type)) onRealTimer(scope, type, resource);
  },
  trackPromises: false,
});

/** A test may have replaced `fetch` with a fake. */
const realFetch = globalThis.fetch;

/** Jest gives a test file a copy of `process`, whereas Node's own modules, such as its streams, use the original. */
const mainProcess: NodeJS.Process = runInThisContext("process");

function reportUnhandled(scope: Scope, what: string, thrown: unknown): void {
  if (lostListeners.has(thrown as object)) return;
  const site = thrown instanceof Error && framesOfUser(thrown).length > 0 ? thrown : scope.latest;
  scope.misuse(`has ${what}, which would end a real process: ${showValue(thrown)}`, site);
}

/** Runs a callback of the event loop. An exception must not reach Node, which would end the real process. */
export function runCallback(scope: Scope, callback: AnyFunction, given: readonly unknown[] = []): void {
  try {
    callback(...given);
  } catch (error) {
    reportUnhandled(scope, "an uncaught exception", error);
  }
}

/** Returns the function that stops watching. The patches are restored by their owner. */
export function watchForMistakes(patches: Patches): () => void {
  const watchCallbacks = (owner: object, name: string): void =>
    patches.simulate(owner, name, (scope, [callback, ...given], real) => {
      const located = withStreamSite(callback);
      return real(() => runCallback(scope, located, given));
    });
  watchCallbacks(globalThis, "queueMicrotask");
  for (const owner of new Set([process, mainProcess])) {
    watchCallbacks(owner, "nextTick");
    patches.simulate(owner, "emit", (scope, given, real) => {
      if (given[0] !== "unhandledRejection") return real(...given);
      reportUnhandled(scope, "an unhandled rejection", given[1]);
      return true;
    });
  }
  if (globalThis.fetch === realFetch)
    patches.simulate(globalThis, "fetch", (scope) => {
      reportIo(scope, "fetch");
      return new Promise(() => {});
    });
  // These end a wait early on purpose, so an operation that is still running was not forgotten.
  for (const name of ["race", "any"])
    patches.simulate(Promise, name, (scope, given, real) => {
      scope.noteRace();
      return real(...given);
    });
  // A handler on the result would hide an unhandled rejection, or delay the result by a microtask.
  patches.simulate(Promise, "all", (scope, [parts], real) => {
    for (const part of Array.isArray(parts) ? parts : [])
      if (part instanceof Promise) part.catch(() => (scope.mayAbandon = true));
    return real(parts);
  });
  hook.enable();
  return () => {
    hook.disable();
    clearRealTimers();
  };
}
