/** Starts, stops and evicts the instances of a pool (pool.ts), and keeps the accounts of memory and time. */

import { type Bytes, type Nanos, toNanos } from "../../sim/units.ts";
import { type Candidate, chooseVictims } from "./policies/eviction.ts";
import { limitOf } from "./spec.ts";
import { type FunctionState, type InstancePool, type PoolEffects, secondsBetween } from "./state.ts";
import { takeToken, tokenAtNanos } from "./token-bucket.ts";

/** Counts the instance-seconds up to now. Call it before the number of idle or busy instances changes. */
export function accrue(state: FunctionState, nowNanos: Nanos): void {
  const seconds = secondsBetween(state.accruedNanos, nowNanos);
  state.totals.idleSeconds += seconds * state.idle.length;
  state.totals.busySeconds += seconds * (state.size - state.idle.length);
  state.totals.startingSeconds += seconds * state.starting;
  state.accruedNanos = nowNanos;
}

/** Whether the function has used up the platform's start rate. */
export function isRateLimited({ startRate }: InstancePool, state: FunctionState, nowNanos: Nanos): boolean {
  return startRate !== undefined && tokenAtNanos(state.tokens, startRate) > nowNanos;
}

/**
 * Begins a cold start, and returns whether the limits allowed it. Only a start that a call waits for evicts
 * other instances, so that pre-warmed functions cannot evict each other forever.
 */
export function tryStart(pool: InstancePool, fn: number, isAwaited: boolean, out: PoolEffects): boolean {
  const state = pool.functions[fn]!;
  const { maxInstances, memoryBytes, coldStart } = state.spec;
  if (state.size >= limitOf(maxInstances) || isRateLimited(pool, state, out.now)) return false;
  const neededBytes = memoryBytes - (pool.freeBytes ?? Infinity);
  if (neededBytes > 0 && !(isAwaited && evict(pool, neededBytes, out.now))) {
    if (!isAwaited) return false;
    if (!state.spec.overcommits || state.size > 0) {
      pool.needMemory.add(fn);
      return false;
    }
  }
  if (pool.startRate !== undefined) takeToken(state.tokens, pool.startRate, out.now);
  const instance = addInstance(pool, fn, out.now);
  out.setTimer({ kind: "coldStart", instance }, Math.max(0, toNanos(out.sample(coldStart))));
  return true;
}

/** Adds an instance that is starting, and returns its number. */
export function addInstance(pool: InstancePool, fn: number, nowNanos: Nanos): number {
  const state = pool.functions[fn]!;
  const id = pool.nextInstance++;
  pool.instances.set(id, {
    fn,
    startedNanos: nowNanos,
    readyNanos: undefined,
    idleSinceNanos: nowNanos,
    calls: [],
    uses: 0,
  });
  if (pool.freeBytes !== undefined) pool.freeBytes -= state.spec.memoryBytes;
  state.size++;
  state.starting++;
  state.joinable.push(id);
  state.totals.started++;
  return id;
}

export function makeReady(pool: InstancePool, id: number, nowNanos: Nanos): void {
  const instance = pool.instances.get(id)!;
  unlist(pool, id);
  instance.readyNanos = nowNanos;
  pool.functions[instance.fn]!.starting--;
  list(pool, id, nowNanos);
}

export function stopInstance(pool: InstancePool, id: number, nowNanos: Nanos): void {
  const instance = pool.instances.get(id)!;
  const state = pool.functions[instance.fn]!;
  unlist(pool, id);
  if (instance.readyNanos === undefined) state.starting--;
  if (pool.freeBytes !== undefined) pool.freeBytes += state.spec.memoryBytes;
  state.size--;
  state.uses -= instance.uses;
  state.totals.stopped++;
  state.totals.lifetimeSeconds += secondsBetween(instance.startedNanos, nowNanos);
  pool.instances.delete(id);
}

/** Takes an instance off its list of instances with room for a call. Call it before the instance changes. */
export function unlist(pool: InstancePool, id: number): void {
  const ids = listOf(pool, id);
  ids?.splice(ids.lastIndexOf(id), 1);
}

/** Puts an instance that has changed on the right list, if it has room for a call. */
export function list(pool: InstancePool, id: number, nowNanos: Nanos): void {
  const instance = pool.instances.get(id)!;
  if (instance.calls.length === 0) instance.idleSinceNanos = nowNanos;
  listOf(pool, id)?.push(id);
}

function listOf(pool: InstancePool, id: number): number[] | undefined {
  const { fn, calls, readyNanos } = pool.instances.get(id)!;
  const state = pool.functions[fn]!;
  if (calls.length >= limitOf(state.spec.concurrency)) return undefined;
  if (readyNanos === undefined) return state.joinable;
  return calls.length === 0 ? state.idle : state.partlyBusy;
}

/** Evicts idle instances above their functions' minimum, but only if that frees enough memory. */
function evict(pool: InstancePool, neededBytes: Bytes, nowNanos: Nanos): boolean {
  const candidates: Candidate[] = [];
  pool.functions.forEach((state, fn) => {
    if (state === undefined) return;
    const { spec, idle, size, priority } = state;
    const { memoryBytes, minInstances } = spec;
    const count = Math.min(idle.length, size - minInstances, Math.ceil(neededBytes / memoryBytes));
    for (let i = 0; i < count; i++) {
      const { idleSinceNanos } = pool.instances.get(idle[i]!)!;
      candidates.push({ fn, memoryBytes, idleSinceNanos, priority });
    }
  });
  const victims = chooseVictims(pool.evictionOrder, candidates, neededBytes);
  if (victims === undefined) return false;
  for (const { fn, priority } of victims) {
    const state = pool.functions[fn]!;
    accrue(state, nowNanos);
    stopInstance(pool, state.idle[0]!, nowNanos);
    state.totals.evicted++;
    pool.clock = Math.max(pool.clock, priority);
  }
  return true;
}
