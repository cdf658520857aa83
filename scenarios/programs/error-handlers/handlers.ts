/** Finds the code that gets a call's error: `catch` clauses, rejection callbacks, and the options of a retry helper. */

import type { Node } from "@babel/types";
import { positionsOfUser, type Site } from "../../../models/system/user-code/source-line.ts";
import {
  childOf,
  contentsOf,
  isCall,
  isFunction,
  isMember,
  nameOf,
  type SourceFiles,
  type Syntax,
  withoutTypes,
} from "./source-files.ts";

export interface Handler {
  readonly code: Syntax;
  /** Whether the handler belongs to a loop or a helper that can repeat the call. */
  readonly mayRetry: boolean;
}

const isPromiseMethod = (node: Node): boolean => /^(then|catch|finally)$/.test(nameOf(node) ?? "");

/** The frame of a suspended function points at its `await`. This returns the call at the start of the awaited chain of promises. */
function startOfChain(syntax: Syntax): Syntax {
  const { node } = syntax;
  if (node.type === "AwaitExpression") return startOfChain(childOf(syntax, node.argument));
  if (!isCall(node)) return syntax;
  const callee = childOf(syntax, node.callee);
  if (!(isMember(node.callee) && isPromiseMethod(node.callee))) return callee;
  return startOfChain(childOf(callee, node.callee.object));
}

/** Returns a node and those around it, up to its function. It continues at the call that takes that function as a callback, if any. */
function surroundingsOf(start: Syntax): Syntax[] {
  const found = [start];
  let hasLeftFunction = false;
  for (let { node, parent } = start; parent !== undefined; { node, parent } = parent) {
    hasLeftFunction ||= isFunction(node);
    if (isFunction(node) && !isCall(parent.node)) break;
    // In `checkEveryFault({ pay: workflow(callback) }, ...)`, the code outside the object is the test's.
    if (hasLeftFunction && parent.node.type === "ObjectProperty") break;
    found.push(parent);
  }
  return found;
}

/** Whether a handler can throw its own error again, instead of a new one. */
const rethrows = (code: Syntax): boolean =>
  contentsOf(code).some(({ node }) => {
    const isRejection = isCall(node) && nameOf(node.callee) === "reject";
    const thrown = node.type === "ThrowStatement" ? node.argument : isRejection && node.arguments[0];
    return Boolean(thrown) && withoutTypes(thrown as Node).type === "Identifier";
  });

/** Returns the callback for errors, if a node is a call of `catch` or `then`. */
const rejectionCallbackOf = (node: Node | undefined): Node | undefined =>
  isCall(node) ? node.arguments[["catch", "then"].indexOf(nameOf(node.callee) ?? "")] : undefined;

export const isCatcher = ({ node, parent }: Syntax): boolean =>
  node.type === "CatchClause" || node === rejectionCallbackOf(parent?.node);

/** Returns the clause or the callback that directly catches the errors of a node. */
function catcherOf({ node, parent }: Syntax): Node | null | undefined {
  const outer = parent?.node;
  if (outer?.type === "TryStatement") return outer.block === node ? outer.handler : undefined;
  return isMember(outer) && outer.object === node ? rejectionCallbackOf(parent!.parent?.node) : undefined;
}

/** Returns the handlers around the user's frames of a call, innermost first, as far as they pass the error on. */
export function handlersOf(site: Site, files: SourceFiles): Handler[] {
  const handlers = new Map<Node, Handler>();
  const resolved = (syntax: Syntax): Syntax => files.valueOf(syntax) ?? syntax;
  for (const position of positionsOfUser(site)) {
    const start = files.nodeAt(position);
    const around = start === undefined ? [] : surroundingsOf(startOfChain(start));
    for (const [index, syntax] of around.entries()) {
      const { node, parent } = syntax;
      const called = isCall(node) ? (nameOf(node.callee) ?? "") : "";
      if (called === "allSettled") return [...handlers.values()];
      // The first argument of a retry helper is the attempt, and the others decide whether to repeat it.
      for (const option of isCall(node) && /retry|retries|backoff/i.test(called)
        ? node.arguments.slice(1)
        : [])
        handlers.set(option, { code: resolved(childOf(syntax, option)), mayRetry: true });
      const catcher = catcherOf(syntax);
      if (!catcher) continue;
      const code = resolved(childOf(parent!, catcher));
      const mayRetry = around
        .slice(index)
        .some((each) => /^(For|While|DoWhile)Statement$/.test(each.node.type));
      handlers.set(code.node, { code, mayRetry });
      if (!rethrows(code)) return [...handlers.values()];
    }
  }
  return [...handlers.values()];
}
