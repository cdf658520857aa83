/**
 * The client of a fuzz case: sends each call at its scheduled time and tracks which calls have been answered.
 */

import type { Address, Machine } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { BokiMessage, CallInput } from "../protocol/messages.ts";

export interface CallerConfig {
  readonly gateway: Address;
  readonly readyNanos: Nanos;
  readonly calls: readonly { readonly atNanos: Nanos; readonly logBook: number; readonly input: CallInput }[];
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
