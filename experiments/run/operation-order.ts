/** The order of operations in tables and charts. It does not depend on which operation a run saw first. */

/** The standard operations: an application's requests, then queue operations, then log operations. */
const FIRST = [
  "request",
  "push",
  "pop",
  "delivery",
  "append",
  "readPrev",
  "readNext",
  "readNextBlock",
  "checkTail",
  "setAuxData",
  "trim",
];

/** Sorts the standard operations first, then the others alphabetically, such as `request compose_post`. */
export function inOrder(operations: readonly string[]): string[] {
  const rank = (operation: string): number => {
    const place = FIRST.indexOf(operation);
    return place < 0 ? FIRST.length : place;
  };
  return [...operations].sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : a > b ? 1 : 0));
}

/** Sorts records by their operation, in the same order. */
export function inOrderOf<Of extends { readonly operation: string }>(all: readonly Of[]): Of[] {
  const names = inOrder(all.map(({ operation }) => operation));
  return [...all].sort((a, b) => names.indexOf(a.operation) - names.indexOf(b.operation));
}
