/** Tells from a handler's syntax where its tests of an error can lead. */

import type { Node } from "@babel/types";
import { contentsOf, hasOperator, isCall, isFunction, type Syntax, textOf } from "./syntax.ts";

/** Returns a condition and the expressions around it, innermost first. */
function expressionsAround(syntax: Syntax): Syntax[] {
  const { parent } = syntax;
  const isInner = parent !== undefined && /^(Logical|Unary|Binary)Expression$/.test(parent.node.type);
  return isInner ? [syntax, ...expressionsAround(parent)] : [syntax];
}

/** Whether an expression can have a call's result as its value. */
function endsInCall(node: Node | null | undefined): boolean {
  if (node?.type === "ConditionalExpression")
    return endsInCall(node.consequent) || endsInCall(node.alternate);
  return node?.type === "LogicalExpression" ? endsInCall(node.right) : isCall(node ?? undefined);
}

/** Whether code can make a request, because it awaits something or returns the result of a call. */
export const mayRequest = (code: Syntax): boolean =>
  contentsOf(code).some(
    ({ node }) =>
      node.type === "AwaitExpression" ||
      (node.type === "ReturnStatement" && endsInCall(node.argument)) ||
      (isFunction(node) && endsInCall(node.body)),
  );

/** Returns the tests for an error without a server's reply, such as `!error.response` or `error.status === undefined`. */
export const testsForNoReply = (code: readonly Syntax[]): Syntax[] =>
  code.filter((each) =>
    /^(?=!|.* )!?[\w.?]+\.(response|status|statusCode)( (===? (undefined|null)|\?\? [1-9]\d*))?$/.test(
      textOf(each),
    ),
  );

/** Returns the innermost operand of an `&&` that contains a test, if there is one. */
function conjunctOf(test: Syntax): Node | undefined {
  return expressionsAround(test).find(({ parent }) => parent && hasOperator(parent.node, /^&&$/))?.node;
}

/** Whether a test that succeeds has the effect of one of `others`, because it stands alone or is an alternative to one of them. */
export const canReplace = (test: Syntax, others: readonly Syntax[]): boolean =>
  [undefined, ...others.map(conjunctOf)].includes(conjunctOf(test));
