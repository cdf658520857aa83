/** How Nightcore is fuzzed: case generation, faults, coverage marks and shrinking. */

import { EMPTY } from "../../system/fuzz/case.ts";
import { partsOf } from "../../system/fuzz/faults.ts";
import type { CaseError, Fuzzing } from "../../system/fuzz/fuzzing.ts";
import { describeOperation } from "../../system/fuzz/happening.ts";
import { RECOVERY_RULES } from "../../system/fuzz/recovery.ts";
import { suggestion } from "../../system/user-code/suggestion.ts";
import { parseRoleSelector } from "../deployment/role-selectors.ts";
import { START_UP_NANOS } from "../deployment/start-up.ts";
import { RELEASED } from "../protocol/config.ts";
import {
  type CaseStep,
  callsIn,
  clientNames,
  type RuntimeCase,
  runtimeNames,
  withClientsRenumbered,
} from "./case.ts";
import { deploy } from "./deploy.ts";
import { drawCaseFields, vary } from "./draw.ts";
import { RUNTIME_MARKS } from "./marks.ts";
import { FAULT_MODEL, risksOf, survives } from "./risks.ts";

/** The simpler values for the fields of loads, payloads and the settings that depend on the load. */
export const SIMPLER_LOADS = {
  count: (of: number) => [1, of >> 1, of - 1].filter((each) => each >= 1),
  inputBytes: () => [0],
  outputBytes: () => [0],
  maxRunningPerNode: (most: number) => (most > 1 ? [1] : []),
  averageSamplesMin: () => [2],
};

export const NIGHTCORE_FUZZING: Fuzzing<RuntimeCase> = {
  empty: { ...EMPTY, system: "nightcore", functions: [] },
  startUpOf: () => START_UP_NANOS,
  published: { settings: RELEASED },
  failures: { abort: "no engine aborts", recovery: RECOVERY_RULES.recovery },
  marks: RUNTIME_MARKS,
  sizeOf: ({ requests, functions, population: { nodes = 1 } }) => ({
    requests: requests.reduce((sum, each) => sum + each.count, 0),
    functions: functions.length,
    nodes,
  }),

  validate,

  draw: drawCaseFields,
  faultModel: () => FAULT_MODEL,
  risks: risksOf,
  vary,
  survives,
  clearLoss: new Set(["I1"]),
  deploy,
  lengthOf: (request) => {
    const { count: requests, gapNanos } = request as RuntimeCase["requests"][number];
    return requests * gapNanos;
  },
  // Each request is also measured under its kind's name. Describe it only once.
  describe: (begun, ended) => (begun.name === "request" ? describeOperation(begun, ended) : undefined),

  isExpensive: true,
  population: { nodes: { usual: 1, least: 1 } },
  lists: ["requests", "functions"],
  namesIn: (subject) => [
    ...runtimeNames(subject.population.nodes ?? 1, subject.functions),
    ...clientNames(subject),
  ],
  repair,
  simpler: {
    // Calling a later function directly may make the functions in between unnecessary.
    fn: (fn: string, { functions }) => {
      const names = functions.map(({ name }) => name);
      return names.slice(names.indexOf(fn) + 1).reverse();
    },
    ...SIMPLER_LOADS,
  },
};

function validate({ functions, requests, faults }: RuntimeCase): CaseError | undefined {
  const names = functions.map(({ name }) => name);
  const unknown = (
    path: CaseError["path"],
    fn: string,
    known: readonly string[],
    what: string,
  ): CaseError => ({
    path,
    message: `${what} "${fn}"${suggestion(fn, known, "there are")}`,
  });
  const second = names.findIndex((name, i) => names.indexOf(name) < i);
  if (second >= 0)
    return { path: ["functions", second, "name"], message: `duplicate function name "${names[second]}"` };
  for (const [i, { steps }] of functions.entries()) {
    // Calling only later functions rules out recursion.
    const below = names.slice(i + 1);
    for (const [j, each] of steps.entries()) {
      const wrong = callsIn([each]).find((fn) => !below.includes(fn));
      if (wrong === undefined) continue;
      return unknown(
        ["functions", i, "steps", j],
        wrong,
        below,
        "a function may call only those listed after it, and none of them is named",
      );
    }
  }
  const stray = requests.findIndex(({ fn }) => !names.includes(fn));
  if (stray >= 0)
    return unknown(["requests", stray, "fn"], requests[stray]!.fn, names, "there is no function");
  for (const [i, { fault }] of faults.timed.entries()) {
    const part = partsOf(fault).find((words) => {
      const read = parseRoleSelector(words);
      return read === undefined || (read.fn !== undefined && !names.includes(read.fn));
    });
    if (part === undefined) continue;
    const message = `unknown role "${part}"; use "gateway", "engine", "launcher", "idle worker" or "running worker", optionally with "of FUNCTION" and "on node N"`;
    return { path: ["faults", "timed", i, "fault"], message };
  }
  return undefined;
}

/**
 * Repairs a case after a shrinking step. Removes the calls of deleted functions, and renumbers the clients in
 * faults, because clients are named by their position.
 */
function repair(subject: RuntimeCase, before: RuntimeCase): RuntimeCase | undefined {
  if (subject.requests.length === 0) return undefined;
  const names = subject.functions.map(({ name }) => name);
  const left = (step: CaseStep): CaseStep[] => {
    if (callsIn([step]).every((fn) => names.includes(fn))) return [step];
    const calls = step.op === "parallel" ? step.calls.filter(({ fn }) => names.includes(fn)) : [];
    return calls.length === 0 ? [] : [{ op: "parallel", calls }];
  };
  const functions = subject.functions.map((each) => ({ ...each, steps: each.steps.flatMap(left) }));
  return { ...subject, functions, faults: withClientsRenumbered(subject, before) };
}
