/** Reads from a test file whether code prepares a later run, as a `beforeEach` hook does. A plain unit test does not. */

import { type Position, positionsOfUser, type Site } from "../../models/system/user-code/source-line.ts";
import { SourceFiles } from "./error-handlers/source-files.ts";
import { closest, contentsOf, isCall, isFunction, nameOf, usedBy } from "./error-handlers/syntax.ts";

const HOOK = /^before(Each|All)?$/;
const RUN = /^(checkEveryFault|runOnce)$/;

const files = new SourceFiles();
const verdicts = new Map<string, boolean>();

function precedesRun(position: Position): boolean {
  const syntax = files.nodeAt(position);
  const around = syntax && closest(syntax, (each) => isFunction(each) || each.type === "Program");
  if (around === undefined) return false;
  const holder = around.parent?.node;
  if (isCall(holder) && HOOK.test(nameOf(holder.callee) ?? "")) return true;
  return contentsOf(around).some(
    (each) => each.node.start! > syntax!.node.start! && RUN.test(nameOf(usedBy(each)) ?? ""),
  );
}

/** Whether a frame of a stack trace lies in a hook that runs before tests, or in a function or a module that starts a run further down. */
export const isSetup = (site: Site): boolean =>
  positionsOfUser(site).some((position) =>
    verdicts.getOrInsertComputed(JSON.stringify(position), () => precedesRun(position)),
  );
