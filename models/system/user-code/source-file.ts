/** Remembers which module defined a system, so that a failing property test can print its `--load` argument. */

const files = new WeakMap<object, string>();

/** Wraps a function that defines systems, and records the file that each call comes from. */
export function recordingSourceFile<Define extends (...args: never[]) => object>(define: Define): Define {
  function recording(...args: never[]): object {
    const system = define(...args);
    const call: { stack?: string } = {};
    Error.captureStackTrace(call, recording);
    const [, file] = /^\s*at (?:.*? \()?(.+?)(?:\?.*)?:\d+:\d+\)?$/m.exec(String(call.stack)) ?? [];
    // An invalid definition passes through, for the registry to reject.
    if (file !== undefined && typeof system === "object" && system !== null) files.set(system, file);
    return system;
  }
  return recording as Define;
}

/** Returns the path or URL of the module that defined a system. A modified copy of a system has none. */
export const sourceFileOf = (system: object): string | undefined => files.get(system);
