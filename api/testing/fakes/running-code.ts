/** Tells whether a function is running, without a wrapper. A test could tell a wrapper from the function. */

import { startOf } from "./identity/internals.ts";
import { sourceOf } from "./identity/method-source.ts";
import type { Method } from "./shapes.ts";

/** V8 lists the async functions that await the running code last, so the limit must exceed the simulator's own frames. */
const FRAMES = 100;

export type AnyFunction = (...given: never[]) => unknown;

/**
 * Returns the frames of the running code and of the async functions that await it, starting with the caller of `callee`. Source
 * maps do not apply to them.
 */
export function runningFrames(
  count: number = FRAMES,
  callee: AnyFunction = runningFrames,
): NodeJS.CallSite[] {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Error.stackTraceLimit = count;
  Error.prepareStackTrace = (_, frames) => frames;
  try {
    const site: { readonly stack?: unknown } = {};
    Error.captureStackTrace(site, callee);
    return Array.isArray(site.stack) ? site.stack : [];
  } finally {
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  }
}

/** A function of the JavaScript engine has no file. */
export const fileOf = (frame: NodeJS.CallSite): string =>
  (frame.getFileName() ?? "").replace(/^file:\/\//, "").replaceAll("\\", "/");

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
