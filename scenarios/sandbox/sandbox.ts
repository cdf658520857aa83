/**
 * Lets async functions run in a simulation on Node.js (docs/reference/testing.md, "Async functions").
 *
 * A whole run is one synchronous call, and the globals are patched only during that call. Tests that run
 * concurrently therefore never see them.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import nodeCrypto, * as cryptoBindings from "node:crypto";
import timers, * as timerBindings from "node:timers";
import timerPromises, * as timerPromiseBindings from "node:timers/promises";
import { format } from "node:util";
import { knownFunctions } from "../../models/applications/program-registry.ts";
import { runningScope, useSandbox } from "../../models/async/scope.ts";
import { inTurn, OwnStorage, withUserContext } from "./async-context.ts";
import { drainMicrotasks, inTask } from "./microtasks.ts";
import { runCallback, watchForMistakes } from "./mistakes.ts";
import { type AnyFunction, type Builtin, Patches } from "./patches.ts";
import { simulateTimers, TIMER_NAMES } from "./simulated-timers.ts";
import { CRYPTO_NAMES, simulateClocks, simulateRandomness } from "./simulated-values.ts";
import { simulateCompression } from "./thread-pool/compression.ts";
import { simulateCrypto, THREAD_POOL_NAMES } from "./thread-pool/crypto.ts";
import { simulateOutput } from "./thread-pool/output.ts";
import { runLingering } from "./timer-callback.ts";

const BUILTINS: readonly Builtin[] = [
  [timers, timerBindings],
  [timerPromises, timerPromiseBindings],
  [nodeCrypto, cryptoBindings],
];

const storage = new AsyncLocalStorage();

export const isStorageOfUser = (value: object): boolean =>
  value !== storage && !(value instanceof OwnStorage);

/** Runs synchronous code that may simulate async functions. */
export function inSandbox<Value>(code: () => Value): Promise<Value> {
  return inTask(() => {
    const patches = new Patches();
    let stopWatching: (() => void) | undefined;
    try {
      simulateTimers(patches);
      simulateClocks(patches);
      simulateRandomness(patches);
      simulateCrypto(patches);
      simulateCompression(patches);
      simulateOutput(patches);
      patches.syncImports(BUILTINS, [...TIMER_NAMES, ...CRYPTO_NAMES, ...THREAD_POOL_NAMES]);
      const flushConsole = deferConsole(patches);
      stopWatching = watchForMistakes(patches);
      useSandbox({
        run(scope, callback) {
          runLingering(scope.nowNanos);
          inTurn(scope, () => runCallback(scope, callback));
          drainMicrotasks();
        },
        afterRun: flushConsole,
        captureContext(scope) {
          const inCaller = AsyncLocalStorage.snapshot();
          return (inner) => withUserContext(inCaller, scope, inner);
        },
        storage,
      });
      return code();
    } finally {
      useSandbox(undefined);
      // The next run restarts the clock and may reuse a cache, so the pending timers of libraries must fire now.
      runLingering(Infinity);
      stopWatching?.();
      storage.disable();
      patches.restore();
    }
  });
}

/** Like `inSandbox`, but calls the code directly unless a loaded program has an async function. */
export const inSandboxIfNeeded = <Value>(code: () => Value): Value | Promise<Value> =>
  Object.values(knownFunctions()).some(({ isAsync }) => isAsync) ? inSandbox(code) : code();

const FORMATTING = ["log", "info", "warn", "error", "debug"];

/**
 * A test runner's console sends its output with microtasks and real timers, which would look like I/O of the
 * simulated code. Output therefore waits for the returned function, which runs outside any scope.
 */
function deferConsole(patches: Patches): () => void {
  const pending: (() => void)[] = [];
  const flush = (): void => {
    if (pending.length === 0) return;
    for (const print of pending.splice(0)) print();
    drainMicrotasks();
  };
  let isFlushing = false;
  for (const name of [...FORMATTING, "dir", "table", "trace"]) {
    const real = Reflect.get(console, name) as AnyFunction;
    patches.set(console, name, (...given: unknown[]) => {
      // `console.table` calls `console.log`.
      if (isFlushing) return real.apply(console, given);
      // The code may change an object before it is printed.
      const shown = FORMATTING.includes(name) ? [format(...given)] : given;
      pending.push(() => {
        isFlushing = true;
        try {
          real.apply(console, shown);
        } finally {
          isFlushing = false;
        }
      });
      return runningScope() === undefined ? flush() : undefined;
    });
  }
  return flush;
}
