/** Chooses the model or checker for a history from its operations. */

import type { Checker } from "./checker.ts";
import { CHECKERS } from "./checkers.ts";
import type { History } from "./history.ts";
import type { Model } from "./model.ts";
import { MODELS } from "./models/models.ts";
import { hasOnly, sampleOf } from "./sample.ts";

/** Anything that a history can be checked against: a linearizability model or a checker. */
export type ModelOrChecker = Model<unknown> | Checker;

/** Distinguishes a checker, which is passed to `runChecker`, from a model, which is passed to `check`. */
export const isChecker = (model: ModelOrChecker): model is Checker => "check" in model;

/** All built-in models and checkers. */
export const BUILT_IN_MODELS_AND_CHECKERS: readonly ModelOrChecker[] = [
  ...Object.values(MODELS),
  ...CHECKERS,
];

/** The names that Knossos and Maelstrom use for the built-in models. */
export const ALIASES: Readonly<Record<string, string>> = {
  "cas-register": "register",
  "lin-kv": "register",
  "fifo-queue": "queue",
};

/**
 * Returns the model or checker that matches a history's operations, or undefined if none does or the history
 * is empty. Custom models and checkers in `own` take precedence.
 *
 *     const found = recognise(history);
 *     if (found !== undefined) console.log(isChecker(found) ? runChecker(history, found) : check(history, found));
 */
export function recognise(history: History, own: readonly ModelOrChecker[] = []): ModelOrChecker | undefined {
  const sample = sampleOf(history);
  if (sample.names.size === 0) return undefined;
  // Checkers come before models, because their criteria are more specific.
  return [...own, ...CHECKERS, ...Object.values(MODELS)].find((model) =>
    isChecker(model) || model.recognises !== undefined
      ? model.recognises!(sample)
      : hasOnly(sample, model.operations),
  );
}
