/**
 * The names of measured operations. They have their own module so that simulation threads need not load the
 * scenario parser.
 */

/**
 * The operation that measures all requests together. Each kind of request is also measured as `request NAME`.
 */
export const ALL_REQUESTS = "request";

/** Whether an operation measures one kind of request. */
export const isKindOfRequest = (operation: string): boolean => operation.startsWith(`${ALL_REQUESTS} `);

/** The operations of Boki's log, in the order of tables. */
export const LOG_OPERATIONS: readonly string[] = [
  "append",
  "readPrev",
  "readNext",
  "readNextBlock",
  "checkTail",
  "setAuxData",
  "trim",
];

const HANDLER = "handler ";

/**
 * Returns the operation that measures a function's handlers from call to result. It is recorded only if a
 * measurement or an expectation names it.
 */
export function handlerOperation(name: string): string {
  return `${HANDLER}${name}`;
}

export function isHandler(operation: string): boolean {
  return operation.startsWith(HANDLER);
}

/**
 * Returns the operations that a workload measures. With `haveCalls`, each operation runs in its own function
 * call, which the client measures too.
 */
export function operationsOfClients(
  name: string,
  mix: Readonly<Record<string, number | undefined>>,
  haveCalls: boolean,
): string[] {
  const asked = Object.keys(mix).filter((operation) => (mix[operation] ?? 0) > 0);
  // `delivery` measures a popped message from the start of its push.
  return [...asked, ...(asked.includes("pop") ? ["delivery"] : []), ...(haveCalls ? [`call ${name}`] : [])];
}

/** The operation that measures the rounds of the log's garbage collection. */
export const COLLECT_OPERATION = "collection round";
