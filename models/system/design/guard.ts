/** Wraps a user's decisions, so that a mistake in one is reported as such and cannot corrupt a role's state. */

import { ContractError } from "../../../sim/processes/step-errors.ts";
import { SECOND } from "../../../sim/units.ts";
import { isError } from "../user-code/error-details.ts";
import { atSite, type Site } from "../user-code/source-line.ts";
import { oneLine } from "../user-code/user-code-error.ts";
import type { DecisionName, Decisions, Design } from "./decisions.ts";

interface Range {
  readonly meaning: string;
  readonly max: number;
  readonly allowsFractions?: true;
}

const DELAY: Range = { meaning: "a time in nanoseconds", max: 3_600 * SECOND, allowsFractions: true };

const RANGES: {
  readonly [Name in DecisionName]: (...input: Parameters<Required<Decisions>[Name]>) => Range;
} = {
  orderedCount: ({ replicaCounts }) => ({ meaning: "an integer", max: Math.max(...replicaCounts) }),
  reportDelay: () => DELAY,
  cutDelay: () => DELAY,
  readReplica: ({ replicas }) => ({ meaning: "an index into replicas", max: replicas.length - 1 }),
  pickNode: ({ nodes }) => ({ meaning: "an index into nodes", max: nodes.length - 1 }),
  concurrencyLimit: () => ({ meaning: "an integer", max: Number.POSITIVE_INFINITY }),
};

export const DECISION_NAMES = Object.keys(RANGES) as readonly DecisionName[];

export const decisionsIn = (design: Decisions): DecisionName[] =>
  DECISION_NAMES.filter((name) => design[name] !== undefined);

const counters = new WeakMap<object, { readonly calls: number }>();

/** Returns how often a guarded decision has been called on this thread. No step depends on it. */
export const callsOf = (decision: object): number => counters.get(decision)?.calls ?? 0;

type Input = Record<string, unknown> & { choose?(options: number): number };

/** `site` is where the design was defined, because an invalid result has no stack trace of its own. */
export const guardedDecisions = (design: Design, site: Site): Decisions =>
  Object.fromEntries(decisionsIn(design).map((name) => [name, guarded(design, name, site)]));

function guarded(design: Design, name: DecisionName, site: Site): (input: Input) => number {
  const failure = (input: Input, what: string, advice: string): Error =>
    atSite(
      new ContractError(`${name} of the design "${design.name}" ${what} for ${inputText(input)}${advice}`),
      site,
    );

  /** Takes random numbers from `draws`, and adds those that it lacks. */
  function evaluate(input: Input, draws: number[]): unknown {
    const own: Input = {};
    for (const field in input) own[field] = Array.isArray(input[field]) ? [...input[field]] : input[field];
    let drawn = 0;
    if (input.choose !== undefined)
      own.choose = (options) => {
        if (!Number.isSafeInteger(options) || options < 1)
          throw new RangeError(
            `the argument of choose must be a positive integer, but it is ${shown(options)}`,
          );
        return (draws[drawn++] ??= input.choose!(options));
      };
    try {
      return design[name]!(own as never);
    } catch (error) {
      throw atSite(failure(input, "threw an error", `: ${oneLine(error)}`), isError(error) ? error : site);
    }
  }

  const counter = { calls: 0 };
  const decision = (input: Input): number => {
    counter.calls++;
    const draws: number[] = [];
    const result = evaluate(input, draws);
    const { meaning, max, allowsFractions } = RANGES[name](input as never);
    const isInRange = typeof result === "number" && result >= 0 && result <= max;
    if (!isInRange || !(allowsFractions || Math.floor(result) === result))
      throw failure(input, `returned ${shown(result)}`, `; it must return ${meaning}, from 0 to ${max}`);
    // A variable outside the decision would carry over between runs, and make them depend on their thread.
    const again = evaluate(input, draws);
    if (again !== result)
      throw failure(
        input,
        `returned ${result} and then ${shown(again)}`,
        "; it must depend only on its input",
      );
    return Math.round(result);
  };
  counters.set(decision, counter);
  return decision;
}

const shown = (value: unknown): string =>
  Array.isArray(value) ? `[${value.join(", ")}]` : oneLine(typeof value === "string" ? `"${value}"` : value);

function inputText({ choose: _, ...values }: Input): string {
  const fields = Object.entries(values).map(([field, value]) => `${field}: ${shown(value)}`);
  return `{ ${fields.join(", ")} }`;
}
