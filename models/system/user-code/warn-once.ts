/** Warnings for programs that use the library. They go through Node, so a program can handle or silence them. */

const emitted = new Set<string>();

/**
 * Emits a process warning of the type `BokisimWarning`, once per thread and `key`. `message` is a function,
 * because function code may repeat a mistake in each of millions of calls.
 */
export function warnOnce(key: string, message: () => string): void {
  if (emitted.has(key)) return;
  emitted.add(key);
  // The worker of `bokisim play` has no `process`.
  globalThis.process?.emitWarning(message(), "BokisimWarning");
}
