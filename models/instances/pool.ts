/**
 * The function instances of one node (docs/models/instances.md): plain data and pure functions that a role
 * embeds in its state. The pool sends no messages. It tells the role when a call may run:
 *
 *     start:             state.pool = createPool({ specs, overflow: "queue" }, out)
 *     a call arrives:    if (admitCall(pool, fn, call, out) === "run") run(call)
 *     a call ends:       for (const next of endCall(pool, call, out)) run(next)
 *     a `PoolTimer`:     for (const next of poolTimeout(pool, timer, out)) run(next)
 *     a function crashes:  for (const lost of crashInstances(pool, fn, out)) fail(lost)
 *
 * The role numbers the calls. A call takes the most recently used instance that has room. If there is none,
 * the call starts an instance and waits for that one, even if another becomes free first. Calls that cannot
 * start an instance wait in a FIFO queue per function.
 *
 * Each function has at most one `scaling` timer, which is only ever moved to an earlier time. A busy function
 * therefore costs no timer per call, and a function at rest costs none at all.
 */

import { emptyFifo, push, take } from "../../sim/structures/fifo.ts";
import { FOREVER, type Nanos } from "../../sim/units.ts";
import {
  accrue,
  addInstance,
  isRateLimited,
  list,
  makeReady,
  stopInstance,
  tryStart,
  unlist,
} from "./lifecycle.ts";
import { priorityPerUse } from "./policies/eviction.ts";
import { decide, startsOnDemand } from "./scaling.ts";
import { type InstanceSpec, limitOf } from "./spec.ts";
import {
  type FunctionState,
  type InstancePool,
  noTotals,
  type PoolConfig,
  type PoolEffects,
  type PoolTimer,
} from "./state.ts";
import { tokenAtNanos } from "./token-bucket.ts";

/** After `wait`, a later `endCall` or `poolTimeout` returns the call. */
export type Admission = "run" | "wait" | "rejected";

/** Creates a pool in which each function's `minInstances` are already warm. */
export function createPool({ specs, overflow, startRate }: PoolConfig, out: PoolEffects): InstancePool {
  const usesGreedyDual = specs.some(
    (spec) => spec?.scaling.kind === "evict" && spec.scaling.order === "greedyDual",
  );
  const pool: InstancePool = {
    overflow,
    startRate,
    functions: specs.map((spec) => spec && createFunction(spec, out.now)),
    instances: new Map(),
    calls: new Map(),
    nextInstance: 0,
    freeBytes: specs.find((spec) => spec !== undefined)?.nodeMemoryBytes,
    needMemory: new Set(),
    evictionOrder: usesGreedyDual ? "greedyDual" : "lru",
    clock: 0,
  };
  specs.forEach((spec, fn) => {
    for (let i = 0; i < (spec?.minInstances ?? 0); i++) {
      makeReady(pool, addInstance(pool, fn, out.now), out.now);
    }
  });
  return pool;
}

function createFunction(spec: InstanceSpec, nowNanos: Nanos): FunctionState {
  return {
    spec,
    size: 0,
    starting: 0,
    idle: [],
    partlyBusy: [],
    joinable: [],
    queue: emptyFifo(),
    calls: 0,
    policy: {},
    timerAtNanos: FOREVER,
    tokens: { fullAtNanos: nowNanos },
    uses: 0,
    priority: 0,
    priorityPerUse: priorityPerUse(spec),
    totals: noTotals(),
    accruedNanos: nowNanos,
  };
}

/** Handles the arrival of a call. A call of a function without instance settings always runs. */
export function admitCall(pool: InstancePool, fn: number, call: number, out: PoolEffects): Admission {
  const state = pool.functions[fn];
  if (state === undefined) return "run";
  if (mustReject(pool, state, out.now)) {
    countRejected(pool, fn);
    return "rejected";
  }
  state.totals.calls++;
  state.calls++;
  pool.calls.set(call, { fn, arrivedNanos: out.now, waited: false, instance: undefined });
  push(state.queue, call);
  // Earlier calls are only queued if no instance has room, so no other call can become runnable here.
  const runnable: number[] = [];
  advance(pool, fn, runnable, out);
  if (runnable.length > 0) return "run";
  pool.calls.get(call)!.waited = true;
  return "wait";
}

