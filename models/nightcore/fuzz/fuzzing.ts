/** How Nightcore is fuzzed: case generation, faults, coverage marks and shrinking. */

import { EMPTY } from "../../system/fuzz/case.ts";
import { partsOf } from "../../system/fuzz/faults.ts";
import type { Fuzzing, Mistake } from "../../system/fuzz/fuzzing.ts";
import { inWords } from "../../system/fuzz/happening.ts";
import { suggestion } from "../../system/suggestion.ts";
import { readPart } from "../deployment/role-selectors.ts";
import { START_UP_NANOS } from "../deployment/start-up.ts";
import { RELEASED } from "../protocol/config.ts";
import { type CaseStep, callsIn, clientNames, type RuntimeCase } from "./case.ts";
import { deploy } from "./deploy.ts";
import { drawParts } from "./draw.ts";
import { RUNTIME_MARKS } from "./marks.ts";
import { risksOf } from "./risks.ts";

export const NIGHTCORE_FUZZING: Fuzzing<RuntimeCase> = {
  empty: { ...EMPTY, system: "nightcore", functions: [] },
  startUpOf: () => START_UP_NANOS,
  published: { settings: RELEASED },
  failures: { abort: "no engine stops itself" },
  marks: RUNTIME_MARKS,
  sizeOf: ({ requests, functions, population: { nodes = 1 } }) => ({
    requests: requests.reduce((sum, each) => sum + each.count, 0),
    functions: functions.length,
    nodes,
  }),

  validate,

  draw: drawParts,
  risks: risksOf,
  deploy,
  lengthOf: (request) => {
    const { count: requests, gapNanos } = request as RuntimeCase["requests"][number];
    return requests * gapNanos;
  },
  // Those of a kind are measured twice, once by the name of the kind.
  describe: (begun, ended) => (begun.name === "request" ? inWords(begun, ended) : undefined),

  population: { nodes: { usual: 1, least: 1 } },
  lists: ["requests", "functions"],
  namesIn: clientNames,
  mended,
  simpler: {
    // Who calls a function further down does not need those between them.
    fn: (fn: string, { functions }) => {
      const names = functions.map(({ name }) => name);
      return names.slice(names.indexOf(fn) + 1).reverse();
    },
    count: (of: number) => [1, of >> 1, of - 1].filter((each) => each >= 1),
    inputBytes: () => [0],
    outputBytes: () => [0],
    maxRunningPerNode: (most: number) => (most > 1 ? [1] : []),
    averageSamplesMin: () => [2],
  },
};

function validate({ functions, requests, faults }: RuntimeCase): Mistake | undefined {
  const names = functions.map(({ name }) => name);
  const unknown = (path: Mistake["path"], fn: string, known: readonly string[], what: string): Mistake => ({
    path,
    message: `${what} "${fn}"${suggestion(fn, known, "there are")}`,
  });
  const second = names.findIndex((name, i) => names.indexOf(name) < i);
  if (second >= 0) return { path: ["functions", second, "name"], message: `a second "${names[second]}"` };
  for (const [i, { steps }] of functions.entries()) {
    // None waits for itself.
    const below = names.slice(i + 1);
    for (const [j, each] of steps.entries()) {
      const wrong = callsIn([each]).find((fn) => !below.includes(fn));
      if (wrong === undefined) continue;
      return unknown(
        ["functions", i, "steps", j],
        wrong,
        below,
        "further down the list there is no function",
      );
    }
  }
  const stray = requests.findIndex(({ fn }) => !names.includes(fn));
  if (stray >= 0)
    return unknown(["requests", stray, "fn"], requests[stray]!.fn, names, "there is no function");
  for (const [i, { fault }] of faults.timed.entries()) {
    const part = partsOf(fault).find((words) => {
      const read = readPart(words);
      return read === undefined || (read.fn !== undefined && !names.includes(read.fn));
    });
    if (part === undefined) continue;
    const message = `there is no part "${part}"; parts are "gateway", "engine", "launcher", "idle worker", "running worker", with "of FUNCTION" and "on node N"`;
    return { path: ["faults", "timed", i, "fault"], message };
  }
  return undefined;
}

/** Without calls of functions that there are not any more, and with faults of the clients that they were of: clients are named by their places. */
function mended(subject: RuntimeCase, before: RuntimeCase): RuntimeCase | undefined {
  if (subject.requests.length === 0) return undefined;
  const names = subject.functions.map(({ name }) => name);
  const left = (step: CaseStep): CaseStep[] => {
    if (callsIn([step]).every((fn) => names.includes(fn))) return [step];
    const calls = step.op === "parallel" ? step.calls.filter(({ fn }) => names.includes(fn)) : [];
    return calls.length === 0 ? [] : [{ op: "parallel", calls }];
  };
  const functions = subject.functions.map((each) => ({ ...each, steps: each.steps.flatMap(left) }));
  if (subject.requests.length === before.requests.length) return { ...subject, functions };
  const faults = JSON.stringify(subject.faults).replaceAll(/client-load(\d+)/g, (_, place) => {
    const now = subject.requests.indexOf(before.requests[Number(place)]!);
    return now < 0 ? "nobody" : `client-load${now}`;
  });
  return { ...subject, functions, faults: JSON.parse(faults) };
}
