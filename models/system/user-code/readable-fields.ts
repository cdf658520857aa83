/** Reads the fields of a user's object without failing its code. */

/** Like `Object.entries`, but a getter that throws has the value undefined. The user's own code may never read that getter. */
export const readableEntriesOf = (value: object): [string, unknown][] =>
  Object.keys(value).map((key) => {
    try {
      return [key, Reflect.get(value, key)];
    } catch {
      return [key, undefined];
    }
  });

export const readableValuesOf = (value: object): unknown[] =>
  readableEntriesOf(value).map(([, each]) => each);
