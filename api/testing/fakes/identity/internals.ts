/**
 * Reads the references that JavaScript hides: a closure's variables, private fields and the target of a proxy or a bound function.
 * It uses an inspector session inside this thread, which opens no port and does not enable the debugger.
 */

import type { Runtime, Session } from "node:inspector";
import { createRequire } from "node:module";
import { runInThisContext } from "node:vm";

export interface Internals {
  /** Copies of a function's scopes, innermost first. */
  readonly scopes: readonly { readonly description: string; readonly object: object }[];
  readonly others: readonly unknown[];
}

const NONE: Internals = { scopes: [], others: [] };
const FOLLOWED = /^(#|\[\[(Target|TargetFunction|BoundThis|BoundArgs)\]\])/;
const objectGroup = "bokisim";

/** Carries values to and from the inspector, which otherwise refers to them only by ID. */
const box: { value?: unknown } = {};
let connection: { readonly session: Session; readonly boxId: string } | null | undefined;

/** A session in the same thread replies before `post` returns. */
function post<Reply>(session: Session, method: string, parameters: object): Reply {
  let reply: unknown;
  session.post(method, parameters, (_, result) => (reply = result));
  return reply as Reply;
}

function connect(): NonNullable<typeof connection> | null {
  // Jest gives each test file its own global object, but the inspector evaluates in the main one.
  const main = runInThisContext("globalThis");
  try {
    // A static import would fail if Node.js is built without the inspector.
    const session: Session = new (createRequire(process.execPath)("node:inspector").Session)();
    session.connect();
    main.bokisimBox = box;
    const expression = "bokisimBox";
    const { result } = post<Runtime.EvaluateReturnType>(session, "Runtime.evaluate", { expression });
    return { session, boxId: result.objectId! };
  } catch {
    return null;
  } finally {
    delete main.bokisimBox;
  }
}

/** Whether the inspector has turned out to be unavailable, as it is under Node's permission model. */
export const lacksInspector = (): boolean => connection === null;

export function internalsOf(value: object): Internals {
  if (connection === undefined) connection = connect();
  if (connection === null) return NONE;
  const { session, boxId } = connection;
  const inBox = (functionDeclaration: string, given: Runtime.CallArgument[] = []): Runtime.RemoteObject =>
    post<Runtime.CallFunctionOnReturnType>(session, "Runtime.callFunctionOn", {
      objectId: boxId,
      functionDeclaration,
      arguments: given,
      objectGroup,
    }).result;
  box.value = value;
  const { objectId } = inBox("function () { return this.value; }");
  const { internalProperties = [], privateProperties = [] } =
    post<Partial<Record<string, Runtime.InternalPropertyDescriptor[]>> | undefined>(
      session,
      "Runtime.getProperties",
      { objectId, ownProperties: true },
    ) ?? {};
  const scopes = internalProperties.find(({ name }) => name === "[[Scopes]]");
  const others = [...internalProperties, ...privateProperties].filter(({ name }) => FOLLOWED.test(name));
  inBox(
    "function (scopes = [], ...others) { this.value = { scopes: Array.from(scopes), others }; }",
    [scopes, ...others].map((each) => (each?.value?.objectId ? { objectId: each.value.objectId } : {})),
  );
  post(session, "Runtime.releaseObjectGroup", { objectGroup });
  const internals = box.value as Internals;
  box.value = undefined;
  return internals;
}
