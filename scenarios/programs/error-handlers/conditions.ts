/** Follows the result of a comparison through conditions and helpers, to tell what a match changes. */

import type { Node, Statement } from "@babel/types";
import { isReport, mayRequest } from "./branches.ts";
import { resultsOf } from "./declarations.ts";
import {
  childOf,
  childrenOf,
  closest,
  contentsOf,
  hasOperator,
  isCall,
  isFunction,
  type Syntax,
} from "./syntax.ts";
import type { Values } from "./values.ts";

/** Tells whether a node's comparisons find their constants. The answer is undefined for any other node. */
export type Matcher = (test: Node) => boolean | undefined;

/** An expression, and the value towards which a match of the comparison moves it. */
interface Step {
  readonly at: Syntax;
  readonly truth: boolean;
}

/** These bound the chains of helpers, which can be cyclic. */
const STEPS_MAX = 40;
const HELPERS_MAX = 4;

const negates = (node: Node): boolean => hasOperator(node, /^!/);

const isExit = ({ type }: Node): boolean => /^(Return|Throw|Break|Continue)Statement$/.test(type);

const statementsOf = (node: Statement | null | undefined): readonly Statement[] =>
  node?.type === "BlockStatement" ? node.body : node ? [node] : [];

/** Returns the code that a test selects, provided that the test is a `case` or a whole condition. */
function branchOf({ node, parent }: Syntax, truth: boolean): readonly Node[] | undefined {
  const holder = parent!.node;
  if (holder.type === "SwitchStatement" && node.type === "SwitchCase") {
    const cases = truth ? holder.cases.slice(holder.cases.indexOf(node)) : [];
    return cases.find(({ consequent }) => consequent.length > 0)?.consequent.flatMap(statementsOf);
  }
  if (!("test" in holder && holder.test === node && "alternate" in holder)) return undefined;
  const branch = truth ? holder.consequent : holder.alternate;
  return holder.type === "IfStatement" ? statementsOf(branch as Statement | null) : [branch!];
}

/** Like `branchOf`, but if the branch is empty or only logs, it adds the statements after the `if`, up to the first that leaves the block. */
function pathOf({ at, truth }: Step): readonly Node[] {
  const [holder, block] = [at.parent!.node, at.parent!.parent?.node];
  const branch = branchOf(at, truth);
  const goesOn =
    branch?.every((each) => isReport(childOf(at, each))) &&
    holder.type === "IfStatement" &&
    block?.type === "BlockStatement";
  const path = [...(branch ?? []), ...(goesOn ? block.body.slice(block.body.indexOf(holder) + 1) : [])];
  return path.slice(0, path.findIndex(isExit) + 1 || undefined);
}

export class Conditions {
  /** The function of each call in the handler's code, if the source shows it. */
  private readonly callees = new Map<Node, { readonly call: Syntax; readonly callee: Syntax }>();
  private readonly values: Values;

  constructor(code: readonly Syntax[], values: Values) {
    this.values = values;
    for (const call of code) {
      const callee = isCall(call.node) ? values.of(childOf(call, call.node.callee)) : undefined;
      if (callee !== undefined && isFunction(callee.node)) this.callees.set(call.node, { call, callee });
    }
  }

  /** Whether a match only leads to a `throw`, as in `if (error.code === "EPIPE") throw error`. */
  onlyThrows(comparison: Syntax): boolean {
    const step = this.stepsOf(comparison).at(-1)!;
    const path = pathOf(step);
    // A later test on the path can still return or continue a loop.
    const hasOtherExit = (node: Node): boolean =>
      contentsOf(childOf(step.at, node)).some(
        (each) => isExit(each.node) && each.node.type !== "ThrowStatement",
      );
    return (
      path.at(-1)?.type === "ThrowStatement" && !path.some(hasOtherExit) && !this.mayRequest(step.at, path)
    );
  }

  /** Whether a comparison only decides what the code logs or counts. */
  onlyReports(comparison: Syntax): boolean {
    const { at } = this.stepsOf(comparison).at(-1)!;
    return [true, false].every((truth) => branchOf(at, truth)?.every((each) => isReport(childOf(at, each))));
  }

  /** Whether a match prevents a request that one of `others` asks for, as the first test in `if (a !== 1 && b === 2) await retry()` does. */
  blocks(comparison: Syntax, others: readonly Syntax[]): boolean {
    const { at, truth } = this.stepsOf(comparison).at(-1)!;
    const isOpposite = (other: Syntax): boolean =>
      this.stepsOf(other).some((step) => step.at.node === at.node && step.truth);
    return !truth && others.some(isOpposite) && this.mayRequest(at, branchOf(at, true) ?? []);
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

  private mayRequest(test: Syntax, code: readonly Node[]): boolean {
    return code.some((each) => mayRequest(childOf(test, each), this.values));
  }

  private stepsOf(comparison: Syntax): Step[] {
    const steps = [{ at: comparison, truth: !negates(comparison.node) }];
    for (let next = this.after(steps[0]!); next && steps.length < STEPS_MAX; next = this.after(next))
      steps.push(next);
    return steps;
  }

  /** Returns the next expression that depends on a step: the one around it, or the only call of the helper that returns it. */
  private after({ at, truth }: Step): Step | undefined {
    const { node } = at.parent!;
    if (node.type === "LogicalExpression" || node.type === "AwaitExpression")
      return { at: at.parent!, truth };
    if (node.type === "UnaryExpression" && negates(node)) return { at: at.parent!, truth: !truth };
    const helper = closest(at, isFunction);
    const [use, ...others] = [...this.callees.values()].filter(({ callee }) => callee.node === helper?.node);
    if (use === undefined || others.length > 0) return undefined;
    if (node.type === "ReturnStatement" || node === helper!.node) return { at: use.call, truth };
    const last = branchOf(at, truth)?.at(-1) ?? pathOf({ at, truth }).at(0);
    const isReturned = resultsOf(helper!).some((each) => each.node === node);
    const result = last?.type === "ReturnStatement" ? last.argument : isReturned ? last : undefined;
    if (result?.type === "BooleanLiteral") return { at: use.call, truth: result.value };
    // A helper can classify the error, as in `kindOf(error) === "lost"`.
    const test = use.call.parent!;
    return result?.type === "StringLiteral" &&
      test.node.type === "BinaryExpression" &&
      test.node.right.type === "StringLiteral"
      ? { at: test, truth: (test.node.right.value === result.value) !== negates(test.node) }
      : undefined;
  }

  private truthOf(test: Syntax, matches: Matcher, depth = 0): boolean | undefined {
    if (depth > HELPERS_MAX) return undefined;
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
