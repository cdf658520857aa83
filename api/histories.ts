/**
 * `bokisim/histories`: consistency checkers for the client history of any system (docs/guides/histories.md).
 */

import type { CheckerResult } from "../histories/checker.ts";
import type { ModelOrChecker } from "../histories/recognise.ts";
import { runChecker } from "./checked-histories.ts";

export type {
  CheckOptions,
  CheckResult,
  ObjectResult,
  Verdict,
} from "../histories/check.ts";
export type {
  Anomaly,
  AnomalyCase,
  Checker,
  CheckerOption,
  CheckerResult,
  Settings,
} from "../histories/checker.ts";
export type {
  Explanation,
  PossibleState,
  Violation,
} from "../histories/explain.ts";
export type { Meaning } from "../histories/format/meaning.ts";
export { historyOf } from "../histories/format/read.ts";
export type { Clock, Ending, Format, History, Operation } from "../histories/history.ts";
export type { Model, OperationProblem, Trace } from "../histories/model.ts";
export { MODELS, type ModelName } from "../histories/models/models.ts";
export { formatProblems, HistoryError, type HistoryProblem } from "../histories/problems.ts";
export { isChecker, type ModelOrChecker, recognise } from "../histories/recognise.ts";
export type { Sample } from "../histories/sample.ts";
export type { SearchResult } from "../histories/search.ts";
export {
  ANY,
  IMPOSSIBLE,
  NONE,
  type Specification,
  type Values,
} from "../histories/specification.ts";
export type { Timeline } from "../histories/timeline.ts";
export type { AnomalyName } from "../histories/transactions/anomalies.ts";
export type {
  TransactionAnomaly,
  TransactionCase,
  TransactionOptions,
  TransactionResult,
} from "../histories/transactions/check.ts";
export type { ConsistencyModel, Levels } from "../histories/transactions/consistency-models.ts";
export type { MicroOperation, Transaction } from "../histories/transactions/transaction.ts";
export type { VersionOrder } from "../histories/transactions/version-order.ts";
export { check, checkTransactions, explain, parseHistory, runChecker } from "./checked-histories.ts";

/** @deprecated Use `runChecker`. */
export const judge: typeof runChecker = runChecker;
/** @deprecated Use `ModelOrChecker`. */
export type Judge = ModelOrChecker;
/** @deprecated Use `CheckerResult`. */
export type Judgement = CheckerResult;
