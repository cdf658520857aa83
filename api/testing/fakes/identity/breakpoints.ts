/**
 * Gains access to the variables of a function, through a breakpoint at its start. The inspector has no other way to change a
 * closure's variable. The breakpoint's condition creates an evaluator and is false, so nothing pauses.
 */

import type { Debugger } from "node:inspector";
import timers from "node:timers";
import { post, withIdOf } from "./inspector.ts";

/** Evaluates source text inside one call of a function, even after that call has returned. */
export type Evaluator = (source: string) => unknown;

const condition = "void globalThis.bokisimCalls?.push(function () { return eval(arguments[0]); })";
const globals = globalThis as { bokisimCalls?: Evaluator[] };

/** Enabling the debugger takes as long as ten small runs, so it stays enabled for a run that follows within this time. */
const IDLE_MILLIS = 1_000;
/** A test may install fake timers later, which must not get this one. */
const { setTimeout: setRealTimeout } = timers;

let breakpoints: string[] = [];
let isEnabled = false;
let idleTimer: NodeJS.Timeout | undefined;

/** Adds an evaluator to `calls` at each call of one of the functions. It needs the inspector. */
export function watchCalls(functions: readonly object[], calls: Evaluator[]): void {
  if (!isEnabled) post("Debugger.enable");
  isEnabled = true;
  globals.bokisimCalls = calls;
  for (const each of functions) {
    // The command fails if the function already has this breakpoint.
    const reply = withIdOf(each, (objectId) =>
      post<Pick<Debugger.SetBreakpointReturnType, "breakpointId"> | undefined>(
        "Debugger.setBreakpointOnFunctionCall",
        { objectId, condition },
      ),
    );
    if (reply !== undefined) breakpoints.push(reply.breakpointId);
  }
}

export function stopWatching(): void {
  if (globals.bokisimCalls === undefined) return;
  delete globals.bokisimCalls;
  for (const breakpointId of breakpoints) post("Debugger.removeBreakpoint", { breakpointId });
  breakpoints = [];
}

/** Call this after a run, which may not start a real timer. The timer cannot interrupt a later run, because a run is synchronous. */
export function disableDebuggerSoon(): void {
  if (!isEnabled) return;
  idleTimer ??= setRealTimeout(() => {
    isEnabled = false;
    idleTimer = undefined;
    post("Debugger.disable");
  }, IDLE_MILLIS).unref();
  idleTimer.refresh();
}
