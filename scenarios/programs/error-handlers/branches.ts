/** Tells from a handler's syntax where its tests of an error can lead. */

import type { Node } from "@babel/types";
import { initialValueOf } from "./declarations.ts";
import {
  childOf,
  childrenOf,
  contentsOf,
  hasOperator,
  isCall,
  isFunction,
  nameOf,
  type Syntax,
  textOf,
  usedBy,
} from "./syntax.ts";
import type { Values } from "./values.ts";

/** Bounds the chains of helpers, which can be cyclic. */
const HELPERS_MAX = 3;

const REPORTING =
  /^(console|log|logger|metric|stat|statsd|report|journal|audit|telemetry|tracer|span|sentry)s?$/i;

/** Returns a condition and the expressions around it, innermost first. */
function expressionsAround(syntax: Syntax): Syntax[] {
  const { parent } = syntax;
  const isInner = parent !== undefined && /^(Logical|Unary|Binary)Expression$/.test(parent.node.type);
  return isInner ? [syntax, ...expressionsAround(parent)] : [syntax];
}

/** Returns the calls whose results an expression can have as its value. */
function lastCallsOf(syntax: Syntax): Syntax[] {
  const { node } = syntax;
  if (/^(Conditional|Logical)Expression$/.test(node.type))
    return childrenOf(syntax).slice(1).flatMap(lastCallsOf);
  const value = node.type === "Identifier" ? initialValueOf(syntax) : syntax;
  return isCall(value?.node) ? [value!] : [];
}

/** Whether code can make a request, because it awaits something or returns the result of a call that can. */
export function mayRequest(code: Syntax, values: Values, depth = 0): boolean {
  function isRequest(call: Syntax): boolean {
    const callee = childOf(call, usedBy(call)!);
    const helper = values.of(callee);
    if (helper === undefined || !isFunction(helper.node)) return textOf(callee) !== "Promise.reject";
    return helper.node.async || depth === HELPERS_MAX || mayRequest(helper, values, depth + 1);
  }
  return contentsOf(code).some((each) => {
    const { node, parent } = each;
    const isResult =
      parent?.node.type === "ReturnStatement" ||
      (parent && isFunction(parent.node) && parent.node.body === node);
    // A helper can start a request without returning its promise.
    const isStarted =
      depth > 0 &&
      (parent?.node.type === "ExpressionStatement" || hasOperator(parent?.node ?? node, /^void$/)) &&
      !isReport(each);
    return node.type === "AwaitExpression" || ((isResult || isStarted) && lastCallsOf(each).some(isRequest));
  });
}

/** Whether a node only logs or counts something, as `logger.warn(...)` and `metricOf(error)` do. A call that involves an `await` may make a request, so it does not count. */
export function isReport(syntax: Syntax): boolean {
  const { node, parent } = syntax;
  if (node.type === "ExpressionStatement") return isReport(childOf(syntax, node.expression));
  if (!isCall(node)) return false;
  // In a condition, the receiver of `reports.isRetryable(error)` says nothing about the call.
  const name =
    parent?.node.type === "ExpressionStatement" ? textOf(childOf(syntax, node.callee)) : nameOf(node.callee);
  const words = (name ?? "").split(/[^A-Za-z]|(?<=[a-z])(?=[A-Z])/);
  if (!words.some((each) => REPORTING.test(each)) || /retry|throw/i.test(name!)) return false;
  return (
    parent?.node.type !== "AwaitExpression" &&
    !contentsOf(syntax).some((each) => each.node.type === "AwaitExpression")
  );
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
