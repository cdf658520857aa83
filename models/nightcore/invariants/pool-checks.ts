/**
 * Checks I3 to I8, I10, I11, I13 and I14, which concern the calls and workers of one dispatcher. The checker
 * rebuilds the dispatcher's state from the engine's events, and compares it with the state that the engine
 * reports after each step.
 *
 * An engine compares only readings of its own clock, which a fault may skew. I11, I13 and I14 are therefore
 * checked on that clock (`clockNanos`). The true time (`nowNanos`) only dates a violation.
 */

import type { Nanos } from "../../../sim/units.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import type { CallId, ClientId } from "../protocol/messages.ts";
import type { EngineObservation } from "../protocol/observations.ts";
import {
  delayOf,
  type ExpectedAverages,
  limitsOf,
  noAverages,
  noteArrival,
  noteCompletion,
  rateOf,
} from "./averages.ts";
import type { Violations } from "./violations.ts";

/** The relative tolerance between two floating-point computations of an average. */
const CLOSE = 1e-6;

interface KnownCall {
  readonly parent: CallId;
  /** The engine's clock when the call arrived. */
  readonly arrivedMicros: number;
  /** The time from arrival to dispatch. It is negative if the clock jumped back in between. */
  queueingMicros: number;
  /** The total queueing time of the call's finished descendants. */
  childQueueingMicros: number;
}

const NO_QUEUEING = { queueingMicros: 0, childQueueingMicros: 0 };

interface Pool {
  /** The queued calls, in arrival order. */
  readonly waiting: Set<CallId>;
  /** The call that each connected worker runs, or 0 if it is idle. */
  readonly workers: Map<ClientId, CallId>;
  readonly averages: ExpectedAverages;
  /** The concurrency limit that was computed for the current arrival. */
  limit: number;
  lastGrowthNanos: Nanos;
}

type Of<Kind extends EngineObservation["kind"]> = Extract<EngineObservation, { kind: Kind }>;

export interface PoolChecks {
  observe(observation: EngineObservation, nowNanos: Nanos, clockNanos: Nanos): void;
  /** Returns the checker's state, which exploration compares. */
  memory(): unknown;
}

