/** The order of operations in every table and chart, whichever a run happened to see first. */

/** Those that people ask of first: all requests of an application, then the log's, as they are asked of it. */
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

/** Known operations first, then everything with its own name: `request compose_post`, `call appends`. */
export function inOrder(operations: readonly string[]): string[] {
  const rank = (operation: string): number => {
    const place = FIRST.indexOf(operation);
    return place < 0 ? FIRST.length : place;
  };
  return [...operations].sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : a > b ? 1 : 0));
}

/** The same of what is known of each operation. */
export function inOrderOf<Of extends { readonly operation: string }>(all: readonly Of[]): Of[] {
  const names = inOrder(all.map(({ operation }) => operation));
  return [...all].sort((a, b) => names.indexOf(a.operation) - names.indexOf(b.operation));
}
