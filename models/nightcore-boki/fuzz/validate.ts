/** Finds the inconsistencies of a case that was edited or shrunk. */

import { countedPlain } from "../../../sim/counts.ts";
import { readPart } from "../../boki/deployment/role-selectors.ts";
import { BOKI_FUZZING } from "../../boki/fuzz/fuzzing.ts";
import { WORKFLOW_OPERATIONS } from "../../libraries/workflows/fuzz-operations.ts";
import { parseRoleSelector } from "../../nightcore/deployment/role-selectors.ts";
import { partsOf } from "../../system/fuzz/faults.ts";
import type { CaseError } from "../../system/fuzz/fuzzing.ts";
import { suggestion } from "../../system/user-code/suggestion.ts";
import {
  type CombinedCase,
  depthOf,
  flattened,
  LIBRARY_LOGBOOK,
  LIBRARY_OPERATIONS,
  logCaseOf,
  type Operation,
  PLAIN_TAGS,
  type ProgramLoad,
} from "./case.ts";

export function validate(subject: CombinedCase): CaseError | undefined {
  const { functions, requests, faults } = subject;
  const names = functions.map(({ name }) => name);
  const second = names.findIndex((name, i) => names.indexOf(name) < i);
  if (second >= 0)
    return { path: ["functions", second, "name"], message: `duplicate function name "${names[second]}"` };
  for (const [i, load] of requests.entries()) {
    const message = problemIn(load, functions.length);
    if (message !== undefined) return { path: ["requests", i, "operations"], message };
  }
  for (const list of ["timed", "repeated"] as const)
    for (const [i, { fault }] of (faults[list] ?? []).entries()) {
      const part = partsOf(fault).find((words) => !isRole(words, names));
      if (part === undefined) continue;
      const message = `unknown role "${part}"; use "primary", "backups", "nodes", "gateway", "engine", "launcher", "idle worker" or "running worker"`;
      return { path: ["faults", list, i, "fault"], message };
    }
  return BOKI_FUZZING.validate(logCaseOf(subject));
}

function isRole(words: string, functions: readonly string[]): boolean {
  const selector = parseRoleSelector(words);
  if (selector === undefined) return readPart(words) !== undefined;
  return selector.fn === undefined || functions.includes(selector.fn);
}

function problemIn({ operations, logBook }: ProgramLoad, functions: number): string | undefined {
  const depth = depthOf(operations);
  if (depth > functions)
    return `these calls are nested ${depth} deep, but the case has only ${countedPlain(functions, "function")}; list one for each depth`;
  for (const operation of flattened(operations)) {
    const problem = logBook === LIBRARY_LOGBOOK ? besideLibraries(operation) : withoutLibraries(operation);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

const withoutLibraries = ({ op }: Operation): string | undefined =>
  LIBRARY_OPERATIONS.has(op) ? `${op} uses a library, which needs logBook ${LIBRARY_LOGBOOK}` : undefined;

function besideLibraries(operation: Operation): string | undefined {
  const { above, most } = PLAIN_TAGS;
  const shared = `the libraries use logBook ${LIBRARY_LOGBOOK}, so`;
  switch (operation.op) {
    case "workflow":
    case "workflowAsync": {
      const methods = [...new Set(Object.values(WORKFLOW_OPERATIONS).map(({ method }) => method))];
      return methods.includes(operation.method)
        ? undefined
        : `there is no workflow "${operation.method}"${suggestion(operation.method, methods, "there are")}`;
    }
    case "setAuxData":
      return `${shared} setAuxData could overwrite their cached state; use another logBook`;
    case "append":
    case "trim": {
      const tags = operation.op === "trim" ? [operation.tag] : operation.tags;
      return tags.every((tag) => above < tag && tag <= most)
        ? undefined
        : `${shared} ${operation.op} needs tags from ${above + 1} to ${most}, or another logBook`;
    }
    default:
      return undefined;
  }
}
