/** What operations are called. By itself, because threads that simulate need no more of how scenarios are read. */

/** What all requests together are measured as; those of a kind, where there are several, have its name behind it. */
export const ALL_REQUESTS = "request";

const HANDLER = "handler ";

/** What the handlers of a function take, from call to result, where a measurement or an expectation is of that. */
export function handlerOperation(name: string): string {
  return `${HANDLER}${name}`;
}

export function isHandler(operation: string): boolean {
  return operation.startsWith(HANDLER);
}

/** What a workload of the log measures. `haveCalls`: each operation is a call of its own, which is measured from outside as well. */
export function operationsOfClients(
  name: string,
  mix: Readonly<Record<string, number | undefined>>,
  haveCalls: boolean,
): string[] {
  const asked = Object.keys(mix).filter((operation) => (mix[operation] ?? 0) > 0);
  // What a pop takes is also measured from the beginning of its push.
  return [...asked, ...(asked.includes("pop") ? ["delivery"] : []), ...(haveCalls ? [`call ${name}`] : [])];
}