export function createPoolChecks(
  settings: NightcoreConfig,
  nameOf: (fn: number) => string,
  violations: Violations,
): PoolChecks {
  const pools = new Map<number, Map<number, Pool>>();
  /** The calls in flight on each node. */
  const calls = new Map<number, Map<CallId, KnownCall>>();

  function poolOf({ node, fn }: { readonly node: number; readonly fn: number }): Pool {
    const ofNode = pools.get(node) ?? new Map<number, Pool>();
    pools.set(node, ofNode);
    let pool = ofNode.get(fn);
    if (pool === undefined) {
      pool = {
        waiting: new Set(),
        workers: new Map(),
        averages: noAverages(),
        limit: 0,
        lastGrowthNanos: Number.NEGATIVE_INFINITY,
      };
      ofNode.set(fn, pool);
    }
    return pool;
  }

  function callsOf(node: number): Map<CallId, KnownCall> {
    const known = calls.get(node) ?? new Map<CallId, KnownCall>();
    calls.set(node, known);
    return known;
  }

  function arrived(seen: Of<"callArrived">, clockNanos: Nanos): void {
    const { node, call, parent } = seen;
    callsOf(node).set(call, {
      parent,
      arrivedMicros: microsOf(clockNanos),
      queueingMicros: 0,
      childQueueingMicros: 0,
    });
    const pool = poolOf(seen);
    pool.waiting.add(call);
    noteArrival(pool.averages, clockNanos, settings);
  }

  function limited(seen: Of<"limitComputed">, nowNanos: Nanos): void {
    const { fn, limit, ratePerSecond, delayMicros, min, max } = seen;
    const pool = poolOf(seen);
    pool.limit = limit;
    const name = nameOf(fn);
    const [rate, delay] = [rateOf(pool.averages, settings), delayOf(pool.averages, settings)];
    if (!isClose(ratePerSecond, rate)) {
      violations.report(
        "I13",
        nowNanos,
        `${name}: the engine's rate estimate is ${ratePerSecond}/s, but the observed arrivals give ${rate}/s`,
      );
    }
    if (!isClose(delayMicros, delay)) {
      violations.report(
        "I13",
        nowNanos,
        `${name}: the engine's ${settings.limitTime} time is ${delayMicros} us, but the observed completions give ${delay} us`,
      );
    }
    const expected = limitsOf(pool.averages, settings, min, max);
    if (!expected.includes(limit)) {
      violations.report(
        "I13",
        nowNanos,
        `${name}: the concurrency limit is ${limit}, but ${rate}/s times ${delay} us, clamped to [${min}, ${max}], gives ${expected[0]}`,
      );
    }
  }

  function dispatched(seen: Of<"callDispatched">, nowNanos: Nanos, clockNanos: Nanos): void {
    const { node, fn, call, client, at, running, workers, receivedMicros } = seen;
    const pool = poolOf(seen);
    const known = callsOf(node).get(call);
    if (known !== undefined) known.queueingMicros = microsOf(clockNanos) - known.arrivedMicros;
    const name = `${nameOf(fn)} call ${call}`;
    const [first] = pool.waiting;
    if (pool.waiting.has(call) && first !== call) {
      violations.report(
        "I6",
        nowNanos,
        `${name} overtook call ${first}, which arrived earlier and is still queued`,
      );
    }
    if (!pool.waiting.delete(call)) {
      violations.report(
        "I7",
        nowNanos,
        `${name} was dispatched but was not queued: it never arrived, or had already started`,
      );
    }
    const running0 = pool.workers.get(client);
    if (running0 === undefined) {
      violations.report("I8", nowNanos, `${name} was dispatched to worker ${client}, which is not connected`);
    } else if (running0 !== 0) {
      violations.report(
        "I3",
        nowNanos,
        `${name} was dispatched to worker ${client}, which is running call ${running0}`,
      );
    }
    pool.workers.set(client, call);
    if ((at === "arrival" || settings.limitOnDrain) && running > pool.limit) {
      violations.report(
        "I4",
        nowNanos,
        `${name} was dispatched ${at === "arrival" ? "on arrival" : "from the queue"}, so ${running} calls are running with a limit of ${pool.limit}`,
      );
    }
    if (running > workers) {
      violations.report(
        "I4",
        nowNanos,
        `${name} was dispatched, so ${running} calls are running on only ${workers} workers`,
      );
    }
    if (known !== undefined) checkTimestamp(name, "arrival", receivedMicros, known.arrivedMicros, nowNanos);
  }

  /**
   * Checks that a timestamp is the reading of the engine's clock at the event. Comparing a call's timestamps
   * with each other would not do, because a clock that jumps back puts correct ones out of order.
   */
  function checkTimestamp(
    name: string,
    event: string,
    foundMicros: number,
    clockMicros: number,
    nowNanos: Nanos,
  ): void {
    if (foundMicros === clockMicros) return;
    const error = `${Math.abs(foundMicros - clockMicros)} us too ${foundMicros > clockMicros ? "late" : "early"}`;
    violations.report(
      "I11",
      nowNanos,
      `${name}: the timestamp of its ${event} is ${error} on the engine's clock`,
    );
  }

  function finished(seen: Of<"callFinished">, nowNanos: Nanos, clockNanos: Nanos): void {
    const { node, fn, call, client, ok, receivedMicros, dispatchedMicros, finishedMicros, queueingMicros } =
      seen;
    const pool = poolOf(seen);
    const name = `${nameOf(fn)} call ${call}`;
    if (pool.workers.get(client) !== call) {
      violations.report(
        "I7",
        nowNanos,
        `${name} ended on worker ${client}, which is running call ${pool.workers.get(client) ?? "none"}`,
      );
    } else pool.workers.set(client, 0);
    const known = callsOf(node).get(call);
    if (known !== undefined) {
      checkTimestamp(name, "arrival", receivedMicros, known.arrivedMicros, nowNanos);
      checkTimestamp(
        name,
        "dispatch",
        dispatchedMicros,
        known.arrivedMicros + known.queueingMicros,
        nowNanos,
      );
    }
    checkTimestamp(name, "end", finishedMicros, microsOf(clockNanos), nowNanos);
    const expected = dispatchedMicros - receivedMicros + (known?.childQueueingMicros ?? 0);
    if (queueingMicros !== expected) {
      violations.report(
        "I11",
        nowNanos,
        `${name} and its descendants were queued for ${expected} us, but the engine reports ${queueingMicros} us`,
      );
    }
    if (ok) noteCompletion(pool.averages, seen, settings);
    forget(node, call, expected);
  }

  /**
   * Removes a call that has ended, and adds its queueing time to its parent if the parent is still running.
   */
  function forget(node: number, call: CallId, queueingMicros: number): void {
    const known = callsOf(node);
    const parent = known.get(known.get(call)?.parent ?? 0);
    if (parent !== undefined) parent.childQueueingMicros += queueingMicros;
    known.delete(call);
  }

  function dropped(seen: Of<"callDropped">): void {
    const pool = poolOf(seen);
    pool.waiting.delete(seen.call);
    for (const [client, call] of pool.workers) if (call === seen.call) pool.workers.set(client, 0);
    const { queueingMicros, childQueueingMicros } = callsOf(seen.node).get(seen.call) ?? NO_QUEUEING;
    // Only calls that were dispatched contribute queueing time.
    forget(seen.node, seen.call, seen.reason === "workerLost" ? queueingMicros + childQueueingMicros : 0);
  }

  function settled(seen: Of<"dispatcherSettled">, nowNanos: Nanos): void {
    const { fn, pending, running, idle, workers, limit } = seen;
    const pool = poolOf(seen);
    const name = nameOf(fn);
    let busy = 0;
    for (const call of pool.workers.values()) if (call !== 0) busy++;
    if (pending !== pool.waiting.size || running !== busy) {
      violations.report(
        "I7",
        nowNanos,
        `${name}: the engine reports ${pending} queued and ${running} running calls, but its events give ${pool.waiting.size} queued and ${busy} running`,
      );
    }
    if (workers !== pool.workers.size || idle + busy !== workers) {
      violations.report(
        "I8",
        nowNanos,
        `${name}: the engine reports ${workers} workers, ${idle} of them idle, but ${pool.workers.size} are connected and ${busy} are busy`,
      );
    }
    if (pending > 0 && idle > 0 && running < limit) {
      violations.report(
        "I5",
        nowNanos,
        `${name}: ${pending} calls are queued although ${idle} workers are idle and only ${running} calls are running with a limit of ${limit}`,
      );
    }
  }

  function requested(seen: Of<"workerRequested">, nowNanos: Nanos, clockNanos: Nanos): void {
    const { fn, why, workers, requested: asked, max } = seen;
    const pool = poolOf(seen);
    const name = nameOf(fn);
    if (workers + asked + 1 > max) {
      violations.report(
        "I10",
        nowNanos,
        `${name}: another worker was requested with ${workers} connected and ${asked} starting, but the maximum is ${max}`,
      );
    }
    if (why !== "growth") return;
    const sinceNanos = clockNanos - pool.lastGrowthNanos;
    if (settings.growthThrottle !== "none" && sinceNanos < settings.growthIntervalNanos) {
      violations.report(
        "I14",
        nowNanos,
        `${name}: a worker was requested ${sinceNanos / 1e6} ms after the previous one, but the growth interval is ${settings.growthIntervalNanos / 1e6} ms`,
      );
    }
    // A clock that a fault sets back beyond the start of the run has no valid reading to count from.
    pool.lastGrowthNanos = clockNanos < 0 ? Number.NEGATIVE_INFINITY : clockNanos;
  }

  return {
    memory: () => ({ pools, calls }),

    observe(seen, nowNanos, clockNanos) {
      switch (seen.kind) {
        case "callArrived":
          arrived(seen, clockNanos);
          return;
        case "callHeld":
          poolOf(seen).waiting.delete(seen.call);
          return;
        case "callAdmitted":
          poolOf(seen).waiting.add(seen.call);
          return;
        case "limitComputed":
          limited(seen, nowNanos);
          return;
        case "callDispatched":
          dispatched(seen, nowNanos, clockNanos);
          return;
        case "callFinished":
          finished(seen, nowNanos, clockNanos);
          return;
        case "callDropped":
          dropped(seen);
          return;
        case "dispatcherSettled":
          settled(seen, nowNanos);
          return;
        case "workerConnected":
          poolOf(seen).workers.set(seen.client, 0);
          return;
        case "workerDisconnected":
          poolOf(seen).workers.delete(seen.client);
          return;
        case "workerRequested":
          requested(seen, nowNanos, clockNanos);
          return;
        case "engineStarted":
          pools.delete(seen.node);
          calls.delete(seen.node);
          return;
        default:
      }
    },
  };
}

function isClose(found: number, expected: number): boolean {
  return Math.abs(found - expected) <= CLOSE * Math.max(1e-9, Math.abs(expected));
}

const microsOf = (nanos: Nanos): number => Math.floor(nanos / 1_000);
