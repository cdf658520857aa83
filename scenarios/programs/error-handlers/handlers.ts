/** Finds the code that gets a call's error: `catch` clauses, rejection callbacks, and the options of a retry helper. */

import type { Node } from "@babel/types";
import { positionsOfUser, type Site } from "../../../models/system/user-code/source-line.ts";
import type { SourceFiles } from "./source-files.ts";
import {
  childOf,
  contentsOf,
  isCall,
  isFunction,
  isMember,
  nameOf,
  nameOfFunction,
  type Syntax,
  textOf,
  usedBy,
  withoutTypes,
} from "./syntax.ts";
import { Values } from "./values.ts";

export interface Handler {
  readonly code: Syntax;
  /** Finds the functions and constants that the handler's variables held during the failed call. */
  readonly values: Values;
  /** Whether the handler repeats the call, or belongs to a loop or a helper that can. */
  readonly mayRetry: boolean;
  /** Whether an inner handler has built another error from the call's own. */
  readonly isWrapped: boolean;
}

const RETRY_HELPER = /retry|retries|backoff/i;
/** These functions turn a promise's error into a value, which the rest of the caller examines. */
const SETTLING_HELPER = /^(Promise\.allSettled|to|tryCatch|safe|safeAwait)$/;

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

/** If a node declares a variable for a promise, returns the first later use of that variable in its block. */
function laterUseOf({ node, parent }: Syntax): Syntax | undefined {
  if (node.type !== "VariableDeclarator" || parent?.parent?.node.type !== "BlockStatement") return undefined;
  return contentsOf(parent.parent).find(
    (each) =>
      each.node.type === "Identifier" && each.node.name === nameOf(node.id) && each.node.start! > node.end!,
  );
}

/** Returns a node and those around it, up to its function. It continues at a call that takes that function, or at the use of a stored promise. */
function surroundingsOf(start: Syntax): Syntax[] {
  const found = [start];
  let hasLeftFunction = false;
  for (let { node, parent } = start; parent !== undefined; { node, parent } = parent) {
    hasLeftFunction ||= isFunction(node);
    if (isFunction(node) && !isCall(parent.node)) break;
    // In `checkEveryFault({ pay: workflow(callback) }, ...)`, the code outside the object is the test's.
    if (hasLeftFunction && parent.node.type === "ObjectProperty") break;
    found.push(parent);
    const isPromise = !hasLeftFunction && !found.some((each) => each.node.type === "AwaitExpression");
    const awaited = isPromise ? laterUseOf(parent) : undefined;
    if (awaited !== undefined) return [...found, ...surroundingsOf(awaited)];
  }
  return found;
}

export const parametersOf = ({ node }: Syntax): (Node | null | undefined)[] =>
  node.type === "CatchClause" ? [node.param] : isFunction(node) ? node.params : [];

export const mentions = (code: Syntax, variables: readonly (Node | null | undefined)[]): boolean =>
  contentsOf(code).some(
    ({ node }) => node.type === "Identifier" && variables.map(nameOf).includes(node.name),
  );

/** Tells whether a handler can throw its error again, can only throw one that it builds from that error, or does neither. */
function exitOf(code: Syntax): "rethrows" | "wraps" | "ends" {
  const thrown = contentsOf(code).flatMap((each) => {
    const { node } = each;
    if (node.type === "ThrowStatement") return childOf(each, node.argument);
    return isCall(node) && nameOf(node.callee) === "reject" && node.arguments[0]
      ? childOf(each, node.arguments[0])
      : [];
  });
  if (thrown.some(({ node }) => withoutTypes(node).type === "Identifier")) return "rethrows";
  return thrown.some((each) => mentions(each, parametersOf(code).slice(0, 1))) ? "wraps" : "ends";
}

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

/**
 * Whether a handler lies in a loop, makes the failed call again, or calls its own function. `around` are the nodes that contain the
 * failed call, and `outer` are those of them that also contain the handler.
 */
function mayRepeat(code: Syntax, around: readonly Syntax[], outer: readonly Syntax[]): boolean {
  // A `for ... of` usually visits items. It makes attempts, for example one for each delay, if the first success returns.
  const returns = around.some(({ node }) => node.type === "ReturnStatement");
  const loop = returns ? /^(For|ForOf|While|DoWhile)Statement$/ : /^(For|While|DoWhile)Statement$/;
  if (outer.some(({ node }) => loop.test(node.type))) return true;
  const calleeOf = (each: Syntax): string[] =>
    isCall(each.node) ? [textOf(childOf(each, each.node.callee))] : [];
  const own = nameOfFunction(outer.at(-1)!);
  const repeating = [around.flatMap(calleeOf)[0], own, `this.${own}`];
  return contentsOf(code)
    .flatMap(calleeOf)
    .some((each) => repeating.includes(each));
}

/** Returns the arguments that decide whether to repeat an attempt, as in `retry(attempt, options)` or `retry(options).execute(attempt)`. */
function retryOptionsOf(syntax: Syntax, values: Values): Syntax[] {
  const argumentsOf = (call: Syntax | undefined): Syntax[] =>
    call !== undefined && isCall(call.node) && RETRY_HELPER.test(nameOf(call.node.callee) ?? "")
      ? call.node.arguments.map((each) => childOf(call, each))
      : [];
  const { node } = syntax;
  const policy =
    isCall(node) && isMember(node.callee) && nameOf(node.callee) === "execute"
      ? node.callee.object
      : undefined;
  if (policy !== undefined) return argumentsOf(values.of(childOf(syntax, policy)));
  const [attempt, ...options] = argumentsOf(syntax);
  // Without options, the helper itself stands for the retry, so that a `throw` inside the attempt counts as a request for one.
  return attempt && isFunction(attempt.node) && options.length === 0
    ? [childOf(syntax, usedBy(syntax)!)]
    : options;
}

/**
 * Returns the handlers around the user's frames of a call, innermost first, as far as they pass the error on.
 * `test` locates the test's file, which may pass a retry policy to a constructor.
 */
export function handlersOf(site: Site, files: SourceFiles, test: Site = {}): Handler[] {
  const framesOf = (each: Site): Syntax[] =>
    positionsOfUser(each)
      .flatMap((position) => files.nodeAt(position) ?? [])
      .map(startOfChain);
  const frames = framesOf(site);
  const values = new Values(files, [...frames, ...framesOf(test)]);
  const handlers = new Map<Node, Handler>();
  let isWrapped = false;
  const resolved = (syntax: Syntax): Syntax => values.of(syntax) ?? syntax;
  const add = (code: Syntax, mayRetry: boolean): unknown =>
    handlers.getOrInsert(code.node, { code, values, mayRetry, isWrapped });
  for (const around of frames.map(surroundingsOf)) {
    for (const [index, syntax] of around.entries()) {
      const { node, parent } = syntax;
      const outer = around.slice(index);
      if (isCall(node) && SETTLING_HELPER.test(textOf(childOf(syntax, node.callee)))) {
        add(outer.find((each) => isFunction(each.node)) ?? syntax, false);
        return [...handlers.values()];
      }
      for (const option of retryOptionsOf(syntax, values)) add(resolved(option), true);
      const catcher = catcherOf(syntax);
      if (!catcher) continue;
      const code = resolved(childOf(parent!, catcher));
      add(code, mayRepeat(code, around, outer));
      const exit = exitOf(code);
      if (exit === "ends") return [...handlers.values()];
      isWrapped ||= exit === "wraps";
    }
  }
  return [...handlers.values()];
}
