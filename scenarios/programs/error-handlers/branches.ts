/** Tells from a handler's syntax where its tests of an error can lead. */

import type { Node } from "@babel/types";
import { childOf, childrenOf, contentsOf, isCall, isFunction, type Syntax, textOf } from "./syntax.ts";

/** Returns a condition and the expressions around it, innermost first. */
function expressionsAround(syntax: Syntax): Syntax[] {
  const { parent } = syntax;
  const isInner = parent !== undefined && /^(Logical|Unary|Binary)Expression$/.test(parent.node.type);
  return isInner ? [syntax, ...expressionsAround(parent)] : [syntax];
}

const hasOperator = (node: Node, pattern: RegExp): boolean =>
  "operator" in node && pattern.test(node.operator);

/** Whether a node turns the result of its operand or its comparison into the opposite. */
const negates = (node: Node): boolean => hasOperator(node, /^!/);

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

/** Whether a comparison that succeeds only leads to a `throw`, as in `if (error.code === "EPIPE") throw error`. */
export function onlyThrows(comparison: Syntax): boolean {
  const around = expressionsAround(comparison);
  const branch = around.at(-1)!.parent;
  const negations = around.filter(({ node }) => negates(node)).length;
  // A further comparison, such as `text.indexOf("EPIPE") < 0`, can also negate the test.
  const isComparedAgain = around.slice(1).some(({ node }) => node.type === "BinaryExpression");
  if (branch?.node.type !== "IfStatement" || negations % 2 === 1 || isComparedAgain) return false;
  const { consequent } = branch.node;
  const last = consequent.type === "BlockStatement" ? consequent.body.at(-1) : consequent;
  return last?.type === "ThrowStatement" && !mayRequest(childOf(branch, consequent));
}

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

/** Evaluates a condition as far as `matches` knows whether its comparisons find their constants. */
function truthOf(test: Syntax, matches: (test: Node) => boolean | undefined): boolean | undefined {
  const { node } = test;
  const operands = childrenOf(test).map((each) => truthOf(each, matches));
  if (node.type === "LogicalExpression") {
    const decisive = node.operator !== "&&";
    return operands.includes(decisive) ? decisive : operands.includes(undefined) ? undefined : !decisive;
  }
  const truth = node.type === "UnaryExpression" && negates(node) ? operands[0] : matches(node);
  return truth === undefined ? undefined : truth !== negates(node);
}

/** Whether the rest of a condition already has the effect of a comparison's match, as the second test in `a === 1 || a !== 2` can. */
export function isOutweighed(comparison: Syntax, matches: (test: Node) => boolean | undefined): boolean {
  let truth = true;
  for (const each of expressionsAround(comparison)) {
    if (negates(each.node)) truth = !truth;
    else if (each.node.type === "BinaryExpression" && each !== comparison) return false;
    const isDecided = hasOperator(each.node, truth ? /^\|\|$/ : /^&&$/);
    if (isDecided && truthOf(each, matches) === truth) return true;
  }
  return false;
}
