/**
 * Runs pending microtasks synchronously, so that async code can advance within a step of the kernel.
 *
 * This is the only use of `process._tickCallback`, which Node.js has deprecated (DEP0134) without a replacement. It
 * does nothing inside a microtask, so a simulation with async code must start in a task of the event loop.
 */

import { MessageChannel } from "node:worker_threads";

const runner = (): unknown => (process as { _tickCallback?: unknown })._tickCallback;

/** Runs `process.nextTick` callbacks and microtasks until none is left, and then reports unhandled rejections. */
export function drainMicrotasks(): void {
  (runner() as () => void)();
}

/** Runs code in a new task, in which `drainMicrotasks` works. Rejects if this runtime cannot drain. */
export function inTask<Value>(code: () => Value): Promise<Value> {
  return new Promise((resolve, reject) => {
    // Fake timers replace `setImmediate`, but not message ports.
    const { port1, port2 } = new MessageChannel();
    port1.once("message", () => {
      port1.close();
      try {
        expectDraining();
        resolve(code());
      } catch (error) {
        reject(error);
      }
    });
    port2.postMessage(undefined);
  });
}

function expectDraining(): void {
  let hasRun = false;
  void Promise.resolve().then(() => {
    hasRun = true;
  });
  if (typeof runner() === "function") drainMicrotasks();
  if (!hasRun)
    throw new Error(
      `bokisim cannot run async functions on this runtime (Node.js ${process.version}), because process._tickCallback does not run its microtasks. Use Node.js 26, or write the functions as generators.`,
    );
}
