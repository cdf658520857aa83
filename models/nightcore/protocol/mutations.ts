/**
 * Bugs that can be injected, one at a time, to prove that the checkers detect them (docs/models/nightcore.md,
 * "Bugs"). Most of them were in the release or in its history. Number 0 is none.
 *
 * In a role file, a bug is one line of the form `if (mutation === Bug.name) ...`, and deleting that line leaves
 * the correct behaviour. Bugs that are also design options set the options listed in `SWITCHED` instead.
 */

import { type NumberedBug, numbersOf } from "../../system/bugs.ts";
import type { RuntimeFailure } from "../invariants/violations.ts";
import type { NightcoreConfig } from "./config.ts";

// biome-ignore format: a bug a line, as the table that it is.
export const BUGS = {
  throttleInverted: { number: 1, description: "the interval between two requests for a worker is compared the wrong way round", breaks: ["I14"] },
  arrivalOvertakes: { number: 2, description: "a call that arrives takes an idle worker before those that wait", breaks: ["I6"] },
  limitMayBeZero: { number: 3, description: "the limit may be 0, and nothing that waits is ever looked at again", breaks: ["I1", "I5"] },
  deadWorkerRuns: { number: 4, description: "the call of a worker that has died goes on counting as running", breaks: ["I7", "I8"] },
  callerUnchecked: { number: 5, description: "a result is forwarded without asking whether its caller is still there", breaks: ["abort", "I2"] },
  successAsFailure: { number: 6, description: "successful calls are recorded as failed ones, which teach nothing", breaks: ["I13"] },
  messageNotCleared: { number: 7, description: "a recycled message still has the payload of the call before", breaks: ["I2", "I3"] },
  bufferNotCleared: { number: 8, description: "what the gateway has sent to a node is sent once more with the next message", breaks: ["I1", "I3", "I7", "I12"] },
  drainIgnoresLimit: { number: 9, description: "calls that wait at the gateway are admitted two at a time, whatever the limit says", breaks: ["I9"] },
  admissionOffByOne: { number: 10, description: "the gateway's test for the limit is off by one", breaks: ["I9"] },
  failedSendCounts: { number: 11, description: "a call that could not be sent goes on counting at its node", breaks: ["I9"] },
  deadNodeListed: { number: 12, description: "a node that is gone stays in the list", breaks: ["I1", "I9"] },
  zeroGap: { number: 13, description: "two arrivals in the same microsecond are an infinite rate", breaks: ["I13"] },
  newWorkerTwice: { number: 14, description: "a new worker is given a call and is on the list of idle ones as well", breaks: ["I3", "I8"] },
  numberReused: { number: 15, description: "the number of a worker that is gone is used for another one", breaks: ["I2", "I8", "I12"] },
  resultUncompared: { number: 16, description: "a worker takes the next result for its own, whichever call it is of; and results may come twice", breaks: ["I2"] },
  dropSilent: { number: 17, description: "a call from inside that has waited too long is dropped without a word", breaks: ["I1", "I2"] },
  neverCountedDown: { number: 18, description: "calls in flight are counted up and never down", breaks: ["I7"] },
  queueingTwice: { number: 19, description: "what a nested call has waited is added to its caller twice", breaks: ["I11"] },
  requestKept: { number: 20, description: "a worker that was asked for and never came is waited for for ever", breaks: ["I1"] },
  clampLost: { number: 21, description: "the upper bound of the limit is lost", breaks: ["I4", "I10", "I13"] },
  zombieWorker: { number: 22, description: "a worker that fails before its channel is open stays in the pool", breaks: ["I1", "I2"] },
  sharedContext: { number: 23, description: "requests of one client share one context", breaks: ["I1"] },
  freedIdle: { number: 24, description: "a worker that becomes free is idle, although calls wait", breaks: ["I5"] },
  rateLate: { number: 25, description: "the rate takes in an arrival only after the limit has been computed", breaks: ["I13"] },
} as const satisfies Readonly<Record<string, NumberedBug<RuntimeFailure>>>;

export const Bug = numbersOf(BUGS);

export type BugName = keyof typeof Bug;

/** A bug as people write it: `4`, `B4` or `deadWorkerRuns`; undefined: there is none such. */
export function bugNumber(written: unknown): number | undefined {
  const text = String(written);
  const number = Object.hasOwn(Bug, text) ? Bug[text as BugName] : Number(/^B?(\d+)$/.exec(text)?.[1]);
  return Object.values<number>(Bug).includes(number) ? number : undefined;
}

/** Bugs that are switches: what each sets. */
export const SWITCHED: Readonly<Record<number, Partial<NightcoreConfig>>> = {
  [Bug.throttleInverted]: { growthThrottle: "shipped" },
  [Bug.arrivalOvertakes]: { fifo: false, limitOnDrain: false },
  [Bug.limitMayBeZero]: { limitAtLeastOne: false },
};
