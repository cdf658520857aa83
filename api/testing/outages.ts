/** The periods in which an external service or a store is down, so that every request to it times out. */

import { nanosIn } from "../../models/async/timers.ts";
import { TIMEOUT_NANOS } from "../../models/system/operations/faults.ts";
import { showValue } from "../../models/system/operations/show-value.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { TABLES } from "./deployment.ts";
import { serviceNames } from "./fakes/external.ts";
import type { InjectedFault, TestOptions } from "./types.ts";

/** After this many failures, timeouts double up to a limit, so that a loop that never gives up costs few attempts. */
const QUICK_FAILURES = 20;
const TIMEOUT_NANOS_MAX: Nanos = 45 * SECOND;

export interface Outage {
  readonly service: string;
  readonly fromNanos: Nanos;
  /** Infinite if the outage lasts until the body ends it. */
  readonly untilNanos: Nanos;
  readonly isOfBody: boolean;
}

/** Translates `cluster.inject({ outage: NAME })`. */
export function injectedOutage(
  { outage, at = "0s", for: length, ...others }: InjectedFault,
  { stores = {} }: TestOptions,
  nowNanos: Nanos,
): Outage {
  const who = "cluster.inject(...)";
  const names = [...serviceNames, TABLES, ...Object.keys(stores)];
  if (typeof outage !== "string" || !names.includes(outage))
    throw new TypeError(
      `an outage in ${who} needs the name of an external service or a store, but got ${showValue(outage)}${suggestion(String(outage), names, "the test has")}`,
    );
  const [other] = Object.keys(others);
  if (other !== undefined)
    throw new TypeError(`an outage in ${who} takes only "at" and "for", but got "${other}"`);
  const fromNanos = nowNanos + nanosIn(at, who);
  return {
    service: outage,
    fromNanos,
    untilNanos: length === undefined ? Infinity : fromNanos + nanosIn(length, who),
    isOfBody: true,
  };
}

export class Outages {
  /** The number of requests that each outage has failed. */
  private readonly failures = new Map<Outage, number>();

  /** Returns a function that ends the outage. */
  add(outage: Outage): () => void {
    this.failures.set(outage, 0);
    return () => void this.failures.delete(outage);
  }

  has(service: string): boolean {
    return [...this.failures.keys()].some((outage) => outage.service === service);
  }

  /** The end of the last outage that has a duration. */
  get endNanos(): Nanos {
    return Math.max(
      0,
      ...[...this.failures.keys()].map(({ untilNanos }) => untilNanos).filter(Number.isFinite),
    );
  }

  /** Returns the outage that keeps a service down now. `withoutFaults` suspends only the search's outages. */
  activeFor(service: string, nowNanos: Nanos, isSuspended: boolean): Outage | undefined {
    for (const outage of this.failures.keys()) {
      const isActive = nowNanos >= outage.fromNanos && nowNanos < outage.untilNanos;
      if (outage.service === service && isActive && (outage.isOfBody || !isSuspended)) return outage;
    }
    return undefined;
  }

  /** Counts a request that an outage fails, and returns the time after which it fails. */
  timeoutOf(outage: Outage): Nanos {
    if (outage.isOfBody) return TIMEOUT_NANOS;
    const count = this.failures.get(outage)!;
    this.failures.set(outage, count + 1);
    return Math.min(TIMEOUT_NANOS_MAX, TIMEOUT_NANOS * 2 ** Math.max(0, count - QUICK_FAILURES));
  }
}
