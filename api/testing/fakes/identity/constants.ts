/**
 * Replaces the wrappers that closures have captured in constants, as in `const { handler } = options; return () => off(handler)`.
 * V8 changes a constant only while it is paused in that scope, so the replacement happens when such a closure is called.
 */

import type { Debugger, Runtime } from "node:inspector";
import { isObject, type Method } from "../shapes.ts";
import { type Evaluator, pauseCalls } from "./breakpoints.ts";
import { onPause, post } from "./inspector.ts";
import { memberOf } from "./reach.ts";
import type { Originals } from "./replace.ts";

/** The names of all tracked constants. A test may call a closure long after its run, so this state belongs to the process. */
const names = new Set<string>();
/** For the runs that have ended, the replacement of each value that a tracked constant has held. */
const finalValues = new WeakMap<object, object>();
const globals = globalThis as { bokisimReplacementIn?: typeof replacementIn };
let ofCurrentRun: Constants | undefined;
/** Whether `hasStaleConstant` has caused the next pause. Any other pause belongs to the user's debugger. */
let expectsPause = false;

/** Returns the value that a constant must have now. A constant with another value is stale. */
const wanted = (name: string, value: unknown): unknown =>
  finalValues.get(value as object) ?? ofCurrentRun?.wanted(name, value) ?? value;

function hasStaleConstant(call: Evaluator): boolean {
  expectsPause = [...names].some((name) => {
    try {
      const value = call(name);
      return isObject(value) && wanted(name, value) !== value;
    } catch {
      // This closure has no variable of that name, or the variable has no value yet.
      return false;
    }
  });
  return expectsPause;
}

/** Returns undefined if the scope has no stale constant of that name. */
function replacementIn(scope: Record<string, unknown>, name: string): unknown {
  const value = memberOf(scope, name)?.value;
  const replacement = wanted(name, value);
  if (!isObject(value) || replacement === value) return undefined;
  ofCurrentRun?.noteChange(name, value, replacement as object);
  return replacement;
}

function replaceWhilePaused({ callFrames }: Debugger.PausedEventDataType): void {
  if (!expectsPause) return;
  expectsPause = false;
  const { callFrameId, scopeChain } = callFrames[0]!;
  // Jest runs a test in its own realm, and the new value needs an ID from the realm of the paused call.
  globals.bokisimReplacementIn = replacementIn;
  for (const [scopeNumber, { type, object }] of scopeChain.entries())
    for (const variableName of type === "closure" || type === "block" ? names : []) {
      const { objectId } = post<Runtime.CallFunctionOnReturnType>("Runtime.callFunctionOn", {
        objectId: object.objectId,
        functionDeclaration: "function (name) { return globalThis.bokisimReplacementIn?.(this, name); }",
        arguments: [{ value: variableName }],
      }).result;
      if (objectId !== undefined)
        post("Debugger.setVariableValue", { callFrameId, scopeNumber, variableName, newValue: { objectId } });
    }
  delete globals.bokisimReplacementIn;
}

/** The tracked constants of one run. */
export class Constants {
  /** Whether closures must see the originals, as they must while the body runs. */
  showsOriginals = false;
  private readonly originals: Originals;
  readonly closures: Set<Method> = new Set();
  /** The values that the closures have captured: wrappers, and immutable objects that contain one. */
  private readonly captured = new Set<object>();
  /** The constants that now hold an original, each with the value that a fake must find there. */
  private readonly changes: { readonly name: string; readonly previous: object }[] = [];

  constructor(originals: Originals) {
    this.originals = originals;
  }

  track(closure: Method, name: string, value: object): void {
    if (names.size === 0) onPause(replaceWhilePaused);
    ofCurrentRun = this;
    names.add(name);
    this.captured.add(value);
    if (!this.closures.has(closure)) pauseCalls(closure, hasStaleConstant);
    this.closures.add(closure);
  }

  /** Returns the value that a closure's variable will have at the next call of that closure. */
  atNextCall(closure: Method, name: string, value: unknown): unknown {
    return this.closures.has(closure) && names.has(name) ? wanted(name, value) : value;
  }

  /** Returns the value that this run needs in a constant, or undefined if the constant already has it. */
  wanted(name: string, value: unknown): object | undefined {
    if (this.showsOriginals)
      return this.captured.has(value as object) ? this.originals.get(value) : undefined;
    return this.changes.find((each) => each.name === name && this.originals.get(each.previous) === value)
      ?.previous;
  }

  noteChange(name: string, previous: object, next: object): void {
    const undone = this.changes.findIndex((each) => each.name === name && each.previous === next);
    if (undone >= 0) this.changes.splice(undone, 1);
    else if (this.captured.has(previous)) this.changes.push({ name, previous });
  }

  /** Makes the originals final, after the run. */
  end(): void {
    for (const value of this.captured) finalValues.set(value, this.originals.get(value)!);
    if (ofCurrentRun === this) ofCurrentRun = undefined;
  }
}
