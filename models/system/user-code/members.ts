/** Lists the members of a user's object. A spread and `Object.keys` miss the methods and getters of a class. */

/** Tests `hasOwnProperty`, because a test runner can give a program another realm's `Object.prototype`. */
const isBuiltIn = (owner: object | null): boolean =>
  owner === null || owner === Function.prototype || Object.hasOwn(owner, "hasOwnProperty");

/** Whether a value inherits from a class or from another object of the user's. */
export const isInstance = (value: object): boolean => !isBuiltIn(Object.getPrototypeOf(value));

export const isClass = (value: unknown): value is abstract new () => object =>
  typeof value === "function" && /^class\b/.test(Function.prototype.toString.call(value));

const OF_EVERY_FUNCTION = ["length", "name", "prototype", "arguments", "caller"];

/** Returns the names that `Object.keys` misses: inherited members, and the static methods of a class. */
export function inheritedNames(value: object): string[] {
  const names = new Set<string>();
  const first = typeof value === "function" ? value : Object.getPrototypeOf(value);
  for (let owner = first; !isBuiltIn(owner); owner = Object.getPrototypeOf(owner)) {
    const ignored = typeof owner === "function" ? OF_EVERY_FUNCTION : ["constructor"];
    for (const name of Object.getOwnPropertyNames(owner)) if (!ignored.includes(name)) names.add(name);
  }
  for (const name of Object.keys(value)) names.delete(name);
  return [...names];
}

/** Describes a class that was passed in place of an instance. */
export const classWithoutNew = ({ name }: { readonly name: unknown }): string =>
  `${typeof name === "string" && /^[A-Z]/.test(name) ? `the class ${name}` : "a class"}; create an instance with new`;

/** Whether a value is a mock or a spy of Vitest, Jest or Sinon. */
export const isMock = (value: unknown): boolean =>
  typeof value === "function" && ["mock", "isSinonProxy"].some((key) => Object.hasOwn(value, key));
