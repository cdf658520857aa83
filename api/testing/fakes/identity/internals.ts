/**
 * Reads the references that JavaScript hides: a closure's variables, private fields and the target of a proxy or a bound function.
 * It uses an inspector session inside this thread, which opens no port and does not enable the debugger. Without the debugger,
 * it can change a private field but not a variable.
 */

import type { Runtime, Session } from "node:inspector";
import { createRequire } from "node:module";
import { runInThisContext } from "node:vm";

export interface Internals {
  /** Copies of a function's scopes, innermost first. */
  readonly scopes: readonly { readonly description: string; readonly object: object }[];
  /** The private fields and the internal slots, each with its name. */
  readonly others: readonly (readonly [string, unknown])[];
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

/** Evaluates an expression, in which the box is `bokisimBox`. */
function evaluate(session: Session, parameters: Runtime.EvaluateParameterType): Runtime.EvaluateReturnType {
  // Jest gives each test file its own global object, but the inspector evaluates in the main one.
  const main = runInThisContext("globalThis");
  main.bokisimBox = box;
  try {
    return post(session, "Runtime.evaluate", parameters);
  } finally {
    delete main.bokisimBox;
  }
}

function connect(): NonNullable<typeof connection> | null {
  try {
    // A static import would fail if Node.js is built without the inspector.
    const session: Session = new (createRequire(process.execPath)("node:inspector").Session)();
    session.connect();
    return { session, boxId: evaluate(session, { expression: "bokisimBox" }).result.objectId! };
  } catch {
    return null;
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
  const read = box.value as Pick<Internals, "scopes"> & { readonly others: unknown[] };
  box.value = undefined;
  return { scopes: read.scopes, others: others.map(({ name }, i) => [name, read.others[i]]) };
}

/** Assigns a value to a private field, such as `#handler`. It has no effect if a class and its base class both declare the name. */
export function setPrivateField(owner: object, name: string, value: unknown): void {
  box.value = [owner, value];
  // Only the REPL mode lets code outside a class use its private fields.
  const parameters = {
    expression: `void (bokisimBox.value[0].${name} = bokisimBox.value[1])`,
    replMode: true,
  };
  evaluate(connection!.session, parameters);
  box.value = undefined;
}