/** Counts a call that the platform rejected for a reason of its own, before the call reached the pool. */
export function countRejected(pool: InstancePool, fn: number): void {
  const totals = pool.functions[fn]?.totals;
  if (totals === undefined) return;
  totals.calls++;
  totals.rejected++;
}

/**
 * Ends a call that runs or still waits, and returns the calls that may run now. An unknown call is ignored.
 */
export function endCall(pool: InstancePool, call: number, out: PoolEffects): number[] {
  const ended = pool.calls.get(call);
  if (ended === undefined) return [];
  const { fn, instance: id } = ended;
  const state = pool.functions[fn]!;
  accrue(state, out.now);
  pool.calls.delete(call);
  state.calls--;
  if (id !== undefined) {
    const { calls } = pool.instances.get(id)!;
    unlist(pool, id);
    calls.splice(calls.indexOf(call), 1);
    list(pool, id, out.now);
  }
  return advanceAll(pool, fn, [], out);
}

/** Handles one of the pool's timers, and returns the calls that may run now. */
export function poolTimeout(pool: InstancePool, timer: PoolTimer, out: PoolEffects): number[] {
  if (timer.kind === "scaling") {
    pool.functions[timer.fn]!.timerAtNanos = FOREVER;
    return advanceAll(pool, timer.fn, [], out);
  }
  const instance = pool.instances.get(timer.instance);
  // The instance may have crashed while it was starting.
  if (instance === undefined) return [];
  accrue(pool.functions[instance.fn]!, out.now);
  makeReady(pool, timer.instance, out.now);
  return advanceAll(pool, instance.fn, [...instance.calls], out);
}

/**
 * Stops all instances of a function. Returns the calls that ran on them or waited for their start, which the
 * pool forgets. Queued calls stay queued, and new instances start for them and for `minInstances`.
 */
export function crashInstances(pool: InstancePool, fn: number, out: PoolEffects): number[] {
  const state = pool.functions[fn];
  if (state === undefined) return [];
  accrue(state, out.now);
  const lost: number[] = [];
  for (const [id, instance] of [...pool.instances]) {
    if (instance.fn !== fn) continue;
    for (const call of instance.calls) lost.push(call);
    stopInstance(pool, id, out.now);
  }
  for (const call of lost) pool.calls.delete(call);
  state.calls -= lost.length;
  // No instance has gained room, so no call becomes runnable.
  advanceAll(pool, fn, [], out);
  return lost;
}

function mustReject(pool: InstancePool, state: FunctionState, nowNanos: Nanos): boolean {
  const { overflow = pool.overflow, maxInstances, concurrency } = state.spec;
  if (overflow === "queue") return false;
  if (state.calls >= limitOf(maxInstances) * limitOf(concurrency)) return true;
  return instanceWithRoom(state) === undefined && isRateLimited(pool, state, nowNanos);
}

function instanceWithRoom({ spec, partlyBusy, idle, joinable }: FunctionState): number | undefined {
  return partlyBusy.at(-1) ?? idle.at(-1) ?? (startsOnDemand(spec) ? joinable[0] : undefined);
}

/**
 * Advances a function that may have freed an instance, and the functions that wait for memory. Their calls go
 * first if they are older, because a function with a long queue would otherwise keep its memory forever.
 */
function advanceAll(pool: InstancePool, fn: number, runnable: number[], out: PoolEffects): number[] {
  if (pool.needMemory.size === 0) {
    advance(pool, fn, runnable, out);
    return runnable;
  }
  serveNeedMemory(pool, queuedSinceNanos(pool, fn), runnable, out);
  advance(pool, fn, runnable, out);
  serveNeedMemory(pool, FOREVER, runnable, out);
  return runnable;
}

