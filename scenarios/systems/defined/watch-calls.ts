/** Listening to the calls of Node's own functions, which go on as they would. */

import { isUnwatched, unwatched } from "./program-reads.ts";

// biome-ignore lint/suspicious/noExplicitAny: whatever the functions of Node take and return.
export type Anything = any;

/** Told of the arguments before the call. A function that it returns is told of the result, however that is handed over. */
export type Listener = (...given: Anything[]) => unknown;

/** Names that this Node does not have are left out. */
export function watchCalls(place: Anything, names: readonly string[], listen: Listener): void {
  for (const name of names) {
    if (typeof place?.[name] !== "function") continue;
    // A proxy has the properties of the function, such as `realpath.native`.
    place[name] = new Proxy(place[name], {
      apply(called, self, given) {
        const after = quietly(() => listen(...given));
        if (typeof after !== "function") return Reflect.apply(called, self, given);
        const hear = (result: unknown): unknown => {
          quietly(() => after(result));
          return result;
        };
        const done = given.at(-1);
        if (typeof done === "function") {
          const heard = (error: unknown, result: unknown) =>
            error ? done(error) : done(error, hear(result));
          return Reflect.apply(called, self, given.with(-1, heard));
        }
        const result = Reflect.apply(called, self, given);
        return result instanceof Promise ? result.then(hear) : hear(result);
      },
      construct(called, given, derived) {
        quietly(() => listen(...given));
        return Reflect.construct(called, given, derived);
      },
    });
  }
}

/** Noting asks Node as well. */
export function quietly<T>(note: () => T): T | undefined {
  if (isUnwatched()) return undefined;
  try {
    return unwatched(note);
  } catch {
    // Whoever has called with something wrong is told so by Node.
    return undefined;
  }
}
