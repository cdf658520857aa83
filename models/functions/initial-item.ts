/**
 * An item that a test has given as an object, until its first update. A workflow library keeps a value in the attribute
 * `V`, whereas `ask` uses the attributes themselves. Either may be the first to use the item, so it has both forms.
 */
export class InitialItem {
  readonly [attribute: string]: unknown;

  constructor(attributes: object) {
    // An assignment would lose an attribute named `__proto__`.
    Object.defineProperties(this, Object.getOwnPropertyDescriptors({ ...attributes }));
  }

  get V(): Record<string, unknown> {
    return { ...this };
  }
}
