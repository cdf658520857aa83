/** Reads from the user's source whether code awaits the result of a call, which a run cannot observe unless that result is a promise. */

import {
  isOfLibrary,
  isOfUser,
  outsideFilesOf,
  type Position,
  packageOf,
  positionsOfUser,
  type Site,
} from "../../models/system/user-code/source-line.ts";
import { SourceFiles } from "./error-handlers/source-files.ts";
import { closest, isCall, isFunction, isMember, nameOf, type Syntax } from "./error-handlers/syntax.ts";

/** `returned` is from an async function, whose promise would wait for the result. `passed on` is from any other function. */
type Use = "awaited" | "returned" | "passed on" | "other";

/** Each test of a file would otherwise parse that file again. */
const uses = new Map<string, Use>();

/** A stack frame points at the name of the called function, or at the parenthesis after a longer callee. */
function callAt(syntax: Syntax | undefined): Syntax | undefined {
  if (syntax === undefined || isCall(syntax.node)) return syntax;
  return syntax.node.type === "Identifier" || isMember(syntax.node) ? callAt(syntax.parent) : undefined;
}

function useOf({ node, parent }: Syntax): Use {
  const outer = parent!.node;
  if (outer.type === "AwaitExpression") return "awaited";
  if (outer.type === "ReturnStatement" || (isFunction(outer) && outer.body === node)) {
    // Code such as `if (done) return metrics.count()` often only leaves its function early, and ignores the result.
    const around = isFunction(outer)
      ? outer
      : closest(parent!, (each) => isFunction(each) || each.type === "IfStatement")?.node;
    if (around === undefined || !isFunction(around)) return "other";
    return around.async ? "returned" : "passed on";
  }
  const yieldsIt =
    outer.type.startsWith("TS") ||
    outer.type === "ArrayExpression" ||
    (outer.type === "ConditionalExpression" && outer.test !== node) ||
    (outer.type === "LogicalExpression" && outer.right === node) ||
    (isCall(outer) && isMember(outer.callee) && nameOf(outer.callee.object) === "Promise");
  return yieldsIt ? useOf(parent!) : "other";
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
      return call === undefined ? "other" : useOf(call);
    });
  for (const position of positionsOfUser(site).slice(0, depth)) {
    const use = useAt(position);
    if (use !== "passed on" || !followsReturns)
      return use === "awaited" || (use === "returned" && followsReturns);
  }
  return false;
}
