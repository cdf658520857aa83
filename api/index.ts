/**
 * `bokisim`: runs, compares, sweeps and explains scenarios, and writes reports (docs/guides/experiments.md).
 * For property tests it generates, runs and shrinks fuzz cases (docs/guides/fuzzing.md), and
 * model-checks systems (docs/guides/explore.md).
 */

import type { SweepResult as InternalSweepResult } from "../experiments/sweep/result.ts";
import { INVARIANTS as bokiInvariants } from "../models/boki/invariants/violations.ts";
import type { GeneratedCluster } from "../scenarios/systems/boki/arbitraries.ts";
import { describeInvariant } from "../scenarios/systems/boki/legacy-cases.ts";

export { CapacityError } from "../experiments/capacity/options.ts";
export type { CapacityResult } from "../experiments/capacity/result.ts";
export { ComparisonError, type ComparisonResult } from "../experiments/compare/comparison.ts";
export type { States } from "../experiments/explain/states.ts";
export type { ExplorationResult, ExplorationWarning } from "../experiments/explore/result.ts";
export {
  capacity,
  compare,
  explain,
  type ScenarioSource,
  spaceTime,
  states,
  sweep,
} from "../experiments/library.ts";
export type { ScenarioResult } from "../experiments/result/result.ts";
export { SweepError } from "../experiments/sweep/sweep-error.ts";
export type { CaseCall, LogOperation, Operation, Place } from "../models/boki/fuzz/case.ts";
export { Mutation } from "../models/boki/protocol/mutations.ts";
export { describeFailure } from "../models/system/fuzz/verdict.ts";
export { type Reported, type ReportOptions, report } from "../reports/documents/report.ts";
export { ScenarioError } from "../scenarios/format/problems.ts";
export { ProgramError } from "../scenarios/programs/program-error.ts";
export {
  type CaseOptions,
  type ClusterOptions,
  clusters,
  FAULT_KINDS,
  type FaultOptions,
  faultSchedules,
  type GeneratedCluster,
  latencies,
  type WorkloadOptions,
  workloads,
} from "../scenarios/systems/boki/arbitraries.ts";
export {
  type Campaign,
  type Case,
  describeInvariant,
  EMPTY_CASE,
  type Failure,
  type FailureName,
  generateCase,
  isWithinBudget,
  type Verdict,
} from "../scenarios/systems/boki/legacy-cases.ts";
export { loadSystems } from "../scenarios/systems/load-systems.ts";
export { type Explanation, ExplanationError } from "../scenarios/tracing/explanation.ts";
export type { SpaceTime } from "../scenarios/tracing/space-time.ts";
export { load, simulate } from "./load-and-simulate.ts";
export { ExploreFailure, explore } from "./property/explore.ts";
export { FuzzFailure, fuzz } from "./property/fuzz.ts";
export { cases, formatCase, parseCase, shrink, sizeOf } from "./property/overloads.ts";
export type {
  ExploreOptions,
  FailureNameOf,
  FuzzOptions,
  FuzzSummary,
  SystemCase,
  SystemCaseOptions,
  SystemVerdict,
  TestedSystem,
  WithHistory,
} from "./property/types.ts";

/** The invariants of Boki's log: a description of each, by ID (docs/reference/invariants.md). */
export const INVARIANTS: typeof bokiInvariants = bokiInvariants;

/** The result of a sweep: the measurements of each point, per seed. */
export type SweepResult = InternalSweepResult;

/** @deprecated Use `describeInvariant`. */
export const promiseOf = describeInvariant;
/** @deprecated Use `GeneratedCluster`. */
export type DrawnCluster = GeneratedCluster;
