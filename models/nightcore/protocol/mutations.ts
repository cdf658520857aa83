/**
 * Bugs that can be injected, one at a time, to prove that the checkers detect them (docs/models/nightcore.md,
 * "Bugs"). Most of them were in the release or in its history. Number 0 is none.
 *
 * In a role file, a bug is one line of the form `if (mutation === Mutation.name) ...`, and deleting that line
 * leaves the correct behaviour. Bugs that are also design options set the options listed in `SWITCHED`
 * instead.
 */

import { type NumberedBug, numbersOf } from "../../system/bugs.ts";
import type { RuntimeFailure } from "../invariants/violations.ts";
import type { NightcoreConfig } from "./config.ts";

// biome-ignore format: a bug a line, as the table that it is.
export const BUGS = {
  throttleInverted: { number: 1, description: "the comparison in the growth interval check is inverted", breaks: ["I14"] },
  arrivalOvertakes: { number: 2, description: "an arriving call takes an idle worker ahead of queued calls", breaks: ["I6"] },
  limitMayBeZero: { number: 3, description: "the concurrency limit can be 0, which strands queued calls", breaks: ["I1", "I5"] },
  deadWorkerRuns: { number: 4, description: "the call of a dead worker still counts as running", breaks: ["I7", "I8"] },
  callerUnchecked: { number: 5, description: "a result is forwarded without checking that its caller is still connected", breaks: ["abort", "I2"] },
  successAsFailure: { number: 6, description: "successful calls are traced as failed, so they never update the averages", breaks: ["I13"] },
  messageNotCleared: { number: 7, description: "a recycled message still holds the previous call's payload", breaks: ["I2", "I3"] },
  bufferNotCleared: { number: 8, description: "the gateway's send buffer is not cleared, so it resends the previous call with the next one", breaks: ["I1", "I3", "I7", "I12"] },
  drainIgnoresLimit: { number: 9, description: "the gateway admits queued calls two at a time, ignoring its limit", breaks: ["I9"] },
  admissionOffByOne: { number: 10, description: "the gateway's admission check is off by one", breaks: ["I9"] },
  failedSendCounts: { number: 11, description: "a call that could not be sent still counts against its node", breaks: ["I9"] },
  deadNodeListed: { number: 12, description: "a dead node stays in the gateway's node list", breaks: ["I1", "I9"] },
  zeroGap: { number: 13, description: "two arrivals in the same microsecond give an infinite rate", breaks: ["I13"] },
  newWorkerTwice: { number: 14, description: "a new worker is given a call and is also put on the idle list", breaks: ["I3", "I8"] },
  numberReused: { number: 15, description: "the ID of a dead worker is reused", breaks: ["I2", "I8", "I12"] },
  resultUncompared: { number: 16, description: "results are sent twice, and a worker accepts the next result without comparing call IDs", breaks: ["I2"] },
  dropSilent: { number: 17, description: "an internal call that exceeds the queueing limit is dropped without notifying its caller", breaks: ["I1", "I2"] },
  neverCountedDown: { number: 18, description: "the count of running calls is never decremented", breaks: ["I7"] },
  queueingTwice: { number: 19, description: "an internal call's queueing time is added to its caller twice", breaks: ["I11"] },
  requestKept: { number: 20, description: "the engine waits forever for a requested worker that never connects", breaks: ["I1"] },
  clampLost: { number: 21, description: "the concurrency limit is not clamped to the pool's maximum size", breaks: ["I4", "I10", "I13"] },
  zombieWorker: { number: 22, description: "a worker that fails before its channel is open stays in the pool", breaks: ["I1", "I2"] },
  sharedContext: { number: 23, description: "concurrent requests of one client share one context", breaks: ["I1"] },
  freedIdle: { number: 24, description: "a freed worker goes idle although calls are queued", breaks: ["I5"] },
  rateLate: { number: 25, description: "an arrival updates the rate only after the concurrency limit has been computed", breaks: ["I13"] },
} as const satisfies Readonly<Record<string, NumberedBug<RuntimeFailure>>>;

export const Mutation = numbersOf(BUGS);

export type MutationName = keyof typeof Mutation;

/** Parses a bug given as `4`, `B4` or `deadWorkerRuns`. Returns undefined if there is no such bug. */
export function bugNumber(written: unknown): number | undefined {
  const text = String(written);
  const number = Object.hasOwn(Mutation, text)
    ? Mutation[text as MutationName]
    : Number(/^B?(\d+)$/.exec(text)?.[1]);
  return Object.values<number>(Mutation).includes(number) ? number : undefined;
}

/** The bugs that are injected by overriding settings, with their overrides. */
export const SWITCHED: Readonly<Record<number, Partial<NightcoreConfig>>> = {
  [Mutation.throttleInverted]: { growthThrottle: "shipped" },
  [Mutation.arrivalOvertakes]: { fifo: false, limitOnDrain: false },
  [Mutation.limitMayBeZero]: { limitAtLeastOne: false },
};
