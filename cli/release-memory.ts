/** Returns the memory that loading a large scenario has left behind. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** A smaller process has too little garbage to be worth a full collection. */
const RESIDENT_BYTES_MIN = 300e6;

/**
 * Collects garbage and shrinks this thread's heap. The thread only waits during a simulation, so V8 would keep
 * the garbage for minutes. After reading two million recorded calls, it amounts to about 170 MB.
 */
export function releaseMemory(): void {
  if (process.memoryUsage.rss() < RESIDENT_BYTES_MIN) return;
  // Node has no other way to request a collection. The flag affects only contexts that are created later.
  setFlagsFromString("--expose-gc");
  const collect: (options: object) => void = runInNewContext("gc");
  setFlagsFromString("--no-expose-gc");
  collect({ type: "major", execution: "sync", flavor: "last-resort" });
}
