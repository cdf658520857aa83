/** Reads from the user's source whether code awaits the result of a call, which a run cannot observe unless that result is a promise. */

import type { Node } from "@babel/types";
import {
  isOfLibrary,
  isOfUser,
  outsideFilesOf,
  type Position,
  packageOf,
  positionsOfUser,
  type Site,
} from "../../models/system/user-code/source-line.ts";
import { laterMentionsOf } from "./error-handlers/declarations.ts";
import { SourceFiles } from "./error-handlers/source-files.ts";
import {
  childOf,
  closest,
  isCall,
  isFunction,
  isMember,
  nameOf,
  type Syntax,
} from "./error-handlers/syntax.ts";

/** `returned` is from an async function, whose promise would wait for the result. `passed on` is from any other function. */
type Use = "awaited" | "returned" | "passed on" | "other";

/** An expression whose value is the result, or a list that contains the result. */
interface Flow {
  readonly value: Syntax;
  readonly isList: boolean;
}

/** Each test of a file would otherwise parse that file again. */
const uses = new Map<string, Use>();

/** A stack frame points at the name of the called function, or at the parenthesis after a longer callee. */
function callAt(syntax: Syntax | undefined): Syntax | undefined {
  if (syntax === undefined || isCall(syntax.node)) return syntax;
  return syntax.node.type === "Identifier" || isMember(syntax.node) ? callAt(syntax.parent) : undefined;
}

/** `Promise.all` and its relatives wait for the elements of a list, whereas `await` does not. */
const isCombinator = (node: Node): boolean =>
  isCall(node) && isMember(node.callee) && nameOf(node.callee.object) === "Promise";

/** Returns the variable that gets a value through a declaration, an assignment, `push` or a loop over a list. */
function variableFor({ node, parent }: Syntax, isList: boolean): Flow | undefined {
  const outer = parent!.node;
  if (outer.type === "ForOfStatement" && isList && outer.left.type === "VariableDeclaration") {
    const declarator = childOf(childOf(parent!, outer.left), outer.left.declarations[0]!);
    const { id } = declarator.node;
    return id.type === "Identifier" ? { value: childOf(declarator, id), isList: false } : undefined;
  }
  // Code that adds either a cached value or a promise to a list knows that the value is not a promise.
  const branch = closest(parent!, (each) => isFunction(each) || each.type === "IfStatement")?.node;
  const isAlternative = branch?.type === "IfStatement" && Boolean(branch.alternate);
  const isPushed = isCall(outer) && nameOf(outer.callee) === "push" && !isList && !isAlternative;
  const target =
    (outer.type === "VariableDeclarator" && outer.id) ||
    (outer.type === "AssignmentExpression" && outer.right === node && outer.left) ||
    (isPushed && isMember(outer.callee) && outer.callee.object);
  return target && target.type === "Identifier"
    ? { value: childOf(parent!, target), isList: isList || isPushed }
    : undefined;
}

function useOfVariable({ value, isList }: Flow, followed: Set<Node>): Use {
  const mentions = laterMentionsOf(value);
  // Code often replaces the result of a cache with a promise.
  if (
    mentions.some(
      ({ node, parent }) => parent!.node.type === "AssignmentExpression" && parent!.node.left === node,
    )
  )
    return "other";
  const found = mentions.map((each) => useOf({ value: each, isList }, followed));
  if (found.includes("awaited")) return "awaited";
  // A result that code also uses in other ways is probably data, such as an ID.
  return (isList || found.length === 1 ? found.findLast((each) => each !== "other") : undefined) ?? "other";
}

function useOf({ value, isList }: Flow, followed: Set<Node>): Use {
  const { node, parent } = value;
  const outer = parent!.node;
  const useOfOuter = (holdsList = isList): Use => useOf({ value: parent!, isList: holdsList }, followed);
  if (outer.type === "AwaitExpression") return isList ? "other" : "awaited";
  if (outer.type === "ReturnStatement" || (isFunction(outer) && outer.body === node)) {
    // Code such as `if (done) return metrics.count()` often only leaves its function early, and ignores the result.
    const around = isFunction(outer)
      ? outer
      : closest(parent!, (each) => isFunction(each) || each.type === "IfStatement")?.node;
    if (around === undefined || !isFunction(around)) return "other";
    return !around.async ? "passed on" : isList ? "other" : "returned";
  }
  if (outer.type === "ArrayExpression") return isList ? "other" : useOfOuter(true);
  if (outer.type === "SpreadElement")
    return parent!.parent!.node.type === "ArrayExpression"
      ? useOf({ value: parent!.parent!, isList: true }, followed)
      : "other";
  if (isCombinator(outer)) return useOfOuter(false);
  if (isMember(outer) && outer.object === node && /^(then|catch|finally)$/.test(nameOf(outer) ?? ""))
    return isCall(parent!.parent!.node) ? useOf({ value: parent!.parent!, isList }, followed) : "other";
  const variable = variableFor(value, isList);
  if (variable !== undefined && !followed.has(node)) return useOfVariable(variable, followed.add(node));
  const yieldsIt =
    outer.type.startsWith("TS") ||
    (outer.type === "ConditionalExpression" && outer.test !== node) ||
    (outer.type === "LogicalExpression" && outer.right === node);
  return yieldsIt ? useOfOuter() : "other";
}

/** With `followsReturns`, a result also counts as awaited if the code returns it from an async function or to a caller that awaits it. */
export function isAwaited(site: Site, followsReturns: boolean): boolean {
  // A library may ignore a callback's result, or await it only because it might be a promise. A retry helper does need that promise.
  const outside = outsideFilesOf(site);
  const end = outside.findIndex(
    (file, i) => isOfLibrary(file) && (i === 0 || !/retry|backoff/.test(packageOf(file)!)),
  );
  const depth = outside.slice(0, end < 0 ? undefined : end).filter(isOfUser).length;
  const files = new SourceFiles();
  const useAt = (position: Position): Use =>
    uses.getOrInsertComputed(JSON.stringify(position), () => {
      const call = callAt(files.nodeAt(position));
      return call === undefined ? "other" : useOf({ value: call, isList: false }, new Set());
    });
  for (const position of positionsOfUser(site).slice(0, depth)) {
    const use = useAt(position);
    if (use !== "passed on" || !followsReturns)
      return use === "awaited" || (use === "returned" && followsReturns);
  }
  return false;
}
