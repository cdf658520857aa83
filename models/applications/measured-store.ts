/**
 * A store of kind `generic`, which is known only by the latency that its callers measured
 * (docs/models/applications.md). The measurement includes the network and the client library, so the store's
 * links have no latency and its client library costs nothing.
 *
 * Without a concurrency limit, each request waits on its own timer. With a limit, a request occupies one of
 * that many threads for its latency, so that the store is a station that can be reported as the bottleneck.
 */

import { SERVICES } from "../../sim/cpu-kinds.ts";
import type { Address, CostModel, Machine } from "../../sim/machine.ts";
import { replyTo, type StoreState } from "../stores/store.ts";
import type { MeasuredStore } from "./application.ts";
import { CPU_TIME, nothing, sizeBytes } from "./costs.ts";
import type { ApplicationMessage } from "./messages.ts";

/** A caller's connections to the store. The number is high enough that the pool never runs out. */
export const MEASURED_CONNECTIONS = 1_000_000;

interface MeasuredStoreState extends StoreState {
  readonly config: MeasuredStore;
  /** The replies whose latency has not passed yet, by timer. */
  readonly delayed: Map<number, { readonly to: Address; readonly reply: ReturnType<typeof replyTo> }>;
  nextTimer: number;
}

export const measuredStore: Machine<MeasuredStore, MeasuredStoreState, ApplicationMessage, number> = {
  start: (config) => ({ config, arrivals: new Map(), delayed: new Map(), nextTimer: 0 }),

  receive(state, from, message, out) {
    if (message.kind !== "storeRequest") throw new Error(`a store cannot handle a ${message.kind} message`);
    const { latency, concurrency } = state.config;
    // The compiler and the program interpreter reject a request for which neither latency is given.
    const latencyNanos = message.latencyNanos ?? Math.max(0, Math.round(out.sample(latency!)));
    const reply = replyTo(state, message);
    if (concurrency === undefined) {
      state.delayed.set(state.nextTimer, { to: from, reply });
      const { slowdown = 1 } = out;
      // Results count a `slowCpu` fault as effective only if its target used CPU time.
      if (slowdown !== 1) out.work(CPU_TIME, 1);
      out.setTimer(state.nextTimer++, latencyNanos * slowdown);
    } else {
      out.work(CPU_TIME, latencyNanos);
      out.send(from, reply, reply.connection);
    }
  },

  timeout({ delayed }, timer, out) {
    const { to, reply } = delayed.get(timer)!;
    delayed.delete(timer);
    out.send(to, reply, reply.connection);
  },
};

export const MEASURED_STORE_COSTS: CostModel<ApplicationMessage> = {
  receiveNanos: nothing,
  sendNanos: nothing,
  timerNanos: nothing,
  workNanos: (_kind, nanos) => nanos,
  cpuKind: SERVICES,
  sizeBytes,
};
