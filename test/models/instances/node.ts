/** Drives an instance pool on a bare simulation, without a platform, a network or CPU costs. */

import { admitCall, createPool, endCall, poolTimeout } from "../../../models/instances/pool.ts";
import { INSTANCE_DEFAULTS, type InstanceSpec } from "../../../models/instances/spec.ts";
import type { PoolConfig } from "../../../models/instances/state.ts";
import { instanceSections } from "../../../models/instances/usage.ts";
import { givenSettings, instancesSection } from "../../../scenarios/systems/runtime/schema-instances.ts";
import { Simulation } from "../../../sim/simulation.ts";
import { SECOND } from "../../../sim/units.ts";

/** Reads instance settings as a scenario would write them, so that the policies get their defaults. */
export function spec(fields: object): InstanceSpec {
  const parsed = instancesSection.parse(fields);
  return { ...INSTANCE_DEFAULTS, ...givenSettings(parsed), nodeMemoryBytes: parsed.nodeMemory };
}

/** Times are in seconds. `cold` is the duration if the call had to wait. */
export interface Call {
  at: number;
  fn?: number;
  lasts: number;
  cold?: number;
}

/** `traffic` lists the calls in order of arrival, or returns each from the time of the previous one. */
export function node(
  specs: InstanceSpec[],
  traffic: Call[] | ((previous: number, exponential: (mean: number) => number) => Call),
  { mode = "fast", ...config }: Partial<PoolConfig> & { mode?: "fast" | "checked" } = {},
) {
  const nanos = (seconds) => Math.round(seconds * SECOND);
  /** When each listed call began to run. */
  const ranAt: number[] = [];
  let timers = 0;
  const scheduleNext = (state, out) => {
    state.next = Array.isArray(traffic)
      ? traffic[state.count]
      : traffic(out.now / SECOND, (mean) => -mean * Math.log(1 - out.sample()));
    if (state.next) out.setTimer("arrival", Math.max(0, nanos(state.next.at) - out.now));
  };
  const run = (call, seconds, out) => {
    if (Array.isArray(traffic)) ranAt[call] = out.now / SECOND;
    out.setTimer(call, nanos(seconds));
  };
  const machine = {
    start(_, out) {
      const pool = createPool({ specs, overflow: "queue", ...config }, out);
      const state = { pool, count: 0, next: undefined, waiting: new Map() };
      scheduleNext(state, out);
      return state;
    },
    receive() {},
    timeout(state, timer, out) {
      if (timer === "arrival") {
        const { fn = 0, lasts, cold = lasts } = state.next;
        const call = state.count++;
        const admission = admitCall(state.pool, fn, call, out);
        if (admission === "run") run(call, lasts, out);
        if (admission === "wait") state.waiting.set(call, cold);
        scheduleNext(state, out);
        return;
      }
      if (typeof timer !== "number") timers++;
      const runnable =
        typeof timer === "number" ? endCall(state.pool, timer, out) : poolTimeout(state.pool, timer, out);
      for (const call of runnable) {
        run(call, state.waiting.get(call), out);
        state.waiting.delete(call);
      }
    },
  };
  const simulation = new Simulation({ seed: 1, mode, routing: () => undefined });
  const address = simulation.addProcess({ name: "node", role: "node", machine, config: undefined });
  const functions = specs.map((instances, fn) => ({ name: `f${fn}`, instances }));
  const { instances } = instanceSections(simulation, functions, [address], ({ pool }) => pool);
  simulation.start();
  return {
    ranAt,
    /** Runs for another hour, and returns whether none of the pool's timers fired. */
    isAtRest() {
      const before = timers;
      simulation.run(simulation.nowNanos + nanos(3_600));
      return timers === before;
    },
    poolTimers: () => timers,
    /** Runs until a time, and returns the usage of each function, with `size` for all its instances. */
    until(seconds: number) {
      simulation.run(nanos(seconds));
      return instances!
        .usage(nanos(seconds))
        .map((each) => ({ ...each, size: each.starting + each.busy + each.idle }));
    },
  };
}

/** Returns `count` calls, `every` seconds apart. */
export const periodic = (count: number, every: number, lasts = 0, from = 0): Call[] =>
  Array.from({ length: count }, (_, i) => ({ at: from + i * every, lasts }));
