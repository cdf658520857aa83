/** The functions of `bokisim/histories` that take options. The checkers' layer cannot import the check. */

import * as linearizability from "../histories/check.ts";
import { CHECKERS } from "../histories/checkers.ts";
import { explainHistory } from "../histories/explain.ts";
import * as read from "../histories/format/read.ts";
import * as checkers from "../histories/run-checker.ts";
import * as transactional from "../histories/transactions/check.ts";
import { warnOfMisspeltFields, warnOfUnknownOptions } from "../models/system/user-code/option-names.ts";

const CHECK_OPTIONS = { initial: true, visitedMax: true } as const;
const MEANING = { independent: true, nilReads: true, failedCas: true } as const;
const TRANSACTION_OPTIONS = { consistencyModels: true, versionOrders: true } as const;
/** A program may pass one set of options to the parser and to whichever checker recognises its history. */
const SHARED = [
  ...Object.keys({ ...CHECK_OPTIONS, ...MEANING, ...TRANSACTION_OPTIONS }),
  ...CHECKERS.flatMap(({ options = [] }) => options.map(({ name }) => name)),
];

/** Checks whether a history is linearizable with respect to a model. */
export const check: typeof linearizability.check = (history, model, options) => {
  warnOfUnknownOptions("check", options, CHECK_OPTIONS, SHARED);
  return linearizability.check(history, model, options);
};

/** Explains why a history is not linearizable. Returns undefined if it finds no violation. */
export const explain: typeof explainHistory = (history, model, options) => {
  warnOfUnknownOptions("explain", options, CHECK_OPTIONS, SHARED);
  return explainHistory(history, model, options);
};

/** Parses the text of a history. Throws a `HistoryError` if it is invalid. */
export const parseHistory: typeof read.parseHistory = (text, model, meaning) => {
  warnOfUnknownOptions("parseHistory", meaning, MEANING, SHARED);
  return read.parseHistory(text, model, meaning);
};

/** Checks transactions for anomalies that the given isolation levels forbid. */
export const checkTransactions: typeof transactional.checkTransactions = (transactions, options) => {
  warnOfUnknownOptions("checkTransactions", options, TRANSACTION_OPTIONS, SHARED);
  return transactional.checkTransactions(transactions, options);
};

/** Runs a checker, given as an object or as the name of a built-in checker, on each key of a history. */
export const runChecker: typeof checkers.runChecker = (history, by, settings) => {
  // The public type of the settings allows any name. A custom checker may read settings that it does not
  // declare.
  if (typeof by === "string" || CHECKERS.includes(by))
    warnOfMisspeltFields("runChecker()'s settings object", settings, SHARED);
  return checkers.runChecker(history, by, settings);
};
