/**
 * The client of a fuzz case: sends each call at its scheduled time and tracks which calls have been answered.
 */

import type { Address, Machine } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { BokiMessage, CallInput } from "../protocol/messages.ts";

export interface CallerConfig {
  readonly gateway: Address;
  readonly readyNanos: Nanos;
  readonly calls: { readonly atNanos: Nanos; readonly logBook: number; readonly input: CallInput }[];
}

export interface CallerState {
  readonly config: CallerConfig;
  /** The indexes of the unanswered calls, including those not yet sent. */
  readonly open: Set<number>;
}

export const caller: Machine<CallerConfig, CallerState, BokiMessage> = {
  start(config, out) {
    config.calls.forEach(({ atNanos }, i) => {
      out.setTimer(i, config.readyNanos + atNanos - out.now);
    });
    return { config, open: new Set(config.calls.keys()) };
  },

  receive(state, _from, message) {
    if (message.kind !== "reply")
      throw new Error(`the fuzz client received an unexpected message: ${message.kind}`);
    state.open.delete(message.request);
  },

  timeout(state, timer, out) {
    const { gateway, calls } = state.config;
    const { logBook, input } = calls[Number(timer)]!;
    out.send(gateway, { kind: "request", request: Number(timer), logBook, input });
  },
};

/** Adds a call from outside the simulation. */
export function sendNow(simulation: Simulation, address: Address, logBook: number, input: CallInput): void {
  const { config, open } = simulation.stateOf(address) as CallerState;
  const { nowNanos, processes, timers } = simulation;
  const index = config.calls.push({ atNanos: nowNanos - config.readyNanos, logBook, input }) - 1;
  open.add(index);
  timers.arm(processes[address]!, index, nowNanos);
}
