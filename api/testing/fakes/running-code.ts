/** Tells whether a function is running, without a wrapper. A test could tell a wrapper from the function. */

import { startOf } from "./identity/internals.ts";
import { sourceOf } from "./identity/method-source.ts";
import type { Method } from "./shapes.ts";

/** V8 lists the async functions that await the running code last, so the limit must exceed the simulator's own frames. */
const FRAMES = 100;

/** Returns the frames of the running code and of the async functions that await it. Source maps do not apply to them. */
export function runningFrames(): readonly NodeJS.CallSite[] {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Error.stackTraceLimit = FRAMES;
  Error.prepareStackTrace = (_, frames) => frames;
  try {
    const { stack } = new Error() as { readonly stack?: unknown };
    return Array.isArray(stack) ? stack : [];
  } finally {
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  }
}

export type FrameTest = (frame: NodeJS.CallSite) => boolean;

/** Recognises the frames of a function by its name and position, because a frame and the inspector identify files differently. */
export function framesOf(given: Method): FrameTest {
  const start = startOf(given);
  if (start === undefined) return () => false;
  const { code, line, column } = start;
  // The inspector points at the parameters, but a frame points at the keywords and the name before them.
  const header = sourceOf(code).indexOf("(");
  return (frame) =>
    frame.getEnclosingLineNumber() === line &&
    [0, header].includes(column - frame.getEnclosingColumnNumber()!) &&
    (frame.getFunctionName() ?? "").endsWith(code.name);
}
