/** Follows the result of a comparison through conditions and helpers, to tell what a match changes. */

import type { Node, Statement } from "@babel/types";
import { mayRequest } from "./branches.ts";
import { resultsOf } from "./declarations.ts";
import { childOf, childrenOf, closest, hasOperator, isCall, isFunction, type Syntax } from "./syntax.ts";
import type { Values } from "./values.ts";

/** Tells whether a node's comparisons find their constants. The answer is undefined for any other node. */
export type Matcher = (test: Node) => boolean | undefined;

/** An expression, and the value towards which a match of the comparison moves it. */
interface Step {
  readonly at: Syntax;
  readonly truth: boolean;
}

/** Bounds the chains of helpers, which can be cyclic. */
const STEPS_MAX = 40;

const negates = (node: Node): boolean => hasOperator(node, /^!/);

/** Returns the statements that run if a test is true, provided that it is a `case` or the whole condition of an `if`. */
function consequenceOf({ node, parent }: Syntax): readonly Statement[] {
  const branch = parent?.node;
  if (branch?.type === "SwitchStatement" && node.type === "SwitchCase")
    return (
      branch.cases.slice(branch.cases.indexOf(node)).find(({ consequent }) => consequent.length > 0)
        ?.consequent ?? []
    );
  if (branch?.type !== "IfStatement") return [];
  return branch.consequent.type === "BlockStatement" ? branch.consequent.body : [branch.consequent];
}

export class Conditions {
  /** The function of each call in the handler's code, if the source shows it. */
  private readonly callees = new Map<Node, { readonly call: Syntax; readonly callee: Syntax }>();

  constructor(code: readonly Syntax[], values: Values) {
    for (const call of code) {
      const callee = isCall(call.node) ? values.of(childOf(call, call.node.callee)) : undefined;
      if (callee !== undefined && isFunction(callee.node)) this.callees.set(call.node, { call, callee });
    }
  }

  /** Whether a match only leads to a `throw`, as in `if (error.code === "EPIPE") throw error`. */
  onlyThrows(comparison: Syntax): boolean {
    const { at, truth } = this.stepsOf(comparison).at(-1)!;
    const statements = consequenceOf(at);
    return (
      truth &&
      statements.at(-1)?.type === "ThrowStatement" &&
      !statements.some((each) => mayRequest(childOf(at, each)))
    );
  }

  /** Whether a match prevents a request that one of `others` asks for, as the first test in `if (a !== 1 && b === 2) await retry()` does. */
  blocks(comparison: Syntax, others: readonly Syntax[]): boolean {
    const { at, truth } = this.stepsOf(comparison).at(-1)!;
    const isOpposite = (other: Syntax): boolean =>
      this.stepsOf(other).some((step) => step.at.node === at.node && step.truth);
    return (
      !truth && others.some(isOpposite) && consequenceOf(at).some((each) => mayRequest(childOf(at, each)))
    );
  }

  /** Whether the rest of a condition already has the effect of a match, as the second test in `a === 1 || a !== 2` can. */
  isOutweighed(comparison: Syntax, matches: Matcher): boolean {
    return this.stepsOf(comparison).some(
      ({ at, truth }) =>
        hasOperator(at.node, truth ? /^\|\|$/ : /^&&$/) && this.truthOf(at, matches) === truth,
    );
  }

  /** Whether the whole condition around a comparison certainly has the value that a match asks for. */
  decides(comparison: Syntax, matches: Matcher): boolean {
    const { at, truth } = this.stepsOf(comparison).at(-1)!;
    return this.truthOf(at, matches) === truth;
  }

  private stepsOf(comparison: Syntax): Step[] {
    const steps = [{ at: comparison, truth: !negates(comparison.node) }];
    for (let next = this.after(steps[0]!); next && steps.length < STEPS_MAX; next = this.after(next))
      steps.push(next);
    return steps;
  }

  private after({ at, truth }: Step): Step | undefined {
    const { node } = at.parent!;
    if (node.type === "LogicalExpression" || node.type === "AwaitExpression")
      return { at: at.parent!, truth };
    if (node.type === "UnaryExpression" && negates(node)) return { at: at.parent!, truth: !truth };
    const helper = closest(at, isFunction);
    const [use, ...others] = [...this.callees.values()].filter(({ callee }) => callee.node === helper?.node);
    if (use === undefined || others.length > 0) return undefined;
    if (node.type === "ReturnStatement" || node === helper!.node) return { at: use.call, truth };
    const last = consequenceOf(at).at(-1);
    return last?.type === "ReturnStatement" && last.argument?.type === "BooleanLiteral"
      ? { at: use.call, truth: truth === last.argument.value }
      : undefined;
  }

  private truthOf(test: Syntax, matches: Matcher, depth = 0): boolean | undefined {
    if (depth > STEPS_MAX / 4) return undefined;
    const { node } = test;
    const operands = (): (boolean | undefined)[] =>
      childrenOf(test).map((each) => this.truthOf(each, matches, depth));
    if (node.type === "LogicalExpression") {
      const [decisive, truths] = [node.operator !== "&&", operands()];
      return truths.includes(decisive) ? decisive : truths.includes(undefined) ? undefined : !decisive;
    }
    const result = this.onlyResultOf(node);
    if (result !== undefined) return this.truthOf(result, matches, depth + 1);
    const truth = node.type === "UnaryExpression" && negates(node) ? operands()[0] : matches(node);
    return truth === undefined ? undefined : truth !== negates(node);
  }

  /** Returns the expression that a call's helper returns, if it has only one. */
  private onlyResultOf(call: Node): Syntax | undefined {
    const helper = this.callees.get(call)?.callee;
    const results = helper === undefined ? [] : resultsOf(helper);
    return results.length === 1 ? results[0] : undefined;
  }
}
