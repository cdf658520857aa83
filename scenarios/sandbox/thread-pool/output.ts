/** Lets a logger such as pino write to the standard output, which it does with an asynchronous call of `node:fs`. */

import type { Patches } from "../patches.ts";

/** Unlike an import, this gives Node's own module even if a test runner has mocked it. */
const fs = process.getBuiltinModule("node:fs");
const { write, writeSync } = fs;

const OUTPUTS: readonly unknown[] = [1, 2];
const pause = new Int32Array(new SharedArrayBuffer(4));

/** A full pipe refuses a write. The logger would retry with a timer, which would make the run depend on the pipe's reader. */
function writeWhenReady(given: unknown[]): number {
  for (;;)
    try {
      return Reflect.apply(writeSync, fs, given);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
      Atomics.wait(pause, 0, 0, 1);
    }
}

export function simulateOutput(patches: Patches): void {
  patches.simulateUnlessMocked(fs, "write", write, (_, given, real) => {
    const callback = given.at(-1);
    if (!OUTPUTS.includes(given[0]) || typeof callback !== "function") return real(...given);
    try {
      return process.nextTick(callback, null, writeWhenReady(given.slice(0, -1)), given[1]);
    } catch (error) {
      // Node.js throws for invalid arguments, and passes only the system's errors to the callback.
      if ((error as NodeJS.ErrnoException).errno === undefined) throw error;
      return process.nextTick(callback, error, 0, given[1]);
    }
  });
}
