/** An inspector session inside this thread, which opens no port. */

import type { Debugger, Runtime, Session } from "node:inspector";
import { createRequire } from "node:module";
import { runInThisContext } from "node:vm";

const objectGroup = "bokisim";

/** Carries values to and from the inspector, which otherwise refers to them only by ID. */
export const box: { value?: unknown } = {};
let session: Session;
/** It is null if the inspector is unavailable, and undefined before the first attempt to connect. */
let boxId: string | null | undefined;

/** Returns whether the inspector is available. The other functions may be called only if it is. */
export function connect(): boolean {
  if (boxId !== undefined) return boxId !== null;
  // Jest gives each test file its own global object, but the inspector evaluates in the main one.
  const main = runInThisContext("globalThis");
  try {
    // A static import would fail if Node.js is built without the inspector.
    session = new (createRequire(process.execPath)("node:inspector").Session)();
    session.connect();
    main.bokisimBox = box;
    boxId = post<Runtime.EvaluateReturnType>("Runtime.evaluate", { expression: "bokisimBox" }).result
      .objectId!;
  } catch {
    boxId = null;
  } finally {
    delete main.bokisimBox;
  }
  return boxId !== null;
}

/** Whether the inspector has turned out to be unavailable, as it is under Node's permission model. */
export const lacksInspector = (): boolean => boxId === null;

/** A session in the same thread replies before `post` returns. The reply to a command that has failed is undefined. */
export function post<Reply>(method: string, parameters: object = {}): Reply {
  let reply: unknown;
  session.post(method, parameters, (_, result) => (reply = result));
  return reply as Reply;
}

/** Runs a listener during each pause. The thread continues when the listener returns, unless an IDE's debugger is attached. */
export function onPause(listener: (pause: Debugger.PausedEventDataType) => void): void {
  session.on("Debugger.paused", ({ params }) => {
    listener(params);
    // The session would otherwise keep the paused call's variables alive.
    post("Runtime.releaseObjectGroup", { objectGroup: "backtrace" });
  });
}

/** Calls a function with the box as `this`. */
export const inBox = (
  functionDeclaration: string,
  given: Runtime.CallArgument[] = [],
): Runtime.RemoteObject =>
  post<Runtime.CallFunctionOnReturnType>("Runtime.callFunctionOn", {
    objectId: boxId,
    functionDeclaration,
    arguments: given,
    objectGroup,
  }).result;

/** Runs code with the inspector's ID of an object. All IDs that the code obtains end with it. */
export function withIdOf<Value>(value: object, code: (objectId: string) => Value): Value {
  box.value = value;
  try {
    return code(inBox("function () { return this.value; }").objectId!);
  } finally {
    box.value = undefined;
    post("Runtime.releaseObjectGroup", { objectGroup });
  }
}
