/** Warns if a function awaits a fake's method that returns no promise, such as a bare `vi.fn()`. The real method is probably remote. */

import { type Site, sourceLineOf } from "../../../../models/system/user-code/source-line.ts";
import { isAwaited } from "../../../../scenarios/programs/awaited-calls.ts";

/** A function's first call of a method that has returned plain data immediately. */
export interface SynchronousCall {
  readonly name: string;
  readonly service: string;
  readonly site: Site;
  /** Whether the method is a mock and has returned nothing, as one does that the test has not configured. */
  readonly isBareMock: boolean;
}

export function awaitedStubWarning({ name, site, isBareMock }: SynchronousCall): string | undefined {
  if (!isAwaited(site, isBareMock)) return undefined;
  const remedy = isBareMock
    ? "give the mock an async implementation, as in vi.fn(async () => {})"
    : "make the fake's method async";
  return `${name}(...) gets no faults, because it returns no promise, although the code in ${sourceLineOf(site)} waits for it. If the real method is asynchronous, ${remedy}. Otherwise, do not await or return its result.`;
}
