/**
 * Bugs that can be injected where Nightcore and Boki meet: in the sessions that link a call to the log
 * (engine.ts). Their numbers continue after those of Nightcore's bugs, because an engine has one mutation.
 */

import { type NumberedBug, numbersOf } from "../system/bugs.ts";

// biome-ignore format: one bug per line reads as a table.
export const SESSION_BUGS = {
  calleeStartsAtZero: { number: 101, description: "a callee does not inherit its caller's position in the log", breaks: ["log R4", "log H2"] },
  asyncCalleeStartsAtZero: { number: 102, description: "an asynchronous callee does not inherit its caller's position in the log", breaks: ["log R4", "log H2"] },
  calleeProgressDropped: { number: 103, description: "a caller does not inherit the position that its callee has reached", breaks: ["log H2"] },
  progressLostInNewView: { number: 104, description: "running calls forget their position when a view is installed, so their libraries can read a stale index", breaks: ["log R2", "log R3", "log R4", "log H2"] },
  asyncCalleeLacksSession: { number: 105, description: "an asynchronous callee gets no session, so the log cancels its operations and no workflow is restarted", breaks: ["stuck"] },
  lostCallKeepsSession: { number: 106, description: "the session of a call whose worker has died stays open", breaks: ["stuck"] },
} as const satisfies Readonly<Record<string, NumberedBug>>;

export const SessionBug = numbersOf(SESSION_BUGS);
