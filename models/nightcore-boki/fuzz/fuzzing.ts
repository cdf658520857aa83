/** How Nightcore with Boki's log is fuzzed: case generation, the fault budget, coverage marks and shrinking. */

import { describeForTimeline } from "../../boki/fuzz/describe-operation.ts";
import { BOKI_FUZZING, normalize } from "../../boki/fuzz/fuzzing.ts";
import { drawLost } from "../../boki/fuzz/risks.ts";
import { drawRollingRestart } from "../../boki/fuzz/rolling-restart.ts";
import { PUBLISHED_DEFECTS } from "../../boki/protocol/defects.ts";
import { WORKFLOWS_RELEASED } from "../../functions/workflow-settings.ts";
import { withClientsRenumbered } from "../../nightcore/fuzz/case.ts";
import { SIMPLER_LOADS } from "../../nightcore/fuzz/fuzzing.ts";
import { RELEASED_WITH_BOKI } from "../../nightcore/protocol/config.ts";
import { FAULT_KINDS } from "../../system/fuzz/fault-kinds.ts";
import type { Fuzzing } from "../../system/fuzz/fuzzing.ts";
import { describeOperation } from "../../system/fuzz/happening.ts";
import { RECOVERY_RULES } from "../../system/fuzz/recovery.ts";
import { ofLog } from "../invariants.ts";
import {
  CASE_CLUSTER,
  type CombinedCase,
  callsOf,
  EMPTY_CASE,
  flattened,
  logCaseOf,
  type Operation,
} from "./case.ts";
import { deploy } from "./deploy.ts";
import { drawParts, lengthOf } from "./generate.ts";
import { LIBRARY_INVARIANTS } from "./library-invariants.ts";
import { COMBINED_MARKS } from "./marks.ts";
import { namesIn, risksOf, survives } from "./risks.ts";
import { validate } from "./validate.ts";

const STUCK = "stuck";
const LONG_RUNS = BOKI_FUZZING.longRuns!;

export const COMBINED_FUZZING: Fuzzing<CombinedCase> = {
  empty: EMPTY_CASE,
  startUpOf: ({ startUpNanos }) => startUpNanos,
  published: { defects: PUBLISHED_DEFECTS, settings: { ...RELEASED_WITH_BOKI, ...WORKFLOWS_RELEASED } },
  failures: {
    abort: "no node aborts",
    [STUCK]: "once all faults have healed, every request is answered, and every call and every workflow ends",
    ...LIBRARY_INVARIANTS,
    recovery: RECOVERY_RULES.recovery,
    convergence: RECOVERY_RULES.convergence,
  },
  endless: { name: STUCK, alone: true },
  writes: ["append"],
  marks: COMBINED_MARKS,
  sometimes: Object.keys(COMBINED_MARKS),
  sizeOf: ({ requests, population }) => ({
    operations: requests.reduce(
      (sum, { count, operations }) => sum + count * flattened(operations).length,
      0,
    ),
    nodes: Object.values({ ...CASE_CLUSTER, ...population }).reduce((sum, nodes) => sum + nodes, 0),
  }),
  validate,

  draw: drawParts,
  lengthOf,
  faultModel: () => ({
    byDefault: FAULT_KINDS.filter((kind) => kind !== "lateMessage"),
    declared: [],
    unavailable: {
      lateMessage: "Nightcore and Boki use TCP connections and pipes, which end with their process",
    },
  }),
  risks: risksOf,
  schedule(draw, subject) {
    const rolling = drawRollingRestart(draw, logCaseOf(subject));
    if (rolling === undefined) return undefined;
    const requests = subject.requests.map((load, i) => ({ ...load, atNanos: rolling.requests[i]!.atNanos }));
    return { ...subject, requests, faults: rolling.faults, healNanos: rolling.healNanos };
  },
  longRuns: {
    share: LONG_RUNS.share,
    timeouts: LONG_RUNS.timeouts!,
    timeScaleOf: (subject) => LONG_RUNS.timeScaleOf!(logCaseOf(subject)),
    exposure: (subject) => LONG_RUNS.exposure(logCaseOf(subject)),
  },
  lose(draw, subject, faults) {
    const timed = faults.timed.filter(({ fault }) =>
      /^(engine|storage|sequencer)-/.test(fault.of.names?.[0] ?? ""),
    );
    return drawLost(draw, logCaseOf(subject), { ...faults, timed });
  },
  survives,
  // The libraries cannot survive the loss of their records.
  clearLoss: new Set([
    ...[...BOKI_FUZZING.clearLoss!].map(ofLog),
    ...Object.keys(LIBRARY_INVARIANTS),
    "abort",
    "I1",
    "I2",
    STUCK,
  ]),
  deploy,
  describe: (begun, ended) =>
    // Each request is also measured under its load's name. Describe it only once.
    begun.name === "request" ? describeOperation(begun, ended) : describeForTimeline(begun, ended),
  otherEvents: (subject) => BOKI_FUZZING.otherEvents!(logCaseOf(subject)),

  population: Object.fromEntries(
    Object.keys(CASE_CLUSTER).map((name) => [name, BOKI_FUZZING.population[name]!]),
  ),
  lists: ["reconfigurations", "requests", "functions"],
  isExpensive: true,
  namesIn,
  repair(subject, before) {
    if (subject.requests.length === 0 || subject.functions.length === 0) return undefined;
    const { settings } = normalize(logCaseOf(subject));
    return { ...subject, settings, faults: withClientsRenumbered(subject, before) };
  },
  simpler: {
    ...SIMPLER_LOADS,
    tags: (tags: readonly number[]) => [[], tags.slice(1)],
    at: (at: unknown) => (at === "start" ? [] : ["start", { back: 0 }]),
    language: () => ["go"],
    meanwhile: () => [[]],
    // The steps of a generated workflow.
    steps: (steps: readonly unknown[]) => steps.map((_, i) => steps.toSpliced(i, 1)),
    // Inlines a nested call or a concurrent batch as sequential operations.
    operations: (operations: readonly Operation[]) =>
      operations.flatMap((each, i) => {
        const inner = each.op === "all" ? each.operations : callsOf(each).flatMap((call) => call.operations);
        return inner.length === 0 ? [] : [operations.toSpliced(i, 1, ...inner)];
      }),
  },
};
