/** Translates validated fields that all scenarios share into the values that models receive. */

import type { z } from "zod";
import type { Arrival } from "../../models/system/load/arrivals.ts";
import { TIMETABLE_THREADS } from "../../models/system/load/timetable.ts";
import type { Replay } from "../../models/system/replay/replay.ts";
import type { arrivalFields } from "./arrival-fields.ts";
import { parseExpectation } from "./expectation-text.ts";
import type { AnyScenario, Expectation } from "./scenario.ts";
import { type CommonFields, WARMUP_AUTO } from "./schema-common.ts";

export function resolveWarmup({
  warmup,
}: Pick<CommonFields, "warmup">): Pick<AnyScenario, "warmupNanos" | "detectWarmup"> {
  return warmup === WARMUP_AUTO
    ? { warmupNanos: 0, detectWarmup: true }
    : { warmupNanos: warmup, detectWarmup: false };
}

/** `replay` is given if the arrival is a file. */
export function resolveArrival(arrival: z.output<typeof arrivalFields>, replay: Replay | undefined): Arrival {
  if (replay !== undefined) return replay;
  const { closedLoop, paced, poisson, constantRate, timetable } = arrival;
  if (closedLoop !== undefined) return { kind: "closedLoop", ...closedLoop };
  if (paced !== undefined) {
    const { clients, interval, together } = paced;
    return { kind: "paced", clients, intervalNanos: interval, together };
  }
  if (poisson !== undefined) return { kind: "poisson", perSecond: poisson.rate };
  if (constantRate !== undefined) return { kind: "constantRate", perSecond: constantRate.rate };
  if (timetable !== undefined) {
    const { rate, connections, threads = Math.min(TIMETABLE_THREADS, connections) } = timetable;
    return { kind: "timetable", perSecond: rate, connections, threads };
  }
  throw new Error("a validated arrival process has no kind");
}

/** Parses expectations that have already been validated. */
export function resolveExpectations(expect: readonly string[], operations: readonly string[]): Expectation[] {
  return expect.map((expression) => {
    const parsed = parseExpectation(expression, operations);
    if (!parsed.ok) throw new Error(`a validated expectation cannot be parsed: ${parsed.reason}`);
    return parsed.value;
  });
}

type Defined<T> = { [Name in keyof T]: Exclude<T[Name], undefined> };

export function withoutUndefined<T extends object>(fields: T): Defined<T> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Defined<T>;
}
