/** The shapes of users' functions, and of what those return. */

import { conform, type Place, type Shape, tagOf, tolerating } from "./shape.ts";

export type Callback = (...args: unknown[]) => unknown;

/** A function whose result its caller checks, such as a generator function. */
export const method = (expected: string): Shape => ({
  expected,
  matches: (value) => typeof value === "function",
  read: (given: Callback, { holder }) => given.bind(holder),
});

/** A function that is replaced by one that checks each result. `resultOf` may inspect the user's function. */
export const callback = (expected: string, resultOf: Shape | ((given: Callback) => Shape)): Shape => ({
  ...method(expected),
  read(given: Callback, { owner, path, holder }) {
    const result = typeof resultOf === "function" ? resultOf(given) : resultOf;
    // Never quiet, because some callbacks run only on worker threads.
    const at: Place = { owner, path: `${path}()` };
    return (...args: unknown[]) => {
      const value = given.apply(holder, args);
      // A later rejection would hide the error about the promise.
      if (value instanceof Promise && !result.matches(value)) value.catch(() => {});
      return conform(result, value, at);
    };
  },
});

/** Whether the function that returned this value has not run to its end. */
export const isUnfinished = (value: unknown): boolean =>
  typeof value === "object" && /^(Promise|Generator|AsyncGenerator)$/.test(tagOf(value));

/** Any result of a function that is neither async nor a generator. */
export const finished = (expected: string): Shape => ({ expected, matches: (value) => !isUnfinished(value) });

/** An async function without `await` does all its work before it returns, so its effects come in time. */
export const forEffect = (given: Callback, shape: Shape): Shape =>
  tolerating(
    shape,
    (value) =>
      typeof value === "string" ||
      (value instanceof Promise && tagOf(given) === "AsyncFunction" && !/\bawait\b/.test(String(given))),
  );