/** Retries the functions that have waited for memory since before a time, until one of them gets none. */
function serveNeedMemory(pool: InstancePool, beforeNanos: Nanos, runnable: number[], out: PoolEffects): void {
  for (const fn of [...pool.needMemory]) {
    const sinceNanos = queuedSinceNanos(pool, fn);
    if (sinceNanos === FOREVER) pool.needMemory.delete(fn);
    if (sinceNanos >= beforeNanos) continue;
    pool.needMemory.delete(fn);
    advance(pool, fn, runnable, out);
    if (pool.needMemory.has(fn)) return;
  }
}

function queuedSinceNanos(pool: InstancePool, fn: number): Nanos {
  const call = firstQueued(pool, fn);
  return call === undefined ? FOREVER : pool.calls.get(call)!.arrivedNanos;
}

/** Returns the oldest queued call of a function, after dropping the calls that ended while they waited. */
function firstQueued(pool: InstancePool, fn: number): number | undefined {
  const { queue } = pool.functions[fn]!;
  for (; queue.head < queue.items.length; take(queue)) {
    const call = queue.items[queue.head]!;
    const queued = pool.calls.get(call);
    if (queued?.fn === fn && queued.instance === undefined) return call;
  }
  return undefined;
}

/** Gives instances to a function's queued calls, and then applies its policy. */
function advance(pool: InstancePool, fn: number, runnable: number[], out: PoolEffects): void {
  const state = pool.functions[fn]!;
  accrue(state, out.now);
  let call = firstQueued(pool, fn);
  for (; call !== undefined; call = firstQueued(pool, fn)) {
    if (instanceWithRoom(state) === undefined && startsOnDemand(state.spec)) tryStart(pool, fn, true, out);
    const id = instanceWithRoom(state);
    if (id === undefined) break;
    take(state.queue);
    if (assign(pool, call, id, out.now)) runnable.push(call);
  }
  scale(pool, fn, call !== undefined, out);
}

/** Gives a call an instance, and returns whether the instance is ready. */
function assign(pool: InstancePool, call: number, id: number, nowNanos: Nanos): boolean {
  const assigned = pool.calls.get(call)!;
  const instance = pool.instances.get(id)!;
  const state = pool.functions[instance.fn]!;
  assigned.instance = id;
  unlist(pool, id);
  instance.calls.push(call);
  list(pool, id, nowNanos);
  instance.uses++;
  state.uses++;
  state.priority = pool.clock + state.uses * state.priorityPerUse;
  const { readyNanos } = instance;
  if (readyNanos === undefined || (assigned.waited && readyNanos >= assigned.arrivedNanos)) {
    state.totals.coldCalls++;
  }
  return readyNanos !== undefined;
}

/** Starts and stops instances as the function's policy decides, and sets the timer for the next decision. */
function scale(pool: InstancePool, fn: number, hasQueue: boolean, out: PoolEffects): void {
  const state = pool.functions[fn]!;
  const { spec, idle, calls } = state;
  const decision = decide(state.policy, spec, {
    nowNanos: out.now,
    calls,
    ready: state.size - state.starting,
  });
  const wanted = Math.max(decision.wanted, spec.minInstances);
  let dueNanos = decision.reviewAtNanos;
  while (state.size < wanted && tryStart(pool, fn, hasQueue, out));
  while (state.size > wanted && idle.length > 0) {
    const expiresNanos = pool.instances.get(idle[0]!)!.idleSinceNanos + decision.keepIdleNanos;
    if (expiresNanos > out.now) {
      dueNanos = Math.min(dueNanos, expiresNanos);
      break;
    }
    stopInstance(pool, idle[0]!, out.now);
  }
  if ((hasQueue || state.size < wanted) && isRateLimited(pool, state, out.now)) {
    dueNanos = Math.min(dueNanos, tokenAtNanos(state.tokens, pool.startRate!));
  }
  if (dueNanos >= state.timerAtNanos) return;
  state.timerAtNanos = dueNanos;
  out.setTimer({ kind: "scaling", fn }, dueNanos - out.now);
}
