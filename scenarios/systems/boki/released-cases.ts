/**
 * Cases of the log as programs have them (docs/guides/property-tests.md): in their first layout, with bugs by their numbers.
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
import type { Failure as AnyFailure, Verdict as AnyVerdict } from "../../../models/system/fuzz/verdict.ts";
import { rulesOf } from "../../../models/system/fuzz/verdict.ts";
import { type Expected, formatCase as formatAny, readCase } from "../../cases/case-file.ts";
import { drawCase } from "../../cases/draw-case.ts";
import { asBefore, upgraded } from "../../cases/layout.ts";
import type { SmallerCase } from "../../cases/make-small.ts";
import { runCase } from "../../cases/run-case.ts";
import { type ShrinkOptions, shrinkCase } from "../../cases/shrink.ts";
import { sizeOf as sizeOfAny } from "../../cases/size.ts";
import { BOKI_CASE_SYNTAX } from "./case-syntax.ts";

/**
 * A deployment of the log, what is asked of it and what goes wrong, as plain data: change any part before you run it. What is left out of `cluster`,
 * `boki` and `network` is as always.
 */
export interface Case
  extends CommonCase,
    Pick<LogCase, "network" | "defects" | "reconfigurations" | "settleNanos"> {
  /** A bug switched on (`Mutation`); 0: none. */
  readonly mutation: number;
  readonly cluster: Partial<CaseCluster>;
  readonly boki: LogCase["settings"];
  readonly calls: readonly CaseCall[];
}

/** What a run is faulted for: an invariant of the model, or what no run of it may do. */
export type FailureName = LogFailure | "determinism";
/** A promise that was broken in a run: which, when, and what was expected and found. */
export type Failure = AnyFailure<FailureName>;
/** What came of a case. */
export type Verdict = AnyVerdict<FailureName, MarkName>;

/** What all cases of a campaign have in common. */
export interface Campaign {
  readonly seed: number;
  readonly mutation: number;
  readonly defects: Case["defects"];
  /** Parts of the deployment that are given and not drawn. */
  readonly base?: Pick<Case, "cluster" | "boki" | "network">;
  /** Only workloads: no faults, no reconfigurations. */
  readonly calm?: boolean;
  /** Log operations of a case, about; default: drawn. */
  readonly operations?: number;
}

const { firstLayout } = BOKI_CASE_SYNTAX;

const nameOf = (mutation: number): string =>
  Object.entries<number>(Mutation).find(([, number]) => number === mutation)![0];

const present = ({ mutation, ...fields }: Case): LogCase =>
  ({ system: "boki", ...upgraded(fields, firstLayout), mutation: nameOf(mutation) }) as LogCase;

const released = ({ mutation, ...fields }: LogCase): Case =>
  ({
    ...asBefore(fields, firstLayout),
    mutation: Mutation[mutation as keyof typeof Mutation],
  }) as unknown as Case;

/** A case of nothing: what a generator, a file or a shrunk case fills in. */
export const EMPTY_CASE: Case = released(EMPTY_LOG_CASE);

/** What people compare cases by. */
export interface CaseSize {
  readonly faults: number;
  readonly operations: number;
  readonly nodes: number;
}

/** How large a case is: what shrinking makes smaller. */
export const sizeOf = (subject: Case): CaseSize => sizeOfAny(boki, present(subject)) as unknown as CaseSize;

/** Whether no more goes wrong in a case than the protocol promises to survive. */
export const isWithinBudget = (subject: Case): boolean => survives(present(subject));

/** @internal */
export const simulateCase = (subject: Case): Verdict => runCase(boki, present(subject)) as Verdict;

/** The case of run `index` of `bokisim fuzz`, from 0 on: the same wherever and whenever it is drawn. */
export function generateCase(
  { seed, mutation, defects, base, calm = false, operations }: Campaign,
  index: number,
): Case {
  const given = {
    defects,
    ...(base && upgraded(base as object as Readonly<Record<string, unknown>>, firstLayout)),
    ...(operations !== undefined && { operations }),
  };
  return released(drawCase(boki, { system: "boki", seed, mutation: nameOf(mutation), calm, given }, index));
}

/**
 * Makes a failing case smaller, as long as it fails in the same way: fewer faults, operations and nodes, defaults in the place of flags. `kind`: what
 * has to stay among its failures, such as the name of an invariant. Spends `attempts` runs at most.
 */
export function shrink(subject: Case, kind: string, options: ShrinkOptions): SmallerCase<Case, Verdict> {
  const { case: smaller, verdict, attempts } = shrinkCase(boki, present(subject), kind, options);
  return { case: released(smaller), verdict: verdict as Verdict, attempts };
}

/**
 * A case as the text of a file that `bokisim run` replays, with the verdict that it had. `heading`: lines of prose for its top.
 */
export const formatCase = (subject: Case, verdict: Verdict, heading: readonly string[]): string =>
  formatAny(boki, present(subject), verdict, heading);

/** A case that was read from its file, and what its run came to when it was written. */
export interface CaseFile {
  readonly case: Case;
  readonly expected: Expected | undefined;
}

/**
 * Reads a case file back, and what its run came to when it was written. Throws a `ScenarioError` with every mistake that was found; `file` is what it
 * calls the text.
 */
export function parseCase(text: string, file: string): CaseFile {
  const systems = {
    names: ["boki"],
    find: (name: string) => (name === "boki" ? boki : undefined),
    syntaxOf: () => BOKI_CASE_SYNTAX,
  };
  const { case: subject, expected } = readCase(text, file, systems);
  return { case: released(subject as LogCase), expected };
}

/** What was promised and not kept, in a sentence: of an invariant, or of what no run may do. */
export const describeInvariant = (name: FailureName): string => rulesOf(boki)[name]!;
