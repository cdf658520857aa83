/**
 * The public API for Boki's fuzz cases (docs/guides/fuzzing.md). It uses the first case layout, and
 * identifies mutations by number.
 */

import {
  type CaseCall,
  type CaseCluster,
  EMPTY_LOG_CASE,
  type LogCase,
} from "../../../models/boki/fuzz/case.ts";
import { isWithinBudget as survives } from "../../../models/boki/fuzz/fault-budget.ts";
import type { MarkName } from "../../../models/boki/fuzz/marks.ts";
import type { LogFailure } from "../../../models/boki/invariants/violations.ts";
import { Mutation } from "../../../models/boki/protocol/mutations.ts";
import { boki } from "../../../models/boki/system.ts";
import type { CommonCase } from "../../../models/system/fuzz/case.ts";
import type { Failure as AnyFailure, CaseVerdict } from "../../../models/system/fuzz/verdict.ts";
import { rulesOf } from "../../../models/system/fuzz/verdict.ts";
import { warnOfUnknownOptions } from "../../../models/system/user-code/option-names.ts";
import { type Expected, formatCase as formatAny, readCase } from "../../cases/case-file.ts";
import { drawCase } from "../../cases/generate-case.ts";
import { downgraded, upgraded } from "../../cases/layout.ts";
import { runCase } from "../../cases/run-case.ts";
import { type ShrinkOptions, shrinkCase } from "../../cases/shrink.ts";
import type { SmallerCase } from "../../cases/shrink-loop.ts";
import { sizeOf as sizeOfAny } from "../../cases/size.ts";
import { BOKI_CASE_SYNTAX } from "./case-syntax.ts";

/**
 * A Boki deployment with its calls and faults, as plain data that you can modify before running it. Fields
 * omitted from `cluster`, `boki` and `network` have their defaults.
 */
export interface Case
  extends CommonCase,
    Pick<
      LogCase,
      "network" | "defects" | "reconfigurations" | "settleNanos" | "startUpNanos" | "thresholds"
    > {
  /** The injected bug, as a `Mutation` number. 0 means none. */
  readonly mutation: number;
  readonly cluster: Partial<CaseCluster>;
  readonly boki: LogCase["settings"];
  readonly calls: readonly CaseCall[];
}

/** The name of a failure: an invariant of the model, or a check that applies to every run. */
export type FailureName = LogFailure | "determinism";
/** An invariant violation: its name, its time, and a message with the expected and actual values. */
export type Failure = AnyFailure<FailureName>;
/** The outcome of running a case. */
export type Verdict = CaseVerdict<FailureName, MarkName>;

/** The parameters that all cases of a campaign share. */
export interface Campaign {
  readonly seed: number;
  readonly mutation: number;
  readonly defects: Case["defects"];
  /** Parts of the deployment that are fixed instead of generated. */
  readonly base?: Pick<Case, "cluster" | "boki" | "network">;
  /** Disables faults and reconfigurations. */
  readonly calm?: boolean;
  /** The approximate number of log operations per case. Random by default. */
  readonly operations?: number;
}

const { firstLayout } = BOKI_CASE_SYNTAX;

function nameOf(mutation: number): string {
  const found = Object.entries<number>(Mutation).find(([, number]) => number === mutation);
  if (found !== undefined) return found[0];
  const example = Object.hasOwn(Mutation, mutation) ? mutation : "none";
  throw new TypeError(
    `the mutation is ${JSON.stringify(mutation)}; expected a value such as Mutation.${example}`,
  );
}

/** Converts a case to the current layout. @internal */
export const present = ({ mutation, ...fields }: Case): LogCase =>
  ({ system: "boki", ...upgraded(fields, firstLayout), mutation: nameOf(mutation) }) as LogCase;

/** Converts a case to the legacy layout. @internal */
export const toLegacy = ({ mutation, ...fields }: LogCase): Case =>
  ({
    ...downgraded(fields, firstLayout),
    mutation: Mutation[mutation as keyof typeof Mutation],
  }) as unknown as Case;

/** The case in which every field has its default. */
export const EMPTY_CASE: Case = toLegacy(EMPTY_LOG_CASE);

/** The size of a case. */
export interface CaseSize {
  readonly faults: number;
  readonly operations: number;
  readonly nodes: number;
}

/** Returns the size of a case, which shrinking reduces. */
export const sizeOf = (subject: Case): CaseSize => sizeOfAny(boki, present(subject)) as unknown as CaseSize;

/** Whether a case's faults are within the limits that the protocol tolerates. */
export const isWithinBudget = (subject: Case): boolean => survives(present(subject));

/** @internal */
export const simulateCase = (subject: Case): Verdict => runCase(boki, present(subject)) as Verdict;

/**
 * Returns the case that `bokisim fuzz` generates for the run with this 0-based index. It is deterministic.
 */
export function generateCase(campaign: Campaign, index: number): Case {
  warnOfUnknownOptions("generateCase", campaign, {
    seed: true,
    mutation: true,
    defects: true,
    base: true,
    calm: true,
    operations: true,
  });
  const { seed, mutation, defects, base, calm = false, operations } = campaign;
  // A whole case is a valid `base`.
  warnOfUnknownOptions<object>("generateCase({ base })", base, { ...EMPTY_CASE, thresholds: true });
  const given = {
    defects,
    ...(base && upgraded(base as object as Readonly<Record<string, unknown>>, firstLayout)),
    ...(operations !== undefined && { operations }),
  };
  return toLegacy(drawCase(boki, { system: "boki", seed, mutation: nameOf(mutation), calm, given }, index));
}

/**
 * Shrinks a failing case by removing faults, operations and nodes and by resetting settings. `kind` is the
 * failure to preserve, such as an invariant's name. Uses at most `attempts` runs.
 */
export function shrink(subject: Case, kind: string, options: ShrinkOptions): SmallerCase<Case, Verdict> {
  warnOfUnknownOptions("shrink", options, { attempts: true });
  const { case: smaller, verdict, attempts } = shrinkCase(boki, present(subject), kind, options);
  return { case: toLegacy(smaller), verdict: verdict as Verdict, attempts };
}

/** Returns the text of a case file that `bokisim run` can replay. `heading` is its header comment. */
export const formatCase = (subject: Case, verdict: Verdict, heading: readonly string[]): string =>
  formatAny(boki, present(subject), verdict, heading);

/** A parsed case file: the case, and its outcome at the time it was saved. */
export interface CaseFile {
  readonly case: Case;
  readonly expected: Expected | undefined;
}

/**
 * Parses a case file. Throws a `ScenarioError` that lists every error found. `file` is the name used in
 * errors.
 */
export function parseCase(text: string, file: string): CaseFile {
  const systems = {
    names: ["boki"],
    find: (name: string) => (name === "boki" ? boki : undefined),
    syntaxOf: () => BOKI_CASE_SYNTAX,
  };
  const { case: subject, expected } = readCase(text, file, systems);
  return { case: toLegacy(subject as LogCase), expected };
}

/** Returns the one-sentence description of an invariant or other check. */
export const describeInvariant = (name: FailureName): string => rulesOf(boki)[name]!;
