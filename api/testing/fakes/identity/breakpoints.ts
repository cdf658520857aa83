/**
 * Runs code at the start of a function's calls, through a conditional breakpoint. The inspector has no other way to change a
 * closure's variables, or to notice the call of a function that has no wrapper.
 */

import type { Debugger } from "node:inspector";
import timers from "node:timers";
import type { Method } from "../shapes.ts";
import { connect, post, withIdOf } from "./inspector.ts";
import { sourceOf } from "./method-source.ts";

/** Evaluates source text inside one call of a function, even after that call has returned. */
export type Evaluator = (source: string) => unknown;

/** A function can have only one such breakpoint, so the temporary and the lasting ones share their condition. */
const SHARED_CONDITION = "globalThis.bokisimOnCall?.(function () { return eval(arguments[0]); })";
const globals = globalThis as { bokisimOnCall?: typeof onCall; bokisimListeners?: (() => void)[] };

/** Enabling the debugger takes as long as ten small runs, so it stays enabled for a run that follows within this time. */
const IDLE_MILLIS = 1_000;
/** A test may install fake timers later, which must not get this one. */
const { setTimeout: setRealTimeout } = timers;

let isEnabled = false;
let idleTimer: NodeJS.Timeout | undefined;
let watchedCalls: Evaluator[] | undefined;
let temporaryIds: string[] = [];
/** The functions whose breakpoints outlast their run. */
let lasting: WeakRef<object>[] = [];
/** The functions that `pauseCalls` has got while temporary breakpoints were set. */
let pausedInThisRun: object[] = [];
/** The functions of `noticeCalls`, each with the ID of its breakpoint. */
const noticed = new Map<Method, string>();
let mustPause: ((call: Evaluator) => boolean) | undefined;

function onCall(call: Evaluator): boolean {
  watchedCalls?.push(call);
  return mustPause?.(call) ?? false;
}

/** Returns the IDs of the new breakpoints. The command fails for a function that already has one. */
function breakAt(functions: readonly object[], condition = SHARED_CONDITION): string[] {
  // The debugger would otherwise keep the source of every script that has been garbage collected.
  if (!isEnabled) post("Debugger.enable", { maxScriptsCacheSize: 0 });
  isEnabled = true;
  if (condition === SHARED_CONDITION) globals.bokisimOnCall = onCall;
  return functions.flatMap((each) =>
    withIdOf(
      each,
      (objectId) =>
        post<Pick<Debugger.SetBreakpointReturnType, "breakpointId"> | undefined>(
          "Debugger.setBreakpointOnFunctionCall",
          { objectId, condition },
        )?.breakpointId ?? [],
    ),
  );
}

/** Adds an evaluator to `calls` at each call of one of the functions, until `stopWatching`. It needs the inspector. */
export function watchCalls(functions: readonly object[], calls: Evaluator[]): void {
  watchedCalls = calls;
  temporaryIds.push(...breakAt(functions));
}

/** Runs `listener` at each call of a function, until `stopNoticing`. Returns false if that is not possible. */
export function noticeCalls(code: Method, listener: () => void): boolean {
  const source = sourceOf(code);
  // A proxy and a bound function have no code of their own.
  if (source.includes("[native code]") || !connect()) return false;
  if (noticed.has(code)) return true;
  const index = (globals.bokisimListeners ??= []).push(listener) - 1;
  const [id] = breakAt([code], `globalThis.bokisimListeners?.[${index}]()`);
  // All closures of one definition share the breakpoint that the first has got.
  const shared = id ?? [...noticed].find(([other]) => sourceOf(other) === source)?.[1];
  if (shared !== undefined) noticed.set(code, shared);
  return shared !== undefined;
}

export function stopNoticing(): void {
  for (const breakpointId of new Set(noticed.values())) post("Debugger.removeBreakpoint", { breakpointId });
  noticed.clear();
  delete globals.bokisimListeners;
}

export function stopWatching(): void {
  if (watchedCalls === undefined) return;
  for (const breakpointId of temporaryIds) post("Debugger.removeBreakpoint", { breakpointId });
  // `pauseCalls` cannot add a breakpoint to a function that already has a temporary one, so this sets it now.
  breakAt(pausedInThisRun);
  [watchedCalls, temporaryIds, pausedInThisRun] = [undefined, [], []];
  if (lasting.length === 0) delete globals.bokisimOnCall;
}

/** Pauses each call of a function for which `test` holds, as long as that function exists. All callers must give the same `test`. */
export function pauseCalls(code: object, test: (call: Evaluator) => boolean): void {
  mustPause = test;
  breakAt([code]);
  lasting.push(new WeakRef(code));
  if (watchedCalls !== undefined) pausedInThisRun.push(code);
}

/** Call this after a run, which may not start a real timer. The timer cannot interrupt a later run, because a run is synchronous. */
export function disableDebuggerSoon(): void {
  if (!isEnabled) return;
  idleTimer ??= setRealTimeout(disableIfUnused, IDLE_MILLIS).unref();
  idleTimer.refresh();
}

function disableIfUnused(): void {
  lasting = lasting.filter((each) => each.deref() !== undefined);
  if (lasting.length > 0) return void idleTimer!.refresh();
  [isEnabled, idleTimer, mustPause] = [false, undefined, undefined];
  delete globals.bokisimOnCall;
  post("Debugger.disable");
}
