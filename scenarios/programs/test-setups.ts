/** Reads from a test file whether code prepares a later run, as a `beforeEach` hook does. A plain unit test does not. */

import type { CallExpression, Node } from "@babel/types";
import { type Position, positionsOfUser, type Site } from "../../models/system/user-code/source-line.ts";
import { SourceFiles } from "./error-handlers/source-files.ts";
import {
  closest,
  contentsOf,
  isCall,
  isFunction,
  nameOf,
  nameOfFunction,
  type Syntax,
  usedBy,
} from "./error-handlers/syntax.ts";

const HOOK = /^before(Each|All)?$/;
const RUN = /^(checkEveryFault|runOnce)$/;

const files = new SourceFiles();
const verdicts = new Map<string, boolean>();

const registersHook = (node: Node | undefined): node is CallExpression =>
  isCall(node) && HOOK.test(nameOf(node.callee) ?? "");

/** Accepts a function that is written inside the call of a hook, or that its file passes to a hook by name. */
function isHook(code: Syntax): boolean {
  if (registersHook(code.parent?.node)) return true;
  const name = nameOfFunction(code);
  const program = closest(code, ({ type }) => type === "Program")!;
  return (
    name !== undefined &&
    contentsOf(program).some(({ node }) => registersHook(node) && nameOf(node.arguments[0]) === name)
  );
}

function precedesRun(position: Position): boolean {
  const syntax = files.nodeAt(position);
  const around = syntax && closest(syntax, (each) => isFunction(each) || each.type === "Program");
  if (around === undefined) return false;
  if (isFunction(around.node) && isHook(around)) return true;
  return contentsOf(around).some(
    (each) => each.node.start! > syntax!.node.start! && RUN.test(nameOf(usedBy(each)) ?? ""),
  );
}

function verdictAt(position: Position): boolean {
  try {
    return precedesRun(position);
  } catch {
    // Generated source can overflow the stack, which must not fail the user's hook.
    return false;
  }
}

/** Whether a frame of a stack trace lies in a hook that runs before tests, or in a function or a module that starts a run further down. */
export const isSetup = (site: Site): boolean =>
  positionsOfUser(site).some((position) =>
    verdicts.getOrInsertComputed(JSON.stringify(position), () => verdictAt(position)),
  );
