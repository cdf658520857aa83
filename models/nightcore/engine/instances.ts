/**
 * Function instances on a node (docs/models/instances.md). The real Nightcore has none, because its containers
 * are always up.
 *
 * The engine holds an arriving call until the node's instance pool admits it, and only then passes it to the
 * dispatcher. The call keeps its instance until it ends. The pool knows a call by the index of its record.
 *
 * An instance stands for the memory and the start-up time of a sandbox, and function workers still run the
 * code. The engine therefore raises a function's minimum number of workers to the number of calls that its
 * instances may run. That minimum also bounds the concurrency limit, so only the scaling policy delays calls.
 * The minimum never falls, because replacing workers would use up the worker IDs.
 */

import type { FunctionSpec } from "../../applications/application.ts";
import { admitCall, crashInstances, createPool, endCall, poolTimeout } from "../../instances/pool.ts";
import { limitOf } from "../../instances/spec.ts";
import type { PoolEffects, PoolTimer } from "../../instances/state.ts";
import { slotsOf } from "../protocol/config.ts";
import type { Observation } from "../protocol/observations.ts";
import { arrive, type Drop } from "./dispatcher.ts";
import type { EngineEffects, EngineState } from "./state.ts";
import { refill } from "./worker-manager.ts";

/** The most workers that instances reserve in a shared process without `maxWorkers`. */
const RESERVED_WORKERS_MAX = 1_024;

/** Creates the node's pool, if any function has instance settings. */
export function startInstances(state: EngineState, out: EngineEffects): void {
  const specs = state.config.functions.map(({ instances }) => instances);
  if (specs.every((spec) => spec === undefined)) return;
  const pool = createPool({ specs, overflow: "queue" }, poolEffects(state, out));
  state.instances = { pool, held: new Set(), ended: [] };
  for (const [fn, spec] of specs.entries()) {
    if (spec !== undefined) reserveWorkers(state, fn, spec.minInstances * Math.max(1, spec.concurrency), out);
  }
}

/** Passes a new call to its dispatcher if an instance is ready for it. Otherwise holds or rejects the call. */
export function requestInstance(
  state: EngineState,
  recordIndex: number,
  drop: Drop,
  out: EngineEffects,
): void {
  const { pool, held } = state.instances!;
  const { fn, call } = state.tracingLog[recordIndex]!;
  const admission = admitCall(pool, fn, recordIndex, poolEffects(state, out));
  if (admission === "rejected") {
    drop(state, recordIndex, "rejected", out);
    return;
  }
  // A missing worker is launched now, so that its launch overlaps the cold start.
  const instances = pool.functions[fn];
  if (instances !== undefined) reserveWorkers(state, fn, instances.calls, out);
  if (admission === "run") {
    arrive(state, recordIndex, drop, out);
    return;
  }
  held.add(recordIndex);
  out.observe?.({ kind: "callHeld", node: state.config.node, fn, call } satisfies Observation);
}

export function takePoolTimer(state: EngineState, timer: PoolTimer, drop: Drop, out: EngineEffects): void {
  admit(state, poolTimeout(state.instances!.pool, timer, poolEffects(state, out)), drop, out);
}

/**
 * Frees the instances of the calls that ended in this step. It runs at the end of the step, because calls can
 * end inside the dispatcher, which is not re-entrant. No record has been reused by then, because a step
 * creates a record only at its beginning.
 */
export function releaseInstances(state: EngineState, drop: Drop, out: EngineEffects): void {
  const { pool, ended } = state.instances!;
  while (ended.length > 0) admit(state, endCall(pool, ended.pop()!, poolEffects(state, out)), drop, out);
}

/**
 * Stops a function's instances after its container has died, and fails the calls that waited for one of them
 * to start. The dispatcher remains responsible for the calls that it already has.
 */
export function loseInstances(state: EngineState, fn: number, drop: Drop, out: EngineEffects): void {
  const { pool, held } = state.instances!;
  for (const recordIndex of crashInstances(pool, fn, poolEffects(state, out))) {
    if (held.delete(recordIndex)) drop(state, recordIndex, "workerLost", out);
  }
}

/** Passes held calls that now have an instance to their dispatchers. */
function admit(state: EngineState, recordIndexes: readonly number[], drop: Drop, out: EngineEffects): void {
  for (const recordIndex of recordIndexes) {
    const { fn, call, callerGone, async } = state.tracingLog[recordIndex]!;
    state.instances!.held.delete(recordIndex);
    out.observe?.({ kind: "callAdmitted", node: state.config.node, fn, call } satisfies Observation);
    if (callerGone && !async) drop(state, recordIndex, "callerGone", out);
    else arrive(state, recordIndex, drop, out);
  }
}

function reserveWorkers(state: EngineState, fn: number, calls: number, out: EngineEffects): void {
  const dispatcher = state.dispatchers[fn]!;
  dispatcher.min = Math.max(dispatcher.min, Math.min(calls, reservableWorkers(state.config.functions[fn]!)));
  refill(state, dispatcher, out);
}

function reservableWorkers(spec: FunctionSpec): number {
  const { maxInstances, concurrency } = spec.instances!;
  const { language, maxWorkers = 0 } = spec;
  const workers = maxWorkers > 0 ? maxWorkers : language === "cpp" ? slotsOf(spec) : RESERVED_WORKERS_MAX;
  return Math.min(workers, limitOf(maxInstances) * limitOf(concurrency));
}

/** Reports each timer to the checkers, so that they do not take a call that waits for one as lost. */
function poolEffects({ config }: EngineState, out: EngineEffects): PoolEffects {
  if (out.observe === undefined) return out;
  return {
    now: out.now,
    sample: (distribution) => out.sample(distribution),
    setTimer(timer, afterNanos) {
      out.setTimer(timer, afterNanos);
      out.observe?.({ kind: "instanceTimerSet", node: config.node, afterNanos } satisfies Observation);
    },
  };
}
